#include "storage/log/damage_repair.h"

namespace storage {
namespace {

// Whether a valid batch begins at `position`, with a base offset from `least` to `greatest`.
wire::Result<bool> has_batch_at(const File& file, const SegmentBounds& bounds, int64_t position,
                                wire::Offset least, wire::Offset greatest) {
  if (position == bounds.size) return bounds.end_offset <= greatest;
  SegmentScanner scanner(file, position, bounds.size, SegmentScanner::Read::kHeaders);
  auto found = scanner.next();
  if (!found || !*found) return found;
  const LogEntry& entry = scanner.entry();
  if (entry.base_offset < least || entry.base_offset > greatest) return false;
  return is_intact(file, entry);
}

}  // namespace

std::vector<LogEntry> list_copies(const wire::Bytes& records, wire::Offset offset) {
  std::vector<LogEntry> copies;
  for (size_t at = 0; at < records.size();) {
    const auto read = read_log_entry(records.span().subspan(at), static_cast<int64_t>(at));
    if (!read || !*read || static_cast<size_t>((*read)->end()) > records.size()) break;
    const LogEntry& entry = **read;
    const auto size = static_cast<size_t>(entry.size);
    if (entry.base_offset < offset || !has_valid_crc(entry, records.slice(at, size))) break;
    copies.push_back(entry);
    offset = entry.last_offset + 1;
    at += size;
  }
  return copies;
}

wire::Result<size_t> count_fitting(const File& file, const SegmentBounds& bounds,
                                   const LeaderEpochs& epochs, const DamageStart& damage,
                                   const std::vector<LogEntry>& copies) {
  for (size_t i = 0; i < copies.size() && has_expected_epoch(copies[i], epochs); ++i) {
    const LogEntry& copy = copies[i];
    const int64_t end = damage.position + copy.end();
    if (end > bounds.size || copy.last_offset >= bounds.end_offset) break;
    const wire::Offset next_offset = copy.last_offset + 1;
    const wire::Offset covered = i + 1 < copies.size() ? copies[i + 1].base_offset : next_offset;
    const auto fits = has_batch_at(file, bounds, end, next_offset, covered);
    if (!fits) return fits.error();
    if (*fits) return i + 1;
  }
  return size_t{0};
}

}  // namespace storage

#include "cmd/cli/records/index_check.h"

#include <algorithm>

#include <fmt/core.h>

#include "storage/segment/segment_scanner.h"
#include "wire/base/big_endian.h"

namespace cli {
namespace {

template <typename Number>
Number load_at(std::string_view bytes, size_t at) {
  return wire::load_big_endian<Number>(reinterpret_cast<const uint8_t*>(bytes.data()) + at);
}

struct IndexEntry {
  int64_t offset = 0;
  int64_t position = 0;   // of an offset index
  int64_t timestamp = 0;  // of a time index
};

size_t entry_bytes(IndexKind kind) {
  return kind == IndexKind::kOffset ? 8 : 12;
}

// Entries that a crash or preallocation left as zeros end the index.
std::vector<IndexEntry> entries_of(IndexKind kind, int64_t base, std::string_view index) {
  std::vector<IndexEntry> entries;
  const size_t width = entry_bytes(kind);
  for (size_t at = 0; at + width <= index.size(); at += width) {
    const bool is_time = kind == IndexKind::kTime;
    const auto relative = load_at<int32_t>(index, is_time ? at + 8 : at);
    if (relative == 0 && at > 0) break;
    IndexEntry& entry = entries.emplace_back();
    entry.offset = base + relative;
    if (is_time) {
      entry.timestamp = load_at<int64_t>(index, at);
    } else {
      entry.position = load_at<int32_t>(index, at + 4);
    }
  }
  return entries;
}

// Returns the last offset of the batch at this position, or -1 if none begins there.
wire::Result<int64_t> last_offset_at(const LiveSegment& log, int64_t position) {
  if (position < 0 || position >= log.size) return int64_t{-1};
  const auto header = storage::read_part(*log.file, position, wire::kBatchHeaderSize);
  if (!header) return header.error();
  const auto entry = storage::read_log_entry(header->span(), position);
  return entry && *entry ? (*entry)->last_offset : int64_t{-1};
}

// Looks up the timestamps of a time index in one walk over its log.
class TimestampWalk {
 public:
  explicit TimestampWalk(const LiveSegment& log)
      : scanner_(*log.file, 0, log.size, storage::SegmentScanner::Read::kHeaders) {}

  // Returns the newest timestamp of the first batch that ends at `offset` or behind it, or -1 if there
  // is none.  REQUIRES: the offsets do not fall from call to call.
  wire::Result<int64_t> timestamp_at(int64_t offset) {
    while (scanner_.position() == 0 || scanner_.entry().last_offset < offset) {
      const auto more = scanner_.next();
      if (!more) return more.error();
      if (!*more) return int64_t{-1};
    }
    return scanner_.entry().max_timestamp;
  }

 private:
  storage::SegmentScanner scanner_;
};

}  // namespace

std::string find_corruption(IndexKind kind, const std::string& path, int64_t base_offset,
                            std::string_view index) {
  const char* const name = kind == IndexKind::kOffset ? "Index file" : "Time index file";
  if (index.size() % entry_bytes(kind) != 0) {
    return fmt::format(
        "{} {} is corrupt, found {} bytes which is neither positive nor a multiple of {}", name,
        path, index.size(), entry_bytes(kind));
  }
  const auto entries = entries_of(kind, base_offset, index);
  if (entries.empty()) return "";
  if (entries.back().offset < base_offset) {
    return fmt::format("{} {} is corrupt: its last offset is {}, less than the base offset {}",
                       name, path, entries.back().offset, base_offset);
  }
  if (entries.back().timestamp < entries.front().timestamp) {
    return fmt::format("{} {} is corrupt: its last timestamp is {}, less than the first one, {}",
                       name, path, entries.back().timestamp, entries.front().timestamp);
  }
  return "";
}

wire::Result<std::vector<std::string>> find_mismatches(IndexKind kind, const std::string& path,
                                                       int64_t base_offset, std::string_view index,
                                                       const LiveSegment& log) {
  std::vector<std::string> problems;
  const auto add = [&](const std::string& title, std::string problem) {
    if (problems.empty()) problems.push_back(title + path);
    problems.push_back("  " + std::move(problem));
  };
  std::vector<IndexEntry> entries = entries_of(kind, base_offset, index);
  // Those of a damaged index may be out of order.
  if (kind == IndexKind::kTime) std::ranges::stable_sort(entries, {}, &IndexEntry::offset);
  TimestampWalk timestamps(log);
  for (const IndexEntry& entry : entries) {
    const auto found = kind == IndexKind::kOffset ? last_offset_at(log, entry.position)
                                                  : timestamps.timestamp_at(entry.offset);
    if (!found) return found.error();
    if (kind == IndexKind::kOffset && *found != entry.offset) {
      add("Mismatches in :", fmt::format("Index offset: {}, log offset: {}", entry.offset, *found));
    } else if (kind == IndexKind::kTime && *found != entry.timestamp) {
      add("Found timestamp mismatch in :",
          fmt::format("Index timestamp: {}, log timestamp: {}", entry.timestamp, *found));
    }
  }
  return problems;
}

}  // namespace cli

#include "storage/log/checked_range.h"

#include <algorithm>
#include <iterator>

#include "storage/fs/queued_files.h"

namespace storage {
namespace {

// Small enough to stay in the processor's cache between the copy and the checksum.
constexpr int64_t kRangeWindowBytes = 256 << 10;
constexpr int64_t kBoundaryIntervalBytes = 64 << 10;

// Fails with being_read() where the file would wait for its disk.  Unlike the reads of a queued file,
// these are for any thread.
class CachedPages final : public ReadableFile {
 public:
  explicit CachedPages(const File& file) : file_(file) {}

  wire::Result<size_t> read(int64_t position, std::span<uint8_t> into) const override {
    auto count = file_.read_cached(position, into);
    if (count && *count < into.size()) return being_read("a segment");
    return count;
  }

 private:
  const File& file_;
};

// No checksum covers a base offset, so the batches before it must confirm it, as in LogChecks.
bool has_trusted_offset(const RangeCheck& check, const LogEntry& first, int batches_before) {
  return !check.is_from_index || batches_before >= (first.base_offset > check.offset ? 2 : 1);
}

RangeCheck::Outcome scan_range(RangeCheck& check, const ReadableFile& file) {
  using Outcome = RangeCheck::Outcome;
  check.range.version = check.range.file->version();
  std::vector<BatchBoundary>& boundaries = check.range.boundaries;
  CheckedScanner scanner(file, {check.from.offset, check.bounds.end_offset, check.bounds.size},
                         check.epochs, {check.bounds.base_offset, check.index}, check.from.position,
                         kRangeWindowBytes);
  for (int batches_before = 0;; ++batches_before) {
    const BatchBoundary before{scanner.position(), scanner.next_offset()};
    const auto is_valid = scanner.next();
    if (!is_valid && is_being_read(is_valid.error())) return Outcome::kNotCached;
    if (!is_valid || !*is_valid) break;
    if (scanner.entry().last_offset < check.offset) continue;
    if (boundaries.empty()) {
      if (!has_trusted_offset(check, scanner.entry(), batches_before)) break;
      boundaries.push_back(before);
    }
    const bool is_last = scanner.position() - boundaries.front().position >= check.max_bytes ||
                         scanner.next_offset() >= check.upper_bound_offset ||
                         scanner.position() > check.expected_end_position;
    // The response usually ends before the last batch, and the next response begins there.
    const int64_t distance = before.position - boundaries.back().position;
    if (distance >= (is_last ? 1 : kBoundaryIntervalBytes)) boundaries.push_back(before);
    if (is_last) break;
  }
  if (boundaries.empty()) return Outcome::kDoubtful;
  boundaries.push_back({scanner.position(), scanner.next_offset()});
  return Outcome::kValid;
}

std::optional<BatchBoundary> end_of_next_batch(SegmentScanner& scanner) {
  const auto has_batch = scanner.next();
  if (!has_batch || !*has_batch) return std::nullopt;
  return BatchBoundary{scanner.position(), scanner.entry().last_offset + 1};
}

}  // namespace

std::optional<BatchBoundary> CheckedRange::next_boundary(const BatchBoundary& boundary) const {
  const CachedPages pages(*file);
  SegmentScanner scanner(pages, boundary.position, end().position, wire::kBatchHeaderSize);
  return end_of_next_batch(scanner);
}

std::optional<BatchBoundary> CheckedRange::last_boundary(const BatchBoundary& limit) const {
  const auto is_within = [&](const BatchBoundary& each) {
    return each.position <= limit.position && each.offset <= limit.offset;
  };
  const auto beyond = std::ranges::partition_point(boundaries, is_within);
  BatchBoundary last = *std::prev(beyond);
  if (beyond == boundaries.end() || last.position == limit.position || last.offset == limit.offset)
    return last;
  // One header is enough in most cases.
  std::optional<BatchBoundary> next = next_boundary(last);
  if (!next) return std::nullopt;
  const CachedPages pages(*file);
  SegmentScanner scanner(pages, next->position, beyond->position, SegmentScanner::Read::kHeaders);
  for (; next; next = end_of_next_batch(scanner)) {
    if (!is_within(*next)) return last;
    last = *next;
  }
  return std::nullopt;
}

FileChange CheckedRange::file_change() const {
  const std::optional<FileVersion> now = file->version();
  if (!now || !version || now->size > version->size) return FileChange::kUnknown;
  return now == version ? FileChange::kNone : FileChange::kRewritten;
}

void RangeCheck::run_in_page_cache() {
  // A read that misses the page cache starts the kernel's read-ahead, which syncs would wait behind.
  const bool is_cached =
      !range.file->sendable(from.position, expected_end_position - from.position).empty();
  outcome = is_cached ? scan_range(*this, CachedPages(*range.file)) : Outcome::kNotCached;
}

void RangeCheck::run_on_disk() {
  range.boundaries.clear();
  const auto file = range.file->direct();
  const int64_t size = expected_end_position - from.position;
  // LogChecks meets the same error, and reports it.
  const bool is_readable = file && (*file)->prefetch(from.position, size + kRangeWindowBytes);
  outcome = is_readable ? scan_range(*this, **file) : Outcome::kDoubtful;
}

}  // namespace storage

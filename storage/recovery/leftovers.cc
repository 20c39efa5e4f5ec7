#include "storage/recovery/leftovers.h"

#include <algorithm>
#include <limits>
#include <set>
#include <string>

#include "storage/recovery/found_markers.h"

namespace storage {
namespace {

constexpr std::string_view kTemporarySuffix = ".tmp";

// The base offset of the last batch in that swap file, and at least that of the file.
// No checksum covers the offset of a batch, and one that is too high would delete the next segments.  But the
// index has each batch after a gap.
wire::Result<wire::Offset> last_swapped_offset(const LoadingLog& log, wire::Offset base_offset) {
  const auto path_of = [&](std::string_view suffix) {
    return log.folder.path_of(base_offset, suffix) + std::string(kSwapSuffix);
  };
  const auto file = log.files().open(path_of(kLogSuffix), OpenMode::kRead);
  if (!file) return file.error();
  const auto size = (*file)->size();
  if (!size) return size.error();
  SegmentScanner scanner(**file, 0, *size, SegmentScanner::Read::kHeaders);
  LogEntry last{.last_offset = base_offset - 1};
  wire::Offset gap_start = 0;
  auto more = scanner.next();
  for (; more && *more; more = scanner.next()) {
    gap_start = last.last_offset + 1;
    last = scanner.entry();
  }
  if (!more) return more.error();
  // A damaged length may have led to bytes that resemble a message of an old format.
  if (last.magic < 2) {
    const auto intact = is_intact(**file, last);
    if (!intact) return intact.error();
    if (!*intact) return std::max(gap_start, base_offset);
  }
  OffsetIndex index;
  if (auto status = index.load(log.files(), path_of(kOffsetIndexSuffix)); !status)
    return status.error();
  wire::Offset offset = last.base_offset;
  if (log.known.trusts_manifest && index.has_file() && last.magic == 2 &&
      gap_start < last.base_offset) {
    const auto indexed =
        std::ranges::find(index.entries(), last.position, &OffsetIndexEntry::position);
    offset = indexed == index.entries().end()
                 ? gap_start
                 : std::min(offset, base_offset + indexed->relative_offset);
  }
  // A compaction may have kept nothing.
  return std::max(offset, base_offset);
}

wire::Status finish_swaps(LoadingLog& log, const std::set<std::string>& swaps) {
  wire::Offset first = std::numeric_limits<wire::Offset>::max();
  wire::Offset end = std::numeric_limits<wire::Offset>::min();
  const std::string log_swap = std::string(kLogSuffix) + std::string(kSwapSuffix);
  for (const std::string& swap : swaps) {
    const auto base = parse_segment_file_name(swap, log_swap);
    if (!base) continue;
    const auto last = last_swapped_offset(log, *base);
    if (!last) return last.error();
    first = std::min(first, *base);
    end = std::max(end, *last + 1);
  }
  // What lies after a truncation is newer than any compaction.
  if (log.markers.truncation() != nullptr) end = std::min(end, log.markers.truncation()->offset);
  if (auto status = log.folder.clear_manifest(); !status) return status;
  // The segments that were compacted into these give way.
  for (const std::string& name : std::vector(log.listing.names())) {
    const auto base = base_offset_in_name(name);
    if (swaps.contains(name) || name.ends_with(kDamagedSuffix) ||
        name.ends_with(kFormat4UntrustedSuffix) || !base || *base < first || *base >= end)
      continue;
    if (auto status = log.listing.remove(name); !status) return status;
  }
  // Not before they are gone for good: one that came back after a power cut would stand beside what
  // replaced it.
  if (auto status = log.listing.sync(); !status) return status;
  for (const std::string& swap : swaps) {
    const std::string name = swap.substr(0, swap.size() - kSwapSuffix.size());
    if (auto status = log.files().rename(log.folder.path_of(swap), log.folder.path_of(name));
        !status)
      return status;
    log.listing.forget(swap);
    log.listing.note_created(name);
  }
  return {};
}

}  // namespace

wire::Status clear_leftovers(LoadingLog& log) {
  // A compaction writes .cleaned files, renames them to .swap when all are complete, and then to
  // their final names: a .swap beside a .cleaned file that is not after it belongs to a compaction
  // that did not get so far.
  std::set<std::string> swaps;
  wire::Offset smallest_cleaned = std::numeric_limits<wire::Offset>::max();
  for (const std::string& name : std::vector(log.listing.names())) {
    const bool cleaned = name.ends_with(kCleanedSuffix);
    if (cleaned)
      smallest_cleaned = std::min(smallest_cleaned, base_offset_in_name(name).value_or(0));
    if (name.ends_with(kSwapSuffix)) swaps.insert(name);
    if (cleaned || name.ends_with(kDeletedSuffix) || name.ends_with(kTemporarySuffix)) {
      if (auto status = log.listing.remove(name); !status) return status;
    }
  }
  for (auto swap = swaps.begin(); swap != swaps.end();) {
    if (base_offset_in_name(*swap).value_or(0) < smallest_cleaned) {
      ++swap;
      continue;
    }
    if (auto status = log.listing.remove(*swap); !status) return status;
    swap = swaps.erase(swap);
  }
  return swaps.empty() ? wire::Status() : finish_swaps(log, swaps);
}

}  // namespace storage

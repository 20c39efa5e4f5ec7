#include "storage/segment/indexed_offsets.h"

#include <algorithm>
#include <utility>

#include "wire/records/record.h"

namespace storage {
namespace {

// Compaction may have removed those behind it.  True also if the records cannot be decoded.
wire::Result<bool> may_have_last_record_at(const ReadableFile& file, const LogEntry& entry,
                                           wire::Offset offset) {
  auto bytes = read_whole(file, entry);
  if (!bytes) return bytes.error();
  const auto records = wire::read_records(wire::RecordBatchView::trusted(std::move(*bytes)));
  return !records || (!records->empty() && records->back().offset == offset);
}

}  // namespace

wire::Result<bool> IndexedOffsets::has_moved(const ReadableFile& file, const LogEntry& entry,
                                             wire::Offset free_from,
                                             wire::Offset free_until) const {
  if (entry.magic < 2 || (entry.base_offset == free_from && entry.last_offset + 1 == free_until))
    return false;
  const auto found = std::ranges::lower_bound(
      entries, entry.position, {}, [](const auto& each) { return int64_t{each.position}; });
  if (found == entries.end() || found->position != entry.position) return false;
  const wire::Offset indexed = base_offset + found->relative_offset;
  // Apache Kafka may give a position the last offset of a later batch.  That is not between the two.
  if (indexed == entry.last_offset || indexed >= free_until ||
      indexed - (entry.last_offset - entry.base_offset) < free_from)
    return false;
  if (indexed < entry.base_offset || indexed > entry.last_offset) return true;
  // The cleaner of Apache Kafka 3.7 gives it the offset of the last record that stays.
  const auto is_explained = may_have_last_record_at(file, entry, indexed);
  if (!is_explained) return is_explained.error();
  return !*is_explained;
}

}  // namespace storage

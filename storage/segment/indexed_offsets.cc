#include "storage/segment/indexed_offsets.h"

#include <algorithm>

namespace storage {

bool IndexedOffsets::has_moved(const LogEntry& entry, wire::Offset free_from,
                               wire::Offset free_until) const {
  if (entry.magic < 2 || (entry.base_offset == free_from && entry.last_offset + 1 == free_until))
    return false;
  const auto found = std::ranges::lower_bound(
      entries, entry.position, {}, [](const auto& each) { return int64_t{each.position}; });
  if (found == entries.end() || found->position != entry.position) return false;
  // Apache Kafka may give a position the last offset of a later batch.  That is not between the two.
  const wire::Offset last_offset = base_offset + found->relative_offset;
  return last_offset != entry.last_offset && last_offset < free_until &&
         last_offset - (entry.last_offset - entry.base_offset) >= free_from;
}

}  // namespace storage

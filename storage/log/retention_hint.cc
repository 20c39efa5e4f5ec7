#include "storage/log/retention_hint.h"

#include "storage/log/log_folder.h"
#include "wire/base/limited_log.h"
#include "wire/base/log.h"

namespace storage {

[[gnu::cold]] void hint_at_retention(const LogFolder& folder, wire::Offset start,
                                     wire::Offset end) {
  // After DeleteRecords only the files are left to delete.
  if (end <= start || !wire::log::wants_hints()) return;
  // All logs of a node live on one thread.
  thread_local wire::log::LineLimit limit("retention");
  if (!limit.admits(folder.name().topic, folder.clock().monotonic_ms())) return;
  wire::log::warn(
      "retention has deleted records of the topic {}, beginning with offsets {} to {} of partition "
      "{}: it has retention.ms={} and retention.bytes={}, and a record's age counts from its "
      "timestamp. With -1 for both, a topic keeps all records",
      folder.name().topic, start, end - 1, folder.name().partition, folder.options().retention_ms,
      folder.options().retention_bytes);
}

}  // namespace storage

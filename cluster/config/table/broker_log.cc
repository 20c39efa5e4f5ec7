// Broker properties: segments, retention, durability of the logs, and what a produced batch may be.
#include "cluster/config/table/config_rows.h"

namespace cluster::config {
namespace {

constexpr ConfigDef kLogRows[] = {
    {"log.dir", Type::kList, "/tmp/kafka-logs", any(), Update::kReadOnly, Effect::kYes,
     "The directory of the logs, if log.dirs is not set."},
    {"log.dirs", Type::kList, kNull, any(), Update::kReadOnly, Effect::kYes,
     "The directories of the logs, separated by commas. If not set, log.dir."},
    {"cordoned.log.dirs", Type::kList, "", any(), Update::kPerBroker, Effect::kYes,
     "Log directories that take no new partitions; \"*\" for all."},
    {"log.segment.bytes", Type::kInt, "1073741824", at_least(1048576), Update::kClusterWide,
     Effect::kYes, "Size at which the active segment is closed and a new one begun."},
    {"log.roll.ms", Type::kLong, kNull, any(), Update::kClusterWide, Effect::kYes,
     "Age in milliseconds at which the active segment is closed. If not set, "
     "log.roll.hours."},
    {"log.roll.hours", Type::kInt, "168", at_least(1), Update::kReadOnly, Effect::kYes,
     "Age in hours at which the active segment is closed, if log.roll.ms is not set."},
    {"log.roll.jitter.ms", Type::kLong, kNull, any(), Update::kClusterWide, Effect::kYes,
     "The most that is taken from log.roll.ms at random. If not set, "
     "log.roll.jitter.hours."},
    {"log.roll.jitter.hours", Type::kInt, "0", at_least(0), Update::kReadOnly, Effect::kYes,
     "The most that is taken from log.roll.hours at random, if log.roll.jitter.ms is not "
     "set."},
    {"log.retention.ms", Type::kLong, kNull, any(), Update::kClusterWide, Effect::kYes,
     "How long records are kept, in milliseconds; -1 for ever. If not set, "
     "log.retention.minutes."},
    {"log.retention.minutes", Type::kInt, kNull, any(), Update::kReadOnly, Effect::kYes,
     "How long records are kept, in minutes, if log.retention.ms is not set."},
    {"log.retention.hours", Type::kInt, "168", any(), Update::kReadOnly, Effect::kYes,
     "How long records are kept, in hours, if neither milliseconds nor minutes are set."},
    {"log.retention.bytes", Type::kLong, "-1", any(), Update::kClusterWide, Effect::kYes,
     "How large a partition may grow before its oldest segments are deleted; -1 for no "
     "limit."},
    {"log.retention.check.interval.ms", Type::kLong, "300000", at_least(1), Update::kReadOnly,
     Effect::kYes, "How often the broker looks for segments to delete."},
    {"log.segment.delete.delay.ms", Type::kLong, "60000", at_least(0), Update::kClusterWide,
     Effect::kYes, "How long a segment that is no longer needed stays on disk under another name."},
    {"log.cleanup.policy", Type::kList, "delete", one_of("compact, delete"), Update::kClusterWide,
     Effect::kYes, "What becomes of old records: delete, compact, both, or neither."},
    {"log.index.size.max.bytes", Type::kInt, "10485760", at_least(4), Update::kClusterWide,
     Effect::kYes, "Size at which an index is full, which closes its segment."},
    {"log.index.interval.bytes", Type::kInt, "4096", at_least(0), Update::kClusterWide,
     Effect::kYes, "Bytes of records between two entries of the offset index."},
    {"log.flush.interval.messages", Type::kLong, "9223372036854775807", at_least(1),
     Update::kClusterWide, Effect::kYes,
     "Records after which a log is synced to disk before more of them count, whatever the "
     "durability mode."},
    {"log.flush.interval.ms", Type::kLong, kNull, any(), Update::kClusterWide, Effect::kYes,
     "Milliseconds after which a log is synced to disk, whatever the durability mode."},
    {"log.flush.scheduler.interval.ms", Type::kLong, "9223372036854775807", any(),
     Update::kReadOnly, Effect::kYes,
     "The default of log.flush.interval.ms.  Logs are looked at every second."},
    {"log.flush.offset.checkpoint.interval.ms", Type::kInt, "60000", at_least(0), Update::kReadOnly,
     Effect::kNoPart,
     "How often Apache Kafka writes the recovery points. This broker writes them within a second "
     "of a change."},
    {"log.flush.start.offset.checkpoint.interval.ms", Type::kInt, "60000", at_least(0),
     Update::kReadOnly, Effect::kNoPart,
     "How often Apache Kafka writes the log start offsets. This broker writes them within a second "
     "of a change."},
    {"log.preallocate", Type::kBoolean, "false", any(), Update::kClusterWide, Effect::kYes,
     "Whether the file that follows a full segment gets its whole size at once. It keeps what it "
     "has used."},
    {"log.initial.task.delay.ms",
     Type::kLong,
     "30000",
     at_least(0),
     Update::kReadOnly,
     Effect::kYes,
     "How long after the start the broker first looks for segments to delete, if that is less than "
     "log.retention.check.interval.ms.",
     {},
     true},
    {"log.dir.failure.timeout.ms", Type::kLong, "30000", at_least(1), Update::kReadOnly,
     Effect::kYes,
     "A broker that cannot tell the controller of a failed log directory for so long ends."},
    {"num.recovery.threads.per.data.dir", Type::kInt, "2", at_least(1), Update::kClusterWide,
     Effect::kYes, "Threads a directory that read logs at the start, which matters after a crash."},
    {"message.max.bytes", Type::kInt, "1048588", at_least(0), Update::kClusterWide, Effect::kYes,
     "The largest batch of records that is accepted, as it is sent."},
    {"max.decompressed.message.bytes", Type::kInt, "2147483639", between(1, 2147483639),
     Update::kClusterWide, Effect::kYes,
     "The largest record that is accepted in a compressed batch, after decompression."},
    {"log.message.timestamp.type", Type::kString, "CreateTime", one_of("CreateTime, LogAppendTime"),
     Update::kClusterWide, Effect::kYes,
     "Whether a record keeps its producer's time (CreateTime) or gets that of its append."},
    {"log.message.timestamp.before.max.ms", Type::kLong, "9223372036854775807", at_least(0),
     Update::kClusterWide, Effect::kYes, "How old a record's time may be when it arrives."},
    {"log.message.timestamp.after.max.ms", Type::kLong, "3600000", at_least(0),
     Update::kClusterWide, Effect::kYes,
     "How far in the future a record's time may be when it arrives."},
    {"compression.type", Type::kString, "producer",
     one_of("uncompressed, zstd, lz4, snappy, gzip, producer"), Update::kClusterWide, Effect::kYes,
     "The codec in which batches are stored, or \"producer\" to keep the one they came with."},
    {"compression.gzip.level", Type::kInt, "-1", valid(Valid::Kind::kGzipLevel),
     Update::kClusterWide, Effect::kYes,
     "The level at which batches are compressed if compression.type is gzip."},
    {"compression.lz4.level", Type::kInt, "9", between(1, 17), Update::kClusterWide, Effect::kYes,
     "The level at which batches are compressed if compression.type is lz4."},
    {"compression.zstd.level", Type::kInt, "3", between(-131072, 22), Update::kClusterWide,
     Effect::kYes, "The level at which batches are compressed if compression.type is zstd."},
    {"log.cleaner.enable", Type::kBoolean, "true", any(), Update::kReadOnly, Effect::kYes,
     "Whether logs are compacted."},
    {"log.cleaner.threads", Type::kInt, "1", at_least(0), Update::kClusterWide, Effect::kYes,
     "Threads that compact logs."},
    {"log.cleaner.io.max.bytes.per.second", Type::kDouble, "1.7976931348623157E308", any(),
     Update::kClusterWide, Effect::kYes,
     "Bytes a second that compaction reads and writes at most."},
    {"log.cleaner.dedupe.buffer.size", Type::kLong, "134217728", any(), Update::kClusterWide,
     Effect::kYes, "Memory for the keys of a compaction, of all threads together."},
    {"log.cleaner.io.buffer.size", Type::kInt, "524288", at_least(0), Update::kClusterWide,
     Effect::kYes, "Memory for reading and writing of a compaction, of all threads together."},
    {"log.cleaner.io.buffer.load.factor", Type::kDouble, "0.9", any(), Update::kClusterWide,
     Effect::kYes, "How full the table of keys may get."},
    {"log.cleaner.backoff.ms", Type::kLong, "15000", at_least(0), Update::kClusterWide,
     Effect::kYes, "How long compaction rests when there is nothing to do."},
    {"log.cleaner.min.cleanable.ratio", Type::kDouble, "0.5", between(0, 1), Update::kClusterWide,
     Effect::kYes, "How large a part of a log must be uncompacted before it is compacted."},
    {"log.cleaner.delete.retention.ms", Type::kLong, "86400000", at_least(0), Update::kClusterWide,
     Effect::kYes, "How long a tombstone stays readable in a compacted log."},
    {"log.cleaner.min.compaction.lag.ms", Type::kLong, "0", at_least(0), Update::kClusterWide,
     Effect::kYes, "How long a record stays uncompacted at least."},
    {"log.cleaner.max.compaction.lag.ms", Type::kLong, "9223372036854775807", at_least(1),
     Update::kClusterWide, Effect::kYes, "How long a record stays uncompacted at most."},
    {"log.local.retention.ms", Type::kLong, "-2", at_least(-2), Update::kClusterWide,
     Effect::kNoFeature,
     "How long records stay on local disk under tiered storage; -2 as log.retention.ms "
     "says."},
    {"log.local.retention.bytes", Type::kLong, "-2", at_least(-2), Update::kClusterWide,
     Effect::kNoFeature,
     "How much of a partition stays on local disk under tiered storage; -2 as "
     "log.retention.bytes says."},
};

}  // namespace

std::span<const ConfigDef> broker_log_rows() {
  return kLogRows;
}

}  // namespace cluster::config

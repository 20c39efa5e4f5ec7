#include "cluster/options/replica_options.h"

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/config/releases.h"
#include "cluster/config/replication_throttles.h"
#include "wire/base/number.h"
#include "wire/base/text.h"
#include "wire/records/compression.h"

namespace cluster::options {
namespace {

using config::broker_value;
using config::Layers;
using config::to_double;
using config::to_long;
using config::TopicValues;

std::optional<wire::Compression> target_compression(const TopicValues& values) {
  const std::string name = values.text("compression.type");
  if (name == "producer") return std::nullopt;
  wire::Compression compression;
  compression.type = wire::compression_by_name(name).value_or(wire::CompressionType::kNone);
  if (wire::compression_levels(compression.type).has_value()) {
    compression.level = static_cast<int>(values.number("compression." + name + ".level"));
  }
  return compression;
}

// Whether the file or a dynamic config has this broker property.
bool is_set(const std::string& name, const Layers& layers) {
  return layers.file.given().contains(name) || find_dynamic_value(name, layers).has_value();
}

storage::LogOptions log_options(const TopicValues& values, const Layers& layers) {
  storage::LogOptions log;
  log.segment_bytes =
      values.own_number("internal.segment.bytes").value_or(values.number("segment.bytes"));
  log.segment_ms = values.number("segment.ms");
  log.segment_jitter_ms = values.number("segment.jitter.ms");
  log.segment_index_bytes = values.number("segment.index.bytes");
  log.index_interval_bytes = values.number("index.interval.bytes");
  log.retention_ms = values.number("retention.ms");
  log.retention_bytes = values.number("retention.bytes");
  const std::vector<std::string> policies = config::split_list(values.text("cleanup.policy"));
  log.delete_by_retention = std::find(policies.begin(), policies.end(), "delete") != policies.end();
  log.compact = std::find(policies.begin(), policies.end(), "compact") != policies.end();
  log.delete_retention_ms = values.number("delete.retention.ms");
  log.min_cleanable_dirty_ratio = to_double(values.text("min.cleanable.dirty.ratio"));
  log.min_compaction_lag_ms = values.number("min.compaction.lag.ms");
  log.max_compaction_lag_ms = values.number("max.compaction.lag.ms");
  log.file_delete_delay_ms = values.number("file.delete.delay.ms");
  log.file_bytes_max = layers.file.memory().file_bytes_max();
  // The delay lets an operator save files from a disk.  Nobody can do that with those in memory.
  if (layers.file.durability() == config::Durability::kMemory &&
      !values.own_number("file.delete.delay.ms") && !is_set("log.segment.delete.delay.ms", layers))
    log.file_delete_delay_ms = 0;
  log.max_message_bytes = values.number("max.message.bytes");
  log.log_append_time = values.text("message.timestamp.type") == "LogAppendTime";
  log.preallocate = values.truth("preallocate");
  log.flush_messages = values.number("flush.messages");
  log.flush_ms = values.number("flush.ms");
  log.producer_id_expiration_ms = to_long(broker_value("producer.id.expiration.ms", layers));
  log.producer_id_expiration_check_ms =
      to_long(broker_value("producer.id.expiration.check.interval.ms", layers));
  log.verify_transactions =
      broker_value("transaction.partition.verification.enable", layers) == "true";
  return log;
}

int64_t limit_of(std::string_view name, const Layers& layers) {
  const config::ConfigDef& row = *config::find_replication_limit(name);
  for (const metadata::ConfigMap* const dynamic : {&layers.broker, &layers.all_brokers}) {
    const auto found = dynamic->find(name);
    if (found == dynamic->end()) continue;
    if (const auto value = config::parse_value(row, found->second); value.ok())
      return to_long(*value);
  }
  return replica::ReplicationQuota::kUnlimited;
}

std::optional<int32_t> id_in(std::string_view text) {
  return wire::parse_number<int32_t>(wire::trim(text, " "));
}

// What a topic's list of replicas, `*` or partition:broker pairs, says of this broker.
replica::ThrottledPartitions throttled_partitions(std::string_view list, wire::NodeId broker) {
  replica::ThrottledPartitions throttled;
  if (list.find('*') != std::string_view::npos) return {.all = true, .some = {}};
  for (const std::string_view pair : wire::split_words(list, ",")) {
    const size_t colon = pair.find(':');
    if (colon == std::string_view::npos || id_in(pair.substr(colon + 1)) != broker) continue;
    if (const auto partition = id_in(pair.substr(0, colon))) throttled.some.push_back(*partition);
  }
  return throttled;
}

}  // namespace

storage::CleanerOptions cleaner_options(const Layers& layers) {
  const auto text = [&](std::string_view name) { return broker_value(name, layers); };
  storage::CleanerOptions options;
  options.threads = static_cast<int>(to_long(text("log.cleaner.threads")));
  const std::string map_bytes = "log.cleaner.dedupe.buffer.size";
  options.dedupe_buffer_bytes =
      is_set(map_bytes, layers) ? to_long(text(map_bytes)) : layers.file.memory().cleaner;
  options.io_buffer_bytes = to_long(text("log.cleaner.io.buffer.size"));
  options.load_factor = to_double(text("log.cleaner.io.buffer.load.factor"));
  options.io_bytes_per_second = to_double(text("log.cleaner.io.max.bytes.per.second"));
  options.backoff_ms = to_long(text("log.cleaner.backoff.ms"));
  options.inflate_limit =
      static_cast<size_t>(layers.file.get_long("odradek.decompression.max.bytes"));
  return options;
}

replica::PartitionOptions partition_options(const metadata::ConfigMap& topic,
                                            const Layers& layers) {
  const TopicValues values(topic, layers);
  replica::PartitionOptions options;
  options.log = log_options(values, layers);
  options.min_insync_replicas = static_cast<int32_t>(values.number("min.insync.replicas"));
  options.has_strict_min_isr = !is_before(layers.file.release(), "3.7");
  options.unclean_leader_election = values.truth("unclean.leader.election.enable");
  options.max_inflated_record_bytes =
      static_cast<int32_t>(values.number("max.decompressed.message.bytes"));
  options.timestamp_before_max_ms = values.number("message.timestamp.before.max.ms");
  options.timestamp_after_max_ms = values.number("message.timestamp.after.max.ms");
  options.target_compression = target_compression(values);
  // Lists of thousands, perhaps: their form was checked when they were set.
  const auto throttled = [&](std::string_view name) {
    const auto found = topic.find(name);
    return found == topic.end() ? replica::ThrottledPartitions()
                                : throttled_partitions(found->second, layers.file.node_id());
  };
  options.throttled_as_leader = throttled("leader.replication.throttled.replicas");
  options.throttled_as_follower = throttled("follower.replication.throttled.replicas");
  options.inflate_limit =
      static_cast<size_t>(layers.file.get_long("odradek.decompression.max.bytes"));
  return options;
}

replica::ScrubOptions scrub_options(const Layers& layers) {
  const std::string rate = "odradek.scrub.bytes.per.second";
  const bool is_wanted =
      layers.file.durability() != config::Durability::kMemory || is_set(rate, layers);
  return {.bytes_per_second = is_wanted ? to_long(broker_value(rate, layers)) : 0,
          .interval_ms = to_long(broker_value("odradek.scrub.interval.ms", layers))};
}

replica::ReplicationLimits replication_limits(const Layers& layers) {
  return {
      .as_leader = limit_of("leader.replication.throttled.rate", layers),
      .as_follower = limit_of("follower.replication.throttled.rate", layers),
      .between_directories = limit_of("replica.alter.log.dirs.io.max.bytes.per.second", layers)};
}

}  // namespace cluster::options

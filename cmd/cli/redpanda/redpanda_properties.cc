#include "cmd/cli/redpanda/redpanda_properties.h"

namespace cli {
namespace {

constexpr RedpandaProperty kRedpandaClusterProperties[] = {
    {"auto_create_topics_enabled", "auto.create.topics.enable"},
    {"default_topic_partitions", "num.partitions"},
    {"default_topic_replications", "default.replication.factor"},
    {"group_initial_rebalance_delay", "group.initial.rebalance.delay.ms"},
    {"group_max_session_timeout_ms", "group.max.session.timeout.ms"},
    {"group_min_session_timeout_ms", "group.min.session.timeout.ms"},
    {"group_topic_partitions", "offsets.topic.num.partitions"},
    {"kafka_batch_max_bytes", "message.max.bytes"},
    {"kafka_connections_max", "max.connections", "null", "2147483647"},
    {"kafka_connections_max_per_ip", "max.connections.per.ip", "null", "2147483647"},
    {"kafka_request_max_bytes", "socket.request.max.bytes"},
    {"log_cleanup_policy", "log.cleanup.policy"},
    {"log_compression_type", "compression.type", "none", "uncompressed"},
    {"log_message_timestamp_type", "log.message.timestamp.type"},
    {"log_retention_ms", "log.retention.ms", "null", "-1"},
    {"log_segment_ms", "log.roll.ms"},
    {"log_segment_size", "log.segment.bytes"},
    {"min_cleanable_dirty_ratio", "log.cleaner.min.cleanable.ratio"},
    {"retention_bytes", "log.retention.bytes", "null", "-1"},
    {"tombstone_retention_ms", "log.cleaner.delete.retention.ms"},
    {"transaction_coordinator_partitions", "transaction.state.log.num.partitions"},
    {"transaction_max_timeout_ms", "transaction.max.timeout.ms"},
    {"transactional_id_expiration_ms", "transactional.id.expiration.ms"},
};
constexpr RedpandaProperty kRedpandaNodeProperties[] = {
    {"data_directory", "log.dirs"},
    {"node_id", "node.id"},
    {"rack", "broker.rack"},
};

}  // namespace

std::string RedpandaProperty::kafka_value(std::string_view value) const {
  return std::string(value == redpanda_word ? kafka_word : value);
}

std::string RedpandaProperty::redpanda_value(std::string_view value) const {
  return std::string(value == kafka_word ? redpanda_word : value);
}

std::span<const RedpandaProperty> redpanda_cluster_properties() {
  return kRedpandaClusterProperties;
}

const RedpandaProperty* find_redpanda_cluster_property(std::string_view name) {
  if (name == "delete_retention_ms") name = "log_retention_ms";
  for (const RedpandaProperty& row : kRedpandaClusterProperties) {
    if (row.redpanda == name) return &row;
  }
  return nullptr;
}

const RedpandaProperty* find_redpanda_property(std::string_view name) {
  for (const RedpandaProperty& row : kRedpandaNodeProperties) {
    if (row.redpanda == name) return &row;
  }
  return find_redpanda_cluster_property(name);
}

}  // namespace cli

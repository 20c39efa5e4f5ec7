#include "cluster/options/replica_options.h"

#include <gtest/gtest.h>

#include "tests/unit/cluster/options/single_node_config.h"

namespace cluster::options {
namespace {

constexpr int64_t kUnlimited = replica::ReplicationQuota::kUnlimited;

TEST(ReplicaOptions, PartitionObeysItsTopic) {
  const config::BrokerConfig config = single_node_config();
  const metadata::ConfigMap nothing;
  const config::Layers layers{config, nothing, nothing};
  const auto plain = partition_options({}, layers);
  EXPECT_EQ(plain.log, storage::LogOptions());
  EXPECT_EQ(plain.min_insync_replicas, 1);
  EXPECT_FALSE(plain.target_compression.has_value());
  const auto set = partition_options({{"cleanup.policy", "compact"},
                                      {"compression.type", "zstd"},
                                      {"compression.zstd.level", "7"},
                                      {"message.timestamp.type", "LogAppendTime"},
                                      {"max.message.bytes", "100"},
                                      {"retention.ms", "-1"}},
                                     layers);
  EXPECT_TRUE(set.log.compact);
  EXPECT_FALSE(set.log.delete_by_retention);
  EXPECT_TRUE(set.log.log_append_time);
  EXPECT_EQ(set.log.max_message_bytes, 100);
  EXPECT_EQ(set.log.retention_ms, storage::kUnlimited);
  EXPECT_EQ(set.target_compression, (wire::Compression{wire::CompressionType::kZstd, 7}));
}

TEST(ReplicaOptions, PartitionLooksForExpiredProducersAsOftenAsTheBrokerSays) {
  const config::BrokerConfig config =
      single_node_config({{"producer.id.expiration.check.interval.ms", "5000"}});
  const metadata::ConfigMap nothing;
  const auto options = partition_options({}, {config, nothing, nothing});
  EXPECT_EQ(options.log.producer_id_expiration_check_ms, 5000);
}

TEST(ReplicaOptions, InternalSegmentBytesGoesBelowTheLimitOfSegmentBytes) {
  const config::BrokerConfig config = single_node_config();
  const metadata::ConfigMap nothing;
  const config::Layers layers{config, nothing, nothing};
  const auto options =
      partition_options({{"segment.bytes", "2000000"}, {"internal.segment.bytes", "1000"}}, layers);
  EXPECT_EQ(options.log.segment_bytes, 1000);
}

TEST(ReplicationThrottles, ComeFromDynamicConfigs) {
  const config::BrokerConfig file = single_node_config();
  const metadata::ConfigMap broker = {{"leader.replication.throttled.rate", "10"}};
  const metadata::ConfigMap all = {{"leader.replication.throttled.rate", "20"},
                                   {"follower.replication.throttled.rate", "30"}};
  const replica::ReplicationLimits limits = replication_limits({file, broker, all});
  EXPECT_EQ(limits.as_leader, 10);
  EXPECT_EQ(limits.as_follower, 30);
  EXPECT_EQ(limits.between_directories, kUnlimited);
}

TEST(ReplicationThrottles, NameThePartitionsOfThisBroker) {
  const config::BrokerConfig file = single_node_config();
  const metadata::ConfigMap nothing;
  const auto options =
      partition_options({{"leader.replication.throttled.replicas", "0:1, 1:2,12:1"},
                         {"follower.replication.throttled.replicas", "*"}},
                        {file, nothing, nothing});
  EXPECT_EQ(options.throttled_as_leader.some, std::vector<wire::PartitionIndex>({0, 12}));
  EXPECT_FALSE(options.throttled_as_leader.contains(1));
  EXPECT_TRUE(options.throttled_as_follower.contains(1));
}

}  // namespace
}  // namespace cluster::options

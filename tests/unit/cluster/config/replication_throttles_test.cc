#include "cluster/config/replication_throttles.h"

#include <gtest/gtest.h>

#include "cluster/config/describe_configs.h"
#include "cluster/config/validation/broker_config_changes.h"
#include "cluster/metadata/delta.h"

namespace cluster::config {
namespace {

// Of node 1.
BrokerConfig throttle_config() {
  std::vector<std::string> warnings;
  auto loaded = BrokerConfig::load({{"process.roles", "broker,controller"},
                                    {"node.id", "1"},
                                    {"controller.quorum.bootstrap.servers", "localhost:9093"},
                                    {"listeners", "PLAINTEXT://:9092,CONTROLLER://:9093"},
                                    {"controller.listener.names", "CONTROLLER"},
                                    {"log.dirs", "/data"}},
                                   warnings);
  EXPECT_TRUE(loaded.ok());
  return *std::move(loaded);
}

TEST(ReplicationThrottles, AreCheckedWhenTheyAreSet) {
  const BrokerConfig file = throttle_config();
  const metadata::ConfigMap nothing;
  const auto refusal = [&](const std::string& value) {
    const auto status = validate_broker_configs({{"leader.replication.throttled.rate", value}},
                                                true, {file, nothing, nothing});
    return status.ok() ? "" : status.error().detail;
  };
  EXPECT_EQ(refusal("1000"), "");
  EXPECT_EQ(
      refusal("-1"),
      "Invalid value -1 for configuration leader.replication.throttled.rate: Value must be at "
      "least 0");
}

// As Apache Kafka 4.3.1 does it.
TEST(ReplicationThrottles, AreDescribedWhereTheyAreSet) {
  metadata::MetadataDelta delta(std::make_shared<const metadata::MetadataImage>());
  wire::ConfigRecord record;
  record.resource_type = static_cast<int8_t>(metadata::ConfigResourceType::kBroker);
  record.resource_name = "1";
  record.name = "leader.replication.throttled.rate";
  record.value = "1000";
  ASSERT_TRUE(delta.replay({record, 0}, 0).ok());
  wire::DescribeConfigsRequest::DescribeConfigsResource asked;
  asked.resource_type = record.resource_type;
  asked.resource_name = record.resource_name;
  asked.configuration_keys.emplace({record.name});
  const auto answer = describe_resource(asked, {}, throttle_config(), *std::move(delta).build({}));
  ASSERT_EQ(answer.configs.size(), 1U);
  EXPECT_EQ(answer.configs[0].value, "1000");
  EXPECT_EQ(answer.configs[0].config_source, static_cast<int8_t>(Source::kBroker));
  EXPECT_FALSE(answer.configs[0].read_only);
  EXPECT_FALSE(answer.configs[0].is_sensitive);
}

}  // namespace
}  // namespace cluster::config

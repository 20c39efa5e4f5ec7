#include "cluster/options/config_validator.h"

#include <gtest/gtest.h>

#include "tests/unit/cluster/options/single_node_config.h"

namespace cluster::options {
namespace {

TEST(TableConfigValidator, RefusesWhatKafkaRefuses) {
  const config::BrokerConfig config = single_node_config();
  const TableConfigValidator validator(config);
  const auto refused = [&](metadata::ConfigMap configs) {
    const auto status =
        validator.validate({metadata::ConfigResourceType::kTopic, "tweets"}, configs, {});
    return status.ok() ? "" : status.error().detail;
  };
  EXPECT_EQ(refused({{"retention.ms", "1000"}, {"cleanup.policy", "compact,delete"}}), "");
  EXPECT_EQ(refused({{"retention", "1000"}}), "Unknown topic config name: retention");
  EXPECT_EQ(refused({{"min.compaction.lag.ms", "9"}, {"max.compaction.lag.ms", "3"}}),
            "conflict topic config setting min.compaction.lag.ms (9) > max.compaction.lag.ms (3)");
  EXPECT_EQ(refused({{"remote.storage.enable", "true"}}),
            "Tiered Storage functionality is disabled in the broker. Topic cannot be configured "
            "with remote log storage.");
  EXPECT_TRUE(validator.is_list(metadata::ConfigResourceType::kTopic, "cleanup.policy"));
  EXPECT_FALSE(validator.is_list(metadata::ConfigResourceType::kTopic, "retention.ms"));
}

TEST(TableConfigValidator, TopicsHaveNamesThatTopicsMayHave) {
  const config::BrokerConfig config = single_node_config();
  const auto status = TableConfigValidator(config).validate(
      {metadata::ConfigResourceType::kTopic, "x y"}, {{"retention.ms", "1000"}}, {});
  ASSERT_FALSE(status.ok());
  EXPECT_EQ(status.error().code, wire::ErrorCode::kInvalidTopicException);
}

TEST(TableConfigValidator, EffectiveConfigsNameTheLayerTheyComeFrom) {
  const config::BrokerConfig config = single_node_config({{"log.retention.hours", "2"}});
  const TableConfigValidator validator(config);
  const metadata::ConfigMap nothing;
  const auto all =
      validator.effective_topic_configs({{"segment.bytes", "2000000"}}, {nothing, nothing});
  EXPECT_EQ(all.size(), config::configs(config::Scope::kTopic).size() - 1);
  for (const auto& effective : all) {
    EXPECT_NE(effective.name, "internal.segment.bytes");  // shown only where it was set
    if (effective.name == "retention.ms") {
      EXPECT_EQ(effective.value, "7200000");
      EXPECT_EQ(effective.source, 4);
    } else if (effective.name == "segment.bytes") {
      EXPECT_EQ(effective.source, 1);
    } else {
      EXPECT_EQ(effective.source, 5) << effective.name;
    }
  }
}

TEST(TableConfigValidator, GroupsStayWithinTheBrokersLimits) {
  const config::BrokerConfig config = single_node_config();
  const TableConfigValidator validator(config);
  const auto refused = [&](metadata::ConfigMap configs) {
    const auto status =
        validator.validate({metadata::ConfigResourceType::kGroup, "g"}, configs, {});
    return status.ok() ? "" : status.error().detail;
  };
  EXPECT_EQ(refused({{"consumer.session.timeout.ms", "50000"}}), "");
  EXPECT_EQ(refused({{"consumer.session.timeout.ms", "1"}}),
            "consumer.session.timeout.ms must be in the range 45000 to 60000 inclusive.");
  EXPECT_EQ(refused({{"share.delivery.count.limit", "11"}}),
            "share.delivery.count.limit must be in the range 2 to 10 inclusive.");
  EXPECT_EQ(refused({{"streams.num.standby.replicas", "3"}}),
            "streams.num.standby.replicas must be less than or equal to 2");
  EXPECT_EQ(refused({{"errors.deadletterqueue.topic.name", "dlq.orders"}}), "");
  EXPECT_NE(refused({{"errors.deadletterqueue.topic.name", "__consumer_offsets"}}), "");
  EXPECT_EQ(refused({{"nonsense", "1"}}), "Unknown group config name: nonsense");
}

TEST(TableConfigValidator, StreamsGroupsStayWithinTheBrokersLimits) {
  const config::BrokerConfig config =
      single_node_config({{"group.streams.max.standby.replicas", "4"}});
  const auto refused = [&](const std::string& name, const std::string& value) {
    const auto status = TableConfigValidator(config).validate(
        {metadata::ConfigResourceType::kGroup, "g"}, {{"streams." + name, value}}, {});
    return status.ok() ? "" : status.error().detail;
  };
  EXPECT_EQ(refused("num.standby.replicas", "4"), "");
  EXPECT_NE(refused("num.standby.replicas", "5"), "");
  EXPECT_EQ(refused("assignor.name", "sticky"), "");
  EXPECT_EQ(refused("assignor.name", "x"),
            "streams.assignor.name 'x' is not a registered task assignor. Registered assignors "
            "are: [sticky].");
  EXPECT_EQ(refused("rack.aware.assignment.tags", ""), "");
  EXPECT_EQ(refused("rack.aware.assignment.tags", "a,b"), "");
  EXPECT_EQ(refused("rack.aware.assignment.tags", "a, b, a"),
            "streams.rack.aware.assignment.tags must not contain duplicate tag keys.");
}

TEST(TableConfigValidator, ClientMetricsMatchWhatClientsTell) {
  const config::BrokerConfig config = single_node_config();
  const TableConfigValidator validator(config);
  const auto refused = [&](metadata::ConfigMap configs) {
    const auto status =
        validator.validate({metadata::ConfigResourceType::kClientMetrics, "m"}, configs, {});
    return status.ok() ? "" : status.error().detail;
  };
  EXPECT_EQ(refused({{"match", "client_id=a, client_software_name=b.*"}}), "");
  EXPECT_EQ(refused({{"match", ""}}), "");
  for (const char* pattern : {"bad", "x=y", "client_id=[", "client_id="}) {
    EXPECT_EQ(refused({{"match", pattern}}),
              std::string("Illegal client matching pattern: ") + pattern);
  }
  EXPECT_EQ(refused({{"interval.ms", "0"}}),
            "Invalid value 0 for interval.ms, interval must be between 100 and 3600000 (1 hour)");
  EXPECT_FALSE(validator.is_list(metadata::ConfigResourceType::kClientMetrics, "metrics"));
}

TEST(TableConfigValidator, EndsTieringOnlyWithConsentToDeleteTheRemoteRecords) {
  const config::BrokerConfig config = single_node_config();
  const TableConfigValidator validator(config);
  const auto accepts = [&](const metadata::ConfigMap& configs) {
    return validator
        .validate({metadata::ConfigResourceType::kTopic, "ledger"}, configs,
                  {{"remote.storage.enable", "true"}})
        .ok();
  };
  EXPECT_FALSE(accepts({}));
  EXPECT_FALSE(accepts({{"remote.storage.enable", "false"}}));
  EXPECT_TRUE(
      accepts({{"remote.storage.enable", "false"}, {"remote.log.delete.on.disable", "true"}}));
}

}  // namespace
}  // namespace cluster::options

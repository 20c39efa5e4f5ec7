#include "cluster/options/coordinator_options.h"

#include <string>

#include <gtest/gtest.h>

#include "tests/unit/cluster/options/single_node_config.h"

namespace cluster::options {
namespace {

TEST(CoordinatorOptions, TheMigrationPolicyAllowsEachDirection) {
  const auto directions = [](const char* policy) {
    const auto options =
        group_options(single_node_config({{"group.consumer.migration.policy", policy}}));
    return std::string(options.consumer_upgrade_enabled ? "up" : "") +
           (options.consumer_downgrade_enabled ? "down" : "");
  };
  EXPECT_EQ(directions("bidirectional"), "updown");
  EXPECT_EQ(directions("UPGRADE"), "up");
  EXPECT_EQ(directions("downgrade"), "down");
  EXPECT_EQ(directions("disabled"), "");
}

TEST(CoordinatorOptions, HaveTheIntervalsOfGroups) {
  const auto options =
      group_options(single_node_config({{"group.consumer.regex.refresh.interval.ms", "20000"},
                                        {"group.consumer.assignment.interval.ms", "2"},
                                        {"group.share.assignment.interval.ms", "3"}}));
  EXPECT_EQ(options.consumer_regex_refresh_interval_ms, 20'000);
  EXPECT_EQ(options.consumer.assignment_interval_ms.value, 2);
  EXPECT_EQ(options.share.assignment_interval_ms.value, 3);
}

TEST(CoordinatorOptions, HaveTheBufferAndTheCodecOfTheShareCoordinator) {
  const auto options = share_state_options(
      single_node_config({{"share.coordinator.load.buffer.size", "7"},
                          {"share.coordinator.state.topic.compression.codec", "3"}}));
  EXPECT_EQ(options.load_buffer_size, 7U);
  EXPECT_EQ(options.compression.type, wire::CompressionType::kLz4);
}

}  // namespace
}  // namespace cluster::options

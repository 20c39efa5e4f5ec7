// DescribeTopicPartitions: pages, cursors and topics that do not exist.
#include "wire/api/describe_topic_partitions.h"

#include <memory>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "cluster/config/broker_config.h"
#include "cluster/metadata/delta.h"
#include "cmd/broker/api/topics/handlers.h"
#include "tests/unit/cluster/metadata/test_records.h"
#include "tests/unit/cluster/options/single_node_config.h"
#include "tests/unit/cmd/broker/api/handler_calls.h"

namespace api {
namespace {

using wire::ErrorCode;

// Topics a (2 partitions) and b (1).
class DescribeTopicPartitions : public ::testing::Test, protected HandlerCalls {
 protected:
  DescribeTopicPartitions()
      : config_(cluster::options::single_node_config({{"max.request.partition.size.limit", "3"}})) {
    cluster::metadata::MetadataDelta delta(
        std::make_shared<const cluster::metadata::MetadataImage>());
    add_topic(delta, "a", {1, 1}, 2);
    add_topic(delta, "b", {2, 2}, 1);
    services_.image = std::move(delta).build({});
    services_.config = &config_;
  }

  wire::DescribeTopicPartitionsResponse describe(
      const std::vector<std::string>& topics, int32_t limit,
      std::optional<std::pair<std::string, int32_t>> from = std::nullopt) {
    wire::DescribeTopicPartitionsRequest request;
    for (const std::string& name : topics) request.topics.emplace_back().name = name;
    request.response_partition_limit = limit;
    if (from) {
      request.cursor = wire::DescribeTopicPartitionsRequest::Cursor{};
      request.cursor->topic_name = from->first;
      request.cursor->partition_index = from->second;
    }
    return call(handle_describe_topic_partitions, std::move(request), 0);
  }

  cluster::config::BrokerConfig config_;
};

TEST_F(DescribeTopicPartitions, TopicsAreDescribedInPages) {
  const auto first = describe({}, 1);
  ASSERT_EQ(first.topics.size(), 1U);
  EXPECT_EQ(first.topics[0].partitions.size(), 1U);
  ASSERT_TRUE(first.next_cursor.has_value());
  EXPECT_EQ(first.next_cursor->topic_name, "a");
  EXPECT_EQ(first.next_cursor->partition_index, 1);

  const auto second = describe({}, 1, {{"a", 1}});
  ASSERT_EQ(second.topics.size(), 1U);
  EXPECT_EQ(second.topics[0].partitions.at(0).partition_index, 1);
  EXPECT_EQ(second.next_cursor->topic_name, "b");
  EXPECT_EQ(second.next_cursor->partition_index, 0);

  EXPECT_FALSE(describe({}, 1, {{"b", 0}}).next_cursor.has_value());
  // Never more than the broker's limit, never less than one.
  EXPECT_FALSE(describe({}, 2000).next_cursor.has_value());
  EXPECT_EQ(describe({}, -5).topics.at(0).partitions.size(), 1U);
}

TEST_F(DescribeTopicPartitions, UnknownTopicsTakeNoRoomInAPage) {
  const auto response = describe({"b", "aaa"}, 1);
  ASSERT_EQ(response.topics.size(), 2U);
  EXPECT_EQ(response.topics[0].error_code, ErrorCode::kUnknownTopicOrPartition);
  EXPECT_NE(response.topics[0].topic_authorized_operations, INT32_MIN);
  EXPECT_EQ(response.topics[1].partitions.size(), 1U);
  EXPECT_FALSE(response.next_cursor.has_value());
}

TEST_F(DescribeTopicPartitions, ACursorMustNameWhatIsAskedFor) {
  for (const auto& cursor :
       std::vector<std::pair<std::string, int32_t>>{{"c", 0}, {"", 0}, {"a", -1}}) {
    const auto refused = describe({"a", "b"}, 10, cursor);
    ASSERT_EQ(refused.topics.size(), 2U);
    EXPECT_EQ(refused.topics[0].error_code, ErrorCode::kInvalidRequest);
    EXPECT_TRUE(refused.topics[0].partitions.empty());
  }
  EXPECT_EQ(describe({"a", ""}, 10).topics.at(0).error_code, ErrorCode::kUnknownServerError);
}

}  // namespace
}  // namespace api

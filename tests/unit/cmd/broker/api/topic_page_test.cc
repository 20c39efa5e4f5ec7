#include "cmd/broker/api/topic_page.h"

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <gtest/gtest.h>

#include "cluster/metadata/delta.h"

namespace api {
namespace {

TEST(TopicPage, EndsWithTheTopicOfTheNextCursorAndCountsNoHiddenOne) {
  cluster::metadata::MetadataDelta delta(std::make_shared<cluster::metadata::MetadataImage>());
  for (uint32_t i = 1; i <= 9; ++i) {
    const wire::TopicRecord topic{.name = std::to_string(i), .topic_id = {1, i}};
    ASSERT_TRUE(delta.replay({topic, 0}, 0).ok());
  }
  wire::DescribeTopicPartitionsRequest request;
  request.response_partition_limit = 2;
  request.cursor = wire::DescribeTopicPartitionsRequest::Cursor();
  request.cursor->topic_name = "3";
  const auto names = topics_of_page(request, *std::move(delta).build({}),
                                    [](const std::string& name) { return name != "4"; });
  EXPECT_EQ(names, (std::vector<std::string>{"3", "5", "6", "7"}));
}

}  // namespace
}  // namespace api

#include "cluster/groups/streams/layout.h"

#include <map>
#include <random>
#include <string>
#include <utility>
#include <vector>

#include "gtest/gtest.h"

namespace cluster::groups::streams {
namespace {

// Subtopology 0 reads "a" and writes "shuffle". Subtopology 1 reads that and has a store.
class StreamsLayout : public ::testing::Test {
 protected:
  using Counts = std::map<std::string, int32_t>;

  StreamsLayout() {
    value_.subtopologies.resize(2);
    first().subtopology_id = "0";
    first().source_topics = {"a"};
    first().repartition_sink_topics = {"shuffle"};
    second().subtopology_id = "1";
    second().repartition_source_topics = {{"shuffle", 0, 0, {}}};
    second().state_changelog_topics = {{"store", 0, 2, {{"cleanup.policy", "compact"}}}};
  }
  Topology::Value::Subtopology& first() { return value_.subtopologies[0]; }
  Topology::Value::Subtopology& second() { return value_.subtopologies[1]; }

  wire::Result<Layout> with(Counts existing) {
    const Topology topology(value_);
    std::vector<int32_t> counts;
    for (const std::string& name : topology.topics()) counts.push_back(existing[name]);
    return lay_out(topology, counts);
  }
  Counts missing_with(Counts existing) {
    const auto layout = with(std::move(existing));
    Counts missing;
    for (const auto& topic : layout->missing_topics) missing[topic.name] = topic.partitions;
    return missing;
  }

  Topology::Value value_;
};

TEST_F(StreamsLayout, NamesMissingSourceTopics) {
  first().source_topics = {"e", "d", "c", "b", "a"};
  const auto layout = with({{"b", 1}});
  EXPECT_EQ(layout->status, StatusCode::kMissingSourceTopics);
  EXPECT_EQ(layout->status_detail, "Source topics a, c, d and 1 additional topics are missing.");
  EXPECT_TRUE(layout->missing_topics.empty());
}

TEST_F(StreamsLayout, InternalTopicsFollowTheLargestInput) {
  first().source_topics = {"a", "b"};
  EXPECT_EQ(missing_with({{"a", 2}, {"b", 5}}), (Counts{{"shuffle", 5}, {"store", 5}}));
  const auto layout = with({{"a", 2}, {"b", 5}, {"shuffle", 5}, {"store", 5}});
  EXPECT_TRUE(layout->is_ready());
  EXPECT_EQ(layout->task_counts, (std::vector<int32_t>{5, 5}));
}

TEST_F(StreamsLayout, AFixedRepartitionTopicKeepsItsCount) {
  second().repartition_source_topics[0].partitions = 7;
  EXPECT_EQ(missing_with({{"a", 2}}), (Counts{{"shuffle", 7}, {"store", 7}}));
}

TEST_F(StreamsLayout, AnExistingInternalTopicMustHaveTheRightCount) {
  const auto layout = with({{"a", 3}, {"shuffle", 2}});
  EXPECT_EQ(layout->status, StatusCode::kIncorrectlyPartitionedTopics);
  EXPECT_EQ(layout->status_detail,
            "Existing topic shuffle has different number of partitions: expected 3, found 2");
}

TEST_F(StreamsLayout, CopartitionedTopicsNeedEqualCounts) {
  second().source_topics = {"b", "c"};
  second().copartition_groups = {{{0, 1}, {}, {0}}};
  EXPECT_EQ(missing_with({{"a", 9}, {"b", 4}, {"c", 4}}), (Counts{{"shuffle", 4}, {"store", 4}}));
  EXPECT_EQ(with({{"a", 9}, {"b", 4}, {"c", 5}})->status_detail,
            "Following topics do not have the same number of partitions: [{b=4, c=5}]");
  second().repartition_source_topics[0].partitions = 3;
  EXPECT_EQ(with({{"a", 9}, {"b", 4}, {"c", 4}})->status_detail,
            "Number of partitions [3] of repartition topic [shuffle] doesn't match number of "
            "partitions [4] of the source topic.");
}

TEST_F(StreamsLayout, RefusesLoopsAndTopicsThatNobodyWrites) {
  first().repartition_sink_topics.clear();
  EXPECT_EQ(with({{"a", 1}}).error().code, wire::ErrorCode::kStreamsInvalidTopology);
  second().repartition_sink_topics = {"shuffle"};
  EXPECT_NE(with({{"a", 1}}).error().detail.find("loops"), std::string::npos);
}

TEST_F(StreamsLayout, RefusesMalformedAndHugeTopologies) {
  EXPECT_EQ(with({{"a", kMaxTasks}}).error().code, wire::ErrorCode::kStreamsInvalidTopology);
  first().copartition_groups = {{{1}, {}, {}}};
  EXPECT_EQ(with({{"a", 1}}).error().code, wire::ErrorCode::kUnknownServerError);
  EXPECT_TRUE(check_topology(value_).ok());
  second().subtopology_id = "0";
  EXPECT_EQ(check_topology(value_).error().code, wire::ErrorCode::kUnknownServerError);
  value_.subtopologies.resize(kMaxSubtopologies + 1);
  EXPECT_EQ(check_topology(value_).error().code, wire::ErrorCode::kStreamsInvalidTopology);
}

TEST_F(StreamsLayout, AnyTopologyIsRefusedOrHasPositiveCounts) {
  std::mt19937 random(1);
  const auto below = [&](uint32_t limit) { return static_cast<int16_t>(random() % limit); };
  const auto name = [&] { return std::to_string(below(6)); };
  int ready = 0;
  for (int round = 0; round < 2'000; ++round) {
    value_.subtopologies.clear();
    for (int i = below(4); i > 0; --i) {
      auto& added = value_.subtopologies.emplace_back();
      added.subtopology_id = std::to_string(i);
      while (below(3) != 0) added.source_topics.push_back(name());
      while (below(2) == 0) added.repartition_sink_topics.push_back(name());
      while (below(3) == 0)
        added.repartition_source_topics.push_back({name(), below(4) - 1, 0, {}});
      while (below(3) == 0) added.state_changelog_topics.push_back({name(), 0, 0, {}});
      while (below(5) == 0) added.copartition_groups.push_back({{below(2)}, {}, {below(2)}});
    }
    const auto layout = with({{"0", 1}, {"1", 2}, {"2", 2}, {"3", 2}});
    if (!layout.ok()) continue;
    for (const auto& topic : layout->missing_topics) ASSERT_GT(topic.partitions, 0) << round;
    if (!layout->is_ready()) continue;
    ++ready;
    ASSERT_EQ(layout->task_counts.size(), value_.subtopologies.size()) << round;
    for (const int32_t count : layout->task_counts) ASSERT_GT(count, 0) << round;
  }
  EXPECT_GT(ready, 100);
}

TEST_F(StreamsLayout, SubtopologiesAreVisitedInTheOrderOfJavasHashMap) {
  // The buckets are 1, 15, 0 and 2.
  EXPECT_EQ(in_hash_order({"1", "10", "11", "2"}, {0, 1, 2, 3}), (Topology::Indexes{2, 0, 3, 1}));
}

}  // namespace
}  // namespace cluster::groups::streams

#include "cluster/controller/placement.h"

#include <algorithm>
#include <set>

#include <gmock/gmock.h>

namespace cluster::controller {
namespace {

// Ids from 1; broker N is in rack N % racks.
std::vector<PlaceableBroker> brokers_in_racks(wire::NodeId count, wire::NodeId racks) {
  std::vector<PlaceableBroker> brokers;
  for (wire::NodeId id = 1; id <= count; ++id) brokers.push_back({id, std::to_string(id % racks)});
  return brokers;
}

std::map<wire::NodeId, size_t> replica_counts(const std::vector<TopicAssignment>& topics) {
  std::map<wire::NodeId, size_t> counts;
  for (const TopicAssignment& topic : topics) {
    for (const auto& replicas : topic) {
      for (const wire::NodeId replica : replicas) ++counts[replica];
    }
  }
  return counts;
}

TEST(SpreadReplicas, EvensOutManySmallTopics) {
  std::vector<TopicAssignment> topics(12, {{1}});
  spread_replicas(brokers_in_racks(4, 1), {}, 2, ReplicaOrder::kKept, topics);
  EXPECT_THAT(replica_counts(topics), testing::Each(testing::Pair(testing::_, 6)));
  std::map<wire::NodeId, size_t> leaders;
  for (const TopicAssignment& topic : topics) ++leaders[topic[0][0]];
  EXPECT_THAT(leaders, testing::Each(testing::Pair(testing::_, 3)));
}

TEST(SpreadReplicas, AddsReplicasWithoutMovingEvenOnes) {
  const TopicAssignment before = {{1}, {3}, {2}, {4}, {1}, {3}, {2}, {4}};
  std::vector<TopicAssignment> topics = {before};
  spread_replicas(brokers_in_racks(4, 2), {}, 2, ReplicaOrder::kKept, topics);
  for (size_t i = 0; i < before.size(); ++i) EXPECT_EQ(topics[0][i][0], before[i][0]);
  EXPECT_THAT(topics[0], testing::Each(testing::SizeIs(2)));
}

TEST(SpreadReplicas, DropsTheReplicaThatSharesARack) {
  std::vector<TopicAssignment> topics = {{{1, 3, 2}}};
  spread_replicas(brokers_in_racks(3, 2), {}, 2, ReplicaOrder::kKept, topics);
  EXPECT_THAT(topics[0][0], testing::ElementsAre(1, 2));
}

TEST(SpreadReplicas, UsesAllRacksAndChangesNothingTheSecondTime) {
  for (uint64_t seed = 0; seed < 200; ++seed) {
    SCOPED_TRACE(seed);
    wire::SeededRandom random(seed);
    const auto up_to = [&](int most) {
      return 1 + static_cast<int>(random.below(static_cast<uint64_t>(most)));
    };
    const int count = up_to(7);
    const int racks = up_to(count);
    const int factor = up_to(count);
    std::vector<TopicAssignment> topics;
    for (int i = up_to(3); i > 0; --i) {
      topics.push_back(*place_replicas(brokers_in_racks(9, 1), up_to(9),
                                       static_cast<int16_t>(up_to(4)), random));
    }
    const auto order = seed % 2 == 0 ? ReplicaOrder::kKept : ReplicaOrder::kOfBrokers;
    spread_replicas(brokers_in_racks(count, racks), {}, static_cast<size_t>(factor), order, topics);
    for (const TopicAssignment& topic : topics) {
      for (const auto& replicas : topic) {
        std::set<wire::NodeId> used_racks;
        for (const wire::NodeId replica : replicas) used_racks.insert(replica % racks);
        ASSERT_THAT(replicas, testing::Each(testing::AllOf(testing::Ge(1), testing::Le(count))));
        ASSERT_EQ(std::ssize(std::set(replicas.begin(), replicas.end())), factor);
        ASSERT_EQ(std::ssize(used_racks), std::min(factor, racks));
      }
    }
    auto again = topics;
    spread_replicas(brokers_in_racks(count, racks), {}, 0, order, again);
    ASSERT_EQ(again, topics);
  }
}

TEST(FillReplicas, LeavesAGapThatNoBrokerCanFill) {
  auto brokers = brokers_in_racks(3, 1);
  brokers[2].fenced = true;
  std::vector<TopicAssignment> topics = {{{1, wire::kNoNode, wire::kNoNode}}};
  fill_replicas(brokers, {}, topics);
  EXPECT_THAT(topics[0][0], testing::ElementsAre(1, 2, wire::kNoNode));
}

}  // namespace
}  // namespace cluster::controller

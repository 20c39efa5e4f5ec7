#include "cluster/groups/assignment/partition_set.h"

#include <cstdint>
#include <vector>

#include "gtest/gtest.h"

namespace cluster::groups::partition_set_test {

constexpr wire::Uuid kA{1, 1};
constexpr wire::Uuid kB{2, 1};

struct Topic {
  wire::Uuid topic_id;
  std::vector<int32_t> partitions;
};

PartitionSet set_of(const std::vector<int32_t>& of_a, const std::vector<int32_t>& of_b = {}) {
  return PartitionSet::from_topics<Topic>({{kB, of_b}, {kA, of_a}});
}

TEST(PartitionSet, SortsAndMergesWhatARequestLists) {
  const auto set = PartitionSet::from_topics<Topic>({{kB, {2, -1}}, {kA, {}}, {kB, {2, 0}}});
  std::vector<Topic> topics;
  set.append_to(topics);
  ASSERT_EQ(topics.size(), 1u);
  EXPECT_EQ(topics[0].topic_id, kB);
  EXPECT_EQ(topics[0].partitions, (std::vector<int32_t>{-1, 0, 2}));
  EXPECT_EQ(set.index_of({kB, 2}), 2u);
  EXPECT_FALSE(set.contains({kB, 1}));
  EXPECT_FALSE(set.contains({kA, 0}));
}

TEST(PartitionSet, CombinesSets) {
  const PartitionSet left = set_of({0, 1}, {0}), right = set_of({1, 2});
  EXPECT_EQ(left | right, set_of({0, 1, 2}, {0}));
  EXPECT_EQ(left & right, set_of({1}));
  EXPECT_EQ(left - right, set_of({0}, {0}));
  EXPECT_TRUE(left.intersects(right));
  EXPECT_FALSE(left.intersects(set_of({2}, {1})));
  EXPECT_TRUE(left.contains_all(set_of({1}, {0})));
  EXPECT_FALSE(left.contains_all(right));
}

TEST(PartitionSet, InsertsAndErasesInOrder) {
  PartitionSet set;
  for (const int32_t partition : {3, 1, 3, 5}) set.insert({kB, partition});
  set.insert({kA, 7});
  EXPECT_EQ(set, set_of({7}, {1, 3, 5}));
  EXPECT_EQ(set.topic_ids(), (std::vector<wire::Uuid>{kA, kB}));
  set.erase_topic(kA);
  EXPECT_EQ(set, set_of({}, {1, 3, 5}));
}

}  // namespace cluster::groups::partition_set_test

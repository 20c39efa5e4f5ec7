#include "cluster/groups/assignment/assignors.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "gtest/gtest.h"
#include "wire/base/random.h"

namespace cluster::groups::assignors_test {

using Assignor = TargetAssignment (*)(const AssignmentSpec&);

// A group that changes at random, with its last assignment.
struct RandomGroup {
  RandomGroup(uint64_t seed, bool equal_subscriptions) : random(seed), equal(equal_subscriptions) {
    for (uint64_t i = 1 + random.below(5); i > 0; --i) spec.topics.push_back(new_topic());
    for (uint64_t i = 1 + random.below(9); i > 0; --i) join();
  }

  AssignmentSpec::Topic new_topic() {
    return {wire::Uuid::random(random), static_cast<int32_t>(1 + random.below(partitions_max))};
  }
  std::vector<uint32_t> new_subscription() {
    std::vector<uint32_t> topics;
    for (auto topic = static_cast<uint32_t>(spec.topics.size()); topic-- > 0;) {
      if (equal || random.below(2) == 0) topics.push_back(topic);
    }
    return topics;
  }
  void join() {
    if (spec.subscriptions.empty() || random.below(2) == 0) {
      spec.subscriptions.push_back(new_subscription());
    }
    spec.members.emplace_back().subscription = static_cast<uint32_t>(spec.subscriptions.size() - 1);
    previous.emplace_back();
  }
  void change() {
    const auto member = static_cast<ptrdiff_t>(random.below(spec.members.size()));
    AssignmentSpec::Topic& topic = spec.topics[random.below(spec.topics.size())];
    const uint64_t kind = random.below(6);
    if (kind == 0) {
      topic.partition_count += 3;
    } else if (kind == 1) {
      topic = new_topic();
    } else if (kind == 2) {
      spec.subscriptions[random.below(spec.subscriptions.size())] = new_subscription();
    } else if (kind == 3 && spec.members.size() > 1) {
      spec.members.erase(spec.members.begin() + member);
      previous.erase(previous.begin() + member);
    } else {
      join();
    }
  }
  TargetAssignment assign(Assignor assignor) {
    for (size_t i = 0; i < previous.size(); ++i) spec.members[i].previous = &previous[i];
    return assignor(spec);
  }

  PartitionSet partitions_of(uint32_t topic) const {
    PartitionSet all;
    for (int32_t i = 0; i < spec.topics[topic].partition_count; ++i) {
      all.insert({spec.topics[topic].id, i});
    }
    return all;
  }
  PartitionSet subscribed(size_t member) const {
    PartitionSet all;
    for (const uint32_t topic : spec.subscriptions[spec.members[member].subscription]) {
      all = all | partitions_of(topic);
    }
    return all;
  }

  wire::SeededRandom random;
  bool equal;
  uint64_t partitions_max = 1 + random.below(12);
  AssignmentSpec spec;
  TargetAssignment previous;
};

// Checks each assignment of changing groups. An unchanged group must keep its assignment.
void for_random_groups(Assignor assignor, bool equal_subscriptions,
                       void (*check)(const RandomGroup&, const TargetAssignment&)) {
  for (uint64_t seed = 0; seed < 60 && !testing::Test::HasFailure(); ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    RandomGroup group(seed, equal_subscriptions);
    for (int step = 0; step < 8; ++step, group.change()) {
      const TargetAssignment result = group.assign(assignor);
      ASSERT_EQ(result.size(), group.spec.members.size());
      for (size_t member = 0; member < result.size(); ++member) {
        EXPECT_TRUE(group.subscribed(member).contains_all(result[member]));
      }
      check(group, result);
      group.previous = result;
      EXPECT_TRUE(group.assign(assignor) == result);
    }
  }
}

void expect_one_owner_each(const RandomGroup& group, const TargetAssignment& result) {
  PartitionSet subscribed, assigned;
  for (size_t member = 0; member < result.size(); ++member) {
    EXPECT_FALSE(assigned.intersects(result[member]));
    assigned = assigned | result[member];
    subscribed = subscribed | group.subscribed(member);
  }
  EXPECT_EQ(assigned, subscribed);
}

// The subscribers of `partitions` have equal parts of them, and each has equally many members.
void expect_shared_evenly(const RandomGroup& group, const TargetAssignment& result,
                          const PartitionSet& partitions) {
  std::vector<size_t> counts, sharing(partitions.size());
  for (size_t member = 0; member < result.size(); ++member) {
    if (!group.subscribed(member).contains_all(partitions)) continue;
    const PartitionSet part = result[member] & partitions;
    counts.push_back(part.size());
    for (const TopicIdPartition& partition : part) ++sharing[partitions.index_of(partition)];
  }
  if (counts.empty()) return;
  const auto [fewest, most] = std::minmax_element(counts.begin(), counts.end());
  EXPECT_GE(*fewest, 1u);
  EXPECT_LE(*most - *fewest, 1u);
  for (const size_t members : sharing) {
    EXPECT_EQ(members, (counts.size() + partitions.size() - 1) / partitions.size());
  }
}

// No balanced assignment keeps more partitions with their owners. REQUIRES: none was shared.
void expect_fewest_moves(const RandomGroup& group, const TargetAssignment& result) {
  const PartitionSet all = group.subscribed(0);
  const size_t quota = all.size() / result.size();
  size_t kept = 0, within_quota = 0, above_quota = 0;
  for (size_t member = 0; member < result.size(); ++member) {
    EXPECT_LE(result[member].size() - quota, 1u);
    kept += (result[member] & group.previous[member]).size();
    const size_t had = (group.previous[member] & all).size();
    within_quota += std::min(had, quota);
    above_quota += had > quota ? 1 : 0;
  }
  EXPECT_EQ(kept, within_quota + std::min(above_quota, all.size() % result.size()));
}

TEST(UniformAssignor, MovesTheFewestPartitionsForEqualSubscriptions) {
  for_random_groups(assign_uniform, true, [](const auto& group, const auto& result) {
    expect_one_owner_each(group, result);
    expect_fewest_moves(group, result);
  });
}

TEST(UniformAssignor, LeavesNoMoveThatImprovesTheBalance) {
  for_random_groups(assign_uniform, false, [](const auto& group, const auto& result) {
    expect_one_owner_each(group, result);
    for (size_t taker = 0; taker < result.size(); ++taker) {
      const PartitionSet wanted = group.subscribed(taker);
      for (const PartitionSet& owned : result) {
        EXPECT_FALSE(owned.size() > result[taker].size() + 1 && owned.intersects(wanted));
      }
    }
  });
}

TEST(UniformAssignor, MovesOnlyWhatANewMemberGets) {
  AssignmentSpec spec{{{{1, 1}, 6}, {{1, 2}, 6}}, {{0}, {1}, {0, 1}}, {}};
  spec.members = {{"a", {}, 0}, {"b", {}, 1}};
  const TargetAssignment before = assign_uniform(spec);
  spec.members = {{"a", {}, 0, &before[0]}, {"b", {}, 1, &before[1]}, {"c", {}, 2}};
  const TargetAssignment after = assign_uniform(spec);
  EXPECT_EQ((after[0] & before[0]).size(), 4u);
  EXPECT_EQ((after[1] & before[1]).size(), 4u);
  EXPECT_EQ(after[2].size(), 4u);
}

// A classic leader may have assigned anything before the group was upgraded.
TEST(UniformAssignor, RepairsAnInvalidPreviousAssignment) {
  const wire::Uuid id{1, 1};
  const PartitionSet both({{id, -1}, {id, 0}, {id, 2}, {{0, 9}, 0}, {{2, 2}, 0}});
  const TargetAssignment result =
      assign_uniform({{{id, 2}}, {{0}}, {{"a", {}, 0, &both}, {"b", {}, 0, &both}}});
  EXPECT_EQ(result[0], PartitionSet({{id, 0}}));
  EXPECT_EQ(result[1], PartitionSet({{id, 1}}));
}

TEST(RangeAssignor, GivesEachPartitionOneOwner) {
  for_random_groups(assign_range, false, expect_one_owner_each);
}

TEST(RangeAssignor, CutsRangesForStaticMembersFirst) {
  const wire::Uuid seven{2, 1}, two{1, 1};
  const TargetAssignment result =
      assign_range({{{seven, 7}, {two, 2}},
                    {{0, 1}, {0}},
                    {{"b", {}, 0}, {"a", {}, 0}, {"c", "y", 0}, {"d", "x", 1}}});
  EXPECT_EQ(result[3], PartitionSet({{seven, 0}, {seven, 1}}));
  EXPECT_EQ(result[2], PartitionSet({{seven, 2}, {seven, 3}, {two, 0}}));
  EXPECT_EQ(result[1], PartitionSet({{seven, 4}, {seven, 5}, {two, 1}}));
  EXPECT_EQ(result[0], PartitionSet({{seven, 6}}));
}

TEST(RangeAssignor, OrdersIdsAsJavaDoes) {
  const TargetAssignment result = assign_range(
      {{{{1, 1}, 3}}, {{0}}, {{"a\uFFFD", {}, 0}, {"a\U0001F600", {}, 0}, {"a", {}, 0}}});
  EXPECT_EQ(result[2][0].partition, 0);
  EXPECT_EQ(result[1][0].partition, 1);
  EXPECT_EQ(result[0][0].partition, 2);
}

TEST(SimpleAssignor, SharesAllTopicsTogetherForEqualSubscriptions) {
  for_random_groups(assign_simple, true, [](const auto& group, const auto& result) {
    expect_shared_evenly(group, result, group.subscribed(0));
    PartitionSet seen;
    for (const PartitionSet& had : group.previous) {
      if (seen.intersects(had)) return;
      seen = seen | had;
    }
    if (result.size() <= group.subscribed(0).size()) expect_fewest_moves(group, result);
  });
}

TEST(SimpleAssignor, SharesEachTopicForDifferentSubscriptions) {
  for_random_groups(assign_simple, false, [](const auto& group, const auto& result) {
    bool equal = true;
    for (size_t i = 1; i < result.size(); ++i) equal &= group.subscribed(i) == group.subscribed(0);
    for (uint32_t topic = 0; !equal && topic < group.spec.topics.size(); ++topic) {
      expect_shared_evenly(group, result, group.partitions_of(topic));
    }
  });
}

TEST(SimpleAssignor, AssignsOnlyInitializedPartitions) {
  const wire::Uuid id{1, 1};
  const PartitionSet initialized({{id, 1}, {id, 5}}), previous({{id, 0}});
  const TargetAssignment result = assign_simple(
      {{{id, 3}, {{1, 2}, 1}}, {{0, 1}}, {{"a", {}, 0, &previous}, {"b", {}, 0}}, &initialized});
  EXPECT_EQ(result[0], PartitionSet({{id, 1}}));
  EXPECT_EQ(result[1], result[0]);
}

TEST(Assignors, AcceptGroupsWithoutMembersOrPartitions) {
  for (const Assignor assignor : {assign_uniform, assign_range, assign_simple}) {
    EXPECT_TRUE(assignor({{{{1, 1}, 3}}, {{0}}, {}}).empty());
    EXPECT_TRUE(assignor({{{{1, 1}, 0}}, {{0}}, {{"a", {}, 0}}}) == TargetAssignment(1));
    EXPECT_TRUE(assignor({{}, {{}}, {{"a", {}, 0}}}) == TargetAssignment(1));
  }
}

}  // namespace cluster::groups::assignors_test

// ListGroups with the cache of the groups that are not in use.
#include <map>
#include <string>
#include <vector>

#include "cluster/groups/group_summary_cache.h"
#include "tests/unit/cluster/groups/group_fixture.h"

namespace cluster::groups {
namespace {

class GroupListing : public GroupFixture {
 protected:
  using States = std::map<std::string, std::string>;  // by group id

  struct Listed {
    bool is_from_first_slice = false;
    States states;
  };

  Listed list_all() {
    Pending<wire::ListGroupsResponse> pending;
    coordinator_->list_groups({}, identity(5), pending.reply());
    Listed listed{pending.answered(), {}};
    if (!pending.answered()) timers_.run_due();
    EXPECT_EQ(pending->error_code, ErrorCode::kNone);
    for (const auto& group : pending->groups) listed.states[group.group_id] = group.group_state;
    return listed;
  }

  void commit_in_transaction(const std::string& group) {
    wire::TxnOffsetCommitRequest request;
    request.transactional_id = "txn";
    request.group_id = group;
    request.producer_id = kProducer;
    request.producer_epoch = 0;
    auto& topic = request.topics.emplace_back();
    topic.name = "topic";
    topic.partitions.emplace_back().committed_offset = 1;
    Pending<wire::TxnOffsetCommitResponse> pending;
    coordinator_->commit_offsets_in_transaction(std::move(request), 5, 1, pending.reply());
  }

  void end_transaction(const std::string& group, bool committed) {
    coordinator_->end_transaction(partition_of(group),
                                  {.producer_id = kProducer,
                                   .producer_epoch = 0,
                                   .committed = committed,
                                   .coordinator_epoch = 0},
                                  0, [](ErrorCode) {});
  }

  void commit_logs() {
    for (wire::PartitionIndex partition = 0; partition < options_.offsets_topic_num_partitions;
         ++partition) {
      partitions_.commit(partition);
    }
  }

  void change_at_random(const std::string& group, wire::Random& random) {
    const DeletedTopic deleted{kTopicId, "topic"};
    switch (random.below(10)) {
      case 0:
        commit(commit_request(1, group));
        break;
      case 1:
        commit_in_transaction(group);
        break;
      case 2:
        end_transaction(group, random.below(2) == 0);
        break;
      case 3:
        remove_group(group);
        break;
      case 4:
        coordinator_->on_topics_deleted({&deleted, 1});
        break;
      case 5: {
        wire::JoinGroupRequest request = join_request("", "instance");
        request.group_id = group;
        join(std::move(request));
        break;
      }
      // Ends sessions, and drops the objects of empty groups.
      case 6:
        timers_.advance(options_.offsets_retention_check_interval_ms);
        break;
      case 7:
        partitions_.commit_at_once = !partitions_.commit_at_once;
        break;
      default:
        commit_logs();
        break;
    }
  }

  static constexpr wire::ProducerId kProducer = 77;
};

TEST_F(GroupListing, SecondListingNeedsNoSlicesAlthoughAGroupCommits) {
  for (int i = 0; i < 400; ++i) commit(commit_request(1, "job-" + std::to_string(i)));
  restart();
  const Listed first = list_all();
  EXPECT_FALSE(first.is_from_first_slice);
  EXPECT_EQ(first.states.size(), 400);
  commit(commit_request(2, "job-7"));
  const Listed second = list_all();
  EXPECT_TRUE(second.is_from_first_slice);
  EXPECT_EQ(second.states, first.states);
}

TEST_F(GroupListing, GroupsBeyondTheLimitOfTheCacheAreListed) {
  constexpr size_t kIdSize = 30'000;
  constexpr size_t kGroups = 3 * GroupSummaryCache::kBytesMax / kIdSize;
  for (size_t i = 0; i < kGroups; ++i) {
    commit(commit_request(1, std::to_string(i) + std::string(kIdSize, 'x')));
  }
  restart();
  EXPECT_EQ(list_all().states.size(), kGroups);
  EXPECT_EQ(list_all().states.size(), kGroups);
}

// DescribeGroups reads the rows each time.
TEST_F(GroupListing, ListingAgreesWithDescribeGroupsAfterAnyChange) {
  const std::vector<std::string> groups = {"a", "b", "c", "d", "e"};
  options_.offsets_retention_ms = 5 * options_.offsets_retention_check_interval_ms;
  restart();
  wire::SeededRandom random(1);
  for (int step = 0; step < 20'000; ++step) {
    change_at_random(groups[random.below(groups.size())], random);
    States described;
    for (const std::string& group : groups) {
      const auto description = describe(group);
      if (description.error_code == ErrorCode::kNone) described[group] = description.group_state;
    }
    ASSERT_EQ(list_all().states, described) << "step " << step;
  }
}

}  // namespace
}  // namespace cluster::groups

#include "cluster/groups/share/share_protocol.h"

#include <string>
#include <utility>
#include <vector>

#include "tests/unit/cluster/groups/group_fixture.h"
#include "wire/coordinator/share_group_state_partition_metadata.h"

namespace cluster::groups::share {
namespace {

using share_state::Operation;

class ShareProtocolTest : public GroupFixture, public share_state::Persister {
 protected:
  using Beat = Pending<wire::ShareGroupHeartbeatResponse>;
  struct Submitted {
    Operation operation;
    share_state::ShareState state;
    share_state::StateCallback done;
  };

  ShareProtocolTest() {
    persister_ = this;
    options_.share.max_size = 2;
    restart();
    set_topic("topic", kTopicId, 2);
  }

  void submit(Operation operation, share_state::ShareKey, share_state::ShareState state,
              share_state::StateCallback done) override {
    submitted_.push_back({operation, std::move(state), std::move(done)});
  }
  // Completes all submitted operations; the first with `error`.
  void complete(ErrorCode error = ErrorCode::kNone) {
    for (Submitted& each : std::exchange(submitted_, {})) {
      if (error == ErrorCode::kNone) {
        each.done(share_state::ShareState());
      } else {
        each.done(wire::Error{std::exchange(error, ErrorCode::kNone), "failed"});
      }
    }
  }
  ShareProtocol& protocol() {
    ErrorCode error = ErrorCode::kNone;
    return *coordinator_->protocol_for<ShareProtocol>("group", GroupCoordinator::Access::kWrite,
                                                      error);
  }
  Beat beat(const std::string& member, int32_t epoch) {
    wire::ShareGroupHeartbeatRequest request;
    request.group_id = "group";
    request.member_id = member;
    request.member_epoch = epoch;
    if (epoch == kJoinEpoch) request.subscribed_topic_names = std::vector<std::string>{"topic"};
    Beat pending;
    protocol().share_heartbeat(std::move(request), identity(1), pending.reply());
    check_invariants();
    return pending;
  }
  // When the next assignment is due.
  Beat later_beat(const std::string& member, int32_t epoch) {
    timers_.advance(1'000);
    return beat(member, epoch);
  }
  // -1 if the response has no assignment.
  static int assigned(const Beat& response) {
    if (!response->assignment) return -1;
    return static_cast<int>(
        PartitionSet::from_topics(response->assignment->topic_partitions).size());
  }
  // Member "a" has both partitions, in epoch 3.
  void settle() {
    beat("a", 0);
    complete();
    ASSERT_EQ(assigned(later_beat("a", 2)), 2);
  }
  Pending<wire::AlterShareGroupOffsetsResponse> alter() {
    Pending<wire::AlterShareGroupOffsetsResponse> pending;
    protocol().alter_offsets({"group", {{"topic", {{1, 7}, {2, 8}}}}}, pending.reply());
    return pending;
  }
  Pending<wire::DeleteShareGroupOffsetsResponse> delete_offsets() {
    Pending<wire::DeleteShareGroupOffsetsResponse> pending;
    protocol().delete_offsets({"group", {{"topic"}}}, pending.reply());
    return pending;
  }

  std::vector<Submitted> submitted_;
};

TEST_F(ShareProtocolTest, AssignsPartitionsOnlyAfterTheyAreInitialized) {
  partitions_.commit_at_once = false;
  const Beat joined = beat("a", 0);
  EXPECT_TRUE(submitted_.empty());
  partitions_.commit_at_once = true;
  partitions_.commit_all();
  EXPECT_EQ(new_records(), (std::vector{10, 11, 13, 12, 14, 15}));
  EXPECT_EQ(joined->member_epoch, 2);
  EXPECT_EQ(assigned(joined), 0);
  EXPECT_EQ(assigned(later_beat("a", 2)), -1);
  ASSERT_EQ(submitted_.size(), 2U);
  EXPECT_EQ(submitted_[0].state.state_epoch, 2);
  EXPECT_EQ(submitted_[0].state.start_offset, -1);
  complete();
  const Beat next = beat("a", 2);
  EXPECT_EQ(next->member_epoch, 3);
  EXPECT_EQ(assigned(next), 2);
  EXPECT_EQ(new_records(), (std::vector{15, 11, 13, 12, 14}));
  EXPECT_EQ(assigned(later_beat("a", 3)), -1);
  EXPECT_TRUE(new_records().empty());
}

TEST_F(ShareProtocolTest, RepeatsAnUnfinishedInitializationWithAHigherEpoch) {
  beat("a", 0);
  complete(ErrorCode::kCoordinatorNotAvailable);
  EXPECT_EQ(assigned(later_beat("a", 2)), -1) << "it still has no partition";
  ASSERT_EQ(submitted_.size(), 2U);
  EXPECT_EQ(submitted_[0].state.state_epoch, 3);
  restart(3);
  complete();  // for the former coordinator
  later_beat("a", 3);
  ASSERT_EQ(submitted_.size(), 2U);
  EXPECT_EQ(submitted_[0].state.state_epoch, 4);
  EXPECT_EQ(submitted_[0].state.start_offset, -1) << "the topic is still new to the group";
  complete();
  EXPECT_EQ(assigned(later_beat("a", 4)), 2);
}

TEST_F(ShareProtocolTest, ChecksMembersEpochsAndSize) {
  EXPECT_EQ(beat("a", 1)->error_code, ErrorCode::kGroupIdNotFound);
  settle();
  EXPECT_EQ(beat("b", 3)->error_code, ErrorCode::kUnknownMemberId);
  EXPECT_EQ(beat("a", 4)->error_code, ErrorCode::kFencedMemberEpoch);
  EXPECT_EQ(beat("a", 1)->error_code, ErrorCode::kFencedMemberEpoch);
  EXPECT_EQ(beat("a", 2)->member_epoch, 3) << "it has missed a response";
  EXPECT_EQ(assigned(beat("b", 0)), 0) << "the next assignment is not due";
  EXPECT_EQ(beat("c", 0)->error_code, ErrorCode::kGroupMaxSizeReached);
  EXPECT_EQ(assigned(later_beat("b", 3)), 1);
  EXPECT_EQ(assigned(beat("a", 3)), 1);
  EXPECT_EQ(error_of(commit(commit_request(1))), ErrorCode::kGroupIdNotFound);
}

TEST_F(ShareProtocolTest, ANewCoordinatorKeepsMembersUntilTheirSessionsEnd) {
  settle();
  const auto before = protocol().describe("group");
  EXPECT_EQ(before.group_state, "Stable");
  new_records();
  restart(3);
  EXPECT_TRUE(protocol().describe("group") == before);
  timers_.advance(45'000);
  EXPECT_EQ(new_records(), (std::vector{-14, -13, -10, 11, 12}));
  timers_.advance(2 * options_.offsets_retention_check_interval_ms);
  EXPECT_EQ(protocol().describe("group").group_state, "Empty");
}

TEST_F(ShareProtocolTest, AFailedWriteLeavesNoMember) {
  partitions_.refuse_appends = wire::Error{ErrorCode::kNotEnoughReplicas, ""};
  EXPECT_EQ(beat("a", 0)->error_code, ErrorCode::kCoordinatorNotAvailable);
  EXPECT_TRUE(submitted_.empty());
  EXPECT_EQ(protocol().describe("group").error_code, ErrorCode::kGroupIdNotFound);
}

TEST_F(ShareProtocolTest, FollowsAddedPartitionsAndReplacedTopics) {
  settle();
  set_topic("topic", kTopicId, 3);
  later_beat("a", 3);
  EXPECT_EQ(submitted_.size(), 1U);
  complete();
  EXPECT_EQ(assigned(later_beat("a", 4)), 3);
  delete_topic("topic");
  timers_.run_due();
  wire::ShareGroupStatePartitionMetadataValue state;
  ASSERT_TRUE(decode_value(partitions_.records(partition_of()).back().value->view(), state));
  EXPECT_TRUE(state.initialized_topics.empty());
  set_topic("topic", {8, 8}, 1);
  EXPECT_EQ(assigned(later_beat("a", 5)), 0);
  EXPECT_EQ(submitted_.at(0).state.start_offset, -1);
  complete();
  EXPECT_EQ(assigned(later_beat("a", 6)), 1);
}

TEST_F(ShareProtocolTest, AddedPartitionsBeginAtZeroAlsoAfterAFailure) {
  settle();
  set_topic("topic", kTopicId, 4);
  later_beat("a", 3);
  EXPECT_EQ(submitted_.at(1).state.start_offset, 0);
  complete(ErrorCode::kCoordinatorNotAvailable);
  restart(3);
  EXPECT_EQ(assigned(later_beat("a", 4)), 3);
  ASSERT_EQ(submitted_.size(), 1U);
  EXPECT_EQ(submitted_[0].state.start_offset, 0);
}

TEST_F(ShareProtocolTest, AnEmptyGroupAssignsToItsNextMemberAtOnce) {
  settle();
  beat("a", kLeaveEpoch);
  EXPECT_EQ(protocol().describe("group").assignment_epoch, 4);
  EXPECT_EQ(assigned(beat("b", 0)), 2);
}

TEST_F(ShareProtocolTest, AlteredOffsetsCreateTheGroupAndAreKept) {
  const auto altered = alter();
  ASSERT_EQ(submitted_.size(), 1U);
  EXPECT_EQ(submitted_[0].state.start_offset, 7);
  EXPECT_FALSE(altered.answered());
  complete();
  EXPECT_EQ(altered->responses.at(0).partitions.at(0).error_code, ErrorCode::kNone);
  EXPECT_EQ(altered->responses[0].partitions.at(1).error_code, ErrorCode::kUnknownTopicOrPartition);
  restart(3);
  EXPECT_EQ(list({}, {"share"}).size(), 1U);
  EXPECT_EQ(assigned(beat("a", 0)), 1);
  EXPECT_EQ(submitted_.size(), 1U) << "only the other partition";
  EXPECT_EQ(alter()->error_code, ErrorCode::kNonEmptyGroup);
  EXPECT_EQ(delete_offsets()->error_code, ErrorCode::kNonEmptyGroup);
}

TEST_F(ShareProtocolTest, AFailedDeletionOfOffsetsCanBeRepeated) {
  EXPECT_EQ(delete_offsets()->error_code, ErrorCode::kGroupIdNotFound);
  settle();
  beat("a", kLeaveEpoch);
  for (const ErrorCode error : {ErrorCode::kNotCoordinator, ErrorCode::kNone}) {
    const auto deleted = delete_offsets();
    ASSERT_EQ(submitted_.size(), 2U);
    EXPECT_EQ(submitted_[0].operation, Operation::kDelete);
    complete(error);
    EXPECT_EQ(deleted->responses.at(0).error_code, error);
  }
  EXPECT_EQ(delete_offsets()->responses.at(0).error_code, ErrorCode::kUnknownTopicOrPartition);
}

TEST_F(ShareProtocolTest, DeletesTheStateBeforeTheGroup) {
  settle();
  EXPECT_EQ(remove_group()->results.at(0).error_code, ErrorCode::kNonEmptyGroup);
  beat("a", kLeaveEpoch);
  const auto interrupted = remove_group();
  restart(3);
  EXPECT_EQ(interrupted->results.at(0).error_code, ErrorCode::kNotCoordinator);
  complete();

  const auto overtaken = remove_group();
  alter();
  complete();
  EXPECT_EQ(overtaken->results.at(0).error_code, ErrorCode::kNonEmptyGroup);

  new_records();
  const auto removed = remove_group();
  EXPECT_EQ(submitted_.size(), 2U);
  complete();
  EXPECT_EQ(removed->results.at(0).error_code, ErrorCode::kNone);
  EXPECT_EQ(new_records(), (std::vector{15, -12, -15, -11}));
  EXPECT_TRUE(list().empty());
}

TEST_F(ShareProtocolTest, DoesNotTakeTheIdOfAnotherGroup) {
  commit(commit_request(1));
  EXPECT_EQ(beat("a", 0)->error_message, "Group group is not a share group.");
  EXPECT_EQ(alter()->error_code, ErrorCode::kGroupIdNotFound);
  EXPECT_EQ(protocol().describe("group").error_code, ErrorCode::kGroupIdNotFound);
}

}  // namespace
}  // namespace cluster::groups::share

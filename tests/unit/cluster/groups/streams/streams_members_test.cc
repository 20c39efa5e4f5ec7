// Static members of streams groups, and groups whose last member leaves.

#include <string>
#include <vector>

#include "tests/unit/cluster/groups/streams/streams_fixture.h"

namespace cluster::groups::streams {
namespace {

class StreamsMembers : public StreamsGroups {
 protected:
  StreamsMembers() {
    a_.instance_id = next_.instance_id = "instance";
    next_.process = a_.process;
  }

  Client next_{"next"};
};

TEST_F(StreamsMembers, AStaticMemberReturnsWithoutARebalance) {
  options_.streams.max_size = 2;
  restart();
  settle();
  EXPECT_EQ(beat(next_).error_code, ErrorCode::kUnreleasedInstanceId);
  new_records();
  EXPECT_EQ(quit(a_, kStaticLeaveEpoch), ErrorCode::kNone);
  EXPECT_EQ(new_records(), std::vector<int32_t>{22});
  restart(3);
  EXPECT_EQ(described().members.at(0).member_epoch, kStaticLeaveEpoch);

  HeartbeatRequest request = request_of(next_);
  request.user_endpoint = {"elsewhere", 7070};
  EXPECT_EQ(beat(next_, request).endpoint_information_epoch, 1);
  EXPECT_EQ(new_records(), (std::vector<int32_t>{-22, -21, -19, 19, 21, 22, 19, 22}));
  EXPECT_EQ(next_.epoch, a_.epoch);
  EXPECT_EQ(next_.active, a_.active);
  EXPECT_EQ(described().group_state, "Stable");
  EXPECT_EQ(commit_as(next_, 1, next_.active.at(0)), ErrorCode::kNone);

  EXPECT_EQ(beat(a_).error_code, ErrorCode::kFencedInstanceId);
  EXPECT_EQ(quit(a_), ErrorCode::kFencedInstanceId);
  EXPECT_EQ(quit(next_), ErrorCode::kNone);
  EXPECT_EQ(beat(next_).error_message, "Instance id instance is unknown.");
}

TEST_F(StreamsMembers, AStaticMemberInAnotherProcessCausesARebalance) {
  settle();
  quit(a_, kStaticLeaveEpoch);
  next_.process = "other";
  EXPECT_EQ(beat(next_).member_epoch, a_.epoch + 1);
}

TEST_F(StreamsMembers, AStaticMemberThatStaysAwayLosesItsTasksWithItsSession) {
  settle();
  quit(a_, kStaticLeaveEpoch);
  timers_.advance(kSessionMs - 1);
  beat(b_);
  EXPECT_EQ(b_.active.size(), 1U);
  timers_.advance(1);
  beat(b_);
  EXPECT_EQ(b_.active.size(), 2U);
}

TEST_F(StreamsMembers, AReplacementThatTheLogRefusesChangesNothing) {
  settle();
  quit(a_, kStaticLeaveEpoch);
  const auto before = described();
  partitions_.refuse_appends = wire::Error{ErrorCode::kNotEnoughReplicas, "refused"};
  EXPECT_EQ(beat(next_).error_code, ErrorCode::kCoordinatorNotAvailable);
  partitions_.refuse_appends.reset();
  EXPECT_TRUE(described().members == before.members);
  beat(next_);
  EXPECT_EQ(next_.active, a_.active);
}

TEST_F(StreamsMembers, AStaticMemberWithTheIdOfAnotherLeavesNoTaskBehind) {
  settle();
  quit(a_, kStaticLeaveEpoch);
  next_.id = b_.id;
  beat(next_);
  EXPECT_EQ(next_.active, (Partitions{0, 1}));
}

TEST_F(StreamsMembers, ALargeAssignmentIsDroppedWhenItsMemberIsReplacedOrTheLastLeaves) {
  set_partitions(1'200);
  beat(a_);
  quit(a_, kStaticLeaveEpoch);
  beat(next_);
  timers_.run_due();
  beat(next_);
  EXPECT_EQ(next_.active.size(), 1'200U);

  beat(b_);
  quit(b_);
  quit(next_);
  timers_.run_due();
  EXPECT_EQ(described().assignment_epoch, described().group_epoch);
}

TEST_F(StreamsMembers, TheFirstMemberOfAnEmptiedGroupDoesNotWaitForTheInterval) {
  set_group_config("group", "streams.assignment.interval.ms", "1000");
  beat(a_);
  quit(a_);
  EXPECT_EQ(status_of(beat(b_)), "");
  EXPECT_EQ(b_.active.size(), 2U);
}

}  // namespace
}  // namespace cluster::groups::streams

#include <string>
#include <vector>

#include "tests/unit/cluster/groups/consumer/consumer_fixture.h"

namespace cluster::groups::consumer {
namespace {

using ConsumerHeartbeat = ConsumerFixture;
using Types = std::vector<int>;

TEST_F(ConsumerHeartbeat, TheFirstMemberGetsAllPartitionsAtOnce) {
  Consumer a = {"a"};
  const Response response = beat(a);
  EXPECT_EQ(response.member_id, "a");
  EXPECT_EQ(response.member_epoch, 2);
  EXPECT_EQ(response.heartbeat_interval_ms, 5'000);
  EXPECT_EQ(a.owned, partitions({0, 1, 2, 3}));
  EXPECT_EQ(new_records(), (Types{5, 3, 7, 6, 8}));

  EXPECT_FALSE(beat(a).assignment.has_value());
  EXPECT_EQ(new_records(), Types{});
  EXPECT_EQ(list({"stable"}, {"consumer"}).at(0).protocol_type, "consumer");
}

TEST_F(ConsumerHeartbeat, AFullRequestGetsTheAssignmentAgain) {
  Consumer a = joined("a");
  new_records();
  Request request = request_of(a);
  request.rebalance_timeout_ms = 10'000;
  request.subscribed_topic_names = std::vector<std::string>{"topic"};
  request.subscribed_topic_names->push_back("topic");
  EXPECT_TRUE(beat(a, request).assignment.has_value());
  EXPECT_EQ(new_records(), Types{});
}

TEST_F(ConsumerHeartbeat, AMemberWithoutAnIdGetsOne) {
  Consumer nameless = {""};
  EXPECT_EQ(beat(nameless).member_id.value_or("").size(), 22U);
}

TEST_F(ConsumerHeartbeat, APartitionMovesOnlyAfterItsOwnerHasRevokedIt) {
  Consumer a = joined("a");
  const Consumer slow = a;
  Consumer b = joined("b");
  EXPECT_EQ(b.epoch, 3);
  EXPECT_TRUE(b.owned.empty());
  beat(a);
  EXPECT_EQ(a.epoch, 2);
  EXPECT_EQ(a.owned.size(), 2U);

  Request silent = request_of(a);
  silent.topic_partitions.reset();
  EXPECT_EQ(send(silent)->member_epoch, 2);
  EXPECT_EQ(send(request_of(slow))->member_epoch, 2);
  beat(b);
  EXPECT_TRUE(b.owned.empty());
  EXPECT_EQ(described().group_state, "Reconciling");
  EXPECT_EQ(described().members.at(0).assignment.topic_partitions.at(0).partitions.size(), 4U);

  beat(a);
  EXPECT_EQ(a.epoch, 3);
  beat(b);
  EXPECT_EQ(b.owned, slow.owned - a.owned);
  EXPECT_EQ(described().group_state, "Stable");
}

TEST_F(ConsumerHeartbeat, OnlyALostResponseExcusesAnotherEpoch) {
  Consumer a = joined("a");
  Consumer b = joined("b");
  settle({&a, &b});
  EXPECT_EQ(error_at(a, 4), ErrorCode::kFencedMemberEpoch);
  EXPECT_EQ(error_at(a, 1), ErrorCode::kFencedMemberEpoch);
  EXPECT_EQ(error_at(a, 2), ErrorCode::kNone);
  Consumer greedy = a;
  greedy.owned = a.owned | b.owned;
  EXPECT_EQ(error_at(greedy, 2), ErrorCode::kFencedMemberEpoch);

  Consumer again = joined("a");
  EXPECT_EQ(again.epoch, 3);
  EXPECT_EQ(again.owned, a.owned);
}

TEST_F(ConsumerHeartbeat, UnknownGroupsAndMembersAreRefused) {
  EXPECT_EQ(send(request_of({"a", {}, 1}))->error_message, "Consumer group group not found.");
  EXPECT_EQ(error_at({"a"}, kLeaveEpoch), ErrorCode::kGroupIdNotFound);
  EXPECT_TRUE(list().empty());
  joined("a");
  EXPECT_EQ(error_at({"b"}, 2), ErrorCode::kUnknownMemberId);
  EXPECT_EQ(error_at({"b"}, kLeaveEpoch), ErrorCode::kUnknownMemberId);
  EXPECT_EQ(error_at({"a", "instance"}, 2), ErrorCode::kUnknownMemberId);
}

TEST_F(ConsumerHeartbeat, ABrokerForTestsLetsTheMemberOfAMissingGroupJoinAgain) {
  options_.missing_group_error = ErrorCode::kUnknownMemberId;
  restart();
  EXPECT_EQ(error_at({"a"}, 2), ErrorCode::kUnknownMemberId);

  joined("b");
  wire::OffsetFetchRequest::OffsetFetchRequestGroup request;
  request.group_id = "group";
  request.member_id = "a";
  request.member_epoch = 2;
  Pending<FetchedGroup> offsets;
  coordinator_->fetch_offsets(request, false, identity(9), offsets.reply());
  EXPECT_EQ(offsets->error_code, ErrorCode::kNone);
}

TEST_F(ConsumerHeartbeat, AStaticMemberMayRepeatItsJoin) {
  const Consumer first = joined("a", "instance");
  const Consumer again = joined("a", "instance");
  EXPECT_EQ(again.owned, first.owned);
  EXPECT_EQ(described().members.size(), 1U);
}

TEST_F(ConsumerHeartbeat, FieldsMustFitTheEpoch) {
  const auto problem = [&](void (*change)(Request&), int16_t version = 1) {
    Request request = request_of({"a"});
    change(request);
    const wire::Status status = validate_heartbeat(request, version, options_);
    return status.ok() ? std::string() : status.error().detail;
  };
  EXPECT_EQ(problem([](Request& r) { r.member_id = ""; }, 0), "");
  EXPECT_EQ(problem([](Request& r) { r.member_id = ""; }), "MemberId can't be empty.");
  EXPECT_EQ(problem([](Request& r) { r.group_id = " \t"; }), "GroupId can't be empty.");
  EXPECT_EQ(problem([](Request& r) { r.instance_id = ""; }), "InstanceId can't be empty.");
  EXPECT_EQ(problem([](Request& r) { r.rack_id = ""; }), "RackId can't be empty.");
  EXPECT_EQ(problem([](Request& r) { r.member_epoch = -2; }), "InstanceId can't be null.");
  EXPECT_EQ(problem([](Request& r) { r.member_epoch = -3; }), "MemberEpoch is invalid.");
  EXPECT_NE(problem([](Request& r) { r.rebalance_timeout_ms = -1; }), "");
  EXPECT_NE(problem([](Request& r) { r.topic_partitions.reset(); }), "");
  EXPECT_NE(problem([](Request& r) { r.topic_partitions->emplace_back(); }), "");
  EXPECT_NE(problem([](Request& r) { r.subscribed_topic_names.reset(); }), "");
  EXPECT_EQ(problem([](Request& r) { r.server_assignor = "sticky"; }),
            "ServerAssignor sticky is not supported. Supported assignors: uniform, range.");
}

TEST_F(ConsumerHeartbeat, ALeaveFreesThePartitions) {
  Consumer a = joined("a");
  Consumer b = joined("b");
  settle({&a, &b});
  new_records();
  EXPECT_EQ(error_at(a, kLeaveEpoch), ErrorCode::kNone);
  EXPECT_EQ(new_records(), (Types{-8, -7, -5, 3}));
  EXPECT_EQ(described().group_state, "Assigning");
  beat(b);
  EXPECT_EQ(b.owned.size(), 4U);
  EXPECT_EQ(remove_group()->results.at(0).error_code, ErrorCode::kNonEmptyGroup);

  EXPECT_EQ(error_at(b, kLeaveEpoch), ErrorCode::kNone);
  EXPECT_EQ(described().group_state, "Empty");
  new_records();
  EXPECT_EQ(remove_group()->results.at(0).error_code, ErrorCode::kNone);
  EXPECT_EQ(new_records(), (Types{-6, -4, -3}));
  EXPECT_EQ(described().error_message, "Group group not found.");
}

TEST_F(ConsumerHeartbeat, ASilentMemberIsRemovedAfterTheGroupsSessionTimeout) {
  set_group_config("group", "consumer.session.timeout.ms", "50000");
  set_group_config("group", "consumer.heartbeat.interval.ms", "7000");
  Consumer a = joined("a");
  Consumer b = joined("b");
  settle({&a, &b});
  timers_.advance(49'999);
  EXPECT_EQ(beat(b).heartbeat_interval_ms, 7'000);
  EXPECT_EQ(b.owned.size(), 2U);
  timers_.advance(1);
  beat(b);
  EXPECT_EQ(b.owned.size(), 4U);
  EXPECT_EQ(beat(a).error_code, ErrorCode::kUnknownMemberId);
}

TEST_F(ConsumerHeartbeat, OnlyAMemberThatDoesNotRevokeIsRemovedAfterItsRebalanceTimeout) {
  Consumer a = joined("a");
  Consumer b = joined("b");
  settle({&a, &b});
  timers_.advance(10'000);
  ASSERT_EQ(described().members.size(), 2U);

  Request unsubscribe = request_of(a);
  unsubscribe.subscribed_topic_names.emplace();
  send(unsubscribe);
  timers_.advance(9'999);
  EXPECT_EQ(beat(a).error_code, ErrorCode::kNone);
  timers_.advance(1);
  EXPECT_EQ(beat(a).error_code, ErrorCode::kUnknownMemberId);
  beat(b);
  EXPECT_EQ(b.owned.size(), 4U);
}

TEST_F(ConsumerHeartbeat, AStaticMemberReturnsWithoutARebalance) {
  Consumer a = joined("a", "instance");
  Consumer b = joined("b");
  settle({&a, &b});
  Consumer next = {"next", "instance"};
  EXPECT_EQ(beat(next).error_code, ErrorCode::kUnreleasedInstanceId);
  EXPECT_EQ(error_at(a, kStaticLeaveEpoch), ErrorCode::kNone);
  EXPECT_EQ(described().members.at(0).member_epoch, kStaticLeaveEpoch);
  timers_.advance(30'000);
  beat(b);
  EXPECT_EQ(b.owned.size(), 2U);

  new_records();
  beat(next);
  EXPECT_EQ(new_records(), (Types{-8, -7, -5, 5, 7, 8, 8}));
  EXPECT_EQ(next.epoch, a.epoch);
  EXPECT_EQ(next.owned, a.owned);
  EXPECT_EQ(beat(a).error_code, ErrorCode::kFencedInstanceId);
  EXPECT_EQ(error_at(a, kLeaveEpoch), ErrorCode::kFencedInstanceId);
  timers_.advance(30'000);
  EXPECT_EQ(described().group_state, "Stable");
}

TEST_F(ConsumerHeartbeat, AStaticMemberThatDoesNotReturnExpires) {
  EXPECT_EQ(error_at(joined("a", "instance"), kStaticLeaveEpoch), ErrorCode::kNone);
  timers_.advance(45'000);
  EXPECT_EQ(described().group_state, "Empty");
}

TEST_F(ConsumerHeartbeat, AFullGroupTakesOnlyItsOwnMembers) {
  options_.consumer.max_size = 1;
  restart();
  Consumer a = joined("a", "instance");
  EXPECT_EQ(error_at({"b"}, kJoinEpoch), ErrorCode::kGroupMaxSizeReached);
  EXPECT_EQ(error_at(a, kStaticLeaveEpoch), ErrorCode::kNone);
  EXPECT_EQ(joined("next", "instance").owned, a.owned);
}

TEST_F(ConsumerHeartbeat, TheAssignmentFollowsTheTopic) {
  Consumer a = joined("a");
  set_topic("other", {9, 9}, 1);
  beat(a);
  EXPECT_EQ(a.epoch, 2);
  set_topic("topic", kTopicId, 6);
  beat(a);
  EXPECT_EQ(a.owned.size(), 6U);

  delete_topic("topic");
  EXPECT_TRUE(described().members.at(0).assignment.topic_partitions.empty());
  set_topic("topic", {5, 5}, 2);
  beat(a);
  EXPECT_TRUE(a.owned.empty());
  beat(a);
  EXPECT_EQ(a.owned, partitions({0, 1}, {5, 5}));
}

TEST_F(ConsumerHeartbeat, ANewTargetWaitsForTheAssignmentIntervalButAnUnsubscriptionDoesNot) {
  set_group_config("group", "consumer.assignment.interval.ms", "1000");
  Consumer a = joined("a");
  Consumer b = joined("b");
  EXPECT_EQ(b.epoch, 2);
  Request unsubscribe = request_of(a);
  unsubscribe.subscribed_topic_names.emplace();
  beat(a, unsubscribe);
  EXPECT_TRUE(a.owned.empty());
  timers_.advance(999);
  settle({&a, &b});
  EXPECT_EQ(described().group_state, "Assigning");
  timers_.advance(1);
  beat(b);
  EXPECT_EQ(b.epoch, 4);
  EXPECT_EQ(b.owned.size(), 4U);
}

TEST_F(ConsumerHeartbeat, TheAssignorIsTheOneThatMembersAskFor) {
  set_topic("topic", kTopicId, 5);
  Consumer z = joined("z");
  EXPECT_EQ(described().assignor_name, "uniform");
  Consumer a = {"a"};
  Request request = request_of(a);
  request.server_assignor = "range";
  beat(a, request);
  settle({&a, &z});
  EXPECT_EQ(described().assignor_name, "range");
  EXPECT_EQ(a.owned, partitions({0, 1, 2}));
}

TEST_F(ConsumerHeartbeat, StaticMembersChangeTheAssignorByARestart) {
  Consumer b = joined("b", "second");
  Consumer a = joined("a", "first");
  settle({&a, &b});
  ASSERT_NE(a.owned, partitions({0, 1}));
  const int32_t epoch = described().group_epoch;
  for (Consumer* each : {&a, &b}) {
    EXPECT_EQ(error_at(*each, kStaticLeaveEpoch), ErrorCode::kNone);
    *each = {each->id + "2", each->instance_id};
    Request request = request_of(*each);
    request.server_assignor = "range";
    beat(*each, request);
    settle({&a, &b});
    EXPECT_EQ(described().group_epoch, epoch + 1);
  }
  EXPECT_EQ(a.owned, partitions({0, 1}));
}

TEST_F(ConsumerHeartbeat, AnEmptyGroupAssignsToItsNextMemberAtOnce) {
  set_group_config("group", "consumer.assignment.interval.ms", "1000");
  EXPECT_EQ(error_at(joined("a"), kLeaveEpoch), ErrorCode::kNone);
  EXPECT_EQ(described().assignment_epoch, described().group_epoch);
  EXPECT_EQ(joined("b").owned.size(), 4U);
}

TEST_F(ConsumerHeartbeat, TheLastLeaveDiscardsARunningAssignment) {
  set_topic("topic", kTopicId, 6'000);
  EXPECT_EQ(error_at(joined("a"), kLeaveEpoch), ErrorCode::kNone);
  timers_.run_due();
  EXPECT_EQ(described().assignment_epoch, described().group_epoch);
}

TEST_F(ConsumerHeartbeat, ALargeGroupIsAssignedInTheBackground) {
  set_topic("topic", kTopicId, 6'000);
  Consumer a = {"a", "instance"};
  EXPECT_EQ(beat(a).heartbeat_interval_ms, 500);
  EXPECT_TRUE(a.owned.empty());
  // The result is for a member id that is gone, and for a group without "b".
  EXPECT_EQ(error_at(a, kStaticLeaveEpoch), ErrorCode::kNone);
  Consumer next = joined("next", "instance");
  Consumer b = joined("b");
  timers_.run_due();
  EXPECT_EQ(described().assignment_epoch, 2);
  beat(next);
  EXPECT_EQ(next.owned.size(), 6'000U);
  timers_.run_due();
  settle({&next, &b});
  EXPECT_EQ(b.owned.size(), 3'000U);
  EXPECT_EQ(beat(b).heartbeat_interval_ms, 5'000);
}

TEST_F(ConsumerHeartbeat, AJoinReplacesAnEmptyClassicGroupAndKeepsItsOffsets) {
  commit(commit_request(7));
  EXPECT_EQ(described().error_message, "Group group is not a consumer group.");
  EXPECT_EQ(error_at({"a"}, 1), ErrorCode::kGroupIdNotFound);
  new_records();
  joined("a");
  EXPECT_EQ(new_records(), (Types{-2, 5, 3, 7, 6, 8}));
  EXPECT_EQ(fetched(), 7);
}

}  // namespace
}  // namespace cluster::groups::consumer

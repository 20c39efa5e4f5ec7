// Classic members in consumer groups, and the conversions between the two types of groups.
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "cluster/groups/consumer/consumer_protocol.h"
#include "cluster/groups/consumer/embedded_protocol.h"
#include "tests/unit/cluster/groups/group_fixture.h"

namespace cluster::groups::consumer::migration_test {

using Partitions = std::vector<int32_t>;
using Instance = std::optional<std::string>;
using ConsumerResponse = wire::ConsumerGroupHeartbeatResponse;

class GroupMigration : public GroupFixture {
 protected:
  GroupMigration() {
    options_.consumer.assignment_interval_ms.value = 0;
    restart();
    set_topic("topic", kTopicId, 2);
  }

  wire::JoinGroupRequest classic_request(std::string id, Partitions owned = {},
                                         Instance instance = {}) {
    wire::ConsumerProtocolSubscription subscribed;
    subscribed.topics = {"topic"};
    subscribed.owned_partitions.push_back({"topic", std::move(owned)});
    wire::JoinGroupRequest request = join_request(std::move(id), std::move(instance));
    request.protocols[0].metadata = encode_value(subscribed);
    return request;
  }
  static std::string assignment_of(Partitions partitions, std::string_view user_data = "") {
    wire::ConsumerProtocolAssignment assignment;
    assignment.assigned_partitions.push_back({"topic", std::move(partitions)});
    assignment.user_data = wire::Bytes::copy(user_data);
    return std::string(encode_value(assignment).view());
  }
  // A stable classic group of one member, in generation 1.
  std::string classic_member(const std::string& assignment = assignment_of({0, 1}),
                             const Instance& instance = {}) {
    const auto joined = join(classic_request("", {}, instance), 3);
    timers_.advance(options_.group_initial_rebalance_delay_ms);
    sync(joined->member_id, 1, {{joined->member_id, assignment}});
    return joined->member_id;
  }
  Partitions synced(const std::string& id, int32_t generation) {
    const auto response = sync(id, generation);
    EXPECT_EQ(response->error_code, ErrorCode::kNone);
    wire::ConsumerProtocolAssignment assignment;
    EXPECT_TRUE(decode_embedded(response->assignment, assignment));
    return assigned_partitions(assignment, *image_).partitions_of(kTopicId);
  }

  // A heartbeat of the member "new", which reports no partitions.
  Pending<ConsumerResponse> consume(int32_t epoch, Instance instance = {}) {
    ConsumerProtocol::Heartbeat beat{{}, identity(1), [](std::string_view) { return true; }};
    beat.request.group_id = "group";
    beat.request.member_id = "new";
    beat.request.member_epoch = epoch;
    beat.request.instance_id = std::move(instance);
    beat.request.rebalance_timeout_ms = 60'000;
    beat.request.subscribed_topic_names = std::vector<std::string>{"topic"};
    beat.request.topic_partitions.emplace();
    Pending<ConsumerResponse> pending;
    protocol().consumer_heartbeat(std::move(beat), pending.reply());
    return pending;
  }
  static Partitions given(const Pending<ConsumerResponse>& response) {
    EXPECT_EQ(response->error_code, ErrorCode::kNone);
    if (!response->assignment) return {-1};
    return PartitionSet::from_topics(response->assignment->topic_partitions)
        .partitions_of(kTopicId);
  }
  // A consumer group at epoch 2, in which the classic member has 0 and "new" has 1.
  std::string mixed_group(const Instance& consumer_instance = {}) {
    std::string id = classic_member();
    consume(0, consumer_instance);
    join(classic_request(id));
    EXPECT_EQ(synced(id, 2), Partitions{0});
    EXPECT_EQ(given(consume(2, consumer_instance)), Partitions{1});
    return id;
  }
  void expect_no_upgrade(const std::string& id, const std::string& reason) {
    const auto refused = consume(0);
    EXPECT_EQ(refused->error_code, ErrorCode::kGroupIdNotFound);
    EXPECT_NE(refused->error_message.value_or("").find(reason), std::string::npos) << reason;
    EXPECT_EQ(type_and_state(), "classic Stable");
    EXPECT_EQ(heartbeat(id, 1), ErrorCode::kNone);
  }
  void expect_fenced_despite_heartbeats(const std::string& id, int32_t generation, ErrorCode told) {
    for (int elapsed_ms = 0; elapsed_ms < 60'000; elapsed_ms += 6'000) {
      EXPECT_EQ(heartbeat(id, generation), told);
      consume(2);
      timers_.advance(6'000);
    }
    EXPECT_EQ(heartbeat(id, generation), ErrorCode::kUnknownMemberId);
    EXPECT_EQ(given(consume(2)), (Partitions{0, 1}));
  }

  ConsumerProtocol& protocol() {
    ErrorCode error = ErrorCode::kNone;
    return *coordinator_->protocol_for<ConsumerProtocol>("group", GroupCoordinator::Access::kWrite,
                                                         error);
  }
  std::string type_and_state() {
    const auto listed = list().at(0);
    return listed.group_type + ' ' + listed.group_state;
  }
};

TEST_F(GroupMigration, UpgradeWritesTheGroupBeforeTheNewMember) {
  classic_member();
  new_records();
  EXPECT_EQ(consume(0)->member_epoch, 2);
  EXPECT_EQ(new_records(), (std::vector<int>{-2, 5, 3, 7, 6, 8, 5, 3, 7, 7, 6, 8}));
  EXPECT_EQ(type_and_state(), "consumer Reconciling");
}

TEST_F(GroupMigration, APartitionMovesOnlyAfterTheClassicMemberHasRevokedIt) {
  const std::string id = classic_member();
  EXPECT_EQ(given(consume(0)), Partitions{});
  EXPECT_EQ(heartbeat(id, 1), ErrorCode::kRebalanceInProgress);
  EXPECT_EQ(sync(id, 1)->error_code, ErrorCode::kRebalanceInProgress);

  const auto joined = join(classic_request(id, {0, 1}));
  EXPECT_EQ(joined->generation_id, 1);
  EXPECT_EQ(joined->leader, "");
  EXPECT_EQ(joined->protocol_name, "range");
  EXPECT_EQ(synced(id, 1), Partitions{0});
  restart(3);
  EXPECT_EQ(given(consume(2)), Partitions{});
  EXPECT_EQ(heartbeat(id, 1), ErrorCode::kRebalanceInProgress);

  EXPECT_EQ(join(classic_request(id, {0}))->generation_id, 2);
  EXPECT_EQ(given(consume(2)), Partitions{1});
  EXPECT_EQ(heartbeat(id, 2), ErrorCode::kNone);
  EXPECT_EQ(type_and_state(), "consumer Stable");
}

TEST_F(GroupMigration, AClassicMemberRejoinsWhenItsPartitionsAreReleased) {
  EXPECT_EQ(given(consume(0)), (Partitions{0, 1}));
  const auto first = join(classic_request(""));
  EXPECT_EQ(first->error_code, ErrorCode::kMemberIdRequired);
  const std::string id = first->member_id;
  const int32_t generation = join(classic_request(id))->generation_id;
  EXPECT_EQ(synced(id, generation), Partitions{});
  EXPECT_EQ(heartbeat(id, generation), ErrorCode::kNone);
  EXPECT_EQ(given(consume(generation - 1)), Partitions{0});
  EXPECT_EQ(heartbeat(id, generation), ErrorCode::kRebalanceInProgress);
  EXPECT_EQ(join(classic_request(id))->generation_id, generation);
  EXPECT_EQ(synced(id, generation), Partitions{1});
}

TEST_F(GroupMigration, UpgradeInTheFirstRebalanceAsksMembersToJoinAgain) {
  const auto waiting = join(classic_request(""), 3);
  const int32_t epoch = consume(0)->member_epoch;
  EXPECT_EQ(waiting->error_code, ErrorCode::kRebalanceInProgress);
  EXPECT_EQ(join(classic_request(waiting->member_id))->generation_id, epoch);
  EXPECT_EQ(synced(waiting->member_id, epoch).size(), 1u);
}

TEST_F(GroupMigration, UpgradeKeepsWhatMembersOwnAfterAnInterruptedRebalance) {
  const std::string id = classic_member();
  EXPECT_EQ(join(classic_request(id, {0, 1}))->generation_id, 2);
  wire::JoinGroupRequest newcomer = classic_request("");
  newcomer.protocols[0].metadata = subscription({});
  join(newcomer, 3);
  EXPECT_EQ(given(consume(0)), Partitions{});
  EXPECT_EQ(synced(id, join(classic_request(id, {0, 1}))->generation_id), Partitions{0});
}

TEST_F(GroupMigration, UpgradeWaitsForAPartitionThatIsBeingRevoked) {
  const std::string id = classic_member();
  EXPECT_EQ(join(classic_request(id, {0, 1}))->generation_id, 2);
  sync(id, 2, {{id, assignment_of({0})}});
  EXPECT_EQ(given(consume(0)), Partitions{});
  join(classic_request(id, {0}));
  EXPECT_EQ(given(consume(3)), Partitions{1});
}

TEST_F(GroupMigration, UpgradeIsRefusedByPolicyAndSize) {
  const std::string id = classic_member();
  options_.consumer_upgrade_enabled = false;
  restart(3);
  expect_no_upgrade(id, "online upgrade is disabled");
  options_.consumer_upgrade_enabled = true;
  options_.consumer.max_size = 1;
  restart(4);
  const auto waiting = join(classic_request(""), 3);
  EXPECT_NE(consume(0)->error_message->find("size exceeds"), std::string::npos);
  leave({{id, {}, {}}});
  // The group fits, but the consumer does not.
  EXPECT_EQ(consume(0)->error_code, ErrorCode::kGroupMaxSizeReached);
  EXPECT_EQ(heartbeat(waiting->member_id, 2), ErrorCode::kNone);
  EXPECT_EQ(type_and_state(), "classic CompletingRebalance");
}

TEST_F(GroupMigration, UpgradeIsRefusedForDataOfACustomAssignor) {
  expect_no_upgrade(classic_member(assignment_of({0}, "data")), "custom assignor");
}

TEST_F(GroupMigration, UpgradeIsRefusedForAMalformedAssignment) {
  expect_no_upgrade(classic_member("malformed"), "is malformed");
}

TEST_F(GroupMigration, UpgradeIsRefusedForOtherClientsThanConsumers) {
  wire::JoinGroupRequest request = classic_request("");
  request.protocol_type = "connect";
  const auto waiting = join(request, 3);
  EXPECT_NE(consume(0)->error_message->find("does not use the consumer"), std::string::npos);
  timers_.advance(options_.group_initial_rebalance_delay_ms);
  EXPECT_EQ(waiting->generation_id, 1);
}

TEST_F(GroupMigration, ARefusedAppendLeavesTheGroupAsItWas) {
  const std::string id = classic_member();
  const wire::Error refusal{ErrorCode::kNotEnoughReplicas, "refused"};
  partitions_.refuse_appends = refusal;
  EXPECT_EQ(consume(0)->error_code, ErrorCode::kCoordinatorNotAvailable);
  EXPECT_EQ(type_and_state(), "classic Stable");
  EXPECT_EQ(heartbeat(id, 1), ErrorCode::kNone);

  partitions_.refuse_appends.reset();
  consume(0);
  partitions_.refuse_appends = refusal;
  EXPECT_EQ(join(classic_request(id))->error_code, ErrorCode::kCoordinatorNotAvailable);
  EXPECT_EQ(consume(-1)->error_code, ErrorCode::kCoordinatorNotAvailable);
  partitions_.refuse_appends.reset();
  EXPECT_EQ(type_and_state(), "consumer Reconciling");
  EXPECT_EQ(given(consume(2)), Partitions{});
}

TEST_F(GroupMigration, JoinAndSyncWaitForTheCommit) {
  const std::string id = classic_member();
  consume(0);
  partitions_.commit_at_once = false;
  const auto joined = join(classic_request(id));
  const auto assigned = sync(id, 2);
  EXPECT_FALSE(joined.answered() || assigned.answered());
  partitions_.commit_all();
  EXPECT_EQ(joined->generation_id, 2);
  EXPECT_EQ(assigned->error_code, ErrorCode::kNone);
}

TEST_F(GroupMigration, JoinChecksProtocolsSizeAndPolicy) {
  const std::string id = mixed_group();
  wire::JoinGroupRequest other_type = classic_request("x"), other_name = other_type,
                         malformed = other_type;
  other_type.protocol_type = "connect";
  other_name.protocols[0].name = "roundrobin";
  malformed.protocols[0].metadata = wire::Bytes::copy(std::string_view("\xFF\xFF"));
  for (const auto& request : {other_type, other_name, malformed}) {
    EXPECT_EQ(join(request)->error_code, ErrorCode::kInconsistentGroupProtocol);
  }
  EXPECT_EQ(join(classic_request("x", {}, "nobody"))->error_code, ErrorCode::kUnknownMemberId);
  options_.consumer.max_size = 2;
  restart(3);
  EXPECT_EQ(join(classic_request(""))->error_code, ErrorCode::kGroupMaxSizeReached);
  EXPECT_EQ(join(classic_request(id, {0}))->error_code, ErrorCode::kNone);
  options_.consumer_upgrade_enabled = options_.consumer_downgrade_enabled = false;
  restart(4);
  EXPECT_EQ(join(classic_request(id, {0}))->error_code, ErrorCode::kInconsistentGroupProtocol);
}

TEST_F(GroupMigration, HeartbeatAndLeaveCheckTheMember) {
  const std::string id = mixed_group("instance");
  EXPECT_EQ(heartbeat(id, 1), ErrorCode::kIllegalGeneration);
  EXPECT_EQ(heartbeat("new", 2), ErrorCode::kUnknownMemberId);
  EXPECT_EQ(heartbeat(id, 2, "instance"), ErrorCode::kFencedInstanceId);
  const auto left = leave(
      {{"nobody", {}, {}}, {id, "instance", {}}, {id, {}, {}}, {"", "instance", {}}, {id, {}, {}}});
  std::vector<ErrorCode> errors;
  for (const auto& member : left->members) errors.push_back(member.error_code);
  EXPECT_EQ(errors, (std::vector{ErrorCode::kUnknownMemberId, ErrorCode::kFencedInstanceId,
                                 ErrorCode::kNone, ErrorCode::kNone, ErrorCode::kNone}));
  EXPECT_EQ(type_and_state(), "consumer Empty");
}

TEST_F(GroupMigration, AMemberThatDoesNotJoinIsFenced) {
  const std::string id = classic_member();
  consume(0);
  expect_fenced_despite_heartbeats(id, 1, ErrorCode::kRebalanceInProgress);
}

TEST_F(GroupMigration, AMemberThatDoesNotSyncIsFenced) {
  const std::string id = mixed_group();
  join(classic_request(id, {0}));
  expect_fenced_despite_heartbeats(id, 2, ErrorCode::kNone);
}

TEST_F(GroupMigration, TheLastConsumerDowngradesTheGroupWhenItLeaves) {
  const std::string id = mixed_group();
  new_records();
  EXPECT_EQ(consume(-1)->error_code, ErrorCode::kNone);
  EXPECT_EQ(new_records(), (std::vector<int>{-8, -8, -7, -7, -6, -5, -5, -4, -3, 2}));
  EXPECT_EQ(last_group_record()->generation, 2);
  EXPECT_EQ(type_and_state(), "classic PreparingRebalance");
  EXPECT_EQ(heartbeat(id, 2), ErrorCode::kRebalanceInProgress);
  const auto joined = join(classic_request(id, {0}));
  EXPECT_EQ(joined->generation_id, 3);
  EXPECT_EQ(joined->leader, id);
}

TEST_F(GroupMigration, TheLastConsumerDowngradesTheGroupWhenItsSessionExpires) {
  const std::string id = mixed_group();
  for (int elapsed_ms = 0; elapsed_ms < 45'000; elapsed_ms += 9'000) {
    EXPECT_EQ(heartbeat(id, 2), ErrorCode::kNone);
    timers_.advance(9'000);
  }
  EXPECT_EQ(type_and_state(), "classic PreparingRebalance");
  timers_.advance(10'000);
  EXPECT_EQ(type_and_state(), "classic Empty");
}

TEST_F(GroupMigration, StaticMembersChangeTheProtocolWithoutARebalance) {
  classic_member(assignment_of({0, 1}), "instance");
  const auto upgraded = consume(0, "instance");
  EXPECT_EQ(upgraded->member_epoch, 1);
  EXPECT_EQ(given(upgraded), (Partitions{0, 1}));
  EXPECT_EQ(type_and_state(), "consumer Stable");

  consume(-2, "instance");
  new_records();
  const auto back = join(classic_request("", {}, "instance"));
  EXPECT_EQ(new_records(),
            (std::vector<int>{-8, -7, -5, 5, 7, 8, 5, 8, -8, -7, -6, -5, -4, -3, 2}));
  EXPECT_EQ(back->generation_id, 1);
  EXPECT_EQ(type_and_state(), "classic Stable");
  restart(3);
  EXPECT_EQ(synced(back->member_id, 1), (Partitions{0, 1}));
}

TEST_F(GroupMigration, AStaticUpgradeMakesUpForTheRebalanceThatItInterrupts) {
  classic_member(assignment_of({0, 1}), "instance");
  const auto waiting = join(classic_request(""), 3);
  EXPECT_EQ(given(consume(0, "instance")).size(), 1u);
  const std::string id = waiting->member_id;
  EXPECT_EQ(synced(id, join(classic_request(id))->generation_id).size(), 1u);
}

TEST_F(GroupMigration, AStaticUpgradeAssignsPartitionsThatTheLeaderHasNotSeen) {
  classic_member(assignment_of({0, 1}), "instance");
  set_topic("topic", kTopicId, 3);
  EXPECT_EQ(given(consume(0, "instance")), (Partitions{0, 1, 2}));
}

TEST_F(GroupMigration, AStaticDowngradeRebalancesIfAMemberWaitsForAPartition) {
  consume(0, "instance");
  const int32_t generation = join(classic_request("waiting"))->generation_id;
  EXPECT_EQ(synced("waiting", generation), Partitions{});
  consume(-2, "instance");
  join(classic_request("", {}, "instance"));
  EXPECT_EQ(type_and_state(), "classic PreparingRebalance");
  EXPECT_EQ(heartbeat("waiting", generation), ErrorCode::kRebalanceInProgress);
}

TEST_F(GroupMigration, TheRebalanceOfADowngradeSurvivesAMoveOfTheCoordinator) {
  const std::string id = mixed_group();
  consume(-1);
  restart(3);
  timers_.advance(1);
  EXPECT_EQ(heartbeat(id, 2), ErrorCode::kRebalanceInProgress);
  const auto joined = join(classic_request(id, {0}));
  EXPECT_EQ(joined->generation_id, 3);
  EXPECT_EQ(joined->members.size(), 1u);
}

TEST_F(GroupMigration, APartitionKeepsItsOwnerThroughADowngradeAndAnUpgrade) {
  classic_member();
  consume(0);
  consume(-1);
  // The classic member has not revoked anything yet.
  EXPECT_EQ(given(consume(0)), Partitions{});
}

TEST_F(GroupMigration, ClassicMembersTakeOverIfTheGroupCannotBeDowngraded) {
  options_.consumer_downgrade_enabled = false;
  restart(3);
  const std::string id = mixed_group();
  consume(-1);
  EXPECT_EQ(heartbeat(id, 2), ErrorCode::kRebalanceInProgress);
  EXPECT_EQ(synced(id, join(classic_request(id, {0}))->generation_id), (Partitions{0, 1}));
  EXPECT_EQ(type_and_state(), "consumer Stable");
  set_topic("topic", kTopicId, 3);
  EXPECT_EQ(heartbeat(id, 3), ErrorCode::kRebalanceInProgress);
}

TEST_F(GroupMigration, AGroupAboveTheClassicLimitIsNotDowngraded) {
  options_.group_max_size = 1;
  restart(3);
  const std::string id = mixed_group();
  join(classic_request("second"));
  consume(-1);
  EXPECT_EQ(type_and_state(), "consumer Assigning");
  leave({{id, {}, {}}});
  EXPECT_EQ(type_and_state(), "classic PreparingRebalance");
}

}  // namespace cluster::groups::consumer::migration_test

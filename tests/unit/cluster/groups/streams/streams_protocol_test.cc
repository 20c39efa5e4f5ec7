#include "cluster/groups/streams/streams_protocol.h"

#include <map>
#include <random>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "cluster/groups/streams/streams_records.h"
#include "tests/unit/cluster/groups/streams/streams_fixture.h"
#include "wire/base/log.h"
#include "wire/records/record_batch_builder.h"

namespace cluster::groups::streams {
namespace {

TEST_F(StreamsGroups, SendsTasksAgainAfterALostResponse) {
  settle();
  EXPECT_EQ(quit(b_), ErrorCode::kNone);
  EXPECT_TRUE(send(request_of(a_)).active_tasks);
  EXPECT_EQ(beat(a_).error_code, ErrorCode::kNone);
  EXPECT_EQ(a_.active, (Partitions{0, 1}));
  EXPECT_FALSE(beat(a_).active_tasks);
}

TEST_F(StreamsGroups, WritesKafkasRecordsFromJoinToDeletion) {
  const auto response = beat(a_);
  EXPECT_EQ(response.member_epoch, 2);
  EXPECT_EQ(response.heartbeat_interval_ms, 5'000);
  EXPECT_EQ(a_.active, (Partitions{0, 1}));
  EXPECT_EQ(new_records(), (std::vector<int32_t>{19, 23, 17, 21, 20, 22}));
  EXPECT_FALSE(beat(a_).active_tasks);
  EXPECT_TRUE(new_records().empty());
  EXPECT_EQ(list().at(0).group_type, "streams");
  EXPECT_EQ(list().at(0).group_state, "Stable");
  EXPECT_EQ(remove_group()->results.at(0).error_code, ErrorCode::kNonEmptyGroup);

  EXPECT_EQ(quit(a_), ErrorCode::kNone);
  EXPECT_EQ(new_records(), (std::vector<int32_t>{-22, -21, -19, 17, 20}));
  EXPECT_EQ(described().assignment_epoch, 3);
  EXPECT_EQ(remove_group()->results.at(0).error_code, ErrorCode::kNone);
  EXPECT_EQ(new_records(), (std::vector<int32_t>{-20, -17, -23}));
  EXPECT_EQ(described().error_code, ErrorCode::kGroupIdNotFound);
}

TEST_F(StreamsGroups, ATaskMovesOnlyAfterItsOwnerHasRevokedIt) {
  beat(a_);
  beat(b_);
  EXPECT_TRUE(b_.active.empty());
  const Client before = a_;
  EXPECT_EQ(beat(a_).member_epoch, 2);
  EXPECT_EQ(a_.active, Partitions{0});
  EXPECT_EQ(send(request_of(before)).member_epoch, 2);
  beat(b_);
  EXPECT_TRUE(b_.active.empty());
  EXPECT_EQ(described().group_state, "Reconciling");

  EXPECT_EQ(beat(a_).member_epoch, 3);
  beat(b_);
  EXPECT_EQ(b_.active, Partitions{1});
  EXPECT_EQ(described().group_state, "Stable");
}

TEST_F(StreamsGroups, FencesWrongEpochsAndRefusesUnknownTasks) {
  a_.epoch = 1;
  EXPECT_EQ(beat(a_).error_message, "Streams group group not found.");
  a_.epoch = 0;
  settle();
  Client other = a_;
  other.epoch = 2;  // as if the last response was lost
  EXPECT_EQ(send(request_of(other)).member_epoch, 3);
  other.active = {0, 1};
  EXPECT_EQ(beat(other).error_code, ErrorCode::kFencedMemberEpoch);
  other.epoch = 4;
  EXPECT_EQ(beat(other).error_code, ErrorCode::kFencedMemberEpoch);
  other.epoch = 3;
  other.active = {2};
  EXPECT_EQ(beat(other).error_code, ErrorCode::kInvalidRequest);
  other.id = "stranger";
  EXPECT_EQ(beat(other).error_code, ErrorCode::kUnknownMemberId);
}

TEST_F(StreamsGroups, RemovesMembersThatAreSilentOrDoNotRevoke) {
  beat(a_);
  beat(b_);
  beat(a_);
  restart();
  timers_.advance(10'000);
  EXPECT_EQ(beat(a_).error_code, ErrorCode::kUnknownMemberId);
  beat(b_);
  EXPECT_EQ(b_.active, (Partitions{0, 1}));
  timers_.advance(kSessionMs - 1);
  EXPECT_EQ(described().members.size(), 1U);
  timers_.advance(1);
  EXPECT_EQ(described().group_state, "Empty");
}

TEST_F(StreamsGroups, WaitsForItsTopics) {
  delete_topic("topic");
  delete_topic("store");
  EXPECT_EQ(status_of(beat(a_)), "1 Source topics topic are missing.");
  EXPECT_EQ(list({"not_ready"}).at(0).group_state, "NotReady");
  set_topic("topic", kTopicId, 3);
  EXPECT_EQ(status_of(beat(a_)), "3 Internal topics are missing: store; create store");
  set_partitions(3);
  EXPECT_EQ(status_of(beat(a_)), "");
  EXPECT_EQ(a_.active.size(), 3U);
  EXPECT_EQ(described().topology->subtopologies->at(0).state_changelog_topics.at(0).partitions, 3);
  set_topic("topic", kTopicId, 4);
  EXPECT_EQ(beat(a_).status->at(0).status_code, 2);
  EXPECT_TRUE(a_.active.empty());
}

TEST_F(StreamsGroups, KeepsItsFirstTopology) {
  HeartbeatRequest request = request_of(a_);
  request.topology->subtopologies[0].source_topics.clear();
  EXPECT_EQ(send(request).error_code, ErrorCode::kStreamsInvalidTopology);
  EXPECT_TRUE(list().empty());
  request = request_of(a_);
  request.topology->epoch = 1;
  send(request);
  EXPECT_EQ(status_of(beat(b_)),
            "0 The member's topology epoch 0 is behind the group's topology epoch 1.");
  request.topology->epoch = 2;
  EXPECT_EQ(send(request).error_message, "Topology updates are not supported yet.");
}

TEST_F(StreamsGroups, DelaysTheFirstAssignmentAndSpacesTheOthers) {
  set_group_config("group", "streams.initial.rebalance.delay.ms", "3000");
  set_group_config("group", "streams.assignment.interval.ms", "1000");
  EXPECT_EQ(status_of(beat(a_)),
            "5 Assignment delayed due to the configured initial rebalance delay.");
  EXPECT_EQ(beat(b_).member_epoch, 1);
  EXPECT_EQ(described().group_state, "Assigning");
  timers_.advance(3'000);
  EXPECT_EQ(described().assignment_epoch, 3);
  quit(b_);
  EXPECT_EQ(status_of(beat(a_)), "5 Assignment delayed due to the configured assignment interval.");
  EXPECT_EQ(a_.active.size(), 1U);
  timers_.advance(1'000);
  beat(a_);
  EXPECT_EQ(a_.active.size(), 2U);
}

TEST_F(StreamsGroups, AssignsStandbyTasksAndTellsOfEndpoints) {
  HeartbeatRequest request = request_of(a_);
  request.user_endpoint = {"host", 7070};
  beat(a_, request);
  settle();
  set_group_config("group", "streams.num.standby.replicas", "1");
  settle();
  EXPECT_EQ(a_.standby, b_.active);
  EXPECT_EQ(b_.standby, a_.active);

  request = request_of(b_);
  const auto response = send(request);
  const std::vector<HeartbeatResponse::EndpointToPartitions> expected{
      {{"host", 7070}, {{"topic", a_.active}}, {{"topic", a_.standby}}}};
  EXPECT_TRUE(response.partitions_by_user_endpoint == expected);
  request.endpoint_information_epoch = response.endpoint_information_epoch;
  EXPECT_FALSE(send(request).partitions_by_user_endpoint);
}

TEST_F(StreamsGroups, ATaskChangesItsRoleWithoutBeingClosed) {
  set_group_config("group", "streams.num.standby.replicas", "1");
  beat(a_);
  beat(b_);
  beat(a_);
  EXPECT_EQ(a_.active, Partitions{0});
  EXPECT_EQ(a_.standby, Partitions{1});
  EXPECT_EQ(a_.epoch, 2);
  settle();

  // The standby is kept while the active task's owner still revokes it.
  const Tasks standby{{Role::kStandby, 0, 0}};
  const Tasks active{{Role::kActive, 0, 0, 5}};
  const CurrentAssignment waiting = reconcile({MemberState::kStable, 4, 3, standby, {}}, 5, active,
                                              &standby, [](Tasks& wanted) { wanted.clear(); });
  EXPECT_TRUE(waiting == (CurrentAssignment{MemberState::kUnreleasedTasks, 5, 4, standby, {}}));
  EXPECT_TRUE(reconcile(waiting, 5, active, nullptr, [](Tasks&) {}) ==
              (CurrentAssignment{MemberState::kStable, 5, 5, active, {}}));
  const Tasks warmup{{Role::kWarmup, 0, 0}};
  EXPECT_TRUE(reconcile({MemberState::kStable, 4, 3, warmup, {}}, 5, standby, nullptr, [](Tasks&) {
              }) == (CurrentAssignment{MemberState::kStable, 5, 4, standby, {}}));
}

TEST_F(StreamsGroups, GivesATaskToTheMemberThatHasItsState) {
  set_group_config("group", "streams.initial.rebalance.delay.ms", "3000");
  beat(a_);
  HeartbeatRequest request = request_of(b_);
  request.task_offsets = {{{"9", 0, 1}, {"0", 0, 7}}};
  request.task_end_offsets = {{{"0", 0, 8}}};
  beat(b_, request);
  timers_.advance(3'000);
  settle();
  EXPECT_EQ(b_.active, Partitions{0});
  const auto member = described().members.at(1);
  EXPECT_EQ(member.task_offsets.at(0).offset, 7);
  EXPECT_EQ(member.task_end_offsets.at(0).offset, 8);

  request = request_of(b_);
  request.task_offsets = {{{"0", 1, 1}, {"0", 1, 2}}};
  EXPECT_EQ(send(request).error_message,
            "Task offsets contain a duplicate entry for subtopology 0 and partition 1.");
  request.task_offsets = {{{std::string(kMaxTaskOffsetBytes, 'x'), 0, 0}}};
  EXPECT_EQ(send(request).error_code, ErrorCode::kInvalidRequest);
  EXPECT_EQ(described().members.at(1).task_offsets.size(), 2U);
}

TEST_F(StreamsGroups, TellsMembersItsConfigsAndTheTagsThatTheyLack) {
  EXPECT_EQ(beat(a_).task_offset_interval_ms, 60'000);
  set_group_config("group", "streams.task.offset.interval.ms", "1");
  set_group_config("group", "streams.acceptable.recovery.lag", "5000000000");
  EXPECT_EQ(beat(a_).task_offset_interval_ms, 15'000);
  EXPECT_EQ(beat(a_).acceptable_recovery_lag, 5'000'000'000);
  EXPECT_EQ(a_.epoch, 2);

  set_group_config("group", "streams.rack.aware.assignment.tags", "zone, rack,host");
  EXPECT_EQ(beat(a_).member_epoch, 3);
  HeartbeatRequest request = request_of(a_);
  request.client_tags = {{{"rack", "1"}}};
  EXPECT_TRUE(
      status_of(beat(a_, request))
          .starts_with(
              "6 Missing required client tags for rack-aware standby assignment: [zone, host]. "));
  version_ = 0;
  EXPECT_EQ(status_of(beat(a_)), "");
}

TEST_F(StreamsGroups, TakesOverWhatAnotherCoordinatorHasWritten) {
  beat(a_);
  wire::StreamsGroupMetadataValue value;
  const auto read_last = [&] {
    for (const wire::Record& record : partitions_.records(partition_of())) {
      if (record.key->view() != record_key(value.kApiKey, "group")) continue;
      EXPECT_TRUE(decode_value(record.value->view(), value = {}));
    }
  };
  read_last();
  value.stored_description_topology_epoch = -2;
  value.failed_description_topology_epoch = 0;
  Records records;
  add_record(records, "group", value);
  // A stable member that has a warm-up task in place of its target.
  StreamsGroup group("group");
  group.topology.emplace(topology_value(*request_of(b_).topology));
  add_current_record(records, group, "a",
                     {MemberState::kStable, 2, 1, {{Role::kWarmup, 0, 0}}, {}});
  const wire::PartitionIndex partition = partition_of();
  coordinator_.reset();
  wire::RecordBatchBuilder builder(wire::BatchOptions{});
  for (const auto& record : records) builder.append(0, record.key.view(), record.value->view());
  ASSERT_TRUE(partitions_.append(partition, 2, builder.build()).ok());
  start(3);

  a_.active.clear();
  EXPECT_TRUE(beat(a_).warmup_tasks->empty());
  EXPECT_EQ(a_.active, (Partitions{0, 1}));
  quit(a_);
  read_last();
  EXPECT_EQ(value.epoch, 4);
  EXPECT_EQ(value.stored_description_topology_epoch, -2);
  EXPECT_EQ(value.failed_description_topology_epoch, 0);
}

TEST_F(StreamsGroups, LogsAMalformedTopologyOnceAMinute) {
  HeartbeatRequest request = request_of(a_);
  request.topology->epoch = -1;
  const wire::log::Level level = wire::log::level();
  wire::log::set_level(wire::log::Level::kWarn);
  testing::internal::CaptureStderr();
  for (int second = 0; second <= 60; ++second) {
    EXPECT_EQ(send(request).error_code, ErrorCode::kUnknownServerError);
    timers_.advance(1'000);
  }
  const std::string log = testing::internal::GetCapturedStderr();
  wire::log::set_level(level);
  EXPECT_EQ(wire::split(log, '\n').size(), 3U) << log;
  EXPECT_NE(log.find("negative. (59 refusals were not logged)"), std::string::npos) << log;
}

TEST_F(StreamsGroups, AShutdownLastsUntilTheGroupIsEmpty) {
  settle();
  a_.epoch = kLeaveEpoch;
  HeartbeatRequest request = request_of(a_);
  request.shutdown_application = true;
  send(request);
  EXPECT_EQ(beat(b_).status->at(0).status_code, 4);
  quit(b_);
  Client next("next");
  EXPECT_EQ(status_of(beat(next)), "");
}

TEST_F(StreamsGroups, AFullGroupTakesOnlyItsOwnMembersBack) {
  options_.streams.max_size = 1;
  restart();
  beat(a_);
  EXPECT_EQ(beat(b_).error_code, ErrorCode::kGroupMaxSizeReached);
  EXPECT_EQ(send(request_of(Client("a"))).error_code, ErrorCode::kNone);
}

TEST_F(StreamsGroups, AnOlderEpochCommitsOnlyTasksThatTheMemberHadThen) {
  settle();
  restart();
  EXPECT_EQ(commit_as(a_, 3, 0), ErrorCode::kNone);
  EXPECT_EQ(commit_as(a_, 2, 0), ErrorCode::kNone);
  EXPECT_EQ(commit_as(a_, 2, 1), ErrorCode::kStaleMemberEpoch);
  EXPECT_EQ(commit_as(b_, 2, 1), ErrorCode::kStaleMemberEpoch);
  EXPECT_EQ(commit_as(a_, 4, 0), ErrorCode::kStaleMemberEpoch);
  EXPECT_EQ(commit_as(a_, 3, 0, 8), ErrorCode::kUnsupportedVersion);
  EXPECT_EQ(commit_as(Client(""), -1, 0), ErrorCode::kUnknownMemberId);

  const auto in_transaction = [&](const std::string& member_id, int32_t epoch) {
    wire::TxnOffsetCommitRequest request;
    request.group_id = "group";
    request.member_id = member_id;
    request.generation_id_or_member_epoch = epoch;
    request.topics.emplace_back().name = "topic";
    request.topics[0].partitions.emplace_back().partition_index = 1;
    Pending<wire::TxnOffsetCommitResponse> pending;
    coordinator_->commit_offsets_in_transaction(request, 5, storage::kNoGuard, pending.reply());
    return pending->topics.at(0).partitions.at(0).error_code;
  };
  EXPECT_EQ(in_transaction("b", 3), ErrorCode::kNone);
  EXPECT_EQ(in_transaction("a", 2), ErrorCode::kIllegalGeneration);
  EXPECT_EQ(in_transaction("", -1), ErrorCode::kNone);
}

TEST_F(StreamsGroups, ReplacesAnEmptyClassicGroupAndGivesWayWhenEmpty) {
  const std::string classic = stable_member();
  EXPECT_EQ(beat(a_).error_message, "Group group is not a streams group.");
  timers_.advance(10'000);
  commit(commit_request(7));
  EXPECT_EQ(beat(a_).error_code, ErrorCode::kNone);
  EXPECT_EQ(join(join_request())->error_code, ErrorCode::kInconsistentGroupProtocol);
  quit(a_);
  EXPECT_NE(stable_member(), classic);
  restart();
  EXPECT_EQ(list().at(0).group_type, "classic");
  EXPECT_EQ(fetched(), 7);
}

TEST_F(StreamsGroups, RespondsOnlyWhatIsCommitted) {
  beat(a_);
  partitions_.refuse_appends = wire::Error{ErrorCode::kNotEnoughReplicas, "refused"};
  EXPECT_EQ(beat(b_).error_code, ErrorCode::kCoordinatorNotAvailable);
  EXPECT_EQ(described().members.size(), 1U);
  partitions_.refuse_appends.reset();
  partitions_.commit_at_once = false;
  const auto pending = submit(request_of(b_));
  EXPECT_FALSE(pending.answered());
  coordinator_->on_resigned(partition_of());
  EXPECT_EQ(pending->error_code, ErrorCode::kNotCoordinator);
}

TEST_F(StreamsGroups, ALargeAssignmentComesLater) {
  set_partitions(1'200);
  beat(a_);
  beat(b_);
  EXPECT_TRUE(a_.active.empty());
  for (int round = 0; round < 2; ++round) {
    timers_.run_due();
    settle();
  }
  EXPECT_EQ(a_.active.size(), 600U);
  EXPECT_EQ(b_.active.size(), 600U);
}

TEST_F(StreamsGroups, NoTaskHasTwoOwnersWhileMembersAndCoordinatorsComeAndGo) {
  set_partitions(7);
  set_group_config("group", "streams.num.standby.replicas", "1");
  std::mt19937 random(1);
  std::vector<Client> clients;
  for (int step = 0; step < 600; ++step) {
    SCOPED_TRACE(step);
    const size_t chosen = clients.empty() ? 0 : random() % clients.size();
    const auto choice = random() % 20;
    if (clients.empty() || (choice < 2 && clients.size() < 6)) {
      clients.emplace_back(std::to_string(step)).process = std::to_string(random() % 3);
      if (choice == 0) clients.back().instance_id = clients.back().id;
      beat(clients.back());
    } else if (choice == 2 && clients.size() > 1) {
      quit(clients[chosen]);
      clients.erase(clients.begin() + static_cast<std::ptrdiff_t>(chosen));
    } else if (choice == 4 && clients[chosen].instance_id) {
      ASSERT_EQ(quit(clients[chosen], kStaticLeaveEpoch), ErrorCode::kNone);
      Client next(std::to_string(step));
      next.process = clients[chosen].process;
      next.instance_id = clients[chosen].instance_id;
      ASSERT_EQ(beat(clients[chosen] = next).error_code, ErrorCode::kNone);
    } else if (choice == 3) {
      const auto members = described().members;
      restart(step + 2);
      ASSERT_TRUE(described().members == members);
    } else {
      ASSERT_EQ(beat(clients[chosen]).error_code, ErrorCode::kNone);
    }
    std::map<std::string, std::set<int32_t>> held;
    for (const Client& client : clients) {
      for (const int32_t task : client.active) {
        ASSERT_TRUE(held["active"].insert(task).second);
        ASSERT_TRUE(held[client.process].insert(task).second);
      }
      for (const int32_t task : client.standby)
        ASSERT_TRUE(held[client.process].insert(task).second);
    }
  }
  for (int round = 0; round < 4; ++round) {
    for (Client& client : clients) beat(client);
  }
  size_t active = 0;
  for (const Client& client : clients) active += client.active.size();
  EXPECT_EQ(active, 7U);
  EXPECT_EQ(described().group_state, "Stable");
}

TEST_F(StreamsGroups, RefusesWhatKafkaDoesNotSupport) {
  const auto refusal = [&](void (*change)(HeartbeatRequest&)) {
    HeartbeatRequest request = request_of(a_);
    change(request);
    return check_request(request).error().detail;
  };
  using Request = HeartbeatRequest;
  EXPECT_EQ(refusal([](Request& r) { r.instance_id = ""; }), "InstanceId can't be empty.");
  EXPECT_EQ(refusal([](Request& r) { r.member_epoch = -2; }), "InstanceId can't be null.");
  EXPECT_EQ(refusal([](Request& r) { r.warmup_tasks->emplace_back(); }),
            "WarmupTasks must be empty when (re-)joining.");
  EXPECT_EQ(refusal([](Request& r) { r.topology->subtopologies[0].source_topic_regex = {".*"}; }),
            "Regular expressions for source topics are not supported yet.");
  EXPECT_EQ(refusal([](Request& r) { r.member_id = " "; }), "MemberId can't be empty.");
  EXPECT_EQ(refusal([](Request& r) { r.member_epoch = 1; }),
            "Topology can only be provided when (re-)joining.");
  EXPECT_EQ(refusal([](Request& r) { r.topology.reset(); }),
            "Topology must be non-null when (re-)joining.");
}

}  // namespace
}  // namespace cluster::groups::streams

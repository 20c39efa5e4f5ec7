// The events of `odradek run --chaos`, and those of faults, in a whole node.
#include "cmd/broker/testing/chaos/chaos.h"

#include <fmt/core.h>
#include <gmock/gmock.h>

#include "cluster/groups/consumer/embedded_protocol.h"
#include "cluster/groups/group_coordinator.h"
#include "cluster/groups/group_rows.h"
#include "cluster/groups/member_status.h"
#include "cmd/broker/testing/events/group_events.h"
#include "cmd/broker/testing/events/leader_rotation.h"
#include "cmd/broker/testing/intercept/faults.h"
#include "storage/fs/memory_file_system.h"
#include "tests/sim/node/single_node.h"
#include "wire/api/consumer_group_heartbeat.h"
#include "wire/api/end_txn.h"
#include "wire/api/find_coordinator.h"
#include "wire/api/init_producer_id.h"
#include "wire/api/metadata.h"
#include "wire/control/consumer_protocol_subscription.h"
#include "wire/records/record_batch_builder.h"

namespace server {
namespace {

using api::chaos::Chaos;
using api::chaos::EventKind;
using api::chaos::Occasion;
using testing::ElementsAre;
using testing::IsEmpty;
using wire::ErrorCode;

enum class EventForm : bool { kBrief, kLong };

uint64_t seed_that_strikes_at_once(Occasion occasion, EventKind kind, EventForm form) {
  for (uint64_t seed = 1;; ++seed) {
    const auto due = api::chaos::Schedule(seed, {kind}).count({occasion, ""});
    if (!due.empty() && due.front().is_long == (form == EventForm::kLong)) return seed;
  }
}

wire::BatchOptions batch_of_producer(wire::ProducerId id, wire::ProducerEpoch epoch,
                                     int32_t sequence) {
  wire::BatchOptions options;
  options.producer_id = id;
  options.producer_epoch = epoch;
  options.base_sequence = sequence;
  return options;
}

class ChaosTest : public testing::Test {
 protected:
  static constexpr int16_t kNamedTopicsVersion = 9;

  ChaosTest() {
    EXPECT_TRUE(files_.make_directory("/run").ok());
    node_.start();
    node_.create("orders", 2);
    for (const int8_t type : {int8_t{0}, int8_t{1}}) {
      wire::FindCoordinatorRequest find;
      find.key_type = type;
      find.coordinator_keys = {"g"};
      node_.call<wire::FindCoordinatorResponse>(find);
    }
  }

  void start_chaos(api::chaos::Plan plan) {
    chaos_ = std::make_unique<Chaos>(
        node_.services(), std::move(plan),
        api::chaos::EventFile(*storage::create_empty_file(files_, "/run/1.struck")));
  }
  void plan(Occasion occasion, EventKind kind, EventForm form = EventForm::kBrief,
            std::vector<std::string> spared = {}) {
    start_chaos({seed_that_strikes_at_once(occasion, kind, form), {kind}, std::move(spared)});
  }

  std::vector<EventKind> struck() {
    std::vector<EventKind> kinds;
    const auto events = api::chaos::read_events(files_, "/run");
    for (const api::chaos::Event& event : *events) kinds.push_back(event.kind);
    return kinds;
  }

  // The result stays empty while the request is pending, and if its connection is closed.
  template <typename Response, typename Request>
  std::shared_ptr<std::optional<Response>> send(const Request& request, int16_t version) {
    auto result = std::make_shared<std::optional<Response>>();
    node_.network().request<Response>(
        {.connection = connection_}, request, version,
        [result](std::optional<Response> response) { *result = std::move(response); });
    node_.settle();
    return result;
  }

  // Returns the offset, the name of the error, or "closed".
  std::string produce(int32_t partition = 0, const wire::BatchOptions& options = {},
                      int records = 1) {
    wire::ProduceRequest request;
    request.acks = -1;
    request.timeout_ms = 30'000;
    if (options.transactional) request.transactional_id = "t";
    wire::RecordBatchBuilder batch(options);
    for (int i = 0; i < records; ++i) batch.append(clock_.wall_ms(), "key", "value");
    request.topic_data.emplace_back().name = "orders";
    request.topic_data[0].partition_data.push_back({partition, batch.build()});
    const auto response = *send<wire::ProduceResponse>(request, 12);
    if (!response) return "closed";
    const auto& entry = response->responses.at(0).partition_responses.at(0);
    return entry.error_code == ErrorCode::kNone ? std::to_string(entry.base_offset)
                                                : std::string(wire::error_name(entry.error_code));
  }

  std::shared_ptr<std::optional<wire::FetchResponse>> fetch() {
    wire::FetchRequest request;
    request.topics.emplace_back().topic = "orders";
    for (const int32_t index : {0, 1})
      request.topics[0].partitions.push_back({.partition = index,
                                              .fetch_offset = positions_[index],
                                              .partition_max_bytes = 1000,
                                              .replica_directory_id = {}});
    return send<wire::FetchResponse>(request, kNamedTopicsVersion);
  }

  // Joins and syncs as the leader, and returns the ids of the generation's members.
  std::vector<std::string> join() {
    wire::ConsumerProtocolSubscription subscription;
    subscription.topics = {"orders"};
    subscription.user_data = user_data_;
    wire::JoinGroupRequest request;
    request.group_id = "g";
    request.member_id = member_.member_id;
    request.session_timeout_ms = request.rebalance_timeout_ms = 45'000;
    request.protocol_type = "consumer";
    request.protocols.push_back({"range", cluster::groups::encode_value(subscription, 0)});
    const auto pending = send<wire::JoinGroupResponse>(request, 3);
    node_.advance(1);
    const wire::JoinGroupResponse joined = pending->value();
    member_.member_id = joined.member_id;
    member_.generation_id = joined.generation_id;
    wire::SyncGroupRequest sync;
    sync.group_id = "g";
    sync.member_id = joined.member_id;
    sync.generation_id = joined.generation_id;
    EXPECT_EQ(send<wire::SyncGroupResponse>(sync, 0)->value().error_code, ErrorCode::kNone);
    std::vector<std::string> ids;
    for (const auto& member : joined.members) ids.push_back(member.member_id);
    EXPECT_TRUE(cluster::groups::consumer::decode_embedded(joined.members.at(0).metadata,
                                                           first_subscription_));
    return ids;
  }

  ErrorCode heartbeat() {
    const auto response = send<wire::HeartbeatResponse>(member_, 0);
    node_.advance(100);
    if (!response->has_value()) node_.advance(Chaos::kNextFetchWaitMs);
    return response->value().error_code;
  }

  // Sends a heartbeat of the consumer protocol, and returns how many partitions the member has.
  size_t consumer_heartbeat() {
    consumer_.group_id = "g";
    consumer_.member_id = "m";
    consumer_.rebalance_timeout_ms = 45'000;
    consumer_.subscribed_topic_names.emplace().emplace_back("orders");
    if (!consumer_.topic_partitions) consumer_.topic_partitions.emplace();
    const auto response = send<wire::ConsumerGroupHeartbeatResponse>(consumer_, 1)->value();
    consumer_.member_epoch = response.member_epoch;
    const auto& assigned = response.assignment.value().topic_partitions.at(0);
    consumer_.topic_partitions.emplace().push_back({assigned.topic_id, assigned.partitions});
    return assigned.partitions.size();
  }

  std::optional<ErrorCode> commit() {
    wire::OffsetCommitRequest request;
    request.group_id = "g";
    request.member_id = member_.member_id;
    request.generation_id_or_member_epoch = member_.generation_id;
    request.topics.emplace_back().name = "orders";
    request.topics[0].partitions.emplace_back().committed_offset = 1;
    const auto response = *send<wire::OffsetCommitResponse>(request, kNamedTopicsVersion);
    if (!response) return std::nullopt;
    return response->topics.at(0).partitions.at(0).error_code;
  }

  size_t member_count() {
    return node_.services().coordinators.groups->member_statuses("g").size();
  }
  wire::Epoch epoch_of(const std::string& topic) {
    return node_.image().topic(topic)->partition(0)->leader_epoch;
  }

  wire::ManualClock clock_;
  storage::MemoryFileSystem files_{clock_};
  SingleNode node_{files_,
                   clock_,
                   1,
                   {.properties = {{"odradek.test.run.dir", "/no/such/folder"},
                                   {"odradek.test.faults", "true"},
                                   {"group.initial.rebalance.delay.ms", "0"},
                                   {"transaction.state.log.num.partitions", "1"},
                                   {"transaction.state.log.replication.factor", "1"},
                                   {"transaction.state.log.min.isr", "1"}}}};
  std::unique_ptr<Chaos> chaos_;
  uint64_t connection_ = 1;
  std::map<int32_t, wire::Offset> positions_;
  wire::HeartbeatRequest member_{.group_id = "g", .member_id = "", .group_instance_id = {}};
  std::optional<wire::Bytes> user_data_;                   // of the member's subscription
  wire::ConsumerProtocolSubscription first_subscription_;  // in the last generation
  wire::ConsumerGroupHeartbeatRequest consumer_;
};

TEST_F(ChaosTest, ALostAcknowledgementLeavesItsBatchInTheLog) {
  plan(Occasion::kWrite, EventKind::kLostAck);
  EXPECT_EQ(produce(), "closed");
  EXPECT_EQ(produce(), "1");
  EXPECT_THAT(struck(), ElementsAre(EventKind::kLostAck));
}

TEST_F(ChaosTest, SparesAClient) {
  plan(Occasion::kWrite, EventKind::kLostAck, EventForm::kBrief, {"cli*"});
  EXPECT_EQ(produce(), "0");
  EXPECT_THAT(struck(), IsEmpty());
}

TEST_F(ChaosTest, ALeaderChangeRaisesTheEpochAndRefusesItsPartitionForAMoment) {
  plan(Occasion::kWrite, EventKind::kLeaderChange, EventForm::kLong);
  EXPECT_EQ(produce(), "NOT_LEADER_OR_FOLLOWER");
  EXPECT_EQ(epoch_of("orders"), 1);
  EXPECT_EQ(produce(), "NOT_LEADER_OR_FOLLOWER");
  EXPECT_EQ(produce(1), "0");
  node_.advance(Chaos::kRefusalMs);
  EXPECT_EQ(produce(), "0");
}

TEST_F(ChaosTest, TheNextBatchOfAnIdempotentProducerDoesNotOvertakeARefusedOne) {
  plan(Occasion::kWrite, EventKind::kLeaderChange);
  const auto batch = [](int32_t sequence) { return batch_of_producer(5, 0, sequence); };
  EXPECT_EQ(produce(0, batch(0)), "NOT_LEADER_OR_FOLLOWER");
  EXPECT_EQ(produce(0, batch(1)), "NOT_LEADER_OR_FOLLOWER");
  EXPECT_EQ(produce(0, batch(0)), "0");
  EXPECT_EQ(produce(0, batch(1)), "1");
}

TEST_F(ChaosTest, OnlyAControllerWithFaultsInsideARunRotatesLeaders) {
  wire::ElectLeadersRequest request;
  request.election_type = cluster::controller::kLeaderRotation;
  request.topic_partitions->push_back({"orders", {0}});
  for (const auto& [name, value] : {std::pair("odradek.test.run.dir", "/no/such/folder"),
                                    std::pair("odradek.test.faults", "true")}) {
    storage::MemoryFileSystem other_files{clock_};
    SingleNode other{other_files, clock_, 2, {.properties = {{name, value}}}};
    other.start();
    other.create("orders", 1);
    EXPECT_EQ(other.call<wire::ElectLeadersResponse>(request)->error_code,
              ErrorCode::kInvalidRequest)
        << name;
  }
  EXPECT_EQ(node_.call<wire::ElectLeadersResponse>(request)->error_code, ErrorCode::kNone);
}

TEST_F(ChaosTest, ARestartClosesEarlierConnectionsAndKeepsTheGroup) {
  plan(Occasion::kWrite, EventKind::kRestart);
  join();
  connection_ = 2;
  EXPECT_EQ(produce(), "closed");
  connection_ = 1;
  EXPECT_EQ(commit(), std::nullopt);
  connection_ = 3;
  EXPECT_EQ(produce(), "0");
  EXPECT_EQ(heartbeat(), ErrorCode::kNone);
  EXPECT_EQ(epoch_of("orders"), 1);
  EXPECT_EQ(epoch_of("__consumer_offsets"), 1);
}

TEST_F(ChaosTest, AnExpelledMemberCanJoinAgainAtOnce) {
  plan(Occasion::kCommit, EventKind::kExpelledMember);
  join();
  EXPECT_EQ(commit(), ErrorCode::kUnknownMemberId);
  EXPECT_EQ(member_count(), 0U);
  member_.member_id.clear();
  EXPECT_EQ(join().size(), 1U);
  EXPECT_EQ(commit(), ErrorCode::kNone);
}

TEST_F(ChaosTest, ALostCommitTakesTheRestOfItsConnectionWithIt) {
  plan(Occasion::kCommit, EventKind::kLostCommit);
  join();
  EXPECT_EQ(commit(), std::nullopt);
  EXPECT_EQ(commit(), std::nullopt);
  connection_ = 2;
  EXPECT_EQ(commit(), ErrorCode::kNone);
}

TEST_F(ChaosTest, ACoordinatorThatIsElectedAgainLoadsItsGroups) {
  plan(Occasion::kCommit, EventKind::kCoordinatorMove, EventForm::kLong);
  join();
  EXPECT_EQ(commit(), ErrorCode::kNotCoordinator);
  EXPECT_EQ(epoch_of("__consumer_offsets"), 1);
  EXPECT_EQ(commit(), ErrorCode::kCoordinatorLoadInProgress);
  node_.advance(Chaos::kRefusalMs);
  EXPECT_EQ(commit(), ErrorCode::kNone);
}

TEST_F(ChaosTest, RecordsWaitForTheHeartbeatThatTellsOfARebalance) {
  plan(Occasion::kRead, EventKind::kRebalance, EventForm::kLong);
  join();
  produce();
  const auto records = fetch();
  EXPECT_FALSE(records->has_value());
  EXPECT_EQ(heartbeat(), ErrorCode::kRebalanceInProgress);
  EXPECT_TRUE(records->has_value());
  EXPECT_THAT(join(), ElementsAre(testing::StartsWith("(chaos)"), member_.member_id));
  EXPECT_EQ(heartbeat(), ErrorCode::kRebalanceInProgress);
  EXPECT_THAT(join(), ElementsAre(member_.member_id));
}

TEST_F(ChaosTest, AConsumerLearnsOfARebalanceOnlyWhenItHasTakenItsRecords) {
  plan(Occasion::kRead, EventKind::kRebalance, EventForm::kLong);
  join();
  produce();
  fetch();
  const auto response = send<wire::HeartbeatResponse>(member_, 0);
  node_.advance(5 * Chaos::kPollTimeMs);
  EXPECT_FALSE(response->has_value());
  fetch();
  node_.advance(Chaos::kPollTimeMs);
  EXPECT_EQ(response->value().error_code, ErrorCode::kRebalanceInProgress);
}

TEST_F(ChaosTest, NoEventStrikesTheCommitThatFollowsALongRebalance) {
  const auto strikes_both_at_once = [](uint64_t seed) {
    const auto at_read =
        api::chaos::Schedule(seed, {EventKind::kRebalance}).count({Occasion::kRead, ""});
    const auto at_commit =
        api::chaos::Schedule(seed, {EventKind::kLostCommit}).count({Occasion::kCommit, ""});
    return !at_read.empty() && at_read.front().is_long && !at_commit.empty();
  };
  uint64_t seed = 1;
  while (!strikes_both_at_once(seed)) ++seed;
  start_chaos({seed, {EventKind::kRebalance, EventKind::kLostCommit}, {}});
  join();
  produce();
  fetch();
  EXPECT_EQ(commit(), ErrorCode::kNone);
  EXPECT_EQ(commit(), std::nullopt);
}

TEST_F(ChaosTest, ABriefVisitorIsGoneBeforeTheNextGeneration) {
  join();
  ASSERT_TRUE(api::events::start_rebalance(node_.services(), "g", api::events::Visit::kBrief).ok());
  EXPECT_EQ(heartbeat(), ErrorCode::kRebalanceInProgress);
  EXPECT_THAT(join(), ElementsAre(member_.member_id));
  EXPECT_EQ(heartbeat(), ErrorCode::kNone);
}

TEST_F(ChaosTest, ANodeStopsWhileAVisitorAndRecordsWait) {
  plan(Occasion::kRead, EventKind::kRebalance, EventForm::kLong);
  join();
  produce();
  fetch();
  chaos_.reset();
  node_.begin_stop();
  node_.advance(10'000);
  EXPECT_TRUE(node_.stopped());
}

// Sarama's sticky assignor fails for empty user data, and a new member of it sends null.
TEST_F(ChaosTest, AVisitorHasEmptyUserDataOnlyIfTheMemberHas) {
  for (const std::optional<std::string_view> of_member :
       {std::optional<std::string_view>(), {""}, {"earlier assignment"}}) {
    user_data_ = of_member.transform([](auto text) { return wire::Bytes::copy(text); });
    join();
    ASSERT_TRUE(
        api::events::start_rebalance(node_.services(), "g", api::events::Visit::kLong).ok());
    node_.settle();
    ASSERT_THAT(join(), ElementsAre(testing::StartsWith("(chaos)"), member_.member_id));
    EXPECT_EQ(first_subscription_.user_data.has_value(), of_member == "")
        << of_member.value_or("null");
  }
}

TEST_F(ChaosTest, AVisitorTakesAPartitionOfAConsumerGroupAndGivesItBack) {
  std::vector<size_t> counts = {consumer_heartbeat()};
  ASSERT_TRUE(api::events::start_rebalance(node_.services(), "g", api::events::Visit::kLong).ok());
  for (int i = 0; i < 8; ++i) {
    if (const size_t count = consumer_heartbeat(); count != counts.back()) counts.push_back(count);
    node_.advance(1000);
  }
  EXPECT_THAT(counts, ElementsAre(2, 1, 2));
  EXPECT_EQ(member_count(), 1U);
}

TEST_F(ChaosTest, AVisitorOfAConsumerGroupLeavesAlthoughItsCoordinatorIsElectedAgain) {
  consumer_heartbeat();
  ASSERT_TRUE(api::events::start_rebalance(node_.services(), "g", api::events::Visit::kLong).ok());
  api::events::rotate_own_leaders(node_.services());
  for (int i = 0; i < 8; ++i) {
    node_.advance(1000);
    consumer_heartbeat();
  }
  EXPECT_EQ(member_count(), 1U);
}

// Its heartbeats stay on the broker that the group has left, so it would keep its partitions for 45 s.
TEST_F(ChaosTest, RemovesTheVisitorThatAConsumerGroupBringsFromAnotherBroker) {
  start_chaos({.kinds = {EventKind::kRebalance}});
  consumer_heartbeat();
  wire::ConsumerGroupHeartbeatRequest visitor = consumer_;
  visitor.member_id = "(chaos)-2";
  visitor.member_epoch = 0;
  visitor.topic_partitions.emplace();
  send<wire::ConsumerGroupHeartbeatResponse>(visitor, 1);
  ASSERT_EQ(member_count(), 2U);
  consumer_heartbeat();
  EXPECT_EQ(member_count(), 1U);
}

TEST_F(ChaosTest, KeepsTheBrokersOwnVisitorOfAConsumerGroup) {
  start_chaos({.kinds = {EventKind::kRebalance}});
  consumer_heartbeat();
  ASSERT_TRUE(api::events::start_rebalance(node_.services(), "g", api::events::Visit::kLong).ok());
  consumer_heartbeat();
  EXPECT_EQ(member_count(), 2U);
}

TEST_F(ChaosTest, UnevenReadsHaveEachRecordOnceInSmallParts) {
  start_chaos({.seed = 2, .kinds = {EventKind::kUnevenReads}});
  for (const int32_t partition : {0, 1}) produce(partition, {}, 8);
  std::vector<std::string> parts;
  while (parts.size() < 5) {
    const auto response = fetch();
    node_.advance(100);
    std::string& part = parts.emplace_back();
    for (const auto& partition : response->value().responses.at(0).partitions) {
      if (partition.records.value().empty()) continue;
      const auto batch = wire::RecordBatchView::parse(*partition.records);
      ASSERT_TRUE(batch.ok() && batch->crc_is_valid());
      positions_[partition.partition_index] = batch->next_offset();
      part += fmt::format("{} up to {}", partition.partition_index, batch->next_offset());
    }
  }
  EXPECT_THAT(parts, ElementsAre("1 up to 4", "1 up to 6", "1 up to 7", "1 up to 8", "0 up to 8"));
  EXPECT_THAT(struck(), ElementsAre(EventKind::kUnevenReads));
}

TEST_F(ChaosTest, OneResponseThatLeavesRecordsBehindIsAnEvent) {
  start_chaos({.kinds = {EventKind::kUnevenReads}});
  for (const int32_t partition : {0, 1}) produce(partition);
  fetch();
  EXPECT_THAT(struck(), ElementsAre(EventKind::kUnevenReads));
}

TEST_F(ChaosTest, ResponsesThatHaveAllRecordsAreNoEvent) {
  start_chaos({.kinds = {EventKind::kUnevenReads}});
  for (; positions_[0] < 3; ++positions_[0]) {
    produce();
    fetch();
    node_.advance(100);
  }
  EXPECT_THAT(struck(), IsEmpty());
}

TEST_F(ChaosTest, UnevenReadsThatAnotherKindBringsAlongAreAnEvent) {
  start_chaos({.kinds = {EventKind::kLostCommit}});
  produce(0, {}, 8);
  fetch();
  EXPECT_THAT(struck(), ElementsAre(EventKind::kUnevenReads));
}

TEST_F(ChaosTest, AMemberThatIsExpelledWithRecordsGetsNoMoreUntilItHasJoinedAgain) {
  plan(Occasion::kRead, EventKind::kExpelledMember);
  join();
  produce();
  EXPECT_TRUE(fetch()->has_value());
  const auto more = fetch();
  EXPECT_EQ(heartbeat(), ErrorCode::kUnknownMemberId);
  EXPECT_FALSE(more->has_value());
  member_.member_id.clear();
  join();
  EXPECT_TRUE(more->has_value());
}

TEST_F(ChaosTest, ATransactionTimesOutBeforeItsCommit) {
  plan(Occasion::kEndOfTransaction, EventKind::kTransactionTimeout);
  wire::InitProducerIdRequest init;
  init.transactional_id = "t";
  init.transaction_timeout_ms = 60'000;
  const auto producer = send<wire::InitProducerIdResponse>(init, 4)->value();
  wire::BatchOptions batch = batch_of_producer(producer.producer_id, producer.producer_epoch, 0);
  batch.transactional = true;
  EXPECT_EQ(produce(0, batch), "0");
  const wire::EndTxnRequest end{"t", producer.producer_id, producer.producer_epoch, true};
  send<wire::EndTxnResponse>(end, 3);
  node_.advance(100);
  EXPECT_EQ(send<wire::EndTxnResponse>(end, 3)->value().error_code, ErrorCode::kProducerFenced);
  EXPECT_EQ(produce(), "2") << "the marker of the abort has offset 1";
}

TEST_F(ChaosTest, AFaultThatSaysAMemberIsUnknownRemovesIt) {
  for (const ErrorCode error : {ErrorCode::kUnknownMemberId, ErrorCode::kIllegalGeneration}) {
    member_.member_id.clear();
    EXPECT_EQ(join().size(), 1U);
    ASSERT_TRUE(
        node_.services()
            .clients.faults->add({.api = wire::ApiKey::kOffsetCommit, .times = 1, .error = error})
            .ok());
    EXPECT_EQ(commit(), error);
    EXPECT_EQ(member_count(), 0U);
  }
}

TEST_F(ChaosTest, AFaultThatTellsOfARebalanceStartsOne) {
  join();
  ASSERT_TRUE(node_.services()
                  .clients.faults
                  ->add({.api = wire::ApiKey::kHeartbeat,
                         .times = 1,
                         .error = ErrorCode::kRebalanceInProgress})
                  .ok());
  EXPECT_EQ(heartbeat(), ErrorCode::kRebalanceInProgress);
  EXPECT_EQ(heartbeat(), ErrorCode::kRebalanceInProgress);
  join();
  EXPECT_EQ(heartbeat(), ErrorCode::kNone);
}

}  // namespace
}  // namespace server

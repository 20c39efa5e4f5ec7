// ShareFetch and ShareAcknowledge: sessions, waits, locks, and the writes of the state.
#include <gtest/gtest.h>

#include "cmd/broker/api/access/access_control.h"
#include "cmd/broker/api/request_charge.h"
#include "tests/unit/cmd/broker/api/share/share_fetch_fixture.h"

namespace api {
namespace {

using ShareFetch = ShareFetchFixture;

TEST_F(ShareFetch, MembersGetDifferentRecordsAndOnlyTheirBatches) {
  const size_t batch_size = produce(10);
  produce(10);
  produce(10);
  EXPECT_EQ(fetch(anna_, 15), "0-19x1");
  EXPECT_EQ(anna_.partition().records.size(), 2 * batch_size);
  EXPECT_EQ(anna_.response->acquisition_lock_timeout_ms, 30'000);
  EXPECT_EQ(fetch(ben_), "20-29x1");
  EXPECT_EQ(ben_.partition().records.size(), batch_size);
  EXPECT_EQ(reads_, 1);
}

TEST_F(ShareFetch, WaitsForNewRecordsForReleasedOnesOrForItsTimeout) {
  EXPECT_EQ(fetch(anna_), "pending");
  EXPECT_EQ(fetch(ben_), "pending");
  produce(3);
  EXPECT_EQ(acquired(anna_), "0-2x1");
  EXPECT_EQ(acquired(ben_), "pending");
  acknowledge(anna_, 1, 2, kRelease);
  EXPECT_EQ(acquired(ben_), "1-2x2");
  EXPECT_EQ(fetch(anna_), "pending");
  timers_.advance(500);
  EXPECT_TRUE(anna_.response.value().responses.empty());
}

TEST_F(ShareFetch, AcquiresNothingWhileItWaitsForMinBytes) {
  const size_t batch_size = produce(1);
  auto request = request_of(anna_);
  request.min_bytes = static_cast<int32_t>(2 * batch_size);
  send(anna_, request);
  EXPECT_EQ(fetch(ben_), "0-0x1");
  produce(1);
  EXPECT_EQ(acquired(anna_), "pending");
  produce(1);
  EXPECT_EQ(acquired(anna_), "1-2x1");
}

TEST_F(ShareFetch, WaitsAtTheLimitOfRecordsInFlight) {
  set_config("share.partition.max.record.locks", "100");
  for (int i = 0; i < 3; ++i) produce(100);
  EXPECT_EQ(fetch(anna_), "0-99x1");
  EXPECT_EQ(fetch(ben_), "pending");
  acknowledge(anna_, 0, 99, kAccept);
  EXPECT_EQ(acquired(ben_), "100-199x1");
  EXPECT_EQ(fetch(anna_), "pending");
  set_config("share.partition.max.record.locks", "200");
  EXPECT_EQ(acquired(anna_), "200-299x1");
}

TEST_F(ShareFetch, PartitionsTakeTurns) {
  for (int i = 0; i < 4; ++i) produce(1, i % 2);
  auto request = request_of(anna_);
  request.topics[0].partitions.push_back({1, {}});
  request.max_records = 0;
  send(anna_, request);
  for (const int32_t expected : {0, 1, 0, 1}) {
    fetch(anna_, 1);
    EXPECT_EQ(anna_.partition().partition_index, expected);
    EXPECT_EQ(anna_.partition().acquired_records.size(), 1U);
  }
  produce(1, 1);
  request = request_of(anna_);
  request.forgotten_topics_data.push_back({kJobs, {1}});
  send(anna_, request);
  EXPECT_EQ(acquired(anna_), "pending");
}

TEST_F(ShareFetch, RespondsWhenItsAcknowledgementsAreWritten) {
  produce(10);
  produce(10);
  fetch(anna_, 10);
  completes_by_itself_ = false;
  EXPECT_EQ(fetch(anna_, 10, {{0, 9, {kAccept}}}), "pending");
  complete();
  EXPECT_EQ(acquired(anna_), "10-19x1");
  EXPECT_EQ(written_, (std::vector<ShareState>{{3, 0, 0, 10, {{0, 9, 2, 1}}}}));

  acknowledge(anna_, 10, 19, kAccept);
  EXPECT_FALSE(anna_.acknowledged);
  complete(ErrorCode::kNotCoordinator);
  EXPECT_EQ(anna_.acknowledged_partition().error_code, ErrorCode::kCoordinatorNotAvailable);
  acknowledge(anna_, 10, 19, kAccept);
  complete();
  EXPECT_EQ(anna_.acknowledged_partition().error_code, ErrorCode::kNone);
}

TEST_F(ShareFetch, LocksExpireUnlessTheyAreRenewed) {
  produce(4);
  fetch(anna_);
  timers_.advance(29'900);
  acknowledge(anna_, 0, 1, kRenew);
  EXPECT_EQ(fetch(ben_), "pending");
  timers_.advance(100);
  EXPECT_EQ(acquired(ben_), "2-3x2");
  fetch(anna_, 0, {{2, 3, {kAccept}}});
  EXPECT_EQ(anna_.partition().acknowledge_error_code, ErrorCode::kInvalidRecordState);
  fetch(anna_, 0, {{0, 1, {kRenew}}});  // without is_renew_ack
  EXPECT_EQ(anna_.partition().acknowledge_error_code, ErrorCode::kInvalidRequest);
  timers_.advance(29'900);
  EXPECT_EQ(fetch(ben_), "0-1x2");
}

TEST_F(ShareFetch, SessionsHaveEpochsAndALimit) {
  const auto error_of = [this](Member member, Batches batches = {}) {
    fetch(member, 0, std::move(batches));
    timers_.advance(500);
    return member.response.value().error_code;
  };
  EXPECT_EQ(error_of({"anna", 1, 1}), ErrorCode::kShareSessionNotFound);
  EXPECT_EQ(error_of({"anna", 1, -1}), ErrorCode::kShareSessionNotFound);
  EXPECT_EQ(error_of({"anna"}, {{0, 0, {kAccept}}}), ErrorCode::kInvalidRequest);
  EXPECT_EQ(error_of({""}), ErrorCode::kInvalidRequest);
  EXPECT_EQ(error_of({std::string(37, 'a')}), ErrorCode::kInvalidRequest);
  EXPECT_EQ(error_of({"anna"}), ErrorCode::kNone);
  EXPECT_EQ(error_of({"anna", 1, 2}), ErrorCode::kInvalidShareSessionEpoch);
  EXPECT_EQ(error_of({"anna", 1, 1}), ErrorCode::kNone);
  EXPECT_EQ(error_of({"ben"}), ErrorCode::kNone);
  EXPECT_EQ(error_of({"carl"}), ErrorCode::kShareSessionLimitReached);
  EXPECT_EQ(error_of({"ben"}), ErrorCode::kNone);
  EXPECT_EQ(error_of({"ben", 2, -1}), ErrorCode::kNone);
  EXPECT_EQ(error_of({"carl"}), ErrorCode::kNone);
  set_feature(0);
  EXPECT_EQ(sessions_.size(), 0U);
  EXPECT_EQ(error_of({"anna"}), ErrorCode::kUnsupportedVersion);
}

TEST_F(ShareFetch, ALongGroupIdGetsNoSession) {
  auto request = request_of(anna_);
  request.group_id->resize(cluster::share_state::kGroupIdBytesMax + 1, 'g');
  send(anna_, request);
  EXPECT_EQ(anna_.response.value().error_code, ErrorCode::kInvalidRequest);
  EXPECT_EQ(sessions_.size(), 0U);
}

TEST_F(ShareFetch, TheLastRequestOfASessionReleasesWhatItDoesNotAcknowledge) {
  produce(4);
  fetch(anna_);
  fetch(ben_);
  anna_.epoch = -1;
  acknowledge(anna_, 0, 1, kAccept);
  EXPECT_EQ(anna_.acknowledged_partition().error_code, ErrorCode::kNone);
  EXPECT_EQ(acquired(ben_), "2-3x2");
}

TEST_F(ShareFetch, ASessionEndsWithItsConnection) {
  produce(2);
  fetch(anna_);
  anna_ = {"anna", 7};  // a new session keeps the locks
  EXPECT_EQ(fetch(anna_), "pending");
  fetch(ben_);
  sessions_.on_connection_closed(1);
  settle();
  EXPECT_EQ(acquired(ben_), "pending");
  sessions_.on_connection_closed(7);
  settle();
  EXPECT_EQ(acquired(anna_), "");
  EXPECT_EQ(acquired(ben_), "0-1x2");

  anna_.epoch = 0;
  connection_.is_closed = true;
  fetch(anna_);
  EXPECT_EQ(sessions_.size(), 1U);
}

TEST_F(ShareFetch, AlteredOffsetsAreReadAfterTheLastSessionOrAFencedWrite) {
  produce(10);
  fetch(anna_);
  sessions_.on_connection_closed(1);
  stored_ = {.state_epoch = 4, .start_offset = 5};
  EXPECT_EQ(fetch(ben_), "5-9x1");

  stored_ = {.state_epoch = 5, .start_offset = 2};
  completes_by_itself_ = false;
  acknowledge(ben_, 5, 9, kAccept);
  EXPECT_EQ(state_requests_.front().state.state_epoch, 4);
  complete(ErrorCode::kFencedStateEpoch);
  EXPECT_EQ(ben_.acknowledged_partition().error_code, ErrorCode::kNotLeaderOrFollower);
  EXPECT_EQ(ben_.acknowledged_partition().current_leader.leader_id, 1);
  completes_by_itself_ = true;
  EXPECT_EQ(fetch(ben_), "2-9x1");
}

TEST_F(ShareFetch, ANewMemberFindsOffsetsThatWereAlteredBesideAnOldSession) {
  produce(10);
  fetch(anna_);
  acknowledge(anna_, 0, 9, kAccept);
  stored_.state_epoch = 4;
  EXPECT_EQ(fetch(ben_), "pending");
  complete_summary();
  EXPECT_EQ(acquired(ben_), "0-9x1");
}

TEST_F(ShareFetch, AMemberThatAddsAPartitionAgainFindsAlteredOffsets) {
  produce(10);
  fetch(anna_);
  acknowledge(anna_, 0, 9, kAccept);
  stored_.state_epoch = 4;
  EXPECT_EQ(fetch(anna_), "pending");
  complete_summary();
  EXPECT_EQ(acquired(anna_), "0-9x1");
}

TEST_F(ShareFetch, AfterAPauseItFindsThatTheGroupWasDeletedAndUsedAgain) {
  set_config("share.auto.offset.reset", "earliest");
  produce(10);
  fetch(anna_);
  acknowledge(anna_, 0, 4, kAccept);
  fetch(anna_, 10, {{5, 9, {kRelease}}});
  EXPECT_TRUE(summaries_.empty());
  const auto fetch_unchanged = [this] {
    wire::ShareFetchRequest request = request_of(anna_);
    request.topics.clear();
    send(anna_, std::move(request));
  };
  timers_.advance(10'000);
  stored_.start_offset = written_.back().start_offset;
  fetch_unchanged();
  complete_summary();
  EXPECT_EQ(reads_, 1);

  timers_.advance(500);  // the fetch ends
  timers_.advance(10'000);
  stored_.start_offset = -1;
  fetch_unchanged();
  complete_summary();
  EXPECT_EQ(acquired(anna_), "0-9x1");
}

TEST_F(ShareFetch, AnOutageOfTheCoordinatorEndsNoConsumer) {
  produce(1);
  completes_by_itself_ = false;
  fetch(anna_);
  complete(ErrorCode::kCoordinatorLoadInProgress);
  EXPECT_EQ(acquired(anna_), "pending");
  timers_.advance(500);
  EXPECT_EQ(acquired(anna_), "");
  for (const auto& topic : anna_.response->responses)
    EXPECT_EQ(topic.partitions.at(0).error_code, ErrorCode::kNone);
  completes_by_itself_ = true;
  EXPECT_EQ(fetch(anna_), "0-0x1");
}

TEST_F(ShareFetch, AGroupThatIsAheadOfTheLogKeepsTheStateOfTheRecordsThatAreLeft) {
  produce(3);
  stored_.batches = {{1, 9, 2, 1}};
  fetch(anna_);
  const std::vector<cluster::share_state::StateBatch> kept = {{1, 2, 2, 1}};
  EXPECT_EQ(written_.at(1).batches, kept);
}

TEST_F(ShareFetch, AGroupThatIsAheadOfTheLogGetsItsNewRecords) {
  produce(2);
  stored_.start_offset = 10;
  EXPECT_EQ(fetch(anna_), "pending");
  produce(1);
  settle();
  EXPECT_EQ(acquired(anna_), "2-2x1");
}

TEST_F(ShareFetch, LocksSurviveANewEpochButNotAnotherLeader) {
  produce(2);
  fetch(anna_);
  set_leader(1);
  acknowledge(anna_, 0, 0, kAccept);
  EXPECT_EQ(written_.at(0).leader_epoch, 1);
  EXPECT_EQ(fetch(ben_), "pending");
  set_leader(2);
  EXPECT_EQ(ben_.partition().error_code, ErrorCode::kNotLeaderOrFollower);
  EXPECT_EQ(ben_.partition().current_leader.leader_id, 2);
  EXPECT_EQ(ben_.partition().current_leader.leader_epoch, 2);
  acknowledge(anna_, 1, 1, kAccept);
  EXPECT_EQ(anna_.acknowledged_partition().error_code, ErrorCode::kUnknownTopicOrPartition);
  EXPECT_EQ(written_.size(), 1U);
}

TEST_F(ShareFetch, ADeletedTopicEndsTheWait) {
  fetch(anna_);
  change(wire::RemoveTopicRecord{.topic_id = kJobs});
  EXPECT_EQ(anna_.partition().error_code, ErrorCode::kUnknownTopicOrPartition);
  fetch(anna_);
  EXPECT_EQ(anna_.partition().error_code, ErrorCode::kUnknownTopicOrPartition);
  fetch(ben_);
  EXPECT_EQ(ben_.partition().error_code, ErrorCode::kUnknownTopicId);
}

TEST_F(ShareFetch, ASessionKeepsFewUnknownPartitions) {
  auto request = request_of(anna_);
  request.max_records = 0;
  for (int32_t index = 2; index < 1'202; ++index)
    request.topics[0].partitions.push_back({index, {}});
  send(anna_, request);
  EXPECT_EQ(anna_.response.value().responses.at(0).partitions.size(), 1'200U);
  fetch(anna_, 0);
  EXPECT_EQ(anna_.response.value().responses.at(0).partitions.size(), 1'000U);
}

TEST_F(ShareFetch, NeedsReadOnTheGroupAndOnEachTopicOfTheSession) {
  AccessControl control({}, clock_);
  const auto allow = [&](uint64_t id, int8_t type, const char* name) {
    change(wire::AccessControlEntryRecord{{7, id}, type, name, 3, "User:ANONYMOUS", "*", 3, 3});
    control.update(services_.image->acls());
  };
  produce(2);
  fetch(ben_, 1);
  services_.clients.access_control = &control;
  allow(1, 2, "other");
  fetch(anna_);
  EXPECT_EQ(anna_.response.value().error_code, ErrorCode::kGroupAuthorizationFailed);
  acknowledge(anna_, 0, 0, kAccept);
  EXPECT_EQ(anna_.acknowledged.value().error_code, ErrorCode::kGroupAuthorizationFailed);
  allow(2, 3, "workers");
  produce(1);
  auto request = request_of(ben_);
  request.topics.clear();
  send(ben_, request);
  EXPECT_EQ(ben_.partition().error_code, ErrorCode::kTopicAuthorizationFailed);
  acknowledge(ben_, 0, 1, kAccept);
  EXPECT_EQ(ben_.acknowledged_partition().error_code, ErrorCode::kTopicAuthorizationFailed);
  allow(3, 2, "jobs");
  EXPECT_EQ(fetch(ben_), "2-2x1");
}

TEST_F(ShareFetch, AThrottledMemberAcquiresNothing) {
  cluster::quota::ClientQuotas quotas({.clients = {.count = 2, .length_ms = 1'000}}, clock_);
  cluster::metadata::ClientQuotasImage limits;
  cluster::metadata::set_quota(limits, {{"user", "anna"}}, "consumer_byte_rate", 10);
  quotas.update(limits);
  const auto charge =
      std::make_shared<RequestCharge>(quotas, clock_, cluster::quota::QuotaClient{"anna", "client"},
                                      RequestCharge::Request{wire::ApiKey::kShareFetch, 2, 0});
  produce(10);
  slot_.set_charge(charge);
  EXPECT_EQ(fetch(anna_), "");
  EXPECT_GT(charge->settle(false), 0);
  slot_.set_charge(nullptr);
  EXPECT_EQ(fetch(ben_), "0-9x1");
}

}  // namespace
}  // namespace api

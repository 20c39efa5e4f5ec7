#include "cluster/share_state/state_client.h"

#include <utility>
#include <variant>
#include <vector>

#include "tests/unit/cluster/share_state/state_fixture.h"

namespace cluster::share_state {
namespace {

class StateClientTest : public StateFixture, public Transport {
 protected:
  struct Sent {
    PeerRequest request;
    wire::Callback<void(wire::Result<PeerResponse>)> done;
  };

  void send(Peer peer, PeerRequest request,
            wire::Callback<void(wire::Result<PeerResponse>)> done) override {
    EXPECT_EQ(peer.node, 2);
    sent_.push_back({std::move(request), std::move(done)});
  }
  void write(int32_t partition, wire::Offset offset) {
    client_.submit(Operation::kWrite, key(partition), {.batches = {{offset, offset, 2, 1}}},
                   collect());
  }
  const wire::WriteShareGroupStateRequest& last_write() const {
    return std::get<wire::WriteShareGroupStateRequest>(sent_.back().request);
  }
  void respond(ErrorCode error) {
    wire::WriteShareGroupStateResponse response;
    response.results.emplace_back().topic_id = kTopicId;
    for (const auto& partition : last_write().topics.at(0).partitions)
      response.results[0].partitions.push_back({partition.partition, error, std::nullopt});
    sent_.back().done(PeerResponse(std::move(response)));
  }

  std::vector<Sent> sent_;
  std::vector<wire::Callback<void()>> creations_;
  StateClient client_{
      {clock_, timers_, *this, *coordinator_, 1,
       [this](wire::Callback<void()> done) { creations_.push_back(std::move(done)); }}};
};

TEST_F(StateClientTest, HasTheTopicCreatedAndCallsItsOwnCoordinatorInOrder) {
  client_.submit(Operation::kInitialize, key(), {.start_offset = 4}, collect());
  write(0, 5);
  client_.submit(Operation::kRead, key(), {}, collect());
  timers_.advance(3'000);
  EXPECT_TRUE(results_.empty());
  ASSERT_EQ(creations_.size(), 1U);
  add_topic(kStateTopic, kStateTopicId, 1, 1);
  elect();
  creations_[0]();
  timers_.run_due();
  ASSERT_EQ(results_.size(), 3U);
  EXPECT_EQ(results_[2]->start_offset, 4);
  EXPECT_EQ(results_[2]->batches.size(), 1U);
  EXPECT_TRUE(sent_.empty());
}

TEST_F(StateClientTest, BatchesPartitionsAndJoinsWaitingWrites) {
  add_topic(kStateTopic, kStateTopicId, 1, 2);
  write(0, 1);
  write(1, 1);
  timers_.run_due();
  write(0, 2);
  write(0, 3);
  timers_.run_due();
  ASSERT_EQ(sent_.size(), 1U);
  EXPECT_EQ(last_write().topics.at(0).partitions.size(), 2U);
  respond(ErrorCode::kNone);
  EXPECT_EQ(results_.size(), 2U);
  timers_.run_due();
  ASSERT_EQ(sent_.size(), 2U);
  const auto& batch = last_write().topics.at(0).partitions.at(0).state_batches.at(0);
  EXPECT_EQ(batch.first_offset, 2);
  EXPECT_EQ(batch.last_offset, 3);
  respond(ErrorCode::kFencedLeaderEpoch);
  EXPECT_EQ(results_.size(), 4U);
  EXPECT_EQ(last_error(), ErrorCode::kFencedLeaderEpoch);
}

TEST_F(StateClientTest, LimitsTheRequestsInFlightAndServesTheOldestFirst) {
  add_topic(kStateTopic, kStateTopicId, 1, 2);
  for (const char* group : {"f", "e", "d", "c", "b", "a"})
    client_.submit(Operation::kWrite, {group, kTopicId, 0}, {}, collect());
  timers_.run_due();
  ASSERT_EQ(std::ssize(sent_), StateClient::kRequestsInFlightMax);
  respond(ErrorCode::kNone);
  timers_.run_due();
  ASSERT_EQ(sent_.size(), 5U);
  EXPECT_EQ(last_write().group_id, "b");
}

TEST_F(StateClientTest, RetriesForABoundedTime) {
  add_topic(kStateTopic, kStateTopicId, 1, 2);
  write(0, 1);
  timers_.run_due();
  sent_.back().done(wire::Error{ErrorCode::kNetworkException, ""});
  for (int second = 1; second <= 30; ++second) {
    ASSERT_TRUE(results_.empty());
    timers_.advance(1'000);
    ASSERT_EQ(std::ssize(sent_), 1 + second);
    respond(second % 2 == 0 ? ErrorCode::kNotCoordinator : ErrorCode::kUnknownTopicOrPartition);
  }
  ASSERT_EQ(results_.size(), 1U);
  EXPECT_EQ(last_error(), ErrorCode::kNotCoordinator);
}

TEST_F(StateClientTest, DoesNotRetryForADeletedTopic) {
  add_topic(kStateTopic, kStateTopicId, 1, 2);
  write(0, 1);
  timers_.run_due();
  publish({wire::RemoveTopicRecord{kTopicId}, 0});
  respond(ErrorCode::kUnknownTopicOrPartition);
  ASSERT_EQ(results_.size(), 1U);
  EXPECT_EQ(last_error(), ErrorCode::kUnknownTopicOrPartition);
}

TEST_F(StateClientTest, AStopFailsEachOperationOnce) {
  add_topic(kStateTopic, kStateTopicId, 1, 2);
  write(0, 1);
  timers_.run_due();
  write(1, 1);
  client_.close();
  respond(ErrorCode::kNone);
  timers_.run_due();
  ASSERT_EQ(results_.size(), 2U);
  EXPECT_EQ(last_error(), ErrorCode::kCoordinatorNotAvailable);
}

}  // namespace
}  // namespace cluster::share_state

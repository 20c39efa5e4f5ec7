#include "cmd/broker/server/peers/peer_transport.h"

#include <future>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/unit/cmd/broker/server/peers/fake_node.h"
#include "tests/unit/cmd/broker/server/runtime/manual_shard_clock.h"
#include "tests/unit/cmd/broker/server/runtime/run_until.h"

namespace server {
namespace {

using cluster::controller_peer;
using cluster::Peer;
using cluster::PeerResponse;
using wire::ApiKey;
using wire::ErrorCode;

class PeerTransportTest : public testing::Test {
 protected:
  PeerTransportTest() {
    options_.self = 1;
    options_.channel.connection.client_id = "odradek-1";
  }

  PeerTransport& transport() {
    if (!transport_) {
      transport_.emplace(shard_, local_, addresses_, random_, options_);
      transport_->on_lost(
          [this](Peer peer, PeerLoss loss) { lost_.emplace_back(peer.node, loss); });
    }
    return *transport_;
  }
  void know(wire::NodeId node, uint16_t port, std::string host = "127.0.0.1") {
    addresses_.learn_controller(node, {std::move(host), port});
  }
  // The result arrives in the returned place, while the shard runs.
  std::shared_ptr<std::optional<wire::Result<PeerResponse>>> send(wire::NodeId node,
                                                                  cluster::PeerRequest request) {
    auto place = std::make_shared<std::optional<wire::Result<PeerResponse>>>();
    transport().send(
        controller_peer(node), std::move(request),
        [place](wire::Result<PeerResponse> result) { place->emplace(std::move(result)); });
    EXPECT_FALSE(place->has_value());
    return place;
  }
  wire::Result<PeerResponse> await(
      const std::shared_ptr<std::optional<wire::Result<PeerResponse>>>& place) {
    EXPECT_TRUE(run_until(shard_, [&] { return place->has_value(); }));
    return place->value();
  }
  wire::Result<PeerResponse> ask(wire::NodeId node, cluster::PeerRequest request) {
    return await(send(node, std::move(request)));
  }

  ManualShardClock clock_;
  Shard shard_{&clock_};
  LocalTransport local_{shard_, 1};
  PeerAddresses addresses_{"PLAINTEXT"};
  wire::SeededRandom random_{1};
  PeerTransport::Options options_;
  std::vector<std::pair<wire::NodeId, PeerLoss>> lost_;
  std::optional<PeerTransport> transport_;
};

// Grants every vote, in versions up to `max`.
FakeNode::Respond voter(int16_t max = 2) {
  return [max](const wire::RequestHeader& header,
               wire::Reader&) -> std::optional<std::vector<wire::Bytes>> {
    if (header.request_api_key == static_cast<int16_t>(ApiKey::kApiVersions)) {
      return FakeNode::versions(header, ApiKey::kVote, 0, max);
    }
    EXPECT_EQ(header.request_api_version, max);
    wire::VoteResponse response;
    response.topics.emplace_back().partitions.emplace_back().vote_granted = true;
    return FakeNode::frame(header, response);
  };
}

bool is_granted(const wire::Result<PeerResponse>& result) {
  EXPECT_TRUE(result.ok()) << result.error().detail;
  return result.ok() &&
         std::get<wire::VoteResponse>(*result).topics.at(0).partitions.at(0).vote_granted;
}

TEST_F(PeerTransportTest, AsksInTheHighestVersionThatBothHaveAndKeepsTheConnection) {
  FakeNode node(voter(1));
  know(2, node.port());
  for (int i = 0; i < 3; ++i) EXPECT_TRUE(is_granted(ask(2, wire::VoteRequest())));
  EXPECT_EQ(node.connections(), 1);
  EXPECT_THAT(lost_, testing::IsEmpty());
}

TEST_F(PeerTransportTest, FindsANodeByItsName) {
  FakeNode node(voter());
  know(2, node.port(), "localhost");
  EXPECT_TRUE(is_granted(ask(2, wire::VoteRequest())));
}

TEST_F(PeerTransportTest, StepsDownWhereItsApiVersionsIsNotKnown) {
  FakeNode node([serve = voter()](const wire::RequestHeader& header,
                                  wire::Reader& reader) -> std::optional<std::vector<wire::Bytes>> {
    if (header.request_api_key != static_cast<int16_t>(ApiKey::kApiVersions) ||
        header.request_api_version < 4) {
      return serve(header, reader);
    }
    wire::RequestHeader old = header;
    old.request_api_version = 0;
    wire::ApiVersionsResponse refusal;
    refusal.error_code = ErrorCode::kUnsupportedVersion;
    refusal.api_keys = {{.api_key = 18, .min_version = 0, .max_version = 3}};
    return FakeNode::frame(old, refusal);
  });
  know(2, node.port());
  EXPECT_TRUE(is_granted(ask(2, wire::VoteRequest())));
}

TEST_F(PeerTransportTest, NoVersionInCommonIsUnsupportedVersion) {
  FakeNode node(voter());
  know(2, node.port());
  EXPECT_EQ(ask(2, wire::UpdateRaftVoterRequest()).error().code, ErrorCode::kUnsupportedVersion);
  EXPECT_TRUE(is_granted(ask(2, wire::VoteRequest())));
}

TEST_F(PeerTransportTest, AProcessThatIsGoneIsKnownAtOnce) {
  FakeNode node(voter());
  know(2, node.port());
  EXPECT_TRUE(is_granted(ask(2, wire::VoteRequest())));
  node.stop();
  ASSERT_TRUE(run_until(shard_, [&] { return !lost_.empty(); }));
  EXPECT_EQ(lost_.back(), std::pair(2, PeerLoss::kClosed));
  const auto first = send(2, wire::VoteRequest());
  const auto second = send(2, wire::FetchRequest());
  EXPECT_EQ(await(first).error().code, ErrorCode::kNetworkException);
  EXPECT_EQ(await(second).error().code, ErrorCode::kNetworkException);
  EXPECT_EQ(lost_.back(), std::pair(2, PeerLoss::kRefused));
}

TEST_F(PeerTransportTest, ANodeThatComesBackElsewhereIsFound) {
  auto node = std::make_unique<FakeNode>(voter());
  know(2, node->port());
  EXPECT_TRUE(is_granted(ask(2, wire::VoteRequest())));
  node.reset();
  FakeNode again(voter());
  know(2, again.port());
  EXPECT_TRUE(is_granted(ask(2, wire::VoteRequest())));
}

TEST_F(PeerTransportTest, AConnectionThatReachesAnotherVoterIsNotUsedAgain) {
  std::atomic<int> votes = 0;
  FakeNode node([&votes, serve = voter()](const wire::RequestHeader& header, wire::Reader& reader) {
    if (header.request_api_key != static_cast<int16_t>(ApiKey::kVote) || votes++ > 0)
      return serve(header, reader);
    wire::VoteResponse response;
    response.topics.emplace_back().partitions.emplace_back().error_code =
        ErrorCode::kInvalidVoterKey;
    return std::optional(FakeNode::frame(header, response));
  });
  know(2, node.port());
  EXPECT_FALSE(is_granted(ask(2, wire::VoteRequest())));
  clock_.advance(options_.channel.reconnect_backoff_ms);
  for (int i = 0; i < 2; ++i) EXPECT_TRUE(is_granted(ask(2, wire::VoteRequest())));
  EXPECT_EQ(node.connections(), 2);
}

TEST_F(PeerTransportTest, ABrokersListenerIsNotTakenForAController) {
  FakeNode node([](const wire::RequestHeader& header, wire::Reader&) {
    return std::optional(FakeNode::versions(header, ApiKey::kProduce, 3, 9));
  });
  know(2, node.port());
  EXPECT_THAT(ask(2, wire::VoteRequest()).error().detail, testing::HasSubstr("broker's listener"));
}

TEST_F(PeerTransportTest, AFetchThatWaitsHoldsUpNothingElse) {
  std::promise<void> answered;
  auto until_answered = answered.get_future().share();
  FakeNode node([serve = voter(), until_answered](
                    const wire::RequestHeader& header,
                    wire::Reader& reader) -> std::optional<std::vector<wire::Bytes>> {
    if (header.request_api_key == static_cast<int16_t>(ApiKey::kFetch)) {
      until_answered.wait();
      return FakeNode::frame(header, wire::FetchResponse());
    }
    if (header.request_api_key != static_cast<int16_t>(ApiKey::kApiVersions))
      return serve(header, reader);
    wire::ApiVersionsResponse versions;
    versions.api_keys = {{.api_key = 1, .min_version = 4, .max_version = 17},
                         {.api_key = 52, .min_version = 0, .max_version = 2}};
    return FakeNode::frame(header, versions);
  });
  know(2, node.port());
  const auto fetched = send(2, wire::FetchRequest());
  EXPECT_TRUE(is_granted(ask(2, wire::VoteRequest())));
  EXPECT_FALSE(fetched->has_value());
  answered.set_value();
  EXPECT_TRUE(await(fetched).ok());
}

TEST_F(PeerTransportTest, AResponseThatDoesNotComeInTimeEndsItsConnection) {
  options_.timeouts.quorum_ms = 20;
  std::promise<void> over;
  auto until_over = over.get_future().share();
  std::atomic<int> votes = 0;
  FakeNode node([&votes, serve = voter(), until_over](const wire::RequestHeader& header,
                                                      wire::Reader& reader) {
    const bool is_vote = header.request_api_key == static_cast<int16_t>(ApiKey::kVote);
    if (is_vote && votes++ == 0) until_over.wait();
    return serve(header, reader);
  });
  know(2, node.port());
  const auto asked = send(2, wire::VoteRequest());
  EXPECT_TRUE(run_until(shard_, [&] { return votes == 1; }));
  clock_.advance(20);
  const auto late = await(asked);
  EXPECT_EQ(late.error().code, ErrorCode::kNetworkException);
  EXPECT_THAT(late.error().detail, testing::HasSubstr("no response within 20 ms"));
  over.set_value();
  EXPECT_EQ(node.connections(), 1);
  // Silence is no end.
  EXPECT_THAT(lost_, testing::ElementsAre(std::pair(2, PeerLoss::kTimedOut)));
}

TEST_F(PeerTransportTest, ASilentControllerIsNotWaitedForWhenAnotherIsActive) {
  std::promise<void> over;
  auto until_over = over.get_future().share();
  FakeNode node(
      [serve = voter(), until_over](const wire::RequestHeader& header, wire::Reader& reader) {
        if (header.request_api_key == static_cast<int16_t>(ApiKey::kVote)) until_over.wait();
        return serve(header, reader);
      });
  know(2, node.port());
  transport().on_leader_change({.leader_id = 2, .epoch = 1});
  const auto asked = send(2, wire::VoteRequest());
  EXPECT_TRUE(run_until(shard_, [&] { return node.connections() > 0; }));
  transport().on_leader_change({.leader_id = wire::kNoNode, .epoch = 2});
  EXPECT_FALSE(asked->has_value());
  transport().on_leader_change({.leader_id = 3, .epoch = 2});
  EXPECT_THAT(await(asked).error().detail, testing::HasSubstr("another controller"));
  over.set_value();
}

TEST_F(PeerTransportTest, ADeclaredLengthBeyondTheLimitIsRefused) {
  FakeNode node([](const wire::RequestHeader&, wire::Reader&) {
    return std::optional(std::vector{wire::Bytes::copy(std::string_view("\x7f\xff\xff\xff", 4))});
  });
  know(2, node.port());
  const auto refused = ask(2, wire::VoteRequest());
  EXPECT_EQ(refused.error().code, ErrorCode::kNetworkException);
  EXPECT_THAT(refused.error().detail, testing::HasSubstr("2147483647 bytes"));
}

TEST_F(PeerTransportTest, ALargeResponseComesWhole) {
  // NOLINTNEXTLINE(bugprone-string-constructor): above the limit for a handshake
  const std::string records(20'000'000, 'r');
  FakeNode node([&records](const wire::RequestHeader& header, wire::Reader&) {
    if (header.request_api_key == static_cast<int16_t>(ApiKey::kApiVersions))
      return std::optional(FakeNode::versions(header, ApiKey::kFetch, 4, 17));
    wire::FetchResponse response;
    response.responses.emplace_back().partitions.emplace_back().records =
        wire::Bytes::copy(records);
    return std::optional(FakeNode::frame(header, response));
  });
  know(2, node.port());
  for (int i = 0; i < 2; ++i) {
    const auto result = ask(2, wire::FetchRequest());
    ASSERT_TRUE(result.ok()) << result.error().detail;
    EXPECT_EQ(std::get<wire::FetchResponse>(*result).responses[0].partitions[0].records->view(),
              records);
  }
}

TEST_F(PeerTransportTest, BeyondTheQueueARequestIsRefusedAtOnce) {
  options_.channel.waiting_requests_max = 2;
  FakeNode node(voter());
  know(2, node.port());
  const auto first = send(2, wire::VoteRequest());
  const auto second = send(2, wire::VoteRequest());
  const auto third = send(2, wire::VoteRequest());
  EXPECT_THAT(await(third).error().detail, testing::HasSubstr("too many requests"));
  EXPECT_TRUE(is_granted(await(first)));
  EXPECT_TRUE(is_granted(await(second)));
}

TEST_F(PeerTransportTest, ANodeThatNobodyKnowsCannotBeReached) {
  EXPECT_EQ(ask(7, wire::VoteRequest()).error().code, ErrorCode::kNetworkException);
  EXPECT_EQ(ask(wire::kNoNode, wire::VoteRequest()).error().code, ErrorCode::kNetworkException);
}

class PeerShardTest : public PeerTransportTest {
 protected:
  PeerShardTest() { options_.shards = 2; }

  void ask_broker(wire::NodeId node, uint16_t port) {
    addresses_.learn(cluster::broker_peer(node), {"127.0.0.1", port});
    transport().send(cluster::broker_peer(node), wire::ApiVersionsRequest(),
                     [this](wire::Result<PeerResponse> result) {
                       EXPECT_TRUE(shard_.on_own_thread());
                       results_.push_back(result.ok());
                     });
  }
  void await_results(size_t count) {
    EXPECT_TRUE(run_until(shard_, [&] { return results_.size() >= count; }));
  }
  static FakeNode::Respond broker() {
    return [](const wire::RequestHeader& header, wire::Reader&) {
      return std::optional(FakeNode::versions(header, ApiKey::kApiVersions, 0, 3));
    };
  }

  std::vector<bool> results_;
};

TEST_F(PeerShardTest, ResponsesAndLossesArriveOnTheFirstShard) {
  auto node = std::make_unique<FakeNode>(broker());
  const uint16_t port = node->port();
  for (const wire::NodeId id : {2, 3, 4}) ask_broker(id, port);
  await_results(3);
  EXPECT_EQ(results_, std::vector<bool>(3, true));
  node.reset();
  ASSERT_TRUE(run_until(shard_, [&] { return lost_.size() >= 3; }));
  ask_broker(2, port);
  await_results(4);
  EXPECT_FALSE(results_.back());
}

TEST_F(PeerShardTest, WhoWaitsIsForgottenAtTheClose) {
  const FakeNode node(broker());
  ask_broker(2, node.port());
  transport().close();
  shard_.run_once(false);
  EXPECT_TRUE(results_.empty());
}

TEST(PeerTimeouts, AFetchMayWaitAsLongAsItAsksTo) {
  const PeerTimeouts timeouts{.quorum_ms = 2'000, .replica_ms = 30'000};
  wire::FetchRequest fetch;
  fetch.max_wait_ms = 500;
  EXPECT_EQ(timeout_of(fetch, cluster::PeerRole::kController, timeouts), 2'500);
  EXPECT_EQ(timeout_of(fetch, cluster::PeerRole::kBroker, timeouts), 30'500);
  EXPECT_EQ(timeout_of(wire::VoteRequest(), cluster::PeerRole::kController, timeouts), 2'000);
}

}  // namespace
}  // namespace server

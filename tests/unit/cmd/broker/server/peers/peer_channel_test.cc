// Which connection a request takes, and what the next one does after a failure.
#include "cmd/broker/server/peers/peer_channel.h"

#include <algorithm>
#include <future>
#include <mutex>
#include <set>

#include <gmock/gmock.h>
#include <netdb.h>

#include "tests/unit/cmd/broker/server/peers/fake_names.h"
#include "tests/unit/cmd/broker/server/peers/fake_node.h"
#include "tests/unit/cmd/broker/server/runtime/manual_shard_clock.h"
#include "tests/unit/cmd/broker/server/runtime/run_until.h"
#include "tests/unit/cmd/platform/os/portable_calls.h"

namespace server {
namespace {

// Serves the APIs of these tests, and can fail as a proxy or a firewall does.
class FailingNode {
 public:
  enum class Mode { kServes, kCloses, kSilent, kSilentAfterVersions, kIsAnotherCluster };

  explicit FailingNode(Mode mode = Mode::kServes, const char* host = "127.0.0.1", uint16_t port = 0)
      : mode_(mode),
        node_([this](const wire::RequestHeader& header, wire::Reader&) { return respond(header); },
              host, port) {}

  uint16_t port() const { return node_.port(); }
  int ignored_requests() const { return node_.ignored_requests(); }
  void set(Mode mode) {
    const std::lock_guard lock(mutex_);
    mode_ = mode;
  }
  void throttle_producers(int32_t throttle_ms) { throttle_ms_ = throttle_ms; }
  // The connections that are open get no more responses.
  void forget_connections() {
    const std::lock_guard lock(mutex_);
    forgotten_ = apis_.size();
  }
  // For each connection, without ApiVersions.
  std::vector<std::set<wire::ApiKey>> apis() {
    const std::lock_guard lock(mutex_);
    return apis_;
  }

 private:
  std::optional<std::vector<wire::Bytes>> respond(const wire::RequestHeader& header) {
    using enum wire::ApiKey;
    const std::lock_guard lock(mutex_);
    // FakeNode has a thread for each connection.
    thread_local std::optional<size_t> connection;
    if (!connection) {
      connection = apis_.size();
      apis_.emplace_back();
    }
    const auto key = static_cast<wire::ApiKey>(header.request_api_key);
    if (mode_ == Mode::kCloses) return std::nullopt;
    if (mode_ == Mode::kSilent || *connection < forgotten_) return std::vector<wire::Bytes>();
    if (key == kApiVersions) {
      wire::ApiVersionsResponse versions;
      for (const auto served : {kVote, kFetch, kProduce, kBrokerHeartbeat, kEnvelope})
        versions.api_keys.push_back({static_cast<int16_t>(served), 0, 100});
      return FakeNode::frame(header, versions);
    }
    apis_[*connection].insert(key);
    if (mode_ == Mode::kSilentAfterVersions) return std::vector<wire::Bytes>();
    if (key == kFetch) return FakeNode::frame(header, wire::FetchResponse());
    if (key == kBrokerHeartbeat) return FakeNode::frame(header, wire::BrokerHeartbeatResponse());
    if (key == kEnvelope) return FakeNode::frame(header, wire::EnvelopeResponse());
    wire::ProduceResponse produced;
    produced.throttle_time_ms = throttle_ms_;
    if (key == kProduce) return FakeNode::frame(header, produced);
    wire::VoteResponse vote;
    if (mode_ == Mode::kIsAnotherCluster) vote.error_code = wire::ErrorCode::kInconsistentClusterId;
    return FakeNode::frame(header, vote);
  }

  std::mutex mutex_;
  Mode mode_;
  std::atomic<int32_t> throttle_ms_ = 0;
  size_t forgotten_ = 0;
  std::vector<std::set<wire::ApiKey>> apis_;
  FakeNode node_;
};

class PeerChannelTest : public testing::Test {
 protected:
  using Mode = FailingNode::Mode;
  using Outcome = std::shared_ptr<std::optional<bool>>;
  static constexpr wire::DurationMs kLongMs = 20'000;
  static constexpr wire::DurationMs kShortMs = 100;

  void know(const FailingNode& node, std::string host = "127.0.0.1") {
    addresses_.learn_controller(2, {std::move(host), node.port()});
  }
  Outcome send(cluster::PeerRequest request, wire::DurationMs timeout_ms = kLongMs) {
    auto outcome = std::make_shared<std::optional<bool>>();
    channel_.send(std::move(request), timeout_ms,
                  [outcome](const auto& result) { *outcome = result.ok(); });
    return outcome;
  }
  bool await(const Outcome& outcome) {
    EXPECT_TRUE(run_until(shard_, [&] { return outcome->has_value(); }));
    return outcome->value_or(false);
  }
  bool ask(cluster::PeerRequest request) { return await(send(std::move(request))); }
  // The time is up when the node has ignored the request, or the ApiVersions before it.
  void expect_timeout(const FailingNode& node, cluster::PeerRequest request) {
    const int ignored = node.ignored_requests();
    const Outcome outcome = send(std::move(request), kShortMs);
    EXPECT_TRUE(run_until(shard_, [&] { return node.ignored_requests() > ignored; }));
    EXPECT_FALSE(outcome->has_value());
    clock_.advance(kShortMs);
    EXPECT_FALSE(await(outcome));
  }
  // The first address of the node's name fails in this way.
  void expect_second_address_after(Mode mode) {
    if (!os::has_second_loopback()) GTEST_SKIP() << os::kNoSecondLoopback;
    FailingNode first(mode);
    FailingNode second(Mode::kServes, "127.0.0.2", first.port());
    define_host_name("two.test", {"127.0.0.1", "127.0.0.2"});
    know(first, "two.test");
    if (mode == Mode::kSilent || mode == Mode::kSilentAfterVersions) {
      expect_timeout(first, wire::VoteRequest());
    } else {
      ask(wire::VoteRequest());
      clock_.advance(options_.reconnect_backoff_ms);
    }
    EXPECT_TRUE(ask(wire::VoteRequest()));
    EXPECT_TRUE(ask(wire::FetchRequest()));
    EXPECT_EQ(second.apis().size(), 2U);
  }

  // Whether a node is reached again when a timeout is followed by a lookup that fails.
  bool reconnects_despite(std::function<int()> lookup_error, wire::DurationMs lookup_ms = 0) {
    FailingNode node;
    define_host_name("one.test", {"127.0.0.1"});
    know(node, "one.test");
    EXPECT_TRUE(ask(wire::VoteRequest()));
    fail_host_name("one.test", std::move(lookup_error));
    node.forget_connections();
    expect_timeout(node, wire::VoteRequest());
    const Outcome outcome = send(wire::BrokerHeartbeatRequest());
    clock_.advance(lookup_ms);
    return await(outcome);
  }

  ManualShardClock clock_;
  Shard shard_{&clock_};
  BufferPool buffers_;
  PeerAddresses addresses_{"PLAINTEXT"};
  wire::SeededRandom random_{1};
  PeerChannelOptions options_;
  PeerSecurity security_ = [](cluster::PeerRole) { return nullptr; };
  wire::Callback<void(cluster::Peer, PeerLoss)> on_lost_;
  PeerChannel channel_{{shard_, buffers_, addresses_, random_, options_, security_, on_lost_},
                       cluster::controller_peer(2)};
};

TEST_F(PeerChannelTest, HeartbeatsProduceRequestsAndEnvelopesShareNoConnection) {
  FailingNode node;
  know(node);
  for (int round = 0; round < 2; ++round) {
    EXPECT_TRUE(ask(wire::VoteRequest()));
    EXPECT_TRUE(ask(wire::BrokerHeartbeatRequest()));
    EXPECT_TRUE(ask(wire::ProduceRequest()));
    EXPECT_TRUE(ask(wire::EnvelopeRequest()));
  }
  EXPECT_THAT(node.apis(), testing::AllOf(testing::SizeIs(4), testing::Each(testing::SizeIs(1))));
}

TEST_F(PeerChannelTest, OnlyProduceRequestsWaitForTheirThrottleTime) {
  FailingNode node;
  know(node);
  node.throttle_producers(2 * kLongMs);
  EXPECT_TRUE(ask(wire::ProduceRequest()));
  const Outcome held = send(wire::ProduceRequest(), 0);
  for (int i = 0; i < 3; ++i) EXPECT_TRUE(ask(wire::VoteRequest()));
  EXPECT_FALSE(held->has_value()) << "its timeout begins after the throttle time";
}

TEST_F(PeerChannelTest, ProduceRequestsGoOnAfterTheirThrottleTime) {
  FailingNode node;
  know(node);
  node.throttle_producers(5);
  EXPECT_TRUE(ask(wire::ProduceRequest()));
  for (int i = 0; i < 2; ++i) {
    const Outcome held = send(wire::ProduceRequest());
    clock_.advance(5);
    EXPECT_TRUE(await(held));
  }
}

TEST_F(PeerChannelTest, OneTimeoutEndsAllIdleConnections) {
  FailingNode node;
  know(node);
  // A connection that has served a request is ready, and so counts as idle afterwards.
  while (std::ranges::count(node.apis(), std::set{wire::ApiKey::kVote}) < 2) {
    const Outcome first = send(wire::VoteRequest());
    EXPECT_TRUE(ask(wire::VoteRequest()));
    ASSERT_TRUE(await(first));
  }
  EXPECT_TRUE(ask(wire::BrokerHeartbeatRequest()));
  node.forget_connections();
  expect_timeout(node, wire::VoteRequest());
  EXPECT_TRUE(ask(wire::VoteRequest()));
  EXPECT_TRUE(ask(wire::BrokerHeartbeatRequest()));
}

TEST_F(PeerChannelTest, TheNextHeartbeatDoesNotWaitForAConnectionThatNeverBecameReady) {
  FailingNode node(Mode::kSilent);
  know(node);
  expect_timeout(node, wire::BrokerHeartbeatRequest());
  node.set(Mode::kServes);
  EXPECT_TRUE(ask(wire::BrokerHeartbeatRequest()));
}

TEST_F(PeerChannelTest, UsesTheLastAddressWhileTheResolverFails) {
  EXPECT_TRUE(reconnects_despite([] { return EAI_AGAIN; }));
}

TEST_F(PeerChannelTest, UsesTheLastAddressWhileTheResolverHangs) {
  std::promise<void> release;
  const auto hang = [released = release.get_future().share()] {
    released.wait();
    return EAI_AGAIN;
  };
  EXPECT_TRUE(reconnects_despite(hang, options_.lookup_patience_ms));
  release.set_value();
}

// Another pod may have it by now.
TEST_F(PeerChannelTest, ForgetsTheAddressOfANameThatIsGone) {
  EXPECT_FALSE(reconnects_despite([] { return EAI_NONAME; }));
}

TEST_F(PeerChannelTest, TakesTheNextAddressAfterOneThatCloses) {
  expect_second_address_after(Mode::kCloses);
}

TEST_F(PeerChannelTest, TakesTheNextAddressAfterOneThatNeverBecomesReady) {
  expect_second_address_after(Mode::kSilent);
}

TEST_F(PeerChannelTest, TakesTheNextAddressAfterATimeout) {
  expect_second_address_after(Mode::kSilentAfterVersions);
}

TEST_F(PeerChannelTest, TakesTheNextAddressAfterTheWrongNode) {
  expect_second_address_after(Mode::kIsAnotherCluster);
}

}  // namespace
}  // namespace server

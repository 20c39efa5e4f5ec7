// A node whose host name stands for another address after a restart, as that of a container does.
#include <optional>

#include <gtest/gtest.h>

#include "cmd/broker/server/peers/peer_transport.h"
#include "tests/unit/cmd/broker/server/peers/fake_names.h"
#include "tests/unit/cmd/broker/server/peers/fake_node.h"
#include "tests/unit/cmd/broker/server/runtime/manual_shard_clock.h"
#include "tests/unit/cmd/broker/server/runtime/run_until.h"
#include "tests/unit/cmd/platform/os/portable_calls.h"

namespace server {
namespace {

constexpr const char* kMovingHost = "moves.test";

TEST(MovedHost, IsLookedUpAgainWhenItsConnectionIsLost) {
  if (!os::has_second_loopback()) GTEST_SKIP() << os::kNoSecondLoopback;
  const auto grant = [](const wire::RequestHeader& header,
                        wire::Reader&) -> std::optional<std::vector<wire::Bytes>> {
    if (header.request_api_key == static_cast<int16_t>(wire::ApiKey::kApiVersions))
      return FakeNode::versions(header, wire::ApiKey::kVote, 0, 2);
    return FakeNode::frame(header, wire::VoteResponse());
  };
  ManualShardClock clock;
  Shard shard(&clock);
  LocalTransport local(shard, 1);
  PeerAddresses addresses("PLAINTEXT");
  wire::SeededRandom random(1);
  PeerTransport::Options options;
  options.self = 1;
  PeerTransport transport(shard, local, addresses, random, options);
  const auto ask = [&] {
    std::optional<bool> is_answered;
    transport.send(cluster::controller_peer(2), wire::VoteRequest(),
                   [&](const auto& result) { is_answered = result.ok(); });
    EXPECT_TRUE(run_until(shard, [&] { return is_answered.has_value(); }));
    clock.advance(2 * options.channel.reconnect_backoff_ms);
    return is_answered.value();
  };

  define_host_name(kMovingHost, {"127.0.0.1"});
  std::optional<FakeNode> before(grant);
  const uint16_t port = before->port();
  addresses.learn_controller(2, {kMovingHost, port});
  EXPECT_TRUE(ask());
  before.reset();
  // Another node has its old address now.
  FakeNode stranger(grant, "127.0.0.1", port);
  FakeNode after(grant, "127.0.0.2", port);
  define_host_name(kMovingHost, {"127.0.0.2"});
  // The first requests may find that the connection is lost.
  for (int i = 0; i < 100 && after.connections() == 0; ++i) ask();
  EXPECT_EQ(after.connections(), 1);
  EXPECT_EQ(stranger.connections(), 0);
}

}  // namespace
}  // namespace server

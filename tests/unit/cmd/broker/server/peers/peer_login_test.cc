// Logins between nodes, what is logged about failures, and the properties of connections.
#include "cmd/broker/server/peers/peer_login.h"

#include <atomic>
#include <future>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "cmd/broker/server/peers/peer_status.h"
#include "cmd/broker/server/peers/peer_transport.h"
#include "tests/unit/cluster/options/single_node_config.h"
#include "tests/unit/cmd/broker/server/peers/fake_sasl_node.h"
#include "tests/unit/cmd/broker/server/runtime/manual_shard_clock.h"
#include "tests/unit/cmd/broker/server/runtime/run_until.h"

namespace server {
namespace {

using testing::HasSubstr;
using testing::Optional;

class PeerLoginTest : public testing::Test {
 protected:
  void log_in_by(const std::string& mechanism, const std::string& password) {
    security::LoginModule module;
    module.options = {{"username", "anna"}, {"password", password}};
    security_->login = *security::ClientLogin::make(
        mechanism, module, [](const std::string&) { return std::nullopt; }, nullptr);
  }
  void send_to(uint16_t port) {
    addresses_.learn_controller(2, {"127.0.0.1", port});
    options_.self = 1;
    options_.security = [this](cluster::PeerRole) { return security_; };
    if (!transport_) transport_.emplace(shard_, local_, addresses_, random_, options_);
    failure_.reset();
    transport_->send(cluster::controller_peer(2), wire::VoteRequest(),
                     [&](const wire::Result<cluster::PeerResponse>& result) {
                       failure_ = result.ok() ? "" : result.error().detail;
                     });
  }
  // Empty if the node has responded.  Lets the backoff after a failure pass.
  std::string await_failure() {
    EXPECT_TRUE(run_until(shard_, [this] { return failure_.has_value(); }));
    if (failure_ != "") clock_.advance(options_.channel.login_backoff_ms);
    return failure_.value_or("the request is still pending");
  }
  std::string failure_at(uint16_t port) {
    send_to(port);
    return await_failure();
  }

  std::optional<std::string> failure_;
  ManualShardClock clock_;
  Shard shard_{&clock_};
  LocalTransport local_{shard_, 1};
  PeerAddresses addresses_{"PLAINTEXT"};
  wire::SeededRandom random_{1};
  std::shared_ptr<security::ClientSecurity> security_ =
      std::make_shared<security::ClientSecurity>();
  PeerTransport::Options options_;
  std::optional<PeerTransport> transport_;
};

TEST_F(PeerLoginTest, LogsInAgainAfterARequestThatOutlastsTheSession) {
  FakeSaslNode node({.offered = {"SCRAM-SHA-256"},
                     .mechanism_of_anna = "SCRAM-SHA-256",
                     .session_ms = 5,
                     .take_time = [this](wire::DurationMs ms) { clock_.advance(ms); }});
  log_in_by("SCRAM-SHA-256", "secret");
  for (int i = 0; i < 3; ++i) EXPECT_EQ(failure_at(node.port()), "");
  EXPECT_EQ(node.attempts().size(), 3U);
}

TEST_F(PeerLoginTest, SaysWhyTheLoginFailed) {
  FakeSaslNode node({});
  log_in_by("PLAIN", "wrong");
  EXPECT_THAT(failure_at(node.port()), HasSubstr("PLAIN: invalid credentials"));
  log_in_by("SCRAM-SHA-512", "secret");
  EXPECT_THAT(failure_at(node.port()), HasSubstr("SCRAM-SHA-512: its listener offers only PLAIN"));
  log_in_by("PLAIN", "secret");
  EXPECT_EQ(failure_at(node.port()), "");
}

// Waits for its provider until the test lets it fail.
class StuckLogin final : public security::ClientLogin {
 public:
  explicit StuckLogin(std::shared_future<void> released)
      : ClientLogin("OAUTHBEARER"), released_(std::move(released)) {}
  wire::Result<std::unique_ptr<security::SaslClient>> begin(const std::string&) const override {
    has_begun_ = true;
    released_.wait();
    return security::login_failure("the provider is down");
  }
  bool has_begun() const { return has_begun_; }

 private:
  mutable std::atomic<bool> has_begun_ = false;
  const std::shared_future<void> released_;
};

TEST_F(PeerLoginTest, ALoginThatWaitsDoesNotBlockTheShard) {
  FakeSaslNode node({});
  std::promise<void> release;
  const auto login = std::make_shared<StuckLogin>(release.get_future().share());
  security_->login = login;
  options_.timeouts.quorum_ms = 20;
  send_to(node.port());
  EXPECT_TRUE(run_until(shard_, [&] { return login->has_begun(); }));
  clock_.advance(20);
  EXPECT_THAT(await_failure(), HasSubstr("no response within 20 ms"));
  transport_.reset();
  release.set_value();
}

TEST_F(PeerLoginTest, TheSetupTimeoutDoublesUpToItsLimit) {
  FakeNode silent([](const auto&, auto&) { return std::optional(std::vector<wire::Bytes>()); });
  options_.channel.connection.handshake_timeout_ms = 10;
  options_.channel.connection.setup_timeout_max_ms = 30;
  for (const int timeout_ms : {10, 20, 30}) {
    const int ignored = silent.ignored_requests();
    send_to(silent.port());
    ASSERT_TRUE(run_until(shard_, [&] { return silent.ignored_requests() > ignored; }));
    clock_.advance(timeout_ms);
    EXPECT_THAT(await_failure(), HasSubstr(" within " + std::to_string(timeout_ms) + " ms"));
  }
}

PeerChannelOptions options_with(cluster::config::Properties properties) {
  return peer_channel_options(cluster::options::single_node_config(std::move(properties)));
}

TEST(PeerChannelOptions, SocketPropertiesCountOnlyIfTheyAreSet) {
  const PeerChannelOptions unset = options_with({});
  EXPECT_EQ(unset.connection.connect_timeout_ms, 2'000);
  EXPECT_EQ(unset.connection.setup_timeout_max_ms, 0);
  EXPECT_EQ(unset.replica_receive_buffer_bytes, 0);
  const PeerChannelOptions set = options_with({{"socket.connection.setup.timeout.ms", "10000"},
                                               {"replica.socket.receive.buffer.bytes", "65536"}});
  EXPECT_EQ(set.connection.connect_timeout_ms, 10'000);
  EXPECT_EQ(set.connection.setup_timeout_max_ms, 30'000);
  EXPECT_EQ(set.replica_receive_buffer_bytes, 65'536);
}

TEST(PeerStatus, LogsAFailedLoginAtOnceAndOnlyOnce) {
  PeerStatus status(cluster::PeerRole::kBroker);
  EXPECT_THAT(status.note_failure(PeerStage::kLogin, "wrong password", 0),
              Optional(HasSubstr("wrong password. Check sasl.mechanism.inter.broker.protocol")));
  EXPECT_FALSE(status.note_failure(PeerStage::kLogin, "no token", 1'000));
  EXPECT_FALSE(status.note_failure(PeerStage::kLogin, "wrong password", 3'600'000));
  EXPECT_TRUE(status.note_failure(PeerStage::kLogin, "no token", 3'600'000));
  EXPECT_TRUE(status.note_progress(PeerStage::kFirstRequest));
  EXPECT_FALSE(status.note_progress(PeerStage::kServing));
  EXPECT_THAT(status.note_failure(PeerStage::kTlsRefused, "expired", 3'600'001),
              Optional(HasSubstr("ssl.truststore")));
}

TEST(PeerStatus, LogsAnUnreachableNodeAfterAWhile) {
  PeerStatus status(cluster::PeerRole::kController);
  EXPECT_FALSE(status.note_failure(PeerStage::kConnecting, "refused", 0));
  EXPECT_FALSE(status.note_progress(PeerStage::kFirstRequest));
  EXPECT_FALSE(status.note_failure(PeerStage::kConnecting, "refused", 20'000));
  EXPECT_THAT(
      status.note_failure(PeerStage::kConnecting, "refused", 30'000),
      Optional(testing::AllOf(HasSubstr("for 10 s"), HasSubstr("controller.quorum.voters"))));
  EXPECT_FALSE(status.note_failure(PeerStage::kConnecting, "refused", 40'000));
}

// A listener with SASL answers ApiVersions, and closes the connection at the next request.
TEST(PeerStatus, LogsANodeThatServesNoRequest) {
  PeerStatus status(cluster::PeerRole::kController);
  EXPECT_FALSE(status.note_failure(PeerStage::kFirstRequest, "closed", 0));
  EXPECT_FALSE(status.note_progress(PeerStage::kFirstRequest));
  EXPECT_THAT(status.note_failure(PeerStage::kFirstRequest, "closed", 10'000),
              Optional(HasSubstr("listener.security.protocol.map")));
  EXPECT_TRUE(status.note_progress(PeerStage::kServing));
}

TEST(PeerStatus, DoesNotBlameTheProtocolForTwoCrashes) {
  PeerStatus status(cluster::PeerRole::kController);
  EXPECT_FALSE(status.note_failure(PeerStage::kFirstRequest, "reset", 0));
  EXPECT_FALSE(status.note_failure(PeerStage::kConnecting, "refused", 9'000));
  EXPECT_FALSE(status.note_failure(PeerStage::kGreeting, "reset", 12'000));
}

TEST(PeerStatus, DoesNotBlameTheProtocolForANodeThatStartsSlowly) {
  PeerStatus status(cluster::PeerRole::kBroker);
  EXPECT_FALSE(status.note_failure(PeerStage::kSilent, "no response", 0));
  EXPECT_THAT(status.note_failure(PeerStage::kSilent, "no response", 10'000),
              Optional(testing::AllOf(HasSubstr("starting"), testing::Not(HasSubstr("protocol")))));
}

TEST(PeerStatus, DoesNotCountTheTimeBetweenTwoStops) {
  PeerStatus status(cluster::PeerRole::kController);
  for (const wire::DurationMs now_ms : {0, 500, 23'000, 24'000})
    EXPECT_FALSE(status.note_failure(PeerStage::kConnecting, "refused", now_ms));
  EXPECT_THAT(status.note_failure(PeerStage::kConnecting, "refused", 33'000),
              Optional(HasSubstr("for 10 s")));
}

TEST(PeerStatus, LogsANodeThatIsTriedSeldom) {
  PeerStatus status(cluster::PeerRole::kBroker);
  for (const wire::DurationMs now_ms : {0, 30'000, 60'000})
    EXPECT_FALSE(status.note_failure(PeerStage::kConnecting, "timed out", now_ms));
  EXPECT_THAT(status.note_failure(PeerStage::kConnecting, "timed out", 90'000),
              Optional(HasSubstr("several attempts")));
}

}  // namespace
}  // namespace server

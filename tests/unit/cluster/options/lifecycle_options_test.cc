// The properties that limit how long a broker waits for its controller, from the file to their effect.
#include "cluster/options/lifecycle_options.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/unit/cluster/controller/harness.h"

namespace cluster {
namespace {

using testing::HasSubstr;

// The fixture is the controller.
class LifecycleSettings : public testing::Test, public Transport {
 protected:
  void start(config::Properties properties) {
    properties.insert({{"process.roles", "broker"},
                       {"node.id", "4"},
                       {"controller.quorum.bootstrap.servers", "localhost:9093"},
                       {"listeners", "PLAINTEXT://localhost:9092"},
                       {"controller.listener.names", "CONTROLLER"}});
    std::vector<std::string> warnings;
    const auto loaded = config::BrokerConfig::load(std::move(properties), warnings).value();
    lifecycle_.emplace(options::lifecycle_options(loaded), log_, loader_, *this, timers_);
    lifecycle_->on_failure([this](const wire::Error& error) { failure_ = error.detail; });
    lifecycle_->start();
  }
  void elect() {
    log_.elect(2);
    lifecycle_->on_leader_change(log_.leader());
    lifecycle_->ready([] {});
    timers_.advance(10);
  }

  void send(Peer, PeerRequest request,
            wire::Callback<void(wire::Result<PeerResponse>)> done) override {
    timers_.schedule(1, [this, request, done = std::move(done)]() mutable {
      if (!is_reachable_) return done(wire::Error{wire::ErrorCode::kNetworkException, "refused"});
      const auto* heartbeat = std::get_if<wire::BrokerHeartbeatRequest>(&request);
      if (heartbeat == nullptr) {
        wire::BrokerRegistrationResponse registered;
        registered.broker_epoch = 7;
        if (is_id_taken_) registered.error_code = wire::ErrorCode::kDuplicateBrokerRegistration;
        return done(PeerResponse(registered));
      }
      was_asked_to_let_go_ = was_asked_to_let_go_ || heartbeat->want_shut_down;
      wire::BrokerHeartbeatResponse response;
      if (is_id_taken_) response.error_code = wire::ErrorCode::kStaleBrokerEpoch;
      response.is_caught_up = true;
      response.is_fenced = keeps_fenced_;
      response.should_shut_down = heartbeat->want_shut_down;
      done(PeerResponse(response));
    });
  }

  static constexpr wire::DurationMs kHourMs = 3'600'000;
  wire::ManualClock clock_;
  FakeTimers timers_{clock_};
  controller::FakeMetadataLog log_;
  metadata::ImageLoader loader_{{}, log_, clock_, timers_};
  std::optional<BrokerLifecycle> lifecycle_;
  std::string failure_;
  bool is_reachable_ = true;
  bool is_id_taken_ = false;
  bool keeps_fenced_ = false;
  bool was_asked_to_let_go_ = false;
};

TEST_F(LifecycleSettings, ByDefaultARefusedBrokerEndsAfterAMinuteAndSaysWhy) {
  start({});
  is_id_taken_ = true;
  elect();
  timers_.advance(59'000);
  EXPECT_EQ(failure_, "");
  timers_.advance(1'000);
  EXPECT_THAT(failure_, HasSubstr("Another process with this node.id"));
}

TEST_F(LifecycleSettings, ADuplicateLetsTheOwnerOfTheIdReachANewControllerFirst) {
  start({});
  is_id_taken_ = true;
  elect();
  is_id_taken_ = false;
  log_.elect(3);
  lifecycle_->on_leader_change(log_.leader());
  timers_.advance(1'900);
  EXPECT_EQ(lifecycle_->epoch(), -1);
  timers_.advance(200);
  EXPECT_EQ(lifecycle_->state(), BrokerLifecycle::State::kRunning);
}

TEST_F(LifecycleSettings, ARunningBrokerEndsWhenAnotherProcessHasItsId) {
  start({});
  elect();
  is_id_taken_ = true;
  timers_.advance(2'200);
  EXPECT_THAT(failure_, HasSubstr("another process has registered as broker 4"));
}

TEST_F(LifecycleSettings, ARegistrationTimeoutEndsTheStart) {
  start({{"initial.broker.registration.timeout.ms", "8000"}});
  timers_.advance(7'999);
  EXPECT_EQ(failure_, "");
  timers_.advance(1);
  EXPECT_THAT(failure_, HasSubstr("initial.broker.registration.timeout.ms=8000"));
  EXPECT_THAT(failure_, HasSubstr("an active controller"));
}

TEST_F(LifecycleSettings, TheStartupTimeLastsUntilTheBrokerIsUnfenced) {
  start(
      {{"initial.broker.registration.timeout.ms", "1000"}, {"server.max.startup.time.ms", "9000"}});
  keeps_fenced_ = true;
  elect();
  timers_.advance(8'000);
  EXPECT_EQ(failure_, "");
  timers_.advance(1'000);
  EXPECT_THAT(failure_, HasSubstr("server.max.startup.time.ms=9000"));
  EXPECT_THAT(failure_, HasSubstr("controller 2 to unfence it"));
}

TEST_F(LifecycleSettings, ARunningBrokerOutlivesTheLimitsOfItsStart) {
  start(
      {{"initial.broker.registration.timeout.ms", "1000"}, {"server.max.startup.time.ms", "1000"}});
  elect();
  is_reachable_ = false;
  timers_.advance(kHourMs);
  EXPECT_EQ(failure_, "");
}

TEST_F(LifecycleSettings, AFailedDirectoryMustReachTheControllerInTime) {
  start({{"log.dir.failure.timeout.ms", "4000"}});
  elect();
  lifecycle_->report_offline({1, 1});
  timers_.advance(10'000);
  is_reachable_ = false;
  lifecycle_->report_offline({2, 2});
  timers_.advance(3'999);
  EXPECT_EQ(failure_, "");
  timers_.advance(1);
  EXPECT_THAT(failure_, HasSubstr("log.dir.failure.timeout.ms=4000"));
}

TEST_F(LifecycleSettings, AShutdownIsControlledUnlessThatIsDisabled) {
  for (const bool controlled : {false, true}) {
    start({{"controlled.shutdown.enable", controlled ? "true" : "false"}});
    elect();
    bool stopped = false;
    lifecycle_->begin_shutdown([&stopped] { stopped = true; });
    EXPECT_EQ(stopped, !controlled);
    timers_.advance(10);
    EXPECT_TRUE(stopped);
    EXPECT_EQ(was_asked_to_let_go_, controlled);
  }
}

}  // namespace
}  // namespace cluster

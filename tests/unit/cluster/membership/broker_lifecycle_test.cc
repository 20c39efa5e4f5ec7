#include "cluster/membership/broker_lifecycle.h"

#include <gtest/gtest.h>

#include "tests/unit/cluster/controller/harness.h"

namespace cluster {
namespace {

// Of the controller: it refuses every registration.
class RefusedRegistrations final : public Transport {
 public:
  void send(Peer, PeerRequest request,
            wire::Callback<void(wire::Result<PeerResponse>)> done) override {
    CHECK(std::holds_alternative<wire::BrokerRegistrationRequest>(request));
    ++count;
    wire::BrokerRegistrationResponse response;
    response.error_code = error;
    done(PeerResponse(response));
  }
  wire::ErrorCode error = wire::ErrorCode::kInconsistentClusterId;
  int count = 0;
};

TEST(BrokerLifecycle, ARefusedBrokerAsksLessAndLessOftenUntilThereIsAnotherController) {
  wire::ManualClock clock;
  FakeTimers timers{clock};
  controller::FakeMetadataLog log;
  metadata::ImageLoader loader{{}, log, clock, timers};
  RefusedRegistrations controller;
  BrokerLifecycle lifecycle(BrokerLifecycleOptions(), log, loader, controller, timers);
  log.elect(2);
  lifecycle.start();
  EXPECT_EQ(controller.count, 1);
  timers.advance(3'100);  // after 100, 200, 400, 800 and 1600 ms
  EXPECT_EQ(controller.count, 6);
  timers.advance(60'000);
  EXPECT_EQ(controller.count, 36);
  log.elect(3);
  lifecycle.on_leader_change(log.leader());
  EXPECT_EQ(controller.count, 37);
  timers.advance(100);
  EXPECT_EQ(controller.count, 38);
}

TEST(BrokerLifecycle, AsksAControllerThatIsNotActiveYetAgainSoon) {
  wire::ManualClock clock;
  FakeTimers timers{clock};
  controller::FakeMetadataLog log;
  metadata::ImageLoader loader{{}, log, clock, timers};
  RefusedRegistrations controller;
  controller.error = wire::ErrorCode::kNotController;
  BrokerLifecycle lifecycle(BrokerLifecycleOptions(), log, loader, controller, timers);
  log.elect(2);
  lifecycle.start();
  timers.advance(100);  // after 10, 20 and 40 ms
  EXPECT_EQ(controller.count, 4);
}

// Registers the broker, and is unreachable from then on.
class LostHeartbeats final : public Transport {
 public:
  void send(Peer, PeerRequest request,
            wire::Callback<void(wire::Result<PeerResponse>)> done) override {
    if (std::holds_alternative<wire::BrokerRegistrationRequest>(request))
      return done(PeerResponse(wire::BrokerRegistrationResponse()));
    ++count;
    done(wire::Error{wire::ErrorCode::kNetworkException, "connection refused"});
  }
  int count = 0;
};

TEST(BrokerLifecycle, RetriesHeartbeatsOftenUntilItsSessionEnds) {
  wire::ManualClock clock;
  FakeTimers timers{clock};
  controller::FakeMetadataLog log;
  metadata::ImageLoader loader{{}, log, clock, timers};
  LostHeartbeats controller;
  BrokerLifecycle lifecycle(BrokerLifecycleOptions(), log, loader, controller, timers);
  log.elect(2);
  lifecycle.start();
  timers.advance(6'000);
  const int before = controller.count;
  timers.advance(1'000);
  EXPECT_EQ(controller.count - before, 4);
}

// A controller that unfences the broker as soon as it asks, and disks that write when the test says so.
class EpochMarkTest : public testing::Test, public Transport {
 protected:
  EpochMarkTest() {
    lifecycle_->mark_epochs_with([this](int64_t epoch, wire::Callback<void()> done) {
      EXPECT_TRUE(marks_.emplace(epoch, std::move(done)).second);
    });
    log_.elect(2);
    lifecycle_->start();
  }

  void send(Peer, PeerRequest request,
            wire::Callback<void(wire::Result<PeerResponse>)> done) override {
    const auto* heartbeat = std::get_if<wire::BrokerHeartbeatRequest>(&request);
    if (heartbeat == nullptr) {
      wire::BrokerRegistrationResponse response;
      response.broker_epoch = epoch_;
      return done(PeerResponse(response));
    }
    const bool is_stale = heartbeat->broker_epoch != epoch_;
    is_fenced_ = is_stale || heartbeat->want_fence;
    wire::BrokerHeartbeatResponse response;
    if (is_stale) response.error_code = wire::ErrorCode::kStaleBrokerEpoch;
    response.is_caught_up = true;
    response.is_fenced = is_fenced_;
    done(PeerResponse(response));
  }

  int64_t epoch_ = 7;
  bool is_fenced_ = true;
  std::map<int64_t, wire::Callback<void()>> marks_;
  wire::ManualClock clock_;
  FakeTimers timers_{clock_};
  controller::FakeMetadataLog log_;
  metadata::ImageLoader loader_{{}, log_, clock_, timers_};
  std::unique_ptr<BrokerLifecycle> lifecycle_ =
      std::make_unique<BrokerLifecycle>(BrokerLifecycleOptions(), log_, loader_, *this, timers_);
};

TEST_F(EpochMarkTest, ABrokerStaysFencedUntilItsEpochIsOnTheDisks) {
  EXPECT_TRUE(marks_.empty());
  lifecycle_->ready([] {});
  timers_.advance(4'000);
  EXPECT_TRUE(is_fenced_);
  marks_.at(7)();
  EXPECT_FALSE(is_fenced_);
}

TEST_F(EpochMarkTest, ABrokerThatHasKeptItsRecordsWritesTheNewEpochAtOnce) {
  BrokerLifecycleOptions options;
  options.holds_registration = true;
  BrokerLifecycle restarted(options, log_, loader_, *this, timers_);
  int64_t marked = -1;
  restarted.mark_epochs_with([&](int64_t epoch, wire::Callback<void()>) { marked = epoch; });
  restarted.start();
  restarted.end_loading(/*previous_epoch=*/5);
  timers_.advance(100);
  EXPECT_EQ(marked, 7);
}

TEST_F(EpochMarkTest, TheMarkOfAnEarlierEpochDoesNotCount) {
  lifecycle_->ready([] {});
  epoch_ = 9;
  timers_.advance(3'000);
  marks_.at(7)();
  EXPECT_TRUE(is_fenced_);
  marks_.at(9)();
  EXPECT_FALSE(is_fenced_);
}

TEST_F(EpochMarkTest, ADiskThatHangsDoesNotKeepTheBrokerFenced) {
  lifecycle_->ready([] {});
  timers_.advance(BrokerLifecycleOptions().mark_timeout_ms);
  EXPECT_FALSE(is_fenced_);
}

TEST_F(EpochMarkTest, TheDisksMayAnswerAfterTheBrokerIsGone) {
  lifecycle_->ready([] {});
  lifecycle_.reset();
  marks_.at(7)();
  EXPECT_TRUE(is_fenced_);
}

}  // namespace
}  // namespace cluster

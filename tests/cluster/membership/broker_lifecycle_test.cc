#include "cluster/membership/broker_lifecycle.h"

#include <gtest/gtest.h>

#include "tests/cluster/controller/harness.h"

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
    response.error_code = wire::ErrorCode::kInconsistentClusterId;
    done(PeerResponse(response));
  }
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

}  // namespace
}  // namespace cluster

// When a broker's session ends early, and who may take its id before that.
#include <gtest/gtest.h>

#include "tests/unit/cluster/controller/harness.h"

namespace cluster::controller {
namespace {

using wire::ErrorCode;

constexpr ErrorCode kDuplicate = ErrorCode::kDuplicateBrokerRegistration;

class BrokerSessionsTest : public testing::Test {
 protected:
  explicit BrokerSessionsTest(ControllerOptions options = Cluster::default_options())
      : cluster_(std::move(options)) {
    cluster_.start(2);
  }

  void heartbeat_on(ConnectionId connection) {
    wire::BrokerHeartbeatRequest request;
    request.broker_id = 2;
    request.broker_epoch = cluster_.image().broker(2)->epoch;
    request.current_metadata_offset = cluster_.image().provenance().last_offset;
    cluster_.call(&Controller::heartbeat, request, {.connection_id = connection});
  }
  bool is_fenced() {
    cluster_.timers.run_due();
    return cluster_.image().broker(2)->fenced;
  }
  void change_controller() { cluster_.log.elect(FakeMetadataLog::kSelf); }

  // Other processes with the id 2.
  wire::BrokerRegistrationRequest restarted() const { return cluster_.registration(2, 9); }
  wire::BrokerRegistrationRequest with_copied_config() const {
    auto request = restarted();
    request.log_dirs = {Cluster::directory(99)};
    return request;
  }
  wire::BrokerRegistrationRequest with_copied_disk() const {
    auto request = restarted();
    request.listeners[0].host = "127.0.0.2";
    return request;
  }
  ErrorCode try_to_register(const wire::BrokerRegistrationRequest& request) {
    return cluster_.call(&Controller::register_broker, request).error_code;
  }

  Cluster cluster_;
};

TEST_F(BrokerSessionsTest, AClosedListenerFencesNoBrokerWhoseHeartbeatsArrive) {
  heartbeat_on(7);
  cluster_.controller.on_broker_ended(2);
  cluster_.controller.on_connection_closed(8);
  EXPECT_FALSE(is_fenced());
  // The listener has not been refused lately.
  cluster_.timers.advance(1'000);
  cluster_.controller.on_connection_closed(7);
  EXPECT_FALSE(is_fenced());
}

TEST_F(BrokerSessionsTest, AProcessThatEndsIsFencedAtOnce) {
  heartbeat_on(7);
  cluster_.controller.on_connection_closed(7);
  EXPECT_FALSE(is_fenced());
  cluster_.controller.on_broker_ended(2);
  EXPECT_TRUE(is_fenced());
}

TEST_F(BrokerSessionsTest, ItsListenerMayCloseFirst) {
  heartbeat_on(7);
  cluster_.controller.on_broker_ended(2);
  cluster_.controller.on_connection_closed(7);
  EXPECT_TRUE(is_fenced());
}

TEST_F(BrokerSessionsTest, OnlyTheConnectionOfTheLastHeartbeatCounts) {
  heartbeat_on(7);
  heartbeat_on(8);
  cluster_.controller.on_connection_closed(7);
  cluster_.controller.on_broker_ended(2);
  EXPECT_FALSE(is_fenced());
}

TEST_F(BrokerSessionsTest, NobodyTakesAnIdWhileTheConnectionOfItsHeartbeatsIsOpen) {
  heartbeat_on(7);
  cluster_.controller.on_broker_disconnected(2);
  EXPECT_EQ(try_to_register(restarted()), kDuplicate);
  cluster_.controller.on_connection_closed(7);
  EXPECT_EQ(try_to_register(restarted()), ErrorCode::kNone);
}

TEST_F(BrokerSessionsTest, ANewControllerKeepsTheIdOfABrokerThatItHasNotHeardFrom) {
  change_controller();
  EXPECT_EQ(try_to_register(with_copied_config()), kDuplicate);
  EXPECT_EQ(try_to_register(with_copied_disk()), kDuplicate);
  cluster_.timers.advance(9'100);
  EXPECT_EQ(try_to_register(with_copied_config()), ErrorCode::kNone);
}

TEST_F(BrokerSessionsTest, ANewControllerTakesABrokerThatHasRestartedInItsPlace) {
  change_controller();
  EXPECT_EQ(try_to_register(restarted()), ErrorCode::kNone);
}

TEST_F(BrokerSessionsTest, AfterACleanStopABrokerMayComeBackElsewhere) {
  change_controller();
  auto moved = with_copied_disk();
  moved.previous_broker_epoch = cluster_.image().broker(2)->epoch;
  EXPECT_EQ(try_to_register(moved), ErrorCode::kNone);
}

TEST_F(BrokerSessionsTest, AnIdIsTakenBeforeItsFirstHeartbeat) {
  cluster_.register_broker(3);
  auto second = cluster_.registration(3, 9);
  second.log_dirs = {Cluster::directory(99)};
  EXPECT_EQ(try_to_register(second), kDuplicate);
}

TEST_F(BrokerSessionsTest, TheSilenceOfAnEarlierProcessFencesNoLaterOne) {
  change_controller();
  ASSERT_EQ(try_to_register(restarted()), ErrorCode::kNone);
  cluster_.heartbeat(2);
  cluster_.timers.advance(3'000);
  cluster_.controller.on_broker_refused(2);
  EXPECT_FALSE(is_fenced());
}

class WithoutFastFencing : public BrokerSessionsTest {
 protected:
  WithoutFastFencing() : BrokerSessionsTest(options()) {}
  static ControllerOptions options() {
    ControllerOptions options = Cluster::default_options();
    options.fast_fencing = false;
    return options;
  }
};

TEST_F(WithoutFastFencing, OnlyTheSessionTimeoutFences) {
  heartbeat_on(7);
  cluster_.controller.on_connection_closed(7);
  cluster_.controller.on_broker_ended(2);
  EXPECT_FALSE(is_fenced());
  cluster_.timers.advance(9'100);
  EXPECT_TRUE(is_fenced());
}

}  // namespace
}  // namespace cluster::controller

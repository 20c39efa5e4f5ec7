#include "cmd/broker/server/node/cut_off_watch.h"

#include <string>
#include <vector>

#include <gmock/gmock.h>

#include "tests/unit/cluster/fake_timers.h"

namespace server {
namespace {

class CutOffWatchTest : public testing::Test {
 protected:
  void pass(wire::DurationMs duration_ms) {
    for (wire::DurationMs i = 0; i < duration_ms; i += 500) timers_.advance(500);
  }

  wire::ManualClock clock_{0};
  cluster::FakeTimers timers_{clock_};
  std::string why_;
  wire::DurationMs began_ms_ = clock_.monotonic_ms();
  std::vector<wire::DurationMs> disconnects_;
  CutOffWatch watch_{{.timers = timers_,
                      .heartbeat_interval_ms = 2'000,
                      .why_cut_off = [this] { return why_; },
                      .disconnect_clients =
                          [this] { disconnects_.push_back(clock_.monotonic_ms() - began_ms_); }}};
};

TEST_F(CutOffWatchTest, DisconnectsAtOnceAndThenLessAndLessOften) {
  why_ = "cut off";
  pass(50'000);
  EXPECT_THAT(disconnects_,
              testing::ElementsAre(500, 1'000, 2'000, 4'000, 8'000, 16'000, 32'000, 48'000));
}

TEST_F(CutOffWatchTest, LeavesClientsAloneInBetween) {
  why_ = "cut off";
  pass(500);
  why_.clear();
  pass(10'000);
  why_ = "cut off";
  pass(500);
  EXPECT_THAT(disconnects_, testing::ElementsAre(500, 11'000));
}

}  // namespace
}  // namespace server

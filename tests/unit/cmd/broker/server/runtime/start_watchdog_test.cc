#include "cmd/broker/server/runtime/start_watchdog.h"

#include <future>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/unit/cluster/fake_timers.h"

namespace server {
namespace {

TEST(StartWatchdog, ReportsABlockedShardAtTheFirstDelayAndThenAtTheInterval) {
  wire::ManualClock clock;
  cluster::FakeTimers shard(clock);
  std::vector<wire::DurationMs> reports;
  std::promise<void> third;
  {
    const StartWatchdog watchdog(
        {.check_interval_ms = 4, .first_report_ms = 8, .report_interval_ms = 12}, shard,
        [&](wire::DurationMs waited_ms) {
          if (reports.size() == 3) return;
          reports.push_back(waited_ms);
          if (reports.size() == 3) third.set_value();
        });
    third.get_future().wait();
  }
  EXPECT_THAT(reports, testing::ElementsAre(8, 20, 32));
}

TEST(StartWatchdog, IsSilentIfTheShardHasRunItsTimers) {
  wire::ManualClock clock;
  cluster::FakeTimers shard(clock);
  std::vector<wire::DurationMs> reports;
  std::promise<void> constructed;
  std::promise<void> second;
  {
    const StartWatchdog watchdog(
        {.check_interval_ms = 4, .first_report_ms = 20, .report_interval_ms = 4}, shard,
        [&, ready = constructed.get_future()](wire::DurationMs waited_ms) {
          if (reports.size() == 2) return;
          reports.push_back(waited_ms);
          ready.wait();
          // On this thread, so that the shard runs between two checks.
          reports.size() == 1 ? shard.advance(1) : second.set_value();
        });
    constructed.set_value();
    second.get_future().wait();
  }
  ASSERT_EQ(reports.size(), 2U);
  EXPECT_EQ(reports[1] - reports[0], 8);
}

}  // namespace
}  // namespace server

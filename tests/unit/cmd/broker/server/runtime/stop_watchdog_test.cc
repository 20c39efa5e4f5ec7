#include "cmd/broker/server/runtime/stop_watchdog.h"

#include <future>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace server {
namespace {

TEST(StopWatchdog, GivesUpAfterItsTimeout) {
  std::promise<wire::Error> reason;
  const StopWatchdog watchdog({.log_interval_ms = 1, .timeout_ms = 2},
                              [&reason](const wire::Error& why) { reason.set_value(why); });
  EXPECT_THAT(reason.get_future().get().detail, testing::HasSubstr("a disk seems to hang"));
}

TEST(StopWatchdog, EndsWithTheStop) {
  bool gave_up = false;
  {
    const StopWatchdog watchdog({}, [&gave_up](const wire::Error&) { gave_up = true; });
  }
  EXPECT_FALSE(gave_up);
}

}  // namespace
}  // namespace server

#include "cmd/broker/server/net/host_name_wait.h"

#include <gtest/gtest.h>
#include <netdb.h>

namespace server {
namespace {

class HostNameWaitTest : public testing::Test {
 protected:
  // The name is known after so many look-ups.
  int wait(int known_after) {
    return wait_for_host_name(
        "kafka",
        {.look_up = [this, known_after] { return ++look_ups_ > known_after ? 0 : EAI_AGAIN; },
         .sleep = [this](auto ms) { clock_.advance(ms); },
         .clock = clock_});
  }

  wire::ManualClock clock_;
  int look_ups_ = 0;
};

TEST_F(HostNameWaitTest, AKnownNameIsNotWaitedFor) {
  EXPECT_EQ(wait(0), 0);
  EXPECT_EQ(clock_.monotonic_ms(), 0);
}

TEST_F(HostNameWaitTest, ANameThatBecomesKnownIsFound) {
  EXPECT_EQ(wait(5), 0);
  EXPECT_EQ(look_ups_, 6);
}

TEST_F(HostNameWaitTest, AnUnknownNameIsGivenUpAfterSomeSeconds) {
  EXPECT_EQ(wait(1'000'000), EAI_AGAIN);
  EXPECT_EQ(clock_.monotonic_ms(), 3'000);
}

}  // namespace
}  // namespace server

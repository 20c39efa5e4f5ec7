#include "cmd/broker/api/test_clock.h"

#include <cstdint>

#include "gtest/gtest.h"

namespace api {
namespace {

class TestClockTest : public ::testing::Test {
 protected:
  // Returns a timestamp from just before the skip.
  wire::TimestampMs skip(wire::DurationMs duration_ms) {
    const wire::TimestampMs before = real_.wall_ms();
    real_.advance(2);
    clock_.skip(before + 1, duration_ms);
    return before;
  }
  bool has_expired(wire::TimestampMs stamp, wire::DurationMs lifetime_ms) const {
    return clock_.expiry_now_ms(lifetime_ms) - stamp > lifetime_ms;
  }
  void expect_age(wire::TimestampMs stamp, wire::DurationMs age_ms) const {
    EXPECT_TRUE(has_expired(stamp, age_ms - 1)) << age_ms;
    EXPECT_FALSE(has_expired(stamp, age_ms)) << age_ms;
  }

  wire::ManualClock real_;
  TestClock clock_{real_};
};

TEST_F(TestClockTest, ATimestampAgesByRealTimeAndByTheSkipsAfterIt) {
  const wire::TimestampMs first = skip(1000);
  real_.advance(10);
  const wire::TimestampMs second = skip(500);
  const wire::TimestampMs third = real_.wall_ms();
  real_.advance(5);
  expect_age(first, 1519);
  expect_age(second, 507);
  expect_age(third, 5);
  EXPECT_EQ(clock_.expiry_now_ms(INT64_MAX), real_.wall_ms() + 1500);
  EXPECT_EQ(clock_.expiry_now_ms(-1), real_.wall_ms());
  clock_.forget_skips();
  expect_age(first, 19);
}

TEST_F(TestClockTest, OnlyTheClockOfTimeoutsJumpsAndNeverBack) {
  skip(1000);
  EXPECT_EQ(clock_.wall_ms(), real_.wall_ms());
  EXPECT_EQ(clock_.monotonic_ms(), real_.monotonic_ms());
  EXPECT_EQ(clock_.timeouts().monotonic_ms(), real_.monotonic_ms() + 1000);
  clock_.forget_skips();
  EXPECT_GT(clock_.timeouts().monotonic_ms(), real_.monotonic_ms() + 1000);
}

}  // namespace
}  // namespace api

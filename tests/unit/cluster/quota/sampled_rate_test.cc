#include "cluster/quota/sampled_rate.h"

#include <gtest/gtest.h>

#include "cluster/quota/token_bucket.h"

namespace cluster::quota {
namespace {

constexpr Windows kThree{.count = 3, .length_ms = 1000};

TEST(SampledRate, LetsABurstBeAsLargeAsAllWindowsButTheLastHold) {
  SampledRate rate(kThree);
  rate.add(200, 0);
  EXPECT_EQ(rate.excess_ms(100, 0), 0);
  rate.add(100, 0);
  // 300 in two seconds: they are a rate of 100 when a third one has gone by.
  EXPECT_EQ(rate.excess_ms(100, 0), 1000);
  EXPECT_EQ(rate.excess_ms(100, 400), 600);
  EXPECT_EQ(rate.excess_ms(100, 999), 1);
  // As Kafka measures, each new window counts for nothing when it begins.
  EXPECT_EQ(rate.excess_ms(100, 1000), 1000);
}

TEST(SampledRate, ForgetsWhatIsOlderThanItsWindows) {
  SampledRate rate(kThree);
  for (wire::DurationMs now_ms = 0; now_ms < 20'000; now_ms += 100) {
    rate.add(10, now_ms);
    ASSERT_EQ(rate.excess_ms(105, now_ms), 0) << now_ms;
  }
  rate.add(1000, 20'000);
  EXPECT_GT(rate.excess_ms(100, 20'000), 5'000);
  EXPECT_GT(rate.excess_ms(100, 22'900), 0);
  EXPECT_EQ(rate.excess_ms(100, 23'000), 0);
}

TEST(SampledRate, ATinyLimitGivesTheSameLongWaitOnEveryProcessor) {
  SampledRate rate(kThree);
  rate.add(1000, 0);
  EXPECT_EQ(rate.excess_ms(1e-300, 0), 1'000'000'000'000'000);
  TokenBucket bucket(kThree);
  bucket.take(1000, 1e-300, 0);
  EXPECT_EQ(bucket.excess_ms(1e-300, 0), 1'000'000'000'000'000);
}

TEST(SampledRate, TakesBackWhatWasAdded) {
  SampledRate rate(kThree);
  rate.add(1000, 0);
  rate.add(-1000, 0);
  EXPECT_EQ(rate.excess_ms(1, 0), 0);
}

TEST(SampledRate, MeasuresAMillisecondAtLeast) {
  SampledRate rate({.count = 1, .length_ms = 1000});
  rate.add(5, 0);
  EXPECT_EQ(rate.excess_ms(5000, 0), 0);
  EXPECT_EQ(rate.excess_ms(1000, 0), 4);
}

TEST(TokenBucket, BeginsFullAndIsPaidOffByWaiting) {
  TokenBucket bucket({.count = 5, .length_ms = 1000});
  bucket.take(10, 2, 0);
  EXPECT_EQ(bucket.excess_ms(2, 0), 0);
  bucket.take(3, 2, 0);
  EXPECT_EQ(bucket.excess_ms(2, 0), 1500);
  EXPECT_EQ(bucket.excess_ms(2, 1000), 500);
  EXPECT_EQ(bucket.excess_ms(2, 1500), 0);
  // Full is the most there is.
  bucket.take(11, 2, 100'000);
  EXPECT_EQ(bucket.excess_ms(2, 100'000), 500);
}

}  // namespace
}  // namespace cluster::quota

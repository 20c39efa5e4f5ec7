#include "storage/directory/directory_health.h"

#include <gtest/gtest.h>

namespace storage::testing {
namespace {

constexpr wire::DurationMs kLagMs = 10'000;

class DirectoryHealthTest : public ::testing::Test {
 protected:
  void run_job(wire::DurationMs duration_ms) {
    const auto job = health_.begin_job(now_ms_);
    health_.end_job(job, now_ms_ += duration_ms);
  }
  wire::DurationMs quick_probes_until_release() {
    const wire::TimestampMs began_ms = now_ms_;
    for (health_.note_probe(1, now_ms_); health_.is_on_probation(); health_.note_probe(1, now_ms_))
      now_ms_ += 250;
    return now_ms_ - began_ms;
  }

  DirectoryHealth health_{kLagMs};
  wire::TimestampMs now_ms_ = 1'000;
};

TEST_F(DirectoryHealthTest, OneOverdueJobIsSlowAndTwoHang) {
  health_.begin_job(1'000);
  EXPECT_EQ(health_.at(1'499), Health::kWorking);
  EXPECT_EQ(health_.at(1'500), Health::kSlow);
  health_.begin_job(1'600);
  EXPECT_EQ(health_.at(2'099), Health::kSlow);
  EXPECT_EQ(health_.at(2'100), Health::kHanging);
  EXPECT_EQ(health_.longest_wait_ms(2'100), 1'100);
}

TEST_F(DirectoryHealthTest, ADiskThatEndsLateJobsIsSlowForTwiceTheirTime) {
  health_.begin_job(now_ms_);
  health_.begin_job(now_ms_);
  run_job(700);
  EXPECT_EQ(health_.at(now_ms_ + 1'399), Health::kSlow);
  EXPECT_EQ(health_.at(now_ms_ + 1'400), Health::kHanging);
}

TEST_F(DirectoryHealthTest, OnlyAQuickProbeEndsAProbation) {
  run_job(kLagMs - 1);
  EXPECT_FALSE(health_.is_on_probation());
  run_job(kLagMs);
  health_.note_probe(kLagMs / 2 + 1, now_ms_);
  EXPECT_TRUE(health_.is_on_probation());
  EXPECT_EQ(quick_probes_until_release(), 0);
}

TEST_F(DirectoryHealthTest, EachRelapseDoublesTheProbationUntilTheDiskHasWorkedForLong) {
  for (const int lags : {0, 1, 2, 4, 4}) {
    run_job(kLagMs);
    EXPECT_EQ(quick_probes_until_release(), lags * kLagMs);
  }
  now_ms_ += 20 * kLagMs;
  run_job(kLagMs);
  EXPECT_EQ(quick_probes_until_release(), 0);
}

// The jobs that a stall has held end one after the other, and a probe may pass between them.
TEST_F(DirectoryHealthTest, OneStallIsOneProbationHoweverManyJobsItHasHeld) {
  const auto held = health_.begin_job(now_ms_);
  run_job(2 * kLagMs);
  EXPECT_EQ(quick_probes_until_release(), 0);
  health_.end_job(held, now_ms_ += 2);
  EXPECT_FALSE(health_.is_on_probation());
}

TEST_F(DirectoryHealthTest, AJobThatOutlastsAProbationByTheLagIsARelapse) {
  const auto held = health_.begin_job(now_ms_);
  run_job(kLagMs);
  EXPECT_EQ(quick_probes_until_release(), 0);
  health_.end_job(held, now_ms_ += kLagMs);
  EXPECT_EQ(quick_probes_until_release(), kLagMs);
}

}  // namespace
}  // namespace storage::testing

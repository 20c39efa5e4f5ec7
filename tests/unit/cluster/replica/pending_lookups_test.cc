#include "cluster/replica/pending_lookups.h"

#include <memory>

#include <gtest/gtest.h>

#include "tests/unit/cluster/manual_timers.h"
#include "tests/unit/storage/log_fixture.h"

namespace cluster::replica {
namespace {

class PendingLookupsTest : public storage::testing::LogFixture {
 protected:
  // Each lookup needs `reads` reads, one after the other.
  void start(int count, int reads) {
    const auto lookups = std::make_shared<PendingLookups>(timers_, *directory_);
    for (int i = 0; i < count; ++i)
      lookups->add([this, reads]() mutable { return try_lookup(reads); });
    lookups->start([this] { ++responses_; });
  }
  bool try_lookup(int& reads) {
    ++tries_;
    if (directory_->is_reading()) return false;
    if (reads-- > 0) {
      directory_->jobs(storage::LogDirectory::Job::kRead).run([] {}, [] {});
      return false;
    }
    ++results_;
    return true;
  }

  ManualTimers timers_{clock_};
  int tries_ = 0;
  int results_ = 0;
  int responses_ = 0;
};

TEST_F(PendingLookupsTest, NoNumberOfReadsEndsALookup) {
  start(1, 5'000);
  disk_.run_all();
  EXPECT_EQ(results_, 1);
  EXPECT_EQ(responses_, 1);
  EXPECT_EQ(timers_.pending(), 0U);
}

TEST_F(PendingLookupsTest, ManyLookupsRunInSlices) {
  start(100, 0);
  EXPECT_EQ(results_, 8);
  timers_.advance(0);
  EXPECT_EQ(results_, 100);
  EXPECT_EQ(responses_, 1);
}

TEST_F(PendingLookupsTest, ALookupOnASlowDiskIsTriedBetweenTwoSweeps) {
  start(1, 5);
  while (!disk_.idle()) {
    tries_ = 0;
    timers_.advance(5 * storage::kSweepIntervalMs);
    EXPECT_GE(tries_, 10);
    disk_.run_one();
  }
  EXPECT_EQ(results_, 1);
}

TEST_F(PendingLookupsTest, AReadThatHangsEndsTheWait) {
  start(1, 1);
  timers_.advance(PendingLookups::kReadWaitMsMax - 1);
  EXPECT_EQ(responses_, 0);
  timers_.advance(1);
  disk_.run_all();
  EXPECT_EQ(responses_, 1);
  EXPECT_EQ(results_, 0);
}

TEST_F(PendingLookupsTest, SoDoReadsThatLeadNowhere) {
  start(1, 1'000);
  const wire::TimestampMs began_ms = clock_.monotonic_ms();
  while (responses_ == 0) {
    timers_.advance(1'000);
    disk_.run_one();
  }
  EXPECT_EQ(clock_.monotonic_ms() - began_ms, PendingLookups::kResultWaitMsMax);
  EXPECT_EQ(results_, 0);
}

}  // namespace
}  // namespace cluster::replica

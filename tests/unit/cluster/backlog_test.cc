#include "cluster/backlog.h"

#include <vector>

#include <gmock/gmock.h>

#include "tests/unit/cluster/fake_timers.h"

namespace cluster {
namespace {

using ::testing::ElementsAre;

class BacklogTest : public ::testing::Test {
 protected:
  static constexpr int kEmptied = -1;

  void add(int number, Backlog::Micros cost) {
    backlog_.add(cost, [this, number] { ran_.push_back(number); });
  }

  wire::ManualClock clock_;
  FakeTimers timers_{clock_};
  std::vector<int> ran_;
  Backlog backlog_{timers_, "work", [this] { ran_.push_back(kEmptied); }};
};

TEST_F(BacklogTest, LittleWorkIsDoneAtOnce) {
  add(1, 10);
  add(2, 10);
  backlog_.start();
  EXPECT_THAT(ran_, ElementsAre(1, 2));
  EXPECT_EQ(timers_.pending(), 0U);
}

TEST_F(BacklogTest, PausesSlowTheWorkDownAndDoNotStopIt) {
  backlog_.pause_while([] { return true; });
  add(1, Backlog::kAtOnceMicros);
  add(2, Backlog::kAtOnceMicros);
  backlog_.start();
  timers_.advance(20);
  EXPECT_THAT(ran_, ElementsAre(1));
  timers_.advance(20);
  EXPECT_THAT(ran_, ElementsAre(1, 2, kEmptied));
}

TEST_F(BacklogTest, MuchWorkWaitsForSlicesAndLaterStepsWaitBehindIt) {
  add(1, Backlog::kAtOnceMicros);
  add(2, Backlog::kAtOnceMicros);
  backlog_.start();
  add(3, 10);
  backlog_.start();
  EXPECT_TRUE(ran_.empty());
  timers_.run_due();
  EXPECT_THAT(ran_, ElementsAre(1, 2, 3, kEmptied));
}

TEST_F(BacklogTest, ARepeatedStepEndsBeforeTheNextBegins) {
  backlog_.add_repeated(1'000, [this] {
    ran_.push_back(1);
    return ran_.size() < 3;
  });
  add(2, 10);
  backlog_.start(0);
  EXPECT_TRUE(ran_.empty());
  timers_.run_due();
  EXPECT_THAT(ran_, ElementsAre(1, 1, 1, 2, kEmptied));
}

TEST_F(BacklogTest, StepsThatAreLeftCanBeFinishedOrDropped) {
  add(1, 10);
  backlog_.start(0);
  backlog_.clear();
  add(2, Backlog::kAtOnceMicros);
  add(3, 10);
  backlog_.start(0);
  backlog_.finish();
  EXPECT_THAT(ran_, ElementsAre(2, 3));
  EXPECT_EQ(timers_.pending(), 0U);
}

}  // namespace
}  // namespace cluster

#include "cmd/broker/testing/chaos/schedule.h"

#include <gmock/gmock.h>

namespace api::chaos {
namespace {

using testing::AllOf;
using testing::Ge;
using testing::Le;
using testing::UnorderedElementsAre;

// Returns the numbers of the chances at which the kind strikes, from 1.
std::vector<int> strikes_of(Schedule& schedule, const Chance& chance, EventKind kind, int chances) {
  std::vector<int> numbers;
  for (int number = 1; number <= chances; ++number) {
    for (const DueEvent due : schedule.count(chance)) {
      schedule.note_struck(chance, due.kind);
      if (due.kind == kind) numbers.push_back(number);
    }
  }
  return numbers;
}

TEST(ChaosSchedule, EachCycleOfSeedsTriesAKindEarlyAndLate) {
  for (uint64_t cycle = 0; cycle < 20; ++cycle) {
    std::vector<int> firsts;
    for (uint64_t round = 1; round <= Schedule::kSeedsPerCycle; ++round) {
      Schedule schedule(cycle * Schedule::kSeedsPerCycle + round, {EventKind::kLostCommit});
      firsts.push_back(
          strikes_of(schedule, {Occasion::kCommit, "g"}, EventKind::kLostCommit, 30).at(0));
    }
    EXPECT_THAT(firsts, UnorderedElementsAre(1, 1, 2, AllOf(Ge(3), Le(6)), AllOf(Ge(7), Le(30))));
  }
}

TEST(ChaosSchedule, AKindIsDueAtTheSameChancesWithoutTheOthers) {
  for (uint64_t seed = 1; seed <= 20; ++seed) {
    Schedule all(seed, {EventKind::kLostAck, EventKind::kLeaderChange, EventKind::kRestart});
    Schedule one(seed, {EventKind::kRestart});
    all.count({Occasion::kRead, "a read that the other run lacks"});
    for (const char* topic : {"a", "b"}) {
      EXPECT_EQ(strikes_of(all, {Occasion::kWrite, topic}, EventKind::kRestart, 1000),
                strikes_of(one, {Occasion::kWrite, topic}, EventKind::kRestart, 1000));
    }
  }
}

TEST(ChaosSchedule, ALongTestGetsFewEvents) {
  Schedule schedule(1, {EventKind::kLostAck});
  EXPECT_THAT(strikes_of(schedule, {Occasion::kWrite, "a"}, EventKind::kLostAck, 100'000).size(),
              AllOf(Ge(7U), Le(9U)));
}

TEST(ChaosSchedule, AnEventThatCouldNotHappenStaysDue) {
  Schedule schedule(1, {EventKind::kRebalance});
  const Chance chance{Occasion::kRead, "a"};
  while (schedule.count(chance).empty()) continue;
  EXPECT_EQ(schedule.count(chance).size(), 1U);
  schedule.note_struck(chance, EventKind::kRebalance);
  EXPECT_TRUE(schedule.count(chance).empty());
}

TEST(ChaosSchedule, TheTableOfKindsHasTheOrderOfTheEnumerators) {
  for (const EventKindRow& row : kEventKinds) EXPECT_EQ(row_of(row.kind).name, row.name);
}

}  // namespace
}  // namespace api::chaos

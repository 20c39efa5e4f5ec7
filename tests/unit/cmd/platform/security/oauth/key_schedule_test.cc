#include "cmd/platform/security/oauth/key_schedule.h"

#include <gtest/gtest.h>

namespace security {
namespace {

constexpr KeySchedule::Options kOptions{
    .refresh_ms = 600'000, .backoff_ms = 100, .backoff_max_ms = 1'000};

TEST(KeySchedule, FetchesAtEveryInterval) {
  KeySchedule schedule(kOptions);
  EXPECT_EQ(schedule.next_ms(), 0);
  schedule.note_success(5'000);
  EXPECT_EQ(schedule.next_ms(), 605'000);
}

TEST(KeySchedule, PausesLongerAfterEachFailure) {
  KeySchedule schedule(kOptions);
  for (const wire::DurationMs pause_ms : {100, 200, 400, 800, 1'000, 1'000}) {
    schedule.note_failure(50'000);
    EXPECT_EQ(schedule.next_ms(), 50'000 + pause_ms);
  }
  for (int i = 0; i < 100; ++i) schedule.note_failure(50'000);
  EXPECT_EQ(schedule.next_ms(), 51'000);
  schedule.note_success(60'000);
  schedule.note_failure(60'000);
  EXPECT_EQ(schedule.next_ms(), 60'100);
}

TEST(KeySchedule, FetchesAtOnceForAnUnknownKey) {
  KeySchedule schedule(kOptions);
  schedule.note_success(1'000);
  EXPECT_TRUE(schedule.ask_for("new", 30'000));
  EXPECT_EQ(schedule.next_ms(), 30'000);
  schedule.note_success(30'010);
  // The same name counts once a minute.
  EXPECT_FALSE(schedule.ask_for("new", 89'999));
  EXPECT_TRUE(schedule.ask_for("new", 90'000));
}

TEST(KeySchedule, IsNotHurriedByManyInventedNames) {
  KeySchedule schedule(kOptions);
  schedule.note_success(1'000);
  int fetches = 0;
  for (wire::DurationMs now_ms = 1'001; now_ms < 11'000; ++now_ms) {
    schedule.ask_for("invented " + std::to_string(now_ms), now_ms);
    if (schedule.next_ms() > now_ms) continue;
    schedule.note_success(now_ms);
    ++fetches;
  }
  EXPECT_EQ(fetches, 9);
  EXPECT_FALSE(schedule.ask_for(std::string(1'001, 'x'), 20'000));
}

TEST(KeySchedule, KeepsItsPausesWhateverIsAskedFor) {
  KeySchedule schedule(kOptions);
  schedule.note_success(1'000);
  for (int i = 0; i < 5; ++i) schedule.note_failure(10'000);
  EXPECT_FALSE(schedule.ask_for("new", 10'001));
  EXPECT_EQ(schedule.next_ms(), 11'000);
}

}  // namespace
}  // namespace security

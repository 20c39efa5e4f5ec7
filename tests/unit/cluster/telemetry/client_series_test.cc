#include "cluster/telemetry/client_series.h"

#include <gtest/gtest.h>

#include "tests/unit/cluster/manual_timers.h"

namespace cluster::telemetry {
namespace {

class ClientSeriesTest : public testing::Test {
 protected:
  void push(uint64_t instance, std::vector<Sample> samples) {
    series_.add({1, instance}, {.samples = std::move(samples)}, 1000);
  }
  std::string shown() const {
    std::string text;
    for (const auto& [series, value] : series_.values())
      text += series + "=" + std::to_string(static_cast<int>(value.number)) + " ";
    return text;
  }

  wire::ManualClock clock_;
  ManualTimers timers_{clock_};
  ClientSeries series_{3, clock_, timers_};
};

TEST_F(ClientSeriesTest, APushReplacesGaugesAndAddsDeltas) {
  push(1, {{"a", 1, false}, {"b", 1, false}, {"c", 2, true}});
  push(1, {{"a", 5, false}, {"c", 2, true}});
  EXPECT_EQ(shown(), "a=5 c=4 ");
  timers_.advance(999);
  push(1, {{"a", 6, false}});
  EXPECT_EQ(shown(), "a=6 c=4 ");
  timers_.advance(1);
  push(1, {{"a", 7, false}});
  EXPECT_EQ(shown(), "a=7 ");
}

TEST_F(ClientSeriesTest, NewSeriesWaitUntilASilentClientExpires) {
  push(1, {{"a", 1, true}, {"b", 1, false}});
  timers_.advance(999);
  push(2, {{"c", 1, false}, {"d", 1, false}});
  push(3, {{"e", 1, false}});
  EXPECT_EQ(shown(), "a=1 b=1 c=1 ");
  EXPECT_EQ(series_.dropped()[kTooMany], 2u);
  EXPECT_EQ(timers_.pending(), 2u);
  timers_.advance(1);
  push(2, {{"c", 2, false}, {"d", 2, false}});
  EXPECT_EQ(shown(), "c=2 d=2 ");
  timers_.advance(1000);
  EXPECT_EQ(shown(), "");
}

TEST_F(ClientSeriesTest, LongSeriesUseUpTheRoomSooner) {
  for (const char c : {'a', 'b'}) {
    push(1, {{std::string(1000, c), 1, false}, {std::string(1000, 'z'), 1, false}});
    EXPECT_EQ(series_.values().size(), 1u);
    timers_.advance(1000);
  }
}

}  // namespace
}  // namespace cluster::telemetry

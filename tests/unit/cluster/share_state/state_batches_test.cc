#include "cluster/share_state/state_batches.h"

#include <algorithm>
#include <limits>
#include <vector>

#include "gtest/gtest.h"
#include "wire/base/random.h"

namespace cluster::share_state {
namespace {

TEST(StateBatches, TheStrongestBatchOfEachOffsetWins) {
  constexpr int kOffsets = 24;
  wire::SeededRandom random(1);
  const auto below = [&random](int bound) {
    return static_cast<int>(random.below(static_cast<uint64_t>(bound)));
  };
  const auto strength = [](const StateBatch& batch) {
    return batch.delivery_count * 10 + batch.delivery_state;
  };
  for (int round = 0; round < 500; ++round) {
    std::vector<StateBatch> batches;
    for (int count = below(8); count > 0; --count) {
      batches.push_back({below(kOffsets), below(kOffsets), static_cast<int8_t>(2 * below(3)),
                         static_cast<int16_t>(1 + below(2))});
    }
    const wire::Offset start = below(8) - 1;
    std::vector<StateBatch> expected;
    for (wire::Offset offset = std::max<wire::Offset>(start, 0); offset < kOffsets; ++offset) {
      StateBatch best;
      for (const StateBatch& batch : batches) {
        if (batch.first_offset <= offset && offset <= batch.last_offset &&
            strength(batch) > strength(best)) {
          best = {offset, offset, batch.delivery_state, batch.delivery_count};
        }
      }
      if (best.delivery_count == 0) continue;
      if (!expected.empty() && expected.back().last_offset == offset - 1 &&
          strength(expected.back()) == strength(best)) {
        expected.back().last_offset = offset;
      } else {
        expected.push_back(best);
      }
    }
    ASSERT_TRUE(combine_batches(batches, start) == expected) << "round " << round;
  }
}

TEST(StateBatches, TakesTheWholeRangeOfOffsets) {
  constexpr auto kMin = std::numeric_limits<wire::Offset>::min();
  constexpr auto kMax = std::numeric_limits<wire::Offset>::max();
  const std::vector<StateBatch> expected = {{kMin, kMax - 1, 0, 1}, {kMax, kMax, 2, 1}};
  EXPECT_TRUE(combine_batches({{kMax, kMax, 2, 1}, {kMin, kMax, 0, 1}}, -1) == expected);
}

TEST(StateBatches, ALateWriteDoesNotMoveTheStartBack) {
  ShareState state{.start_offset = 10, .delivery_complete_count = 2, .batches = {{12, 13, 2, 1}}};
  const ShareState before = state;
  add_write(state, {.start_offset = 5, .delivery_complete_count = 7, .batches = {{5, 9, 0, 1}}});
  add_write(state, {.start_offset = 10, .delivery_complete_count = 1});
  add_write(state, {.start_offset = -1, .delivery_complete_count = 9});
  EXPECT_TRUE(state == before);
}

}  // namespace
}  // namespace cluster::share_state

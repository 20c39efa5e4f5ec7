#include "storage/producer/producer_table.h"

#include <map>
#include <vector>

#include <gtest/gtest.h>

#include "wire/base/random.h"

namespace storage {
namespace {

// Most steps give a state that has more than its only batch, and a new epoch ends that again.
void change_at_random(ProducerState& state, int32_t step, wire::Random& random) {
  if (random.below(3) == 0) state.set_epoch(static_cast<wire::ProducerEpoch>(state.epoch + 1));
  if (random.below(8) != 0) state.add_batch({step, 0, step, step});
  state.last_timestamp = random.below(8) == 0 ? step + 1 : step;
  state.coordinator_epoch = random.below(8) == 0 ? 3 : -1;
  state.open_transaction_offset = random.below(8) == 0 ? step : wire::kNoOffset;
}

TEST(ProducerTable, GivesBackEachStateInTheOrderOfTheIds) {
  wire::SeededRandom random(1);
  ProducerTable table;
  std::map<wire::ProducerId, ProducerState> expected;
  for (int32_t step = 0; step < 2'000; ++step) {
    const auto id = static_cast<wire::ProducerId>(random.below(300));
    change_at_random(expected[id], step, random);
    table.put(id, expected[id]);
    ASSERT_EQ(table.find(id), expected[id]) << "step " << step;
  }
  EXPECT_FALSE(table.find(300));

  table.erase_if([](const ProducerState& state) { return state.last_timestamp < 1'800; });
  std::erase_if(expected, [](const auto& entry) { return entry.second.last_timestamp < 1'800; });
  std::vector<std::pair<wire::ProducerId, ProducerState>> found;
  table.for_each(
      [&](wire::ProducerId id, const ProducerState& state) { found.emplace_back(id, state); });
  EXPECT_EQ(found, decltype(found)(expected.begin(), expected.end()));
  EXPECT_EQ(table.size(), expected.size());
}

}  // namespace
}  // namespace storage

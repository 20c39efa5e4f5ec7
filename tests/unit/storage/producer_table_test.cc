#include "storage/producer/producer_table.h"

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <gtest/gtest.h>

#include "storage/producer/packed_producer.h"
#include "wire/base/random.h"

namespace storage {
namespace {

void change_at_random(ProducerState& state, int32_t step, wire::Random& random) {
  if (random.below(8) == 0) state.set_epoch(static_cast<wire::ProducerEpoch>(state.epoch + 1));
  if (random.below(8) != 0) state.add_batch({step, 0, step, step});
  state.last_timestamp = random.below(8) == 0 ? step + 1 : step;
  state.coordinator_epoch = random.below(8) == 0 ? 3 : -1;
  state.open_transaction_offset = random.below(8) == 0 ? step : wire::kNoOffset;
}

using ProducerList = std::vector<std::pair<wire::ProducerId, ProducerState>>;

ProducerList list_in_steps(const ProducerTable& table) {
  ProducerList found;
  const auto add = [&](wire::ProducerId id, const ProducerState& state) {
    found.emplace_back(id, state);
  };
  for (std::optional<wire::ProducerId> next = INT64_MIN; next;)
    next = table.visit_from(*next, 7, add);
  return found;
}

TEST(ProducerTable, GivesBackEachStateInTheOrderOfTheIds) {
  wire::SeededRandom random(1);
  ProducerTable table;
  std::map<wire::ProducerId, ProducerState> expected;
  for (int32_t step = 1; step <= 10'000; ++step) {
    const auto id = static_cast<wire::ProducerId>(random.below(500));
    change_at_random(expected[id], step, random);
    table.put(id, expected[id]);
    ASSERT_EQ(table.find(id), expected[id]) << "step " << step;
    if (step % 1'000 != 0) continue;
    const wire::DurationMs expiration_ms = step % 3'000 == 0 ? 1 : 800;
    table.erase_expired(step, expiration_ms);
    std::erase_if(expected, [&](const auto& entry) {
      return entry.second.open_transaction_offset == wire::kNoOffset &&
             entry.second.last_timestamp <= step - expiration_ms;
    });
    ASSERT_EQ(list_in_steps(table), ProducerList(expected.begin(), expected.end()));
    ASSERT_EQ(table.size(), expected.size());
  }
  EXPECT_FALSE(table.find(500));
}

TEST(ProducerTable, ACopyKeepsWhatItHad) {
  ProducerTable table;
  for (wire::ProducerId id = 0; id < 200; ++id) table.put(id, {});
  const ProducerTable copy = table;
  const ProducerList before = list_in_steps(copy);
  ProducerState changed;
  changed.epoch = 4;
  for (wire::ProducerId id = 0; id < 400; ++id) table.put(id, changed);
  EXPECT_EQ(list_in_steps(copy), before);
}

TEST(PackedProducer, KeepsExtremeValues) {
  ProducerState state;
  state.epoch = INT16_MIN;
  state.coordinator_epoch = INT32_MIN;
  state.last_timestamp = state.open_transaction_offset = INT64_MAX;
  for (int round = 0; round < 3; ++round) {
    state.add_batch({INT32_MAX, INT32_MIN, INT64_MIN, -1});
    state.add_batch({INT32_MIN, INT32_MAX, 0, INT64_MAX});
  }
  std::string entries;
  PackedProducer::append(INT64_MAX, state, entries);
  EXPECT_EQ(PackedProducer(entries).id(), INT64_MAX);
  EXPECT_EQ(PackedProducer(entries).state(), state);
}

TEST(PackedProducer, FiveUsualBatchesTakeFewBytes) {
  ProducerState state;
  state.last_timestamp = 1'800'000'000'000;
  for (int32_t batch = 1; batch <= 5; ++batch)
    state.add_batch({batch * 50, 49, int64_t{batch} * 100'000, state.last_timestamp += 5'000});
  std::string entries;
  PackedProducer::append(1'000'000, state, entries);
  EXPECT_LE(entries.size(), 60U);
}

}  // namespace
}  // namespace storage

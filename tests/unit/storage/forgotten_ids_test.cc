#include <algorithm>
#include <random>
#include <vector>

#include <gmock/gmock.h>

#include "storage/producer/forgotten_producers.h"
#include "storage/producer/producer_snapshot.h"

namespace storage {
namespace {

constexpr wire::ProducerId kBlockSize = ForgottenIds::kBlockSize;
constexpr wire::ProducerId kBlocksMax = ForgottenIds::kBlocksMax;

TEST(ForgottenIds, LosesNoIdInAnyOrderAndStaysSmall) {
  std::mt19937_64 random(1);
  ForgottenIds ids;
  std::vector<wire::ProducerId> added;
  for (wire::ProducerId round = 0; round < 2'000; ++round) {
    added.push_back(std::uniform_int_distribution<wire::ProducerId>(0, round * kBlockSize)(random));
    ids.add(added.back());
    ASSERT_TRUE(std::ranges::all_of(added, [&](wire::ProducerId id) { return ids.contains(id); }));
  }
  EXPECT_EQ(ids.highest_of_blocks().size(), ForgottenIds::kBlocksMax);
}

TEST(ForgottenIds, LacksTheNextIdOfEachRecentBlock) {
  ForgottenIds ids;
  for (wire::ProducerId block = 0; block < 3 * kBlocksMax; ++block) ids.add(block * kBlockSize + 7);
  for (wire::ProducerId block = 2 * kBlocksMax; block < 3 * kBlocksMax; ++block)
    EXPECT_FALSE(ids.contains(block * kBlockSize + 8)) << block;
}

TEST(ForgottenIds, EndWhenTheirProducersWouldHaveExpired) {
  ForgottenProducers forgotten{.latest_ms = 100};
  forgotten.ids.add(5);
  forgotten.expire_until(99);
  EXPECT_TRUE(forgotten.ids.contains(5));
  forgotten.expire_until(100);
  EXPECT_FALSE(forgotten.ids.contains(5));
}

TEST(ForgottenIds, ComeBackFromASnapshot) {
  for (const wire::ProducerId blocks : {wire::ProducerId{1}, 2 * kBlocksMax}) {
    ForgottenProducers forgotten{.latest_ms = 100};
    for (wire::ProducerId block = 0; block < blocks; ++block) forgotten.ids.add(block * kBlockSize);
    ProducerStates states;
    states.load(0, ProducerState());
    states.load(forgotten);
    const auto read = decode_producer_snapshot(encode_producer_snapshot(states), "", 100, 1'000);
    ASSERT_TRUE(read.ok());
    EXPECT_TRUE(std::ranges::equal(read->table().forgotten().ids.highest_of_blocks(),
                                   forgotten.ids.highest_of_blocks()));
  }
}

}  // namespace
}  // namespace storage

#include "wire/base/iterable_map.h"

#include <map>
#include <memory>
#include <vector>

#include <gtest/gtest.h>

#include "wire/base/random.h"

namespace wire {
namespace {

struct CollidingHash {
  size_t operator()(uint64_t key) const { return key % 3; }
};

// Checks each step against std::map, and returns the keys that remain in the order of a walk.
template <typename Hash>
std::vector<uint64_t> keys_after_random_changes() {
  IterableMap<uint64_t, int, Hash> map;
  std::map<uint64_t, int> model;
  SeededRandom random(1);
  for (int step = 0; step < 5'000; ++step) {
    const uint64_t key = random.below(200);
    EXPECT_EQ(map.contains(key), model.contains(key));
    if (random.below(2) == 0) {
      EXPECT_EQ(map.try_emplace(key, step).second, model.try_emplace(key, step).second);
      EXPECT_EQ(map.at(key), model.at(key));
    } else {
      EXPECT_EQ(map.extract(key).has_value(), model.erase(key) == 1);
    }
    EXPECT_EQ(map.size(), model.size());
  }
  std::vector<uint64_t> keys;
  for (const auto& [key, value] : map) {
    EXPECT_EQ(value, model.at(key));
    keys.push_back(key);
  }
  EXPECT_EQ(keys.size(), model.size());
  return keys;
}

TEST(IterableMap, OrderDoesNotDependOnTheHash) {
  EXPECT_EQ(keys_after_random_changes<absl::Hash<uint64_t>>(),
            keys_after_random_changes<CollidingHash>());
}

TEST(IterableMap, RemovalLeavesOtherEntriesInPlace) {
  IterableMap<int, int> map;
  for (const int key : {7, 3, 9, 4}) map[key] = key;
  const int* const last = &map.at(4);
  auto each = map.begin();
  map.erase(each++);
  EXPECT_EQ(each->first, 3);
  map.erase_if([](const auto& entry) { return entry.first % 3 == 0; });
  EXPECT_EQ(&map.begin()->second, last);
  EXPECT_EQ(map.size(), 1U);
}

TEST(IterableMap, DestroysValuesInOrderAfterTheirRemoval) {
  IterableMap<int, std::shared_ptr<void>> map;
  std::vector<int> destroyed;
  for (const int key : {7, 3, 9, 4}) {
    map[key] = std::shared_ptr<void>(nullptr, [&, key](void*) {
      if (!map.contains(key)) destroyed.push_back(key);
    });
  }
  map.erase(9);
  map.clear();
  EXPECT_EQ(destroyed, (std::vector{9, 7, 3, 4}));
  EXPECT_TRUE(map.begin() == map.end());
}

}  // namespace
}  // namespace wire

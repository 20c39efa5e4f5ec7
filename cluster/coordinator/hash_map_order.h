// The order in which a java.util.HashMap lists its keys, for lists in which clients can see it.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

namespace cluster::coordinator {

// Sorts `items` as a map does that began with so many buckets and got them in their present order.
// `hash_of` returns the hashCode() of an item's key.  REQUIRES: `buckets` is a power of two.
template <typename Item, typename HashOf>
void sort_as_hash_map(std::vector<Item>& items, HashOf hash_of, size_t buckets = 16) {
  while (4 * items.size() > 3 * buckets) buckets *= 2;
  std::vector<std::vector<Item>> table(buckets);
  for (Item& item : items) {
    const uint32_t hash = hash_of(item);
    table[(hash ^ (hash >> 16)) % buckets].push_back(std::move(item));
  }
  auto next = items.begin();
  for (std::vector<Item>& bucket : table) next = std::move(bucket.begin(), bucket.end(), next);
}

}  // namespace cluster::coordinator

// Abseil's hash map and set, without begin().
//
// The order of Abseil's tables depends on link and heap addresses. If that order reaches behaviour,
// a seed of the simulation cannot be repeated. Use IterableMap for a map that the code walks, or whose
// values act in their destructors, as a callback that owns a Reply does.
#pragma once

#include <utility>

#include "absl/container/flat_hash_map.h"
#include "absl/container/flat_hash_set.h"

namespace wire {

template <typename Table>
class LookupTable : protected Table {
 public:
  using Table::clear;
  using Table::contains;
  using Table::emplace;
  using Table::empty;
  using Table::end;
  using Table::erase;
  using Table::extract;
  using Table::find;
  using Table::insert;
  using Table::reserve;
  using Table::size;
  using typename Table::value_type;

  // REQUIRES: the order does not reach the caller's result. It sums or sorts the entries, for example.
  const Table& in_any_order() const { return *this; }

  // REQUIRES: the predicate has no side effects.
  template <typename Predicate>
  void erase_if(Predicate predicate) {
    absl::erase_if(static_cast<Table&>(*this), std::move(predicate));
  }
};

template <typename Key>
using HashSet = LookupTable<absl::flat_hash_set<Key>>;

template <typename Key, typename Value, typename... HashAndEqual>
class HashMap : public LookupTable<absl::flat_hash_map<Key, Value, HashAndEqual...>> {
  using Table = absl::flat_hash_map<Key, Value, HashAndEqual...>;

 public:
  using Table::at;
  using Table::insert_or_assign;
  using Table::try_emplace;
  using Table::operator[];
};

}  // namespace wire

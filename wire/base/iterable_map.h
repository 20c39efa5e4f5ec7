// A hash map whose order depends only on the sequence of insertions and removals, never on hashes or
// addresses. It destroys its values in that order, too. So a simulation can repeat what a walk does.
//
// The entries lie in a vector, and an Abseil table holds their positions. A new entry fills the most
// recent gap, or else goes to the end. As in Abseil, an insertion invalidates all iterators and
// references, and a removal only those of its entry.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <tuple>
#include <utility>
#include <vector>

#include "absl/container/flat_hash_set.h"
#include "absl/hash/hash.h"
#include "wire/base/check.h"

namespace wire {

// The index holds no keys, so all maps share one instantiation of Abseil's table.
namespace map_index {

struct Position {
  uint32_t hash = 0;
  uint32_t slot = 0;

  bool matches(Position other) const { return slot == other.slot; }
};

struct Hash {
  using is_transparent = void;
  // Some versions of Abseil take their tag from the high bits, others from the low bits.
  size_t operator()(const auto& wanted) const { return wanted.hash * size_t{0x1'0000'0001}; }
};

struct Equal {
  using is_transparent = void;
  bool operator()(Position stored, const auto& wanted) const { return wanted.matches(stored); }
};

using Table = absl::flat_hash_set<Position, Hash, Equal>;

}  // namespace map_index

// A lookup takes any type that Hash accepts and that compares with Key.
template <typename Key, typename Value, typename Hash = absl::Hash<Key>>
class IterableMap {
  struct Slot {
    Slot() = default;
    // Without this, the vector would try to copy a value whose move may throw.
    Slot(Slot&&) noexcept = default;

    std::optional<std::pair<Key, Value>> entry;
    uint32_t hash = 0;
  };

  // REQUIRES: the caller does not change the key of an entry.
  template <typename SlotType>
  class Iterator {
   public:
    Iterator() = default;
    Iterator(SlotType* at, SlotType* limit) : at_(at), limit_(limit) {}

    auto& operator*() const { return *at_->entry; }
    auto* operator->() const { return &*at_->entry; }
    bool operator==(const Iterator& other) const { return at_ == other.at_; }
    Iterator& operator++() {
      ++at_;
      return skip_gaps();
    }
    Iterator operator++(int) {
      const Iterator before = *this;
      ++*this;
      return before;
    }

   private:
    friend IterableMap;

    Iterator& skip_gaps() {
      while (at_ != limit_ && !at_->entry) ++at_;
      if (at_ == limit_) at_ = nullptr;
      return *this;
    }

    SlotType* at_ = nullptr;  // null at the end
    SlotType* limit_ = nullptr;
  };

 public:
  using iterator = Iterator<Slot>;
  using const_iterator = Iterator<const Slot>;

  size_t size() const { return index_.size(); }
  bool empty() const { return index_.empty(); }
  iterator begin() { return iterator_at(0).skip_gaps(); }
  const_iterator begin() const { return iterator_at(0).skip_gaps(); }
  iterator end() { return {}; }
  const_iterator end() const { return {}; }

  iterator find(const auto& key) {
    const auto found = index_.find(search_for(key));
    return found == index_.end() ? end() : iterator_at(found->slot);
  }
  const_iterator find(const auto& key) const {
    const auto found = index_.find(search_for(key));
    return found == index_.end() ? end() : iterator_at(found->slot);
  }
  bool contains(const auto& key) const { return index_.contains(search_for(key)); }
  Value& at(const Key& key) {
    const iterator found = find(key);
    CHECK(found != end());
    return found->second;
  }
  const Value& at(const Key& key) const {
    const const_iterator found = find(key);
    CHECK(found != end());
    return found->second;
  }
  Value& operator[](const Key& key) { return try_emplace(key).first->second; }

  template <typename K, typename... Args>
  std::pair<iterator, bool> try_emplace(K&& key, Args&&... args) {
    const auto search = search_for(key);
    const uint32_t unused = gaps_.empty() ? static_cast<uint32_t>(slots_.size()) : gaps_.back();
    const auto position = index_.lazy_emplace(search, [&](const auto& construct) {
      construct(map_index::Position{search.hash, unused});
    });
    if (position->slot != unused) return {iterator_at(position->slot), false};
    Slot& slot = gaps_.empty() ? slots_.emplace_back() : slots_[unused];
    if (!gaps_.empty()) gaps_.pop_back();
    slot.hash = search.hash;
    slot.entry.emplace(std::piecewise_construct, std::forward_as_tuple(std::forward<K>(key)),
                       std::forward_as_tuple(std::forward<Args>(args)...));
    return {iterator_at(unused), true};
  }

  // Removes the entry, and returns its value.
  Value extract(iterator found) {
    Value value = std::move(found->second);
    const auto slot = static_cast<uint32_t>(found.at_ - slots_.data());
    index_.erase(map_index::Position{found.at_->hash, slot});
    found.at_->entry.reset();
    if (empty()) {
      // Later walks need not pass the gaps that a burst has left.
      slots_.clear();
      gaps_.clear();
    } else {
      gaps_.push_back(slot);
    }
    return value;
  }
  std::optional<Value> extract(const auto& key) {
    const iterator found = find(key);
    if (found == end()) return std::nullopt;
    return extract(found);
  }
  // The destructor of a value may use the map: its entry is gone by then.
  void erase(const auto& key_or_iterator) { extract(key_or_iterator); }
  void erase_if(auto predicate) {
    for (size_t slot = 0; slot < slots_.size(); ++slot) {
      if (slots_[slot].entry && predicate(*slots_[slot].entry)) erase(iterator_at(slot));
    }
  }
  void clear() {
    index_.clear();
    gaps_.clear();
    std::exchange(slots_, std::vector<Slot>()).clear();
  }

 private:
  template <typename K>
  struct Search {
    uint32_t hash;
    const K& key;
    const Slot* slots;

    bool matches(map_index::Position stored) const {
      return slots[stored.slot].entry->first == key;
    }
  };

  template <typename K>
  Search<K> search_for(const K& key) const {
    return {static_cast<uint32_t>(Hash()(key)), key, slots_.data()};
  }
  iterator iterator_at(size_t slot) {
    return {slots_.data() + slot, slots_.data() + slots_.size()};
  }
  const_iterator iterator_at(size_t slot) const {
    return {slots_.data() + slot, slots_.data() + slots_.size()};
  }

  map_index::Table index_;
  std::vector<uint32_t> gaps_;
  std::vector<Slot> slots_;
};

}  // namespace wire

// Members keep their partitions. Free partitions go to the subscriber that has the fewest. Then the
// members that have the most give partitions away, while a subscriber has at least two fewer.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <utility>
#include <vector>

#include "cluster/groups/assignment/assignment_layout.h"
#include "cluster/groups/assignment/assignors.h"

namespace cluster::groups {
namespace assignment {
namespace {

constexpr uint32_t kNobody = std::numeric_limits<uint32_t>::max();
constexpr uint32_t kAnyLoad = std::numeric_limits<uint32_t>::max();

// Equal subscriptions need one round of moves. Long chains of overlapping ones may need hundreds.
// Balancing ends after Kafka's number of rounds, unless the rounds were cheap.
constexpr int kRoundsMax = 16;
constexpr uint64_t kCheapSteps = 4'000'000;

class UniformAssignor {
 public:
  explicit UniformAssignor(const AssignmentSpec& spec)
      : layout_(spec), owned_(spec.members.size()), load_(spec.members.size()) {}

  TargetAssignment assign() {
    assign_free(keep_previous());
    int rounds = 0;
    while (balance() && (++rounds < kRoundsMax || steps_ < kCheapSteps)) {
    }
    return layout_.to_assignment(owned_);
  }

 private:
  void give(uint32_t slot, uint32_t member) {
    owned_[member].push_back(slot);
    ++load_[member];
  }

  // Returns the free slots.
  Indexes keep_previous() {
    Indexes taken(layout_.slot_count());
    for (uint32_t member = 0; member < load_.size(); ++member) {
      for (const uint32_t slot : layout_.previous[member]) {
        if (!std::exchange(taken[slot], 1)) give(slot, member);
      }
    }
    Indexes slots;
    for (uint32_t slot = 0; slot < taken.size(); ++slot) {
      if (!taken[slot]) slots.push_back(slot);
    }
    return slots;
  }

  // Topics with few subscribers come first, because the others can still even out the loads.
  void assign_free(const Indexes& slots) {
    Indexes choices;
    for (const uint32_t slot : slots) {
      choices.push_back(static_cast<uint32_t>(layout_.subscribers[layout_.pool_of[slot]].size()));
    }
    reset_searches();
    for (const uint32_t index : order_by(choices)) {
      give(slots[index], least_loaded(layout_.pool_of[slots[index]], kAnyLoad));
    }
  }

  // One round, from the highest load down. Returns whether a partition moved.
  bool balance() {
    reset_searches();
    Indexes waiting = order_by(load_);
    const Indexes initial_load = load_;
    // By member: its slots from this position on found no taker in this round.
    Indexes untried = load_;
    Indexes givers;  // their load is `level`
    bool moved = false;
    for (uint32_t level = 0; !waiting.empty() || !givers.empty(); --level) {
      if (givers.empty()) level = initial_load[waiting.back()];
      if (level < 2) break;
      for (; !waiting.empty() && initial_load[waiting.back()] == level; waiting.pop_back()) {
        if (load_[waiting.back()] == level) givers.push_back(waiting.back());
      }
      size_t remaining = 0;
      for (const uint32_t member : givers) {
        if (give_one_away(member, untried[member])) givers[remaining++] = member;
      }
      givers.resize(remaining);
      moved |= remaining > 0;
    }
    return moved;
  }

  // Tries the newest slots first: the member does not consume those yet.
  bool give_one_away(uint32_t member, uint32_t& untried) {
    Indexes& slots = owned_[member];
    while (untried > 0) {
      ++steps_;
      const uint32_t slot = slots[--untried];
      const uint32_t taker = least_loaded(layout_.pool_of[slot], load_[member] - 2);
      if (taker == kNobody) continue;
      slots[untried] = slots.back();
      slots.pop_back();
      --load_[member];
      give(slot, taker);
      return true;
    }
    return false;
  }

  void reset_searches() {
    const uint32_t lowest = load_.empty() ? 0 : *std::min_element(load_.begin(), load_.end());
    floor_.assign(layout_.subscribers.size(), lowest);
    cursor_.assign(layout_.subscribers.size(), 0);
  }

  // The subscriber of the pool with the fewest partitions, if it has at most `load_max`.
  uint32_t least_loaded(uint32_t pool, uint32_t load_max) {
    const Indexes& members = layout_.subscribers[pool];
    while (floor_[pool] <= load_max) {
      uint32_t lowest = kAnyLoad;
      size_t next = cursor_[pool];
      for (size_t seen = 1; seen <= members.size(); ++seen) {
        const uint32_t member = members[next];
        if (++next == members.size()) next = 0;
        if (load_[member] <= floor_[pool]) {
          steps_ += seen;
          cursor_[pool] = static_cast<uint32_t>(next);
          return member;
        }
        lowest = std::min(lowest, load_[member]);
      }
      steps_ += members.size();
      floor_[pool] = lowest;
    }
    return kNobody;
  }

  const Layout layout_;
  std::vector<Indexes> owned_;  // by member: slots
  Indexes load_;                // by member: the number of its slots
  // By pool: no subscriber that may take a partition has a lower load. This holds for a round,
  // because a member that gives stays within one of all later givers.
  Indexes floor_;
  Indexes cursor_;  // by pool: where the next search begins
  uint64_t steps_ = 0;
};

}  // namespace
}  // namespace assignment

TargetAssignment assign_uniform(const AssignmentSpec& spec) {
  return assignment::UniformAssignor(spec).assign();
}

}  // namespace cluster::groups

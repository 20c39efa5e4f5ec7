// Each partition has the same number of seats. Each member gets a quota of seats, and the seats that
// remain go to one member each. Members keep the seats that they have, within these limits.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "cluster/groups/assignment/assignment_layout.h"
#include "cluster/groups/assignment/assignors.h"

namespace cluster::groups {
namespace assignment {
namespace {

class SimpleAssignor {
 public:
  explicit SimpleAssignor(const AssignmentSpec& spec)
      : layout_(spec),
        assigned_(spec.members.size()),
        seats_(spec.members.size()),
        next_previous_(spec.members.size()),
        free_seats_(layout_.slot_count()) {}

  TargetAssignment assign() {
    bool equal_subscriptions = true;
    for (const uint32_t pool : layout_.pool_of) {
      equal_subscriptions &= layout_.subscribers[pool].size() == assigned_.size();
    }
    for (uint32_t first = 0; first < layout_.slot_count();) {
      const uint32_t end = equal_subscriptions ? layout_.slot_count() : layout_.topic_end[first];
      share(first, end, layout_.subscribers[layout_.pool_of[first]]);
      first = end;
    }
    return layout_.to_assignment(assigned_);
  }

 private:
  void share(uint32_t first, uint32_t end, const Indexes& members) {
    const size_t count = end - first;
    const size_t sharing = (members.size() + count - 1) / count;
    const size_t quota = sharing * count / members.size();
    size_t extra = sharing * count % members.size();
    for (uint32_t slot = first; slot < end; ++slot) {
      free_seats_[slot] = static_cast<uint32_t>(sharing);
    }

    size_t missing = 0;
    for (const uint32_t member : members) {
      seats_[member] = 0;
      while (seats_[member] < quota && keep_one(member, end)) {
      }
      missing += quota - seats_[member];
    }
    for (const uint32_t member : members) {
      if (extra > 0 && keep_one(member, end)) --extra;
    }

    // The cursor goes on from topic to topic, so that other members get the next extra seats.
    for (uint32_t slot = first; slot < end; ++slot) {
      while (free_seats_[slot] > 0) {
        if (++cursor_ >= members.size()) cursor_ = 0;
        const uint32_t member = members[cursor_];
        if (missing > 0) {
          if (seats_[member] >= quota) continue;
          --missing;
        } else if (seats_[member] > quota || assigned_[member].back() == slot) {
          // If partitions are shared the quota is 1, so the member's last slot is its only one.
          // The members without an extra seat outnumber those on one partition: the loop ends.
          continue;
        }
        seat(member, slot);
      }
    }
  }

  // Gives the member the next of its previous slots before `end` that has a free seat. The slots of
  // earlier topics have none.
  bool keep_one(uint32_t member, uint32_t end) {
    const Indexes& previous = layout_.previous[member];
    uint32_t& next = next_previous_[member];
    while (next < previous.size() && previous[next] < end) {
      const uint32_t slot = previous[next++];
      if (free_seats_[slot] == 0) continue;
      seat(member, slot);
      return true;
    }
    return false;
  }

  void seat(uint32_t member, uint32_t slot) {
    // In order, which spares the sort of the result.
    Indexes& slots = assigned_[member];
    if (slots.empty() || slots.back() < slot) {
      slots.push_back(slot);
    } else {
      slots.insert(std::lower_bound(slots.begin(), slots.end(), slot), slot);
    }
    ++seats_[member];
    --free_seats_[slot];
  }

  const Layout layout_;
  std::vector<Indexes> assigned_;  // by member: slots
  Indexes seats_;                  // by member: its seats in the slots that are being shared
  Indexes next_previous_;          // by member: a position in its previous slots
  Indexes free_seats_;             // by slot
  size_t cursor_ = 0;
};

}  // namespace
}  // namespace assignment

TargetAssignment assign_simple(const AssignmentSpec& spec) {
  return assignment::SimpleAssignor(spec).assign();
}

}  // namespace cluster::groups

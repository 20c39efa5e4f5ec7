#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

#include "cluster/groups/assignment/assignment_layout.h"
#include "cluster/groups/assignment/assignors.h"

namespace cluster::groups {
namespace assignment {
namespace {

// Java compares UTF-16 units. There U+E000 to U+FFFF come after the characters of four bytes.
bool is_before_in_java(std::string_view a, std::string_view b) {
  const auto [in_a, in_b] = std::mismatch(a.begin(), a.end(), b.begin(), b.end());
  if (in_a == a.end() || in_b == b.end()) return in_b != b.end();
  const auto rank = [](char c) {
    const int byte = static_cast<uint8_t>(c);
    return byte == 0xEE || byte == 0xEF ? byte + 0x100 : byte;
  };
  return rank(*in_a) < rank(*in_b);
}

// Static members come first, so that they keep their ranges when other members come and go.
Indexes range_order(const std::vector<AssignmentSpec::Member>& members) {
  Indexes order = order_by(Indexes(members.size()));
  std::sort(order.begin(), order.end(), [&](uint32_t left, uint32_t right) {
    const AssignmentSpec::Member &a = members[left], &b = members[right];
    if (a.instance_id.has_value() != b.instance_id.has_value()) return a.instance_id.has_value();
    return is_before_in_java(a.instance_id.value_or(a.member_id),
                             b.instance_id.value_or(b.member_id));
  });
  return order;
}

}  // namespace
}  // namespace assignment

TargetAssignment assign_range(const AssignmentSpec& spec) {
  const assignment::Indexes order = assignment::range_order(spec.members);
  AssignmentSpec ordered = spec;
  for (size_t rank = 0; rank < order.size(); ++rank) {
    ordered.members[rank] = {{}, {}, spec.members[order[rank]].subscription, nullptr};
  }
  const assignment::Layout layout(ordered);

  TargetAssignment result(order.size());
  for (uint32_t slot = 0; slot < layout.slot_count();) {
    const assignment::Indexes& ranks = layout.subscribers[layout.pool_of[slot]];
    const size_t count = layout.topic_end[slot] - slot;
    for (size_t i = 0; i < std::min(count, ranks.size()); ++i) {
      size_t quota = count / ranks.size() + (i < count % ranks.size() ? 1 : 0);
      for (; quota > 0; --quota) result[order[ranks[i]]].insert(layout.partitions[slot++]);
    }
  }
  return result;
}

}  // namespace cluster::groups

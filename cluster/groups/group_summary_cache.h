// What ListGroups shows of the groups of one coordinator partition that exist only as rows.
//
// Lag exporters list all groups every few seconds, and each such group costs four reads of RocksDB.
// Their rows rarely change, so GroupTable drops the whole cache whenever one of them may.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <utility>

#include "cluster/groups/group.h"

namespace cluster::groups {

struct GroupSummary {
  GroupType type = GroupType::kClassic;
  std::string protocol_type;
  std::string state;
};

class GroupSummaryCache {
 public:
  using Groups = std::map<std::string, GroupSummary>;

  // About 6,000 groups.  Further ones are read from the rows each time.
  static constexpr size_t kBytesMax = 1 << 20;

  const Groups& groups() const { return groups_; }
  const GroupSummary* find(const std::string& group_id) const {
    const auto found = groups_.find(group_id);
    return found == groups_.end() ? nullptr : &found->second;
  }
  void add(const std::string& group_id, GroupSummary summary) {
    constexpr size_t kNodeBytes = sizeof(Groups::value_type) + 4 * sizeof(void*);
    if (bytes_ > kBytesMax) return;
    const size_t bytes = kNodeBytes + group_id.size() + summary.protocol_type.size();
    if (groups_.try_emplace(group_id, std::move(summary)).second) bytes_ += bytes;
  }

  // Called when a search of the rows has passed all its groups to add().
  void finish() { is_complete_ = bytes_ <= kBytesMax; }
  // Whether groups() has all groups that are not in use, so that nobody needs to search the rows.
  bool is_complete() const { return is_complete_; }

 private:
  Groups groups_;
  size_t bytes_ = 0;
  bool is_complete_ = false;
};

}  // namespace cluster::groups

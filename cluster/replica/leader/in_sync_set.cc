#include "cluster/replica/leader/in_sync_set.h"

#include <algorithm>
#include <utility>

#include "wire/base/check.h"

namespace cluster::replica {
namespace {

bool is_in(const std::vector<wire::NodeId>& members, wire::NodeId node) {
  return std::find(members.begin(), members.end(), node) != members.end();
}

}  // namespace

void InSyncSet::reset(std::vector<wire::NodeId> members, int32_t partition_epoch) {
  members_ = std::move(members);
  possible_ = members_;
  partition_epoch_ = partition_epoch;
  is_changing_ = false;
}

void InSyncSet::update(std::vector<wire::NodeId> members, int32_t partition_epoch) {
  if (partition_epoch < partition_epoch_) return;
  // What a proposal rests on does not decide it.
  if (is_changing_ && partition_epoch == partition_epoch_) return;
  reset(std::move(members), partition_epoch);
}

bool InSyncSet::contains(wire::NodeId node) const {
  return is_in(members_, node);
}

void InSyncSet::propose(const std::vector<wire::NodeId>& members) {
  CHECK(!is_changing_);
  is_changing_ = true;
  for (const wire::NodeId node : members) {
    if (!is_in(possible_, node)) possible_.push_back(node);
  }
}

void InSyncSet::withdraw() {
  possible_ = members_;
  is_changing_ = false;
}

}  // namespace cluster::replica

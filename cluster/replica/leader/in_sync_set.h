// Which replicas of a partition are in sync, as its leader knows it (KIP-497).
//
// A change counts once the controller has committed it.  Until then the high watermark waits for
// everyone who may be in the set by now: the members before the change, and those that it adds.
#pragma once

#include <cstdint>
#include <vector>

#include "wire/base/types.h"

namespace cluster::replica {

class InSyncSet {
 public:
  // A new leader epoch begins with what the metadata says.
  void reset(std::vector<wire::NodeId> members, int32_t partition_epoch);
  // The metadata, or the controller's response, says so.  Ignored if it is older than what is known.
  void update(std::vector<wire::NodeId> members, int32_t partition_epoch);

  const std::vector<wire::NodeId>& members() const { return members_; }
  // With those that a proposal adds.
  const std::vector<wire::NodeId>& possible_members() const { return possible_; }
  bool contains(wire::NodeId node) const;
  // Counts the changes of the partition; the controller refuses a proposal that rests on an older one.
  int32_t partition_epoch() const { return partition_epoch_; }

  // A proposal is under way.
  bool is_changing() const { return is_changing_; }
  // REQUIRES: !is_changing().
  void propose(const std::vector<wire::NodeId>& members);
  // The controller has refused it for certain.
  void withdraw();

 private:
  std::vector<wire::NodeId> members_;
  std::vector<wire::NodeId> possible_;
  int32_t partition_epoch_ = -1;
  bool is_changing_ = false;
};

}  // namespace cluster::replica

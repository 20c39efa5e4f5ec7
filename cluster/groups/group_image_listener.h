// Tells the group coordinator what happens to the cluster: how many offsets partitions there are,
// and which topics are gone.
//
// To be registered with the image loader after the ReplicaSet.
#pragma once

#include <vector>

#include "cluster/groups/group_coordinator.h"
#include "cluster/metadata/image.h"

namespace cluster::groups {

class GroupImageListener final : public metadata::ImageListener {
 public:
  // REQUIRES: the coordinator outlives this.
  explicit GroupImageListener(GroupCoordinator& coordinator) : coordinator_(coordinator) {}

  void on_image(const metadata::ImageChanges& changes, const metadata::ImagePtr& previous,
                const metadata::ImagePtr& image) override;

 private:
  GroupCoordinator& coordinator_;
};

}  // namespace cluster::groups

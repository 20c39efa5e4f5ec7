// Counts the elections that the cluster's metadata tell of: ControllerStats.  As in Kafka, a node counts what it sees from its start
// on, whoever the controller is.
#pragma once

#include <cstdint>

#include "cluster/metadata/image.h"

namespace metrics {

class LeaderElections final : public cluster::metadata::ImageListener {
 public:
  uint64_t all() const { return all_; }
  // Of a replica that is not known to have all committed records.
  uint64_t unclean() const { return unclean_; }

  void on_image(const cluster::metadata::ImageChanges& changes,
                const cluster::metadata::ImagePtr& previous,
                const cluster::metadata::ImagePtr& image) override;

 private:
  uint64_t all_ = 0;
  uint64_t unclean_ = 0;
};

}  // namespace metrics

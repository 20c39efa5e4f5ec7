// The families of damaged replicas, their repair, and the scrub.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "cluster/replica/repair/scrub_options.h"

namespace cluster::replica {
class ReplicaSet;
}

namespace metrics {

void write_repairs(const cluster::replica::ReplicaSet& replicas, std::vector<std::string>& page);
void write_scrubs(std::span<const cluster::replica::ScrubProgress> scrubs,
                  std::vector<std::string>& page);

}  // namespace metrics

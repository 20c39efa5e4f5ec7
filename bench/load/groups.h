// Loads of consumer groups (KIP-848) and share groups (KIP-932).
#pragma once

#include "bench/load/options.h"
#include "bench/load/replayer.h"
#include "bench/load/workload.h"
#include "wire/base/result.h"

namespace load {

// Lets all members join until each group is stable.  The frames are their heartbeats from then on.
wire::Result<Workload> heartbeat_workload(const Options& options);

// Each connection is a share consumer of one partition, which accepts records with its next fetch.
// New groups read the topic one after the other.  Their creation is not measured.
wire::Result<Measurement> run_share_consumers(const Options& options);

}  // namespace load

// Builds the options of partitions, their logs, the log cleaner and the scrub from the configs in force.
#pragma once

#include "cluster/config/config_layers.h"
#include "cluster/metadata/configs.h"
#include "cluster/replica/partition_options.h"
#include "cluster/replica/repair/scrub_options.h"
#include "cluster/replica/replication_quota.h"
#include "storage/compaction/cleaner_options.h"

namespace cluster::options {

replica::PartitionOptions partition_options(const metadata::ConfigMap& topic,
                                            const config::Layers& layers);
storage::CleanerOptions cleaner_options(const config::Layers& layers);
replica::ScrubOptions scrub_options(const config::Layers& layers);
// The throttles of replication (KIP-73).
replica::ReplicationLimits replication_limits(const config::Layers& layers);

}  // namespace cluster::options

// Which partitions stop rather than lose a record, and what the metadata says of their replicas.
#pragma once

#include "cluster/metadata/image.h"
#include "cluster/replica/partition.h"
#include "cluster/replica/partition_services.h"

namespace cluster::replica {

// Whether each committed record is on two disks, so that a whole replica is worth waiting for.  Other
// partitions stay available, as in Apache Kafka.
bool is_protected(const Partition& partition, const PartitionServices& services,
                  const metadata::PartitionImage& image);

// Null if the metadata no longer has this replica.
const metadata::PartitionImage* image_of(const Partition& partition,
                                         const PartitionServices& services);

// The replicas on other brokers that are neither suspect nor in an offline log directory.
std::vector<wire::NodeId> other_whole_replicas(const PartitionServices& services,
                                               const metadata::PartitionImage& image);

std::vector<wire::NodeId> without_fenced(std::vector<wire::NodeId> brokers,
                                         const metadata::MetadataImage& image);

}  // namespace cluster::replica

// The partitions of one internal topic, as the coordinator that lives in them sees them: a log to
// append to, and to read.
//
// Joins cluster/coordinator's ports to the ReplicaSet; on its shard.
#pragma once

#include <string>
#include <utility>

#include "cluster/coordinator/partition_writer.h"
#include "cluster/replica/replica_set.h"
#include "storage/disk_executor.h"

namespace cluster::replica {

class CoordinatorPartitions final : public coordinator::PartitionWriter,
                                    public coordinator::PartitionReader,
                                    public coordinator::PartitionPruner {
 public:
  // What is in no memory is read on `disk`; null: by the shard, which waits.
  // REQUIRES: both outlive this, and the disk owes nothing any more when this is destroyed.
  CoordinatorPartitions(std::string topic, ReplicaSet& replicas,
                        storage::DiskExecutor* disk = nullptr)
      : topic_(std::move(topic)), replicas_(replicas), disk_(disk) {}

  wire::Result<coordinator::Appended> append(wire::PartitionIndex partition,
                                             wire::Epoch leader_epoch, wire::Bytes batch,
                                             const storage::AppendRules& rules) override;
  wire::Status prune(wire::PartitionIndex partition, wire::Offset offset) override;
  std::optional<coordinator::LogBounds> bounds(wire::PartitionIndex partition) const override;
  wire::Offset end_offset_for_epoch(wire::PartitionIndex partition,
                                    wire::Epoch epoch) const override;
  void read(wire::PartitionIndex partition, wire::Offset offset, size_t max_bytes,
            wire::Callback<void(wire::Result<wire::Bytes>)> done) override;
  void read_uncommitted(wire::PartitionIndex partition, wire::Offset offset, size_t max_bytes,
                        wire::Callback<void(wire::Result<wire::Bytes>)> done) override;

 private:
  using ReadDone = wire::Callback<void(wire::Result<wire::Bytes>)>;
  enum class Limit { kHighWatermark, kLogEnd };
  storage::ReadRequest request_for(wire::Offset offset, size_t max_bytes) const;
  void read(wire::PartitionIndex partition, storage::ReadRequest request, Limit limit,
            ReadDone done);

  std::string topic_;
  ReplicaSet& replicas_;
  storage::DiskExecutor* disk_;
};

}  // namespace cluster::replica

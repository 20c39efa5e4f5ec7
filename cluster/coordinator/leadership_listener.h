// How the ReplicaSet informs a coordinator about the partitions of its internal topic.
#pragma once

#include "wire/base/types.h"

namespace cluster::coordinator {

class LeadershipListener {
 public:
  virtual ~LeadershipListener() = default;
  virtual void on_elected(wire::PartitionIndex partition, wire::Epoch leader_epoch) = 0;
  // Another broker leads, the replica is deleted, or its log directory has failed.
  virtual void on_resigned(wire::PartitionIndex partition) = 0;
  virtual void on_high_watermark(wire::PartitionIndex partition, wire::Offset high_watermark) = 0;
  // This broker does not lead the partition, and its high watermark may have moved.
  virtual void on_replicated(wire::PartitionIndex partition) = 0;
  // The log has lost its records from `log_end_offset` on, or starts again there.
  virtual void on_truncated(wire::PartitionIndex /*partition*/, wire::Offset /*log_end_offset*/) {}
  // The log is deleted or set aside as a stray.  A leader gets on_resigned() first.
  virtual void on_removed(wire::PartitionIndex /*partition*/) {}
};

}  // namespace cluster::coordinator

// Puts brokers and topics into a metadata image.
#pragma once

#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "cluster/metadata/delta.h"

namespace cluster::metadata {

inline void add_unfenced_broker(MetadataDelta& delta, wire::NodeId id) {
  wire::RegisterBrokerRecord broker;
  broker.broker_id = id;
  broker.fenced = false;
  EXPECT_TRUE(delta.replay({broker, 0}, 0).ok());
}

struct Placement {
  std::vector<wire::NodeId> replicas = {1};
  std::vector<wire::NodeId> isr = replicas;
  wire::NodeId leader = 1;
  wire::Epoch leader_epoch = 0;
};

inline void add_topic(MetadataDelta& delta, const std::string& name, wire::Uuid id,
                      int32_t partitions = 1, const Placement& placement = {}) {
  EXPECT_TRUE(delta.replay({wire::TopicRecord{name, id}, 0}, 0).ok());
  wire::PartitionRecord partition;
  partition.topic_id = id;
  partition.replicas = placement.replicas;
  partition.isr = placement.isr;
  partition.leader = placement.leader;
  partition.leader_epoch = placement.leader_epoch;
  partition.partition_epoch = 0;
  for (partition.partition_id = 0; partition.partition_id < partitions; ++partition.partition_id)
    EXPECT_TRUE(delta.replay({partition, 0}, 0).ok());
}

}  // namespace cluster::metadata

// Which replicas and brokers kafka-reassign-partitions --throttle slows down, so that a reassignment leaves clients their network.
#pragma once

#include <map>
#include <set>
#include <string>

#include "cmd/client/admin/moves.h"
#include "cmd/client/admin/topics.h"

namespace cli::shims {

struct ReassignmentThrottles {
  // leader.replication.throttled.replicas and follower.replication.throttled.replicas of each topic: "0:1,0:2".
  std::map<std::string, std::string> leaders;
  std::map<std::string, std::string> followers;
  std::set<wire::NodeId> brokers;  // that send or receive
};

// Of what is under way and of what is to begin; `current`: the replicas that the partitions of `proposed` have now.
ReassignmentThrottles throttles_for(
    const std::map<client::TopicPartition, client::Reassignment>& under_way,
    const client::Moves& proposed, const client::Moves& current);

}  // namespace cli::shims

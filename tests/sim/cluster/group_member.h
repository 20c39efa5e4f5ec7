// What members of consumer, share and streams groups have in common: they join, send heartbeats,
// leave, crash and are fenced.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/cluster/client.h"

namespace sim {

using Partitions = std::set<PartitionKey>;

// Of the topics of an assignment.
template <typename Topics>
Partitions partitions_in(const Topics& topics) {
  Partitions partitions;
  for (const auto& topic : topics) {
    for (const int32_t index : topic.partitions) partitions.insert({topic.topic_id, index});
  }
  return partitions;
}

class GroupMember : public SimClient {
 public:
  GroupMember(SimWorld& world, int number, std::string group);

 protected:
  // Leaves, crashes or sends a heartbeat, and then calls again().
  void take_part(const cluster::metadata::MetadataImage& image);
  // Fills in the heartbeat of the protocol, and passes its response to on_heartbeat().
  virtual void heartbeat(wire::NodeId coordinator) = 0;
  // It is no member any more, and must not use its partitions.
  virtual void lose_partitions() = 0;

  // Whether the heartbeat has succeeded.
  template <typename Response>
  bool on_heartbeat(const std::optional<Response>& response) {
    if (!response) return on_heartbeat(wire::ErrorCode::kNetworkException, 0, "");
    return on_heartbeat(response->error_code, response->member_epoch,
                        response->error_message.value_or(""));
  }
  void again() {
    after(pause(), [this] { next(); });
  }
  // Whether the coordinator's log has removed the member since it joined.
  bool is_removed() const;
  // Those that the cluster begins with.
  std::vector<std::string> first_topics() const;

  const std::string group_;
  std::string member_id_;
  int32_t epoch_ = 0;
  // After a failure a client sends all fields again.  Otherwise it sends those that have changed.
  bool sends_all_ = true;

 private:
  bool on_heartbeat(wire::ErrorCode error, int32_t epoch, const std::string& message);
  void become_new_member();

  int incarnation_ = 0;
  const CommittedLog* coordinator_log_ = nullptr;
  wire::Offset joined_at_ = 0;  // in that log
  uint64_t& fenced_;
  uint64_t& leaves_;
  uint64_t& crashes_;
};

}  // namespace sim

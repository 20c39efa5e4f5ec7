// The protocol of streams groups (KIP-1071) on one coordinator partition.
//
//   streams_heartbeat.cc   a member joins, reports its tasks or leaves
//   streams_protocol.cc    target assignments and timers
//   streams_describe.cc    StreamsGroupDescribe
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "cluster/groups/members/heartbeat_protocol.h"
#include "cluster/groups/streams/heartbeat_request.h"
#include "cluster/groups/streams/streams_group.h"
#include "wire/api/streams_group_describe.h"
#include "wire/api/streams_group_heartbeat.h"
#include "wire/base/reply.h"
#include "wire/base/result.h"

namespace cluster::groups::streams {

using HeartbeatResponse = wire::StreamsGroupHeartbeatResponse;

class StreamsProtocol final : public HeartbeatProtocol {
 public:
  static constexpr GroupType kType = GroupType::kStreams;
  // Gets the internal topics to create, and returns what to add to the status detail. It must not
  // call the coordinator or the controller.
  using OnMissingTopics =
      absl::FunctionRef<std::string(const std::vector<Topology::Value::TopicInfo>&)>;

  explicit StreamsProtocol(const ShardParts& parts) : HeartbeatProtocol(kType, parts) {}

  // REQUIRES: the request has passed check_request().
  void streams_heartbeat(const HeartbeatRequest& request, const RequestIdentity& identity,
                         OnMissingTopics on_missing_topics, wire::Reply<HeartbeatResponse> reply);
  // `described` has the group's id.
  void describe(wire::StreamsGroupDescribeResponse::DescribedGroup& described);

  std::unique_ptr<Group> restore(const GroupRows& rows) const override;
  void on_restored(Group& group) override;
  void on_dropped(Group& group, wire::ErrorCode error) override;

 private:
  struct Heartbeat;

  void on_session_timeout(Group& group, const std::string& member_id) override;
  void on_rebalance_timeout(Group& group, const std::string& member_id,
                            int32_t member_epoch) override;

  // The steps of a heartbeat. Those that can fail change nothing that the records have.
  wire::Status leave_group(Heartbeat& heartbeat);
  wire::Status join_or_stay(Heartbeat& heartbeat, OnMissingTopics on_missing_topics);
  wire::Status find_group(Heartbeat& heartbeat);
  wire::Status check_member(Heartbeat& heartbeat) const;
  wire::Status prepare_topology(Heartbeat& heartbeat) const;
  wire::Status refresh_layout(StreamsGroup& group) const;
  void update_group(Heartbeat& heartbeat);
  void update_target(Heartbeat& heartbeat);
  void reconcile_member(Heartbeat& heartbeat);

  void start_initial_delay(const StreamsGroup& group);
  bool is_in_initial_delay(const StreamsGroup& group) const;
  bool is_assignment_due(const StreamsGroup& group) const;
  // Computes the target assignment for the group's epoch. That of a large group comes later, in a
  // write of its own. REQUIRES: the group has a layout.
  void assign(StreamsGroup& group, Records& records);
  void remove_member(StreamsGroup& group, const std::string& member_id, Records& records);
  void fence_member(StreamsGroup& group, const std::string& member_id, const char* timeout);

  uint64_t last_assignment_job_ = 0;
};

}  // namespace cluster::groups::streams

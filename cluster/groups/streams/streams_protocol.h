// The protocol of streams groups (KIP-1071) on one coordinator partition.
//
//   streams_heartbeat.cc   a member joins or reports its tasks
//   streams_members.cc     who may send a heartbeat; members that leave, time out or are replaced
//   streams_protocol.cc    target assignments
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
#include "wire/base/types.h"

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
  std::vector<MemberStatus> member_statuses(const Group& group) const override;
  void on_dropped(Group& group, wire::ErrorCode error) override;

 private:
  struct Heartbeat;

  void on_session_timeout(Group& group, const std::string& member_id) override;
  void on_rebalance_timeout(Group& group, const std::string& member_id,
                            int32_t member_epoch) override;

  // The steps of a heartbeat. Those that can fail change nothing that the records have.
  wire::Status join_or_stay(Heartbeat& heartbeat, OnMissingTopics on_missing_topics);
  wire::Status find_group(Heartbeat& heartbeat);
  wire::Status prepare_topology(Heartbeat& heartbeat) const;
  wire::Status refresh_layout(StreamsGroup& group) const;
  // True if the change needs a new assignment.
  bool update_member(Heartbeat& heartbeat);
  void update_group(Heartbeat& heartbeat, bool needs_assignment);
  void update_target(Heartbeat& heartbeat);
  void reconcile_member(Heartbeat& heartbeat);
  void log_refusal(const HeartbeatRequest& request, const std::string& reason);

  void start_initial_delay(const StreamsGroup& group);
  bool is_in_initial_delay(const StreamsGroup& group) const;
  bool is_assignment_due(const StreamsGroup& group) const;
  // Computes the target assignment for the group's epoch. That of a large group comes later, in a
  // write of its own. REQUIRES: the group has a layout.
  void assign(StreamsGroup& group, Records& records);

  // `instance_owner` is the id of the member that has the request's instance id, or null.
  wire::Status check_sender(const HeartbeatRequest& request, const StreamsGroup& group,
                            const std::string* instance_owner) const;
  // REQUIRES: the request has passed check_sender().
  void on_leave(StreamsGroup& group, const HeartbeatRequest& request, Records& records);
  // The ids may be equal. REQUIRES: the group has a topology; neither string is the group's own.
  static void replace_member(StreamsGroup& group, const std::string& old_id,
                             const std::string& new_id, Records& records);
  void remove_member(StreamsGroup& group, const std::string& member_id, Records& records);
  void fence_member(StreamsGroup& group, const std::string& member_id, const char* timeout);

  uint64_t last_assignment_job_ = 0;
  wire::TimestampMs next_refusal_log_ms_ = 0;
  uint64_t unlogged_refusals_ = 0;
};

}  // namespace cluster::groups::streams

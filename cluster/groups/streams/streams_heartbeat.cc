// StreamsGroupHeartbeat at the group's coordinator.

#include <algorithm>
#include <cstddef>
#include <string_view>
#include <utility>

#include "cluster/groups/streams/endpoints.h"
#include "cluster/groups/streams/streams_protocol.h"
#include "cluster/groups/streams/streams_records.h"
#include "cluster/groups/streams/task_ids.h"
#include "wire/base/log.h"

namespace cluster::groups::streams {
namespace {

using wire::ErrorCode;

constexpr int32_t kNotValidated = -1;

wire::Error not_a_streams_group(const std::string& group_id) {
  return {ErrorCode::kGroupIdNotFound, "Group " + group_id + " is not a streams group."};
}

wire::Error unknown_streams_member(const HeartbeatRequest& request) {
  return {ErrorCode::kUnknownMemberId,
          "Member " + request.member_id + " is not a member of group " + request.group_id + "."};
}

// The previous epoch is valid, too: the response with the current one may have been lost.
wire::Status check_member_epoch(const HeartbeatRequest& request, const StreamsGroup& group,
                                const CurrentAssignment& current) {
  const int32_t epoch = request.member_epoch;
  if (epoch == kJoinEpoch || epoch == current.epoch) return {};
  if (epoch < current.epoch && epoch == current.previous_epoch && request.active_tasks &&
      contains_all(current.tasks, owned_tasks(request, *group.topology)))
    return {};
  return wire::Error{ErrorCode::kFencedMemberEpoch,
                     std::string("The streams group member has a ") +
                         (epoch > current.epoch ? "greater" : "smaller") + " member epoch (" +
                         std::to_string(epoch) + ") than the one known by the group coordinator (" +
                         std::to_string(current.epoch) +
                         "). The member must abandon all its partitions and rejoin."};
}

void add_status(HeartbeatResponse& response, StatusCode code, std::string detail) {
  response.status->push_back({static_cast<int8_t>(code), std::move(detail)});
}

}  // namespace

struct StreamsProtocol::Heartbeat {
  Heartbeat(const HeartbeatRequest& its_request, const RequestIdentity& its_identity)
      : request(its_request), identity(its_identity) {}

  bool is_join() const { return request.member_epoch == kJoinEpoch; }

  const HeartbeatRequest& request;
  const RequestIdentity& identity;
  StreamsGroup* group = nullptr;
  std::unique_ptr<Group> new_group;  // owns `group` until it is in the table
  bool is_new_id = false;            // no group of any type had it
  bool is_new_topology = false;
  wire::StreamsGroupMemberMetadataValue metadata;  // the member's, after this heartbeat
  StreamsMember* member = nullptr;
  Records records;
  HeartbeatResponse response;
};

void StreamsProtocol::streams_heartbeat(const HeartbeatRequest& request,
                                        const RequestIdentity& identity,
                                        OnMissingTopics on_missing_topics,
                                        wire::Reply<HeartbeatResponse> reply) {
  coordinator::Outbox::Turn turn(parts_.outbox);
  Heartbeat heartbeat(request, identity);
  wire::Status done = find_group(heartbeat);
  if (done) {
    done = request.member_epoch == kLeaveEpoch ? leave_group(heartbeat)
                                               : join_or_stay(heartbeat, on_missing_topics);
  }
  if (done) {
    heartbeat.response.member_id = request.member_id;
    respond(request.group_id, std::move(heartbeat.records), std::move(heartbeat.response),
            std::move(reply));
    return;
  }
  HeartbeatResponse refusal;
  refusal.error_code = done.error().code;
  if (refusal.error_code == ErrorCode::kUnknownServerError) {
    // Kafka sends no message with this error.
    wire::log::warn("streams group {}: a heartbeat of member {} is refused: {}", request.group_id,
                    request.member_id, done.error().detail);
  } else if (!done.error().detail.empty()) {
    refusal.error_message = done.error().detail;
  }
  parts_.outbox.send(std::move(reply), std::move(refusal));
}

wire::Status StreamsProtocol::find_group(Heartbeat& heartbeat) {
  const std::string& id = heartbeat.request.group_id;
  Group* found = parts_.groups.find(id);
  if (const ErrorCode error = parts_.runtime.availability(); error != ErrorCode::kNone)
    return wire::Error{error, ""};
  heartbeat.group = group_as<StreamsGroup>(found);
  if (heartbeat.group != nullptr) return {};
  if (found != nullptr &&
      !(heartbeat.is_join() && found->type() == GroupType::kClassic && found->is_empty()))
    return not_a_streams_group(id);
  if (!heartbeat.is_join()) {
    const bool is_leave = heartbeat.request.member_epoch == kLeaveEpoch;
    return wire::Error{ErrorCode::kGroupIdNotFound,
                       (is_leave ? "Group " : "Streams group ") + id + " not found."};
  }
  heartbeat.is_new_id = found == nullptr;
  heartbeat.group = new StreamsGroup(id);
  heartbeat.new_group.reset(heartbeat.group);
  return {};
}

wire::Status StreamsProtocol::leave_group(Heartbeat& heartbeat) {
  const HeartbeatRequest& request = heartbeat.request;
  StreamsGroup& group = *heartbeat.group;
  // Also from a member that has been fenced.
  if (request.shutdown_application && !group.is_empty() && !group.transient.shutdown_member)
    group.transient.shutdown_member = request.member_id;
  if (group.find_member(request.member_id) == nullptr) return unknown_streams_member(request);
  remove_member(group, request.member_id, heartbeat.records);
  heartbeat.response.member_epoch = kLeaveEpoch;
  return {};
}

wire::Status StreamsProtocol::join_or_stay(Heartbeat& heartbeat,
                                           OnMissingTopics on_missing_topics) {
  if (auto checked = check_member(heartbeat); !checked) return checked;
  if (auto prepared = prepare_topology(heartbeat); !prepared) return prepared;
  const HeartbeatRequest& request = heartbeat.request;
  StreamsGroup& group = *heartbeat.group;
  StreamsGroup::Transient& transient = group.transient;
  const bool is_new_group = heartbeat.new_group != nullptr;
  if (is_new_group) parts_.groups.put(std::move(heartbeat.new_group), heartbeat.records);

  update_group(heartbeat);
  update_target(heartbeat);
  reconcile_member(heartbeat);
  const MemberConfig& config = member_config(request.group_id);
  start_session(group, request.member_id, config.session_timeout_ms);

  HeartbeatResponse& response = heartbeat.response;
  response.member_epoch = heartbeat.member->current.epoch;
  response.heartbeat_interval_ms = config.heartbeat_interval_ms;
  if (transient.endpoint_epoch != request.endpoint_information_epoch)
    list_endpoints(group, response.partitions_by_user_endpoint.emplace());
  if (!heartbeat.is_new_id) response.endpoint_information_epoch = transient.endpoint_epoch;
  if (const Layout& layout = *transient.layout; !layout.is_ready()) {
    const auto& missing = layout.missing_topics;
    add_status(response, layout.status,
               layout.status_detail + (missing.empty() ? "" : on_missing_topics(missing)));
  }
  if (request.shutdown_application && !transient.shutdown_member)
    transient.shutdown_member = request.member_id;
  if (transient.shutdown_member) {
    add_status(response, StatusCode::kShutdownApplication,
               "Streams group member " + *transient.shutdown_member +
                   " encountered a fatal error and requested a shutdown for the entire "
                   "application.");
  }
  // Apache Kafka makes a new group of its records, which responses show until the next heartbeat.
  if (is_new_group) {
    const uint64_t job = transient.assignment_job;
    transient = {};
    transient.assignment_job = job;
  }
  return {};
}

wire::Status StreamsProtocol::check_member(Heartbeat& heartbeat) const {
  const HeartbeatRequest& request = heartbeat.request;
  const StreamsGroup& group = *heartbeat.group;
  const StreamsMember* member = group.find_member(request.member_id);
  if (member == nullptr) {
    if (!heartbeat.is_join()) return unknown_streams_member(request);
    if (const int32_t limit = parts_.options.streams.max_size; std::ssize(group.members) >= limit) {
      return wire::Error{ErrorCode::kGroupMaxSizeReached,
                         "The streams group has reached its maximum capacity of " +
                             std::to_string(limit) + " members."};
    }
    heartbeat.metadata = StreamsMember().metadata;
  } else {
    if (!heartbeat.is_join() && (!group.topology || !member->current.has_known_state())) {
      return wire::Error{ErrorCode::kFencedMemberEpoch,
                         "The streams group member is in a unknown state. The member must abandon "
                         "all its tasks and rejoin."};
    }
    if (auto checked = check_member_epoch(request, group, member->current); !checked)
      return checked;
    heartbeat.metadata = member->metadata;
  }
  heartbeat.metadata.client_id = heartbeat.identity.client_id;
  heartbeat.metadata.client_host = heartbeat.identity.client_host;
  return update_metadata(request, heartbeat.metadata);
}

wire::Status StreamsProtocol::prepare_topology(Heartbeat& heartbeat) const {
  const HeartbeatRequest& request = heartbeat.request;
  StreamsGroup& group = *heartbeat.group;
  if (request.topology) {
    Topology::Value value = topology_value(*request.topology);
    if (auto checked = check_topology(value); !checked) return checked;
    heartbeat.is_new_topology = !group.topology;
    if (heartbeat.is_new_topology) {
      group.topology.emplace(std::move(value));
    } else if (value.epoch >= group.topology->epoch() &&
               Topology(std::move(value)) != *group.topology) {
      return wire::Error{ErrorCode::kInvalidRequest, "Topology updates are not supported yet."};
    }
  }
  if (auto refreshed = refresh_layout(group); !refreshed) {
    if (heartbeat.is_new_topology) group.topology.reset();
    return refreshed;
  }
  const Layout& layout = *group.transient.layout;
  if (!layout.is_ready()) return {};
  return check_owned_tasks(request, *group.topology, layout.task_counts);
}

wire::Status StreamsProtocol::refresh_layout(StreamsGroup& group) const {
  StreamsGroup::Transient& transient = group.transient;
  if (transient.topics_version == parts_.metadata.topics_version()) return {};
  const Topology& topology = *group.topology;
  std::vector<std::string_view> names;
  for (const size_t topic : topology.required_topics()) names.push_back(topology.topics()[topic]);
  const int64_t hash = parts_.metadata.metadata_hash(std::move(names));
  if (!transient.layout || hash != transient.metadata_hash) {
    std::vector<int32_t> partition_counts;
    for (const std::string& name : topology.topics()) {
      const auto topic = parts_.metadata.image().topic(name);
      partition_counts.push_back(topic ? static_cast<int32_t>(topic->partitions.size()) : 0);
    }
    auto layout = lay_out(topology, std::move(partition_counts));
    if (!layout) return layout.error();
    transient.layout = *std::move(layout);
    transient.metadata_hash = hash;
  }
  transient.topics_version = parts_.metadata.topics_version();
  return {};
}

// Writes what has changed, and raises the group's epoch if anything has.
void StreamsProtocol::update_group(Heartbeat& heartbeat) {
  const HeartbeatRequest& request = heartbeat.request;
  StreamsGroup& group = *heartbeat.group;
  if (group.is_empty()) start_initial_delay(group);
  StreamsMember& member = group.members[request.member_id];
  heartbeat.member = &member;
  const bool has_member_changed = member.metadata != heartbeat.metadata;
  if (has_member_changed) {
    member.metadata = std::move(heartbeat.metadata);
    add_record(heartbeat.records, request.group_id, request.member_id, member.metadata);
  }
  if (heartbeat.is_new_topology)
    add_record(heartbeat.records, request.group_id, topology_value(*request.topology));
  if (member.metadata.topology_epoch < group.topology->epoch()) {
    add_status(heartbeat.response, StatusCode::kStaleTopology,
               "The member's topology epoch " + std::to_string(member.metadata.topology_epoch) +
                   " is behind the group's topology epoch " +
                   std::to_string(group.topology->epoch()) + ".");
  }

  wire::StreamsGroupMetadataValue metadata;
  metadata.epoch = group.metadata.epoch;
  metadata.metadata_hash = group.transient.metadata_hash;
  metadata.validated_topology_epoch =
      group.transient.layout->is_ready() ? group.topology->epoch() : kNotValidated;
  metadata.last_assignment_configs->push_back(
      {"num.standby.replicas",
       std::to_string(parts_.metadata.config_of(request.group_id).streams_num_standby_replicas)});
  if (!has_member_changed && !heartbeat.is_new_topology && metadata == group.metadata) return;
  ++metadata.epoch;
  group.metadata = std::move(metadata);
  add_record(heartbeat.records, request.group_id, group.metadata);
}

void StreamsProtocol::update_target(Heartbeat& heartbeat) {
  StreamsGroup& group = *heartbeat.group;
  // During the initial delay the group's epoch is always ahead.
  if (group.target.assignment_epoch >= group.metadata.epoch) return;
  if (is_in_initial_delay(group)) {
    add_status(heartbeat.response, StatusCode::kAssignmentDelayed,
               "Assignment delayed due to the configured initial rebalance delay.");
  } else if (!is_assignment_due(group)) {
    add_status(heartbeat.response, StatusCode::kAssignmentDelayed,
               "Assignment delayed due to the configured assignment interval.");
  } else {
    assign(group, heartbeat.records);
  }
}

void StreamsProtocol::reconcile_member(Heartbeat& heartbeat) {
  const HeartbeatRequest& request = heartbeat.request;
  StreamsGroup& group = *heartbeat.group;
  StreamsMember& member = *heartbeat.member;
  const int32_t target_epoch = group.target.assignment_epoch;
  const Tasks owned = request.active_tasks ? owned_tasks(request, *group.topology) : Tasks();
  // The response with its tasks may have been lost.  Apache Kafka does not send them again, and then
  // nobody runs them.
  bool has_other_tasks = request.active_tasks && !(contains_all(owned, member.current.tasks) &&
                                                   contains_all(member.current.tasks, owned));
  if (!member.current.is_reconciled_to(target_epoch) && member.current.epoch <= target_epoch) {
    const auto keep_released = [&](Tasks& wanted) {
      for (const auto& [id, other] : group.members) {
        const bool is_same_process = other.metadata.process_id == member.metadata.process_id;
        remove_held(wanted, other.current.tasks, is_same_process);
        remove_held(wanted, other.current.revoking, is_same_process);
      }
    };
    CurrentAssignment next = reconcile(member.current, target_epoch, member.target,
                                       request.active_tasks ? &owned : nullptr, keep_released);
    if (next != member.current) {
      has_other_tasks = has_other_tasks || next.tasks != member.current.tasks;
      member.current = std::move(next);
      add_current_record(heartbeat.records, group, request.member_id, member.current);
      if (member.current.state == MemberState::kUnrevokedTasks) {
        start_rebalance_timeout(group, request.member_id, member.current.epoch,
                                std::max(member.metadata.rebalance_timeout_ms, 0));
      } else {
        cancel_rebalance_timeout(group, request.member_id);
      }
    }
  }
  if (!heartbeat.is_join() && !has_other_tasks) return;
  HeartbeatResponse& response = heartbeat.response;
  write_task_ids(*group.topology, member.current.tasks, response.active_tasks.emplace(),
                 response.standby_tasks.emplace(), response.warmup_tasks.emplace());
  if (member.metadata.user_endpoint) ++group.transient.endpoint_epoch;
}

}  // namespace cluster::groups::streams

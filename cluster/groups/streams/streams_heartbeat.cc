// StreamsGroupHeartbeat at the group's coordinator.

#include <algorithm>
#include <cstddef>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "cluster/groups/streams/endpoints.h"
#include "cluster/groups/streams/streams_protocol.h"
#include "cluster/groups/streams/streams_records.h"
#include "cluster/groups/streams/task_ids.h"
#include "wire/base/clock.h"
#include "wire/base/log.h"
#include "wire/base/text.h"

namespace cluster::groups::streams {
namespace {

using wire::ErrorCode;
using MemberValue = wire::StreamsGroupMemberMetadataValue;

constexpr int32_t kNotValidated = -1;

wire::Error not_a_streams_group(const std::string& group_id) {
  return {ErrorCode::kGroupIdNotFound, "Group " + group_id + " is not a streams group."};
}

void add_status(HeartbeatResponse& response, StatusCode code, std::string detail) {
  response.status->push_back({static_cast<int8_t>(code), std::move(detail)});
}

// `required` is separated by ",".
void add_missing_tags(const std::string& required, const MemberValue& metadata,
                      HeartbeatResponse& response) {
  if (required.empty()) return;
  std::vector<std::string> missing = wire::split(required, ',');
  for (const auto& tag : metadata.client_tags) std::erase(missing, tag.key);
  if (missing.empty()) return;
  add_status(response, StatusCode::kMissingClientTags,
             "Missing required client tags for rack-aware standby assignment: [" +
                 wire::join(missing, ", ") +
                 "]. Configure them via 'client.tag.<tagKey>' in your Streams config.");
}

// A static member may come back from another host without a rebalance.
bool affects_assignment(const MemberValue& before, const MemberValue& after) {
  return before.topology_epoch != after.topology_epoch || before.rack_id != after.rack_id ||
         before.client_tags != after.client_tags || before.process_id != after.process_id;
}

// A later release may leave a stable member with warm-up tasks in place of its target.
bool has_stopped_short(const StreamsGroup& group, const StreamsMember& member) {
  return member.current.is_reconciled_to(group.metadata.epoch) &&
         !are_same_tasks(member.current.tasks, member.target) && group.state_name() == "Stable";
}

}  // namespace

struct StreamsProtocol::Heartbeat {
  Heartbeat(const HeartbeatRequest& its_request, const RequestIdentity& its_identity)
      : request(its_request), identity(its_identity) {}

  bool is_join() const { return request.member_epoch == kJoinEpoch; }
  bool is_leave() const { return request.member_epoch < kJoinEpoch; }

  const HeartbeatRequest& request;
  const RequestIdentity& identity;
  StreamsGroup* group = nullptr;
  std::unique_ptr<Group> new_group;  // owns `group` until it is in the table
  bool is_new_id = false;            // no group of any type had it
  bool is_new_topology = false;
  // Of the member that has the request's instance id. Valid until the members change.
  const std::string* instance_owner = nullptr;
  // The member's, after this heartbeat. The offsets count only if the request has them.
  MemberValue metadata;
  TaskOffsets task_offsets;
  TaskOffsets task_end_offsets;
  bool has_endpoint_news = false;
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
    StreamsGroup& group = *heartbeat.group;
    if (request.instance_id)
      heartbeat.instance_owner = group.owner_of(*request.instance_id, request.member_id);
    // Also from a member that has been fenced.
    if (heartbeat.is_leave() && request.shutdown_application && !group.is_empty() &&
        !group.transient.shutdown_member)
      group.transient.shutdown_member = request.member_id;
    done = check_sender(request, group, heartbeat.instance_owner);
  }
  if (done && heartbeat.is_leave()) {
    on_leave(*heartbeat.group, request, heartbeat.records);
    heartbeat.response.member_epoch = request.member_epoch;
  } else if (done) {
    done = join_or_stay(heartbeat, on_missing_topics);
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
    log_refusal(request, done.error().detail);
  } else if (!done.error().detail.empty()) {
    refusal.error_message = done.error().detail;
  }
  parts_.outbox.send(std::move(reply), std::move(refusal));
}

// A client may repeat its request without end.
void StreamsProtocol::log_refusal(const HeartbeatRequest& request, const std::string& reason) {
  constexpr wire::DurationMs kQuietMs = 60'000;
  const wire::TimestampMs now_ms = parts_.clock.monotonic_ms();
  if (now_ms < next_refusal_log_ms_) {
    ++unlogged_refusals_;
    return;
  }
  next_refusal_log_ms_ = now_ms + kQuietMs;
  const uint64_t unlogged = std::exchange(unlogged_refusals_, 0);
  wire::log::warn(
      "streams group {}: a heartbeat of member {} is refused: {}{}",
      wire::log::printable(request.group_id), wire::log::printable(request.member_id), reason,
      unlogged == 0 ? "" : " (" + std::to_string(unlogged) + " refusals were not logged)");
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
    return wire::Error{parts_.options.missing_group_error,
                       (heartbeat.is_leave() ? "Group " : "Streams group ") + id + " not found."};
  }
  heartbeat.is_new_id = found == nullptr;
  heartbeat.group = new StreamsGroup(id);
  heartbeat.new_group.reset(heartbeat.group);
  return {};
}

wire::Status StreamsProtocol::join_or_stay(Heartbeat& heartbeat,
                                           OnMissingTopics on_missing_topics) {
  const HeartbeatRequest& request = heartbeat.request;
  StreamsGroup& group = *heartbeat.group;
  const StreamsMember* known = group.find_member(
      heartbeat.instance_owner != nullptr ? *heartbeat.instance_owner : request.member_id);
  heartbeat.metadata = known != nullptr ? known->metadata : StreamsMember().metadata;
  heartbeat.metadata.client_id = heartbeat.identity.client_id;
  heartbeat.metadata.client_host = heartbeat.identity.client_host;
  if (auto updated = update_metadata(request, heartbeat.metadata); !updated) return updated;
  if (auto prepared = prepare_topology(heartbeat); !prepared) {
    if (heartbeat.is_new_topology) {
      group.topology.reset();
      group.transient.layout.reset();
      group.transient.topics_version = 0;
    }
    return prepared;
  }
  StreamsGroup::Transient& transient = group.transient;
  const bool is_new_group = heartbeat.new_group != nullptr;
  if (is_new_group) parts_.groups.put(std::move(heartbeat.new_group), heartbeat.records);

  update_group(heartbeat, update_member(heartbeat));
  update_target(heartbeat);
  reconcile_member(heartbeat);
  const GroupConfig& config = parts_.metadata.config_of(request.group_id);
  start_session(group, request.member_id, config.streams.session_timeout_ms);

  HeartbeatResponse& response = heartbeat.response;
  response.member_epoch = heartbeat.member->current.epoch;
  response.heartbeat_interval_ms = config.streams.heartbeat_interval_ms;
  response.task_offset_interval_ms = config.streams_task_offset_interval_ms;
  response.acceptable_recovery_lag = config.streams_acceptable_recovery_lag;
  if (heartbeat.has_endpoint_news) ++transient.endpoint_epoch;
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
  if (heartbeat.identity.api_version >= 1)
    add_missing_tags(config.streams_rack_aware_assignment_tags, heartbeat.member->metadata,
                     response);
  // Apache Kafka makes a new group of its records, which responses show until the next heartbeat.
  if (is_new_group) {
    const uint64_t job = transient.assignment_job;
    transient = {};
    transient.assignment_job = job;
    heartbeat.member->task_offsets.clear();
    heartbeat.member->task_end_offsets.clear();
  }
  return {};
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
  if (auto refreshed = refresh_layout(group); !refreshed) return refreshed;
  if (const Layout& layout = *group.transient.layout; layout.is_ready()) {
    if (auto checked = check_owned_tasks(request, *group.topology, layout.task_counts); !checked)
      return checked;
  }
  if (request.task_offsets) heartbeat.task_offsets = *request.task_offsets;
  if (request.task_end_offsets) heartbeat.task_end_offsets = *request.task_end_offsets;
  if (auto sorted = sort_task_offsets(heartbeat.task_offsets); !sorted) return sorted;
  return sort_task_offsets(heartbeat.task_end_offsets);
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

bool StreamsProtocol::update_member(Heartbeat& heartbeat) {
  const HeartbeatRequest& request = heartbeat.request;
  StreamsGroup& group = *heartbeat.group;
  if (group.is_empty()) start_initial_delay(group);
  bool needs_assignment = false;
  if (heartbeat.is_join() && heartbeat.instance_owner != nullptr) {
    const std::string old_id = *std::exchange(heartbeat.instance_owner, nullptr);
    // If another member has had the new id, its tasks need an owner. Apache Kafka forgets them.
    const StreamsMember* other =
        old_id == request.member_id ? nullptr : group.find_member(request.member_id);
    needs_assignment = other != nullptr && !other->target.empty();
    replace_member(group, old_id, request.member_id, heartbeat.records);
  }
  StreamsMember& member = group.members[request.member_id];
  heartbeat.member = &member;
  if (request.task_offsets) member.task_offsets = std::move(heartbeat.task_offsets);
  if (request.task_end_offsets) member.task_end_offsets = std::move(heartbeat.task_end_offsets);
  if (member.metadata == heartbeat.metadata) return needs_assignment;
  if (!request.instance_id || affects_assignment(member.metadata, heartbeat.metadata))
    needs_assignment = true;
  heartbeat.has_endpoint_news = member.metadata.user_endpoint != heartbeat.metadata.user_endpoint;
  member.metadata = std::move(heartbeat.metadata);
  add_record(heartbeat.records, request.group_id, request.member_id, member.metadata);
  return needs_assignment;
}

// Writes what has changed, and raises the group's epoch if anything has.
void StreamsProtocol::update_group(Heartbeat& heartbeat, bool needs_assignment) {
  const HeartbeatRequest& request = heartbeat.request;
  StreamsGroup& group = *heartbeat.group;
  const StreamsMember& member = *heartbeat.member;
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
  const GroupConfig& config = parts_.metadata.config_of(request.group_id);
  metadata.last_assignment_configs->push_back(
      {"num.standby.replicas", std::to_string(config.streams_num_standby_replicas)});
  if (const std::string& tags = config.streams_rack_aware_assignment_tags; !tags.empty())
    metadata.last_assignment_configs->push_back({"rack.aware.assignment.tags", tags});
  // They tell what the plugin of an Apache Kafka broker has stored, to which the group may return.
  metadata.stored_description_topology_epoch = group.metadata.stored_description_topology_epoch;
  metadata.failed_description_topology_epoch = group.metadata.failed_description_topology_epoch;
  if (!needs_assignment && !heartbeat.is_new_topology && metadata == group.metadata &&
      !has_stopped_short(group, member))
    return;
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
  bool has_other_tasks = request.active_tasks && !are_same_tasks(owned, member.current.tasks);
  if (!member.current.is_reconciled_to(target_epoch) && member.current.epoch <= target_epoch) {
    const auto keep_released = [&](Tasks& wanted) {
      for (const auto& [id, other] : group.members) {
        const bool is_same_process = other.metadata.process_id == member.metadata.process_id;
        if (&other != &member) remove_held(wanted, other.current.tasks, is_same_process);
        remove_held(wanted, other.current.revoking, is_same_process);
      }
    };
    CurrentAssignment next = reconcile(member.current, target_epoch, member.target,
                                       request.active_tasks ? &owned : nullptr, keep_released);
    if (next != member.current) {
      if (next.tasks != member.current.tasks) {
        has_other_tasks = true;
        if (member.metadata.user_endpoint) heartbeat.has_endpoint_news = true;
      }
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
}

}  // namespace cluster::groups::streams

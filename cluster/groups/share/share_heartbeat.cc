// ShareProtocol: members, epochs and assignments.

#include <algorithm>
#include <utility>

#include <fmt/core.h>

#include "cluster/groups/assignment/assignors.h"
#include "cluster/groups/member_status.h"
#include "cluster/groups/share/share_protocol.h"
#include "wire/base/log.h"

namespace cluster::groups::share {

using wire::ErrorCode;

namespace {

// A member that has missed a response still has its previous epoch.
wire::Error check_epoch(const ShareMember& member, int32_t epoch) {
  if (epoch <= kJoinEpoch || epoch == member.epoch) return {ErrorCode::kNone, {}};
  const bool is_greater = epoch > member.epoch;
  if (!is_greater && epoch == member.previous_epoch) return {ErrorCode::kNone, {}};
  const std::string previous =
      is_greater ? ""
                 : fmt::format(", and it does not match the previous member epoch ({})",
                               member.previous_epoch);
  return {ErrorCode::kFencedMemberEpoch,
          fmt::format("The share group member has a {} member epoch ({}) than the one known by the "
                      "group coordinator ({}){}. The member must abandon all its partitions and "
                      "rejoin.",
                      is_greater ? "greater" : "smaller", epoch, member.epoch, previous)};
}

// True if the subscription has changed.
bool update_metadata(ShareMember& member, wire::ShareGroupHeartbeatRequest& request,
                     const RequestIdentity& identity, Records& records) {
  wire::ShareGroupMemberMetadataValue& metadata = member.metadata;
  bool has_new_subscription = false;
  if (request.subscribed_topic_names) {
    std::vector<std::string>& names = *request.subscribed_topic_names;
    std::sort(names.begin(), names.end());
    names.erase(std::unique(names.begin(), names.end()), names.end());
    has_new_subscription = names != metadata.subscribed_topic_names;
    metadata.subscribed_topic_names.swap(names);
  }
  if (!has_new_subscription && (!request.rack_id || request.rack_id == metadata.rack_id) &&
      identity.client_id == metadata.client_id && identity.client_host == metadata.client_host) {
    return false;
  }
  if (request.rack_id) metadata.rack_id = request.rack_id;
  metadata.client_id = identity.client_id;
  metadata.client_host = identity.client_host;
  add_record(records, request.group_id, request.member_id, metadata);
  return has_new_subscription;
}

void describe_members(const ShareGroup& group, const metadata::MetadataImage& image,
                      wire::ShareGroupDescribeResponse::DescribedGroup& described) {
  for (const auto& [id, member] : group.members) {
    auto& entry = described.members.emplace_back();
    entry.member_id = id;
    entry.rack_id = member.metadata.rack_id;
    entry.member_epoch = member.epoch;
    entry.client_id = member.metadata.client_id;
    entry.client_host = member.metadata.client_host;
    entry.subscribed_topic_names = member.metadata.subscribed_topic_names;
    for (const wire::Uuid& topic_id : member.assigned.topic_ids()) {
      const metadata::TopicPtr topic = image.topic(topic_id);
      if (topic == nullptr) continue;
      entry.assignment.topic_partitions.push_back(
          {topic_id, topic->name, member.assigned.partitions_of(topic_id)});
    }
  }
}

}  // namespace

std::unique_ptr<Group> ShareProtocol::restore(const GroupRows& rows) const {
  return std::make_unique<ShareGroup>(rows);
}

void ShareProtocol::on_restored(Group& group) {
  for (const auto& [id, member] : group_as<ShareGroup>(&group)->members)
    start_session(group, id, member_config(group.group_id()).session_timeout_ms);
}

ShareGroup* ShareProtocol::find(const std::string& group_id, wire::Error& error) {
  Group* const found = parts_.groups.find(group_id);
  ShareGroup* const group = group_as<ShareGroup>(found);
  error = {parts_.runtime.availability(), {}};
  if (error.code != ErrorCode::kNone) {
    error.detail = wire::error_message(error.code);
    return nullptr;
  }
  if (found != nullptr && group == nullptr)
    error = {ErrorCode::kGroupIdNotFound, "Group " + group_id + " is not a share group."};
  return group;
}

wire::Error ShareProtocol::check_heartbeat(const wire::ShareGroupHeartbeatRequest& request,
                                           const ShareGroup* group) const {
  const bool joins = request.member_epoch == kJoinEpoch;
  const bool leaves = request.member_epoch == kLeaveEpoch;
  if (group == nullptr) {
    if (joins) return {ErrorCode::kNone, {}};
    return {parts_.options.missing_group_error,
            (leaves ? "Group " : "Share group ") + request.group_id + " not found."};
  }
  const auto member = group->members.find(request.member_id);
  if (member != group->members.end()) return check_epoch(member->second, request.member_epoch);
  const int32_t max_size = parts_.options.share.max_size;
  if (!leaves && std::ssize(group->members) >= max_size) {
    return {
        ErrorCode::kGroupMaxSizeReached,
        fmt::format("The share group has reached its maximum capacity of {} members.", max_size)};
  }
  if (joins) return {ErrorCode::kNone, {}};
  return {ErrorCode::kUnknownMemberId,
          "Member " + request.member_id + " is not a member of group " + request.group_id + "."};
}

void ShareProtocol::share_heartbeat(wire::ShareGroupHeartbeatRequest request,
                                    const RequestIdentity& identity,
                                    wire::Reply<wire::ShareGroupHeartbeatResponse> reply) {
  const coordinator::Outbox::Turn turn(parts_.outbox);
  const std::string& group_id = request.group_id;
  wire::Error error;
  ShareGroup* group = find(group_id, error);
  if (error.code == ErrorCode::kNone) error = check_heartbeat(request, group);
  if (error.code != ErrorCode::kNone) return refuse(error, std::move(reply));

  Records records;
  wire::ShareGroupHeartbeatResponse response;
  response.member_id = request.member_id;
  if (request.member_epoch == kLeaveEpoch) {
    remove_member(*group, request.member_id, records);
    response.member_epoch = kLeaveEpoch;
    respond(group_id, std::move(records), std::move(response), std::move(reply));
    return;
  }
  if (group == nullptr)
    group =
        group_as<ShareGroup>(&parts_.groups.put(std::make_unique<ShareGroup>(group_id), records));
  ShareMember& member = group->members[request.member_id];
  const bool has_new_subscription = update_metadata(member, request, identity, records);
  const int32_t group_epoch = group->epoch;
  PartitionSet uninitialized = refresh(*group, has_new_subscription, records);
  const bool has_changed =
      (group->epoch != group_epoch || member.epoch != group->assignment_epoch) &&
      group->reconcile(request.member_id, parts_.metadata.image(), records);
  if (!uninitialized.empty()) {
    group->state.begin_initializing(uninitialized);
    group->store_state(parts_.metadata.image(), records);
  }

  const MemberConfig& config = member_config(group_id);
  start_session(*group, request.member_id, config.session_timeout_ms);
  response.member_epoch = member.epoch;
  response.heartbeat_interval_ms = config.heartbeat_interval_ms;
  // A member sends its subscription when it joins, and after it has missed a response.
  if (has_changed || request.subscribed_topic_names) {
    response.assignment = wire::ShareGroupHeartbeatResponse::Assignment();
    member.assigned.append_to(response.assignment->topic_partitions);
  }
  if (respond(group_id, std::move(records), std::move(response), std::move(reply)) &&
      !uninitialized.empty()) {
    initialize(*group, std::move(uninitialized));
  }
}

PartitionSet ShareProtocol::refresh(ShareGroup& group, bool has_new_subscription,
                                    Records& records) {
  const ClusterMetadata& metadata = parts_.metadata;
  if (!has_new_subscription && group.settled_version == metadata.topics_version()) return {};
  const std::vector<std::string_view> names = group.subscribed_topics();
  std::vector<wire::Uuid> topic_ids;
  for (const std::string_view name : names) {
    if (const metadata::TopicPtr topic = metadata.image().topic(name))
      topic_ids.push_back(topic->id);
  }
  const PartitionSet subscribed = partitions_of(topic_ids);
  PartitionSet uninitialized = subscribed - group.state.initialized;
  const bool is_complete = uninitialized.empty();
  for (const auto& call : group.calls) {
    if (call->operation == share_state::Operation::kInitialize)
      uninitialized = uninitialized - call->partitions;
  }

  const int64_t hash = metadata.metadata_hash(names);
  const bool has_unassigned = group.assignment_epoch >= group.epoch &&
                              !group.assigns_all(subscribed & group.state.initialized);
  // The group epoch is the state epoch.  An earlier attempt to initialize may still be on its way,
  // and must not reset the state later.
  const bool is_retry = uninitialized.intersects(group.state.initializing);
  if (has_new_subscription || hash != group.metadata_hash || has_unassigned || is_retry)
    group.bump_epoch(hash, records);

  const wire::TimestampMs now = parts_.clock.wall_ms();
  const wire::DurationMs age_ms = now - group.assignment_timestamp;
  const bool is_due = group.assignment_timestamp == 0 || age_ms < 0 ||
                      age_ms >= member_config(group.group_id()).assignment_interval_ms;
  if (group.assignment_epoch < group.epoch && is_due) group.assign(metadata.image(), now, records);
  const bool is_settled = is_complete && group.assignment_epoch >= group.epoch;
  group.settled_version = is_settled ? metadata.topics_version() : 0;
  return uninitialized;
}

void ShareProtocol::remove_member(ShareGroup& group, const std::string& member_id,
                                  Records& records) {
  cancel_timers(group, member_id);
  group.remove_member(member_id, records);
  group.bump_epoch(parts_.metadata.metadata_hash(group.subscribed_topics()), records);
  // Without a timestamp, the next member does not wait for the assignment interval.
  if (group.members.empty()) group.assign(parts_.metadata.image(), 0, records);
}

void ShareProtocol::on_session_timeout(Group& group, const std::string& member_id) {
  ShareGroup& share_group = *group_as<ShareGroup>(&group);
  if (!share_group.members.contains(member_id)) return;
  const std::string group_id = group.group_id();
  wire::log::info("share group {}: the session of member {} has expired", group_id, member_id);
  Records records;
  remove_member(share_group, member_id, records);
  write(group_id, std::move(records));
}

wire::ShareGroupDescribeResponse::DescribedGroup ShareProtocol::describe(
    const std::string& group_id) {
  wire::ShareGroupDescribeResponse::DescribedGroup described;
  bool is_share_group = false;
  const bool exists = parts_.groups.view(group_id, [&](const Group& any) {
    const ShareGroup* const group = group_as<ShareGroup>(&any);
    if (group == nullptr) return;
    is_share_group = true;
    described.group_state = group->state_name();
    described.group_epoch = group->epoch;
    described.assignment_epoch = group->assignment_epoch;
    described.assignor_name = kSimpleAssignor;
    describe_members(*group, parts_.metadata.image(), described);
  });
  if (const ErrorCode error = parts_.runtime.read_availability(); error != ErrorCode::kNone) {
    described = {};
    described.error_code = error;
    described.error_message = std::string(wire::error_message(error));
  } else if (!is_share_group) {
    described.error_code = ErrorCode::kGroupIdNotFound;
    described.error_message =
        "Group " + group_id + (exists ? " is not a share group." : " not found.");
  }
  described.group_id = group_id;
  return described;
}

std::vector<MemberStatus> ShareProtocol::member_statuses(const Group& group) const {
  std::vector<MemberStatus> statuses;
  for (const auto& [id, member] : static_cast<const ShareGroup&>(group).members) {
    MemberStatus& status = statuses.emplace_back(status_of(group, id));
    status.client_id = member.metadata.client_id;
    status.client_host = member.metadata.client_host;
  }
  return statuses;
}

}  // namespace cluster::groups::share

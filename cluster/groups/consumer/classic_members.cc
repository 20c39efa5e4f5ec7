// JoinGroup, SyncGroup, Heartbeat and LeaveGroup of classic members in a consumer group (KIP-848).
//
// The coordinator assigns, so no member is the leader and no request waits for other members. A
// member's generation is its member epoch. A join reports its partitions and reconciles it, a sync
// gets the result, and a heartbeat asks it to join again when it can take the next step.

#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "cluster/coordinator/keyed_timers.h"
#include "cluster/groups/classic/classic_group.h"
#include "cluster/groups/consumer/consumer_protocol.h"
#include "cluster/groups/consumer/embedded_protocol.h"
#include "wire/api/heartbeat.h"
#include "wire/api/join_group.h"
#include "wire/api/leave_group.h"
#include "wire/api/sync_group.h"

namespace cluster::groups::consumer {
namespace {

using wire::ErrorCode;

// `step` is "join" or "sync". The length keeps the name unambiguous whatever the ids contain.
std::string deadline_name(std::string_view step, const std::string& group_id,
                          const std::string& member_id) {
  return "classic " + std::string(step) + std::to_string(group_id.size()) + ' ' + group_id +
         member_id;
}

bool all_members_are_classic(const ConsumerGroup& group) {
  for (const auto& [id, member] : group.members()) {
    if (!member.is_classic()) return false;
  }
  return true;
}

// The classic members need a protocol in common, for the group may be downgraded.
bool all_classic_members_offer(const ConsumerGroup& group, const std::string& protocol) {
  for (const auto& [id, member] : group.members()) {
    if (!member.is_classic()) continue;
    bool offers = false;
    for (const auto& each : member.metadata->classic_member_metadata->supported_protocols) {
      offers |= each.name == protocol;
    }
    if (!offers) return false;
  }
  return true;
}

bool fits_protocols(const ConsumerGroup& group, const wire::JoinGroupRequest& request) {
  if (request.protocol_type != kConsumerProtocolType) return false;
  for (const auto& protocol : request.protocols) {
    if (all_classic_members_offer(group, protocol.name)) return true;
  }
  return false;
}

// Null if there is none.
const Member* named_member(const ConsumerGroup& group, const std::string& member_id,
                           const std::optional<std::string>& instance_id) {
  return instance_id ? group.static_member(*instance_id) : group.member(member_id);
}

ErrorCode check_member_id(const Member* member, const std::string& member_id) {
  if (member == nullptr) return ErrorCode::kUnknownMemberId;
  return member->id == member_id ? ErrorCode::kNone : ErrorCode::kFencedInstanceId;
}

ErrorCode check_generation(const Member* member, const std::string& member_id, int32_t generation) {
  const ErrorCode error = check_member_id(member, member_id);
  if (error != ErrorCode::kNone) return error;
  if (!member->is_classic()) return ErrorCode::kUnknownMemberId;
  return generation == member->current.epoch ? ErrorCode::kNone : ErrorCode::kIllegalGeneration;
}

bool must_rejoin(const ConsumerGroup& group, const Member& member) {
  const CurrentAssignment& current = member.current;
  if (current.epoch < group.assignment_epoch) return true;
  if (current.state != MemberState::kUnreleasedPartitions) {
    return current.state == MemberState::kUnrevokedPartitions;
  }
  // It joins once, when it can get all that it waits for.
  for (const TopicIdPartition& missing : member.target - current.assigned.partitions) {
    if (group.is_held(missing)) return false;
  }
  return true;
}

template <typename Response>
Response failed_with(ErrorCode error) {
  Response response;
  response.error_code = error;
  return response;
}

}  // namespace

ErrorCode ConsumerProtocol::check_join(const ConsumerGroup& group,
                                       const wire::JoinGroupRequest& request) const {
  if (!parts_.options.consumer_upgrade_enabled && !parts_.options.consumer_downgrade_enabled) {
    return ErrorCode::kInconsistentGroupProtocol;
  }
  if (is_full(group, request.member_id, request.group_instance_id)) {
    return ErrorCode::kGroupMaxSizeReached;
  }
  if (!fits_protocols(group, request)) return ErrorCode::kInconsistentGroupProtocol;
  // A dynamic member may join with any id: the group does not remember the ids that it gives out.
  if (!request.group_instance_id || request.member_id.empty()) return ErrorCode::kNone;
  return check_member_id(group.static_member(*request.group_instance_id), request.member_id);
}

void ConsumerProtocol::join(Group& joined, const wire::JoinGroupRequest& request,
                            const RequestIdentity& identity,
                            wire::Reply<wire::JoinGroupResponse> reply) {
  auto& group = static_cast<ConsumerGroup&>(joined);
  wire::JoinGroupResponse response;
  wire::ConsumerProtocolSubscription subscription;
  response.error_code = check_join(group, request);
  if (response.error_code != ErrorCode::kNone) {
    return parts_.outbox.send(std::move(reply), std::move(response));
  }
  const bool needs_id = request.member_id.empty();
  response.member_id = needs_id ? wire::Uuid::random(parts_.random).to_string() : request.member_id;
  if (needs_id && !request.group_instance_id && identity.api_version >= kKnownMemberIdVersion) {
    response.error_code = ErrorCode::kMemberIdRequired;
  } else if (!decode_embedded(request.protocols.front().metadata, subscription)) {
    response = failed_with<wire::JoinGroupResponse>(ErrorCode::kInconsistentGroupProtocol);
  }
  if (response.error_code != ErrorCode::kNone) {
    return parts_.outbox.send(std::move(reply), std::move(response));
  }

  Records records;
  const Member* old = named_member(group, response.member_id, request.group_instance_id);
  const bool replaces_consumer = request.group_instance_id && old != nullptr && !old->is_classic();
  const Member& member = old != nullptr && needs_id
                             ? replace_static_member(group, *old, response.member_id, records)
                             : group.add_member(response.member_id);
  MemberMetadata metadata = *member.metadata;
  if (request.group_instance_id) metadata.instance_id = request.group_instance_id;
  if (request.rebalance_timeout_ms != -1) {
    metadata.rebalance_timeout_ms = request.rebalance_timeout_ms;
  }
  metadata.client_id = identity.client_id;
  metadata.client_host = identity.client_host;
  set_classic_subscription(metadata, subscription, own_protocols(request),
                           request.session_timeout_ms);
  const bool has_new_subscription =
      update_member(group, member, std::move(metadata), records) != SubscriptionChange::kNone;
  update_epoch(group, has_new_subscription, records);

  const bool downgrades = replaces_consumer && downgraded(group, {}) != nullptr;
  if (!downgrades) update_target(group, records);
  const PartitionSet owned = owned_partitions(subscription, parts_.metadata.image());
  if (!downgrades || group.assignment_epoch >= group.epoch) {
    reconcile(group, member, &owned, has_new_subscription, records);
  }
  keep_alive(group, member);
  cancel_classic_deadlines(group, member.id);

  response.generation_id = member.current.epoch;
  response.protocol_type = kConsumerProtocolType;
  response.protocol_name = request.protocols.front().name;
  // A classic group moves partitions only in a rebalance, so it needs one unless all have arrived.
  if (downgrades) downgrade(group, downgraded(group, {}), !group.is_stable(), records);
  write(request.group_id, std::move(records),
        [this, group_id = request.group_id, timeout_ms = request.rebalance_timeout_ms,
         response = std::move(response), reply = std::move(reply)](ErrorCode error) mutable {
          if (error != ErrorCode::kNone) {
            response = failed_with<wire::JoinGroupResponse>(error);
          } else if (group_in_use(group_id) != nullptr) {
            start_deadline("sync", group_id, response.member_id, timeout_ms);
          }
          parts_.outbox.send(std::move(reply), std::move(response));
        });
}

void ConsumerProtocol::sync(Group& synced, const wire::SyncGroupRequest& request,
                            wire::Reply<wire::SyncGroupResponse> reply) {
  auto& group = static_cast<ConsumerGroup&>(synced);
  const auto fail = [&](ErrorCode error) {
    parts_.outbox.send(std::move(reply), failed_with<wire::SyncGroupResponse>(error));
  };
  const Member* member = named_member(group, request.member_id, request.group_instance_id);
  const ErrorCode refusal = check_generation(member, request.member_id, request.generation_id);
  if (refusal != ErrorCode::kNone) return fail(refusal);
  const auto& protocol = member->metadata->classic_member_metadata->supported_protocols.front();
  if ((request.protocol_type && *request.protocol_type != kConsumerProtocolType) ||
      (request.protocol_name && *request.protocol_name != protocol.name)) {
    return fail(ErrorCode::kInconsistentGroupProtocol);
  }
  // A member that must revoke partitions learns which from this response, at its old epoch.
  if (member->current.epoch < group.assignment_epoch &&
      member->current.state != MemberState::kUnrevokedPartitions) {
    expect_join(group, *member);
    return fail(ErrorCode::kRebalanceInProgress);
  }
  std::optional<wire::Bytes> assignment = encode_assignment(
      member->current.assigned.partitions, protocol.metadata, parts_.metadata.image());
  if (!assignment) return fail(ErrorCode::kUnknownServerError);
  parts_.timers.cancel(deadline_name("sync", group.group_id(), member->id));
  keep_alive(group, *member);

  wire::SyncGroupResponse response;
  response.protocol_type = request.protocol_type;
  response.protocol_name = request.protocol_name;
  response.assignment = std::move(*assignment);
  // The records of the assignment may not be committed yet.
  write(request.group_id, {},
        [this, response = std::move(response), reply = std::move(reply)](ErrorCode error) mutable {
          if (error != ErrorCode::kNone) response = failed_with<wire::SyncGroupResponse>(error);
          parts_.outbox.send(std::move(reply), std::move(response));
        });
}

ErrorCode ConsumerProtocol::heartbeat(Group& found, const wire::HeartbeatRequest& request) {
  auto& group = static_cast<ConsumerGroup&>(found);
  const Member* member = named_member(group, request.member_id, request.group_instance_id);
  const ErrorCode error = check_generation(member, request.member_id, request.generation_id);
  if (error != ErrorCode::kNone) return error;
  keep_alive(group, *member);

  // A group that may not be downgraded can have only classic members. Then no ConsumerGroupHeartbeat
  // computes the next target, and the partitions of a member that has left would stay unassigned.
  Records records;
  const bool is_behind = group.assignment_epoch < group.epoch ||
                         group.topics_version != parts_.metadata.topics_version();
  if (is_behind && all_members_are_classic(group)) {
    update_epoch(group, false, records);
    update_target(group, records);
  }
  if (!records.empty() && !write(request.group_id, std::move(records))) {
    return ErrorCode::kCoordinatorNotAvailable;
  }
  if (!must_rejoin(group, *member)) return ErrorCode::kNone;
  expect_join(group, *member);
  return ErrorCode::kRebalanceInProgress;
}

// Admin clients remove members of both protocols with this request.
void ConsumerProtocol::leave(Group& left, const wire::LeaveGroupRequest& request,
                             wire::Reply<wire::LeaveGroupResponse> reply) {
  auto& group = static_cast<ConsumerGroup&>(left);
  wire::LeaveGroupResponse response;
  std::vector<std::string> member_ids;
  for (const auto& identity : request.members) {
    const Member* member = named_member(group, identity.member_id, identity.group_instance_id);
    auto& result = response.members.emplace_back();
    result.member_id = identity.member_id;
    result.group_instance_id = identity.group_instance_id;
    // An instance id alone is enough (KIP-345).
    if (member == nullptr || !identity.member_id.empty()) {
      result.error_code = check_member_id(member, identity.member_id);
    }
    if (result.error_code == ErrorCode::kNone) member_ids.push_back(member->id);
  }
  std::sort(member_ids.begin(), member_ids.end());
  member_ids.erase(std::unique(member_ids.begin(), member_ids.end()), member_ids.end());
  fence(group, member_ids,
        [this, response = std::move(response), reply = std::move(reply)](ErrorCode error) mutable {
          if (error != ErrorCode::kNone) response = failed_with<wire::LeaveGroupResponse>(error);
          parts_.outbox.send(std::move(reply), std::move(response));
        });
}

// Heartbeats keep the session alive, so they must not move this deadline.
void ConsumerProtocol::expect_join(const ConsumerGroup& group, const Member& member) {
  if (parts_.timers.is_scheduled(deadline_name("join", group.group_id(), member.id))) return;
  start_deadline("join", group.group_id(), member.id, member.metadata->rebalance_timeout_ms);
}

void ConsumerProtocol::start_deadline(const char* step, const std::string& group_id,
                                      const std::string& member_id, int32_t timeout_ms) {
  after(deadline_name(step, group_id, member_id), timeout_ms, [this, step, group_id, member_id] {
    ConsumerGroup* group = group_in_use(group_id);
    const Member* member = group == nullptr ? nullptr : group->member(member_id);
    if (member == nullptr || !member->is_classic()) return;
    expel(*group, member_id, "it did not " + std::string(step) + " within its rebalance timeout");
  });
}

void ConsumerProtocol::cancel_classic_deadlines(const ConsumerGroup& group,
                                                const std::string& member_id) {
  parts_.timers.cancel(deadline_name("join", group.group_id(), member_id));
  parts_.timers.cancel(deadline_name("sync", group.group_id(), member_id));
}

}  // namespace cluster::groups::consumer

// Who sends a heartbeat, and how members leave or are replaced.
//
// A static member that leaves with the epoch -2 keeps its tasks until its session ends. The next
// member with its instance id takes its place without a rebalance.

#include <string>
#include <utility>

#include "cluster/groups/streams/streams_protocol.h"
#include "cluster/groups/streams/streams_records.h"
#include "wire/base/log.h"

namespace cluster::groups::streams {
namespace {

using wire::ErrorCode;

// The previous epoch is valid, too: the response with the current one may have been lost.
wire::Status check_member_epoch(const HeartbeatRequest& request, const StreamsGroup& group,
                                const CurrentAssignment& current) {
  if (!group.topology || !current.has_known_state()) {
    return wire::Error{ErrorCode::kFencedMemberEpoch,
                       "The streams group member is in a unknown state. The member must abandon "
                       "all its tasks and rejoin."};
  }
  const int32_t epoch = request.member_epoch;
  if (epoch == current.epoch) return {};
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

std::string static_sender(const HeartbeatRequest& request) {
  return "Static member " + request.member_id + " with instance id " + *request.instance_id;
}

}  // namespace

wire::Status StreamsProtocol::check_sender(const HeartbeatRequest& request,
                                           const StreamsGroup& group,
                                           const std::string* instance_owner) const {
  const StreamsMember* member = group.find_member(request.member_id);
  if (request.member_epoch == kJoinEpoch) {
    if (instance_owner != nullptr) {
      // With its own id it has not got the response to its join.
      if (*instance_owner == request.member_id ||
          group.find_member(*instance_owner)->current.epoch == kStaticLeaveEpoch)
        return {};
      return wire::Error{ErrorCode::kUnreleasedInstanceId,
                         static_sender(request) +
                             " cannot join the group because the instance id is owned by " +
                             *instance_owner + " member."};
    }
    const int32_t limit = parts_.options.streams.max_size;
    if (member != nullptr || std::ssize(group.members) < limit) return {};
    return wire::Error{ErrorCode::kGroupMaxSizeReached,
                       "The streams group has reached its maximum capacity of " +
                           std::to_string(limit) + " members."};
  }
  if (request.instance_id && instance_owner == nullptr) {
    return wire::Error{ErrorCode::kUnknownMemberId,
                       "Instance id " + *request.instance_id + " is unknown."};
  }
  if (instance_owner != nullptr && *instance_owner != request.member_id) {
    return wire::Error{ErrorCode::kFencedInstanceId,
                       static_sender(request) + " was fenced by member " + *instance_owner + "."};
  }
  if (member == nullptr) {
    return wire::Error{
        ErrorCode::kUnknownMemberId,
        "Member " + request.member_id + " is not a member of group " + request.group_id + "."};
  }
  if (request.member_epoch < kJoinEpoch) return {};
  return check_member_epoch(request, group, member->current);
}

void StreamsProtocol::on_leave(StreamsGroup& group, const HeartbeatRequest& request,
                               Records& records) {
  if (request.member_epoch == kLeaveEpoch || !group.topology)
    return remove_member(group, request.member_id, records);
  CurrentAssignment& current = group.members[request.member_id].current;
  current.epoch = kStaticLeaveEpoch;
  current.revoking.clear();
  // Its successor has these tasks from its first epoch on.
  for (Task& task : current.tasks) task.epoch = 0;
  add_current_record(records, group, request.member_id, current);
}

// The old timers stay, for the case that the log refuses the records.
void StreamsProtocol::replace_member(StreamsGroup& group, const std::string& old_id,
                                     const std::string& new_id, Records& records) {
  add_member_tombstones(records, group, old_id);
  const auto old = group.members.find(old_id);
  StreamsMember moved = std::move(old->second);
  group.members.erase(old);
  StreamsMember& member = group.members[new_id] = std::move(moved);
  member.current.epoch = member.current.previous_epoch = kJoinEpoch;
  member.has_target_record = true;
  member.task_offsets.clear();
  member.task_end_offsets.clear();
  add_record(records, group.group_id(), new_id, member.metadata);
  add_target_record(records, group, new_id, member.target);
  add_current_record(records, group, new_id, member.current);
  // A running assignment would give tasks to the old id.
  group.transient.assignment_job = 0;
}

void StreamsProtocol::remove_member(StreamsGroup& group, const std::string& member_id,
                                    Records& records) {
  add_member_tombstones(records, group, member_id);
  ++group.metadata.epoch;
  add_record(records, group.group_id(), group.metadata);
  cancel_timers(group, member_id);
  group.members.erase(member_id);
  if (!group.is_empty()) return;
  group.transient.shutdown_member.reset();
  // Nothing is left to assign. Without a timestamp, the next member need not wait for the interval.
  group.transient.assignment_job = 0;
  group.target = {group.metadata.epoch, 0};
  add_record(records, group.group_id(), group.target);
}

void StreamsProtocol::fence_member(StreamsGroup& group, const std::string& member_id,
                                   const char* timeout) {
  const std::string id = group.group_id();
  wire::log::info("streams group {}: member {} is removed after its {} timeout",
                  wire::log::printable(id), wire::log::printable(member_id), timeout);
  Records records;
  remove_member(group, member_id, records);
  write(id, std::move(records));
}

void StreamsProtocol::on_session_timeout(Group& group, const std::string& member_id) {
  auto& streams = static_cast<StreamsGroup&>(group);
  if (streams.find_member(member_id) != nullptr) fence_member(streams, member_id, "session");
}

void StreamsProtocol::on_rebalance_timeout(Group& group, const std::string& member_id,
                                           int32_t member_epoch) {
  auto& streams = static_cast<StreamsGroup&>(group);
  const StreamsMember* member = streams.find_member(member_id);
  if (member != nullptr && member->current.epoch == member_epoch &&
      member->current.state == MemberState::kUnrevokedTasks)
    fence_member(streams, member_id, "rebalance");
}

}  // namespace cluster::groups::streams

// What the fixtures of tests wait for: that a group is assigned, or has caught up.
#include <optional>
#include <set>
#include <string>

#include <fmt/core.h>

#include "cmd/broker/api/services.h"
#include "cmd/broker/http/console/api/group_facts.h"
#include "cmd/broker/http/console/api/handlers.h"
#include "wire/base/clock.h"
#include "wire/base/log.h"

namespace console {
namespace {

// Why the wait goes on; nothing if it is over.
using Obstacle = std::optional<std::string>;

// A group is also Stable between the two rounds of a cooperative rebalance, and before its members have
// seen a new topic.
Obstacle unassigned_partition(const GroupView& view) {
  std::set<std::string> subscribed;
  Partitions assigned;
  for (const client::GroupMember& member : view.facts.description.members) {
    subscribed.insert(member.subscription.begin(), member.subscription.end());
    assigned.insert(member.assignment.begin(), member.assignment.end());
  }
  for (const auto& [partition, extent] : view.extents) {
    if (subscribed.contains(partition.topic) && !assigned.contains(partition))
      return "no member has " + partition.to_string();
  }
  return assigned.empty() ? Obstacle("no member has a partition") : std::nullopt;
}

// With auto.offset.reset=latest, a consumer skips what is written before it has chosen its position.
Obstacle member_without_position(const GroupView& view, wire::TimestampMs now_ms) {
  if (!view.reads) return std::nullopt;
  for (const client::GroupMember& member : view.facts.description.members) {
    for (const client::TopicPartition& partition : member.assignment) {
      if (view.facts.committed.contains(partition) ||
          view.reads->has_position(partition, member.client_id, now_ms))
        continue;
      return fmt::format("\"{}\" has not begun to read {}, which it does when it polls",
                         wire::log::printable(member.client_id), partition.to_string());
    }
  }
  return std::nullopt;
}

Obstacle why_not_assigned(const GroupView& view, int64_t members, wire::TimestampMs now_ms) {
  const client::GroupDescription& group = view.facts.description;
  if (std::ssize(group.members) < members)
    return fmt::format("it has {} of {} members", group.members.size(), members);
  if (group.state != "Stable") return "its state is " + group.state;
  if (view.has_visitor) return "the rebalance of a test has not ended";
  if (Obstacle obstacle = unassigned_partition(view)) return obstacle;
  return member_without_position(view, now_ms);
}

Obstacle why_not_caught_up(client::Client& client, const GroupView& view) {
  if (view.extents.empty()) return "it reads no topic that exists";
  for (const auto& [partition, extent] : view.extents) {
    if (extent.start < 0 || extent.end < 0) return partition.to_string() + " has no leader";
    if (extent.records() == 0 || lag_in(view.facts, partition, view.extents) == 0) continue;
    const wire::Offset offset = committed_in(view.facts, partition);
    if (!has_record_from(client, partition, offset, extent)) continue;
    return fmt::format("it has committed {} of {}, which ends at offset {}",
                       offset < 0 ? "no offset" : fmt::format("offset {}", offset),
                       partition.to_string(), extent.end);
  }
  return std::nullopt;
}

}  // namespace

http::ServerResponse get_group_wait(Call& call, History&) {
  const std::string id = call.required("id");
  const std::string until = call.required("until");
  const bool is_for_assignment = until == "assigned";
  if (!is_for_assignment && until != "caught_up")
    call.reject("until must be assigned or caught_up");
  const int64_t members = call.integer("members", 1, 1, INT32_MAX);
  if (!is_for_assignment && call.find("members")) call.reject("members needs until=assigned");
  call.allow_only({"id", "until", "members"});
  if (!call.status.ok()) return error_response(call.status.error());
  const auto not_yet = [&](int status, const std::string& why) {
    return error_response(
        status, "NOT_YET",
        fmt::format("the group \"{}\" {}: {}", wire::log::printable(id),
                    is_for_assignment ? "is not assigned" : "has not caught up", why));
  };
  wire::TimestampMs now_ms = 0;
  if (!call.on_shard([&](api::Services& services) { now_ms = services.clock->wall_ms(); }))
    return not_yet(503, "this broker is stopping");
  const auto view = view_group(call.client, id);
  if (!view.ok()) {
    if (view.error().code == wire::ErrorCode::kGroupIdNotFound)
      return not_yet(409, "no consumer has joined it");
    http::ServerResponse failure = error_response(view.error());
    // A coordinator or a leader may be moving.
    if (failure.status == 503) return not_yet(503, view.error().detail);
    return failure;
  }
  const Obstacle obstacle = is_for_assignment ? why_not_assigned(*view, members, now_ms)
                                              : why_not_caught_up(call.client, *view);
  return obstacle ? not_yet(409, *obstacle) : json_response("{}");
}

}  // namespace console

#include "cmd/broker/testing/events/group_events.h"

#include <algorithm>
#include <array>
#include <functional>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include <fmt/core.h>

#include "cluster/groups/classic/classic_group.h"
#include "cluster/groups/consumer/consumer_protocol.h"
#include "cluster/groups/consumer/embedded_protocol.h"
#include "cluster/groups/group_coordinator.h"
#include "cluster/groups/group_rows.h"
#include "cluster/groups/member_status.h"
#include "cmd/broker/api/services.h"
#include "wire/base/log.h"

namespace api::events {
namespace {

using cluster::groups::GroupCoordinator;
using cluster::groups::consumer::ConsumerProtocol;
using wire::ErrorCode;
using ClassicDescription = wire::DescribeGroupsResponse::DescribedGroup;
using ConsumerDescription = wire::ConsumerGroupDescribeResponse::DescribedGroup;

constexpr std::string_view kStableState = "Stable";
// A rebalance waits for the longest timeout of the members, so the visitor's must not count.
constexpr int32_t kVisitorRebalanceTimeoutMs = 1'000;

cluster::groups::RequestIdentity visitor_identity(int16_t api_version) {
  return {std::string(kVisitorClientId), "/127.0.0.1", api_version};
}

template <typename Response, typename Function>
wire::Reply<Response> visitor_reply(Function on_response) {
  return wire::Reply<Response>(
      [on_response = std::move(on_response)](std::optional<Response> response) mutable {
        if (response) on_response(*response);
      });
}

// If this fails, the group has moved to another broker, where the visitor's session ends.
void leave_classic_group(Services& services, const std::string& group_id,
                         const std::string& member_id) {
  wire::LeaveGroupRequest leave;
  leave.group_id = group_id;
  leave.member_id = member_id;
  services.coordinators.groups->leave_group(
      std::move(leave), visitor_identity(0),
      visitor_reply<wire::LeaveGroupResponse>([](const auto&) {}));
}

// A visitor lives as long as a request or a timer of it is pending.
class ClassicVisitor : public std::enable_shared_from_this<ClassicVisitor> {
 public:
  ClassicVisitor(Services& services, wire::JoinGroupRequest request, Visit visit)
      : services_(services), request_(std::move(request)), visit_(visit) {}

  void join() {
    services_.coordinators.groups->join_group(
        request_, visitor_identity(kJoinVersion),
        visitor_reply<wire::JoinGroupResponse>(
            std::bind_front(&ClassicVisitor::on_joined, shared_from_this())));
  }

 private:
  // With this version the visitor learns its id before it waits for the others (KIP-394).
  static constexpr int16_t kJoinVersion = 4;
  // The coordinator may be loading the group again, or the broker may be stopping.
  static constexpr wire::DurationMs kLeaveAfterErrorMs = 100;

  void on_joined(const wire::JoinGroupResponse& joined) {
    if (joined.error_code == ErrorCode::kMemberIdRequired) {
      request_.member_id = joined.member_id;
      join();
      if (visit_ == Visit::kBrief) leave();
      return;
    }
    // It is the leader if all others have gone.
    if (joined.error_code != ErrorCode::kNone || joined.leader == joined.member_id)
      return leave_after(joined.error_code);
    wire::SyncGroupRequest sync;
    sync.group_id = request_.group_id;
    sync.generation_id = joined.generation_id;
    sync.member_id = joined.member_id;
    services_.coordinators.groups->sync_group(
        std::move(sync), visitor_identity(0),
        visitor_reply<wire::SyncGroupResponse>([self = shared_from_this()](const auto& synced) {
          self->leave_after(synced.error_code);
        }));
  }

  void leave_after(ErrorCode error) {
    if (error == ErrorCode::kNone) return leave();
    services_.timers->schedule(kLeaveAfterErrorMs, [self = shared_from_this()] { self->leave(); });
  }

  void leave() { leave_classic_group(services_, request_.group_id, request_.member_id); }

  Services& services_;
  wire::JoinGroupRequest request_;
  const Visit visit_;
};

// The subscription of a new consumer of the same topics.  Other assignors than Kafka's own, such as
// that of Kafka Streams, need data that only their clients can write.
std::optional<wire::Bytes> subscription_like(const ClassicDescription& group) {
  constexpr std::array<std::string_view, 4> kAssignors = {"range", "roundrobin", "sticky",
                                                          "cooperative-sticky"};
  wire::ConsumerProtocolSubscription of_member;
  if (group.protocol_type != cluster::groups::kConsumerProtocolType ||
      std::ranges::find(kAssignors, group.protocol_data) == kAssignors.end() ||
      !cluster::groups::consumer::decode_embedded(group.members.front().member_metadata, of_member))
    return std::nullopt;
  wire::ConsumerProtocolSubscription own;
  own.topics = std::move(of_member.topics);
  // A new member has no earlier assignment to tell.  Some clients write that as null, and Sarama's
  // sticky assignor fails for anything else.
  if (of_member.user_data && of_member.user_data->empty()) own.user_data.emplace();
  return cluster::groups::encode_value(own, 0);
}

void visit_classic_group(Services& services, const ClassicDescription& group, Visit visit) {
  const std::optional<wire::Bytes> subscription = subscription_like(group);
  wire::JoinGroupRequest request;
  request.group_id = group.group_id;
  request.session_timeout_ms = services.coordinators.groups->options().group_min_session_timeout_ms;
  request.rebalance_timeout_ms = kVisitorRebalanceTimeoutMs;
  request.protocol_type = group.protocol_type;
  request.protocols.push_back(
      {group.protocol_data, subscription.value_or(group.members.front().member_metadata)});
  request.reason = "a test wants a rebalance";
  std::make_shared<ClassicVisitor>(services, std::move(request),
                                   subscription ? visit : Visit::kBrief)
      ->join();
}

// Ends when the visitor has left, or its session has ended.
void leave_when_a_member_joins(Services& services, const std::string& group_id) {
  constexpr wire::DurationMs kLookIntervalMs = 10;
  std::string visitor;
  bool has_joined = false;
  for (const auto& member : services.coordinators.groups->member_statuses(group_id)) {
    if (member.client_id == kVisitorClientId) {
      visitor = member.id;
    } else if (member.has_pending_request) {
      has_joined = true;
    }
  }
  if (visitor.empty()) return;
  if (has_joined) return leave_classic_group(services, group_id, visitor);
  services.timers->schedule(
      kLookIntervalMs, [&services, group_id] { leave_when_a_member_joins(services, group_id); });
}

// An empty group accepts commits without a member id, and aiokafka sends one with its old positions
// before it joins again.  So the visitor occupies the group until the first member is back.
void occupy_classic_group(Services& services, const ClassicDescription& group) {
  constexpr int32_t kOccupiedMs = 20'000;
  constexpr int16_t kJoinVersion = 3;  // the last that makes a member with one request
  GroupCoordinator& groups = *services.coordinators.groups;
  wire::JoinGroupRequest request;
  request.group_id = group.group_id;
  request.session_timeout_ms =
      std::max(std::min(kOccupiedMs, groups.options().group_max_session_timeout_ms),
               groups.options().group_min_session_timeout_ms);
  request.rebalance_timeout_ms = kOccupiedMs;
  request.protocol_type = group.protocol_type;
  request.protocols.push_back({group.protocol_data, group.members.front().member_metadata});
  groups.join_group(std::move(request), visitor_identity(kJoinVersion),
                    visitor_reply<wire::JoinGroupResponse>([](const auto&) {}));
  leave_when_a_member_joins(services, group.group_id);
}

ConsumerDescription describe_consumer_group(GroupCoordinator& groups, const std::string& group_id) {
  ConsumerDescription failed;
  auto* const protocol = groups.protocol_for<ConsumerProtocol>(
      group_id, GroupCoordinator::Access::kRead, failed.error_code);
  return protocol != nullptr ? protocol->describe(group_id) : failed;
}

std::string consumer_visitor_id(const Services& services) {
  return fmt::format("{}-{}", kVisitorClientId, services.node_id);
}

// With the consumer protocol (KIP-848) a brief visit would go unnoticed, so this visitor always stays
// until the members have given up its share.
class ConsumerVisitor : public std::enable_shared_from_this<ConsumerVisitor> {
 public:
  ConsumerVisitor(Services& services, const ConsumerDescription& group) : services_(services) {
    const auto& member = group.members.front();
    request_.group_id = group.group_id;
    request_.member_id = consumer_visitor_id(services);
    request_.rebalance_timeout_ms = kVisitorRebalanceTimeoutMs;
    request_.subscribed_topic_names = member.subscribed_topic_names;
    request_.subscribed_topic_regex = member.subscribed_topic_regex;
    request_.topic_partitions.emplace();
  }

  void send_heartbeat() {
    ErrorCode error = ErrorCode::kNone;
    auto* const protocol = services_.coordinators.groups->protocol_for<ConsumerProtocol>(
        request_.group_id, GroupCoordinator::Access::kWrite, error);
    if (protocol == nullptr) return beat_again(error);
    protocol->consumer_heartbeat(
        {request_, visitor_identity(0), [](std::string_view) { return true; }},
        visitor_reply<wire::ConsumerGroupHeartbeatResponse>(
            std::bind_front(&ConsumerVisitor::on_response, shared_from_this())));
  }

 private:
  static constexpr wire::DurationMs kIntervalMs = 50;
  // A member that is busy or dead keeps its partitions.  The visitor leaves after 20 s in any case.
  static constexpr int kHeartbeatsMax = 400;

  void on_response(const wire::ConsumerGroupHeartbeatResponse& response) {
    if (response.error_code == ErrorCode::kNone) {
      if (request_.member_epoch == cluster::groups::kLeaveEpoch) return;
      request_.member_epoch = response.member_epoch;
      request_.topic_partitions.reset();
    }
    beat_again(response.error_code);
  }

  void beat_again(ErrorCode error) {
    services_.timers->schedule(kIntervalMs,
                               [self = shared_from_this(), error] { self->stay_or_leave(error); });
  }

  void stay_or_leave(ErrorCode error) {
    using enum ErrorCode;
    // This broker may be elected again.
    const bool may_go_on = error == kNone || error == kCoordinatorLoadInProgress ||
                           error == kNotCoordinator || error == kCoordinatorNotAvailable;
    if (!may_go_on || heartbeats_ > kHeartbeatsMax) {
      expel_member(services_, request_.group_id, request_.member_id);
      return;
    }
    const ConsumerDescription group =
        describe_consumer_group(*services_.coordinators.groups, request_.group_id);
    if (++heartbeats_ > kHeartbeatsMax || group.group_state == kStableState ||
        group.members.size() == 1) {
      request_.member_epoch = cluster::groups::kLeaveEpoch;
    }
    send_heartbeat();
  }

  Services& services_;
  wire::ConsumerGroupHeartbeatRequest request_;
  int heartbeats_ = 0;
};

}  // namespace

bool expel_member(Services& services, const std::string& group_id, const std::string& member_id) {
  GroupCoordinator& groups = *services.coordinators.groups;
  if (!groups.has_session(group_id, member_id)) return false;
  groups.end_session(group_id, member_id);
  return true;
}

void expel_all_members(Services& services, const std::string& group_id,
                       const std::function<void()>& while_empty) {
  GroupCoordinator& groups = *services.coordinators.groups;
  const ClassicDescription classic = groups.describe_group(group_id, 0);
  for (const cluster::groups::MemberStatus& member : groups.member_statuses(group_id))
    expel_member(services, group_id, member.id);
  while_empty();
  // Only a stable group is described with its protocol.
  if (classic.group_state == kStableState && !classic.members.empty())
    occupy_classic_group(services, classic);
}

wire::Status start_rebalance(Services& services, const std::string& group_id, Visit visit) {
  GroupCoordinator& groups = *services.coordinators.groups;
  const auto refusal = [&group_id](ErrorCode code, std::string_view why) {
    return wire::Error{code, fmt::format("group {} {}", wire::log::printable(group_id), why)};
  };
  const ClassicDescription classic = groups.describe_group(group_id, 0);
  if (classic.error_code != ErrorCode::kNone)
    return refusal(classic.error_code, "is not served by this broker now");
  if (groups.member_statuses(group_id).empty())
    return refusal(ErrorCode::kGroupIdNotFound, "has no members");
  const ConsumerDescription consumer = describe_consumer_group(groups, group_id);
  const bool is_classic = consumer.error_code != ErrorCode::kNone;
  if (is_classic && classic.group_state == "Dead")
    return refusal(ErrorCode::kInvalidRequest, "is no classic group and no consumer group");
  if ((is_classic ? classic.group_state : consumer.group_state) != kStableState)
    return refusal(ErrorCode::kRebalanceInProgress, "is rebalancing already");
  if (is_classic) {
    visit_classic_group(services, classic, visit);
  } else {
    std::make_shared<ConsumerVisitor>(services, consumer)->send_heartbeat();
  }
  return {};
}

void expel_visitors_of_other_brokers(Services& services, const std::string& group_id) {
  for (const auto& member : services.coordinators.groups->member_statuses(group_id)) {
    if (member.id.starts_with(kVisitorClientId) && member.id != consumer_visitor_id(services))
      expel_member(services, group_id, member.id);
  }
}

}  // namespace api::events

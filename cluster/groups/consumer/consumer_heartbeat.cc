// ConsumerGroupHeartbeat: all checks come first, then the changes of the group.

#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "cluster/groups/consumer/consumer_protocol.h"
#include "cluster/groups/consumer/consumer_records.h"
#include "wire/base/text.h"

namespace cluster::groups::consumer {
namespace {

using wire::ErrorCode;
using HeartbeatRequest = wire::ConsumerGroupHeartbeatRequest;
using HeartbeatResponse = wire::ConsumerGroupHeartbeatResponse;

// KIP-1082: since this version the consumer chooses its member id.
constexpr int16_t kOwnMemberIdVersion = 1;
constexpr int32_t kUnchangedTimeout = -1;
// While a large group's assignment is computed, its members come back soon to get it.
constexpr int32_t kAssigningIntervalMs = 500;

bool is_blank(std::string_view text) {
  return wire::java_trim(text).empty();
}

// Null if the fields fit the member epoch.
const char* invalid_field(const HeartbeatRequest& request, int16_t api_version) {
  const int32_t epoch = request.member_epoch;
  const bool needs_id = api_version >= kOwnMemberIdVersion || epoch > 0 || epoch == kLeaveEpoch;
  if (needs_id && is_blank(request.member_id)) return "MemberId can't be empty.";
  if (is_blank(request.group_id)) return "GroupId can't be empty.";
  if (request.instance_id && is_blank(*request.instance_id)) return "InstanceId can't be empty.";
  if (request.rack_id && is_blank(*request.rack_id)) return "RackId can't be empty.";
  if (epoch < kStaticLeaveEpoch) return "MemberEpoch is invalid.";
  if (epoch == kStaticLeaveEpoch && !request.instance_id) return "InstanceId can't be null.";
  if (epoch != kJoinEpoch) return nullptr;
  if (request.rebalance_timeout_ms == kUnchangedTimeout) {
    return "RebalanceTimeoutMs must be provided in first request.";
  }
  if (!request.topic_partitions || !request.topic_partitions->empty()) {
    return "TopicPartitions must be empty when (re-)joining.";
  }
  if (!request.subscribed_topic_names && !request.subscribed_topic_regex) {
    return "Either SubscribedTopicNames or SubscribedTopicRegex must be non-null when "
           "(re-)joining.";
  }
  return nullptr;
}

wire::Error not_a_consumer_group(const std::string& group_id) {
  return {ErrorCode::kGroupIdNotFound, "Group " + group_id + " is not a consumer group."};
}

// Null if there is none.
const Member* sender_of(const ConsumerGroup& group, const HeartbeatRequest& request) {
  return request.instance_id ? group.static_member(*request.instance_id)
                             : group.member(request.member_id);
}

// For a request that does not join.
wire::Status check_sender(const Member* member, const HeartbeatRequest& request) {
  if (member == nullptr) {
    return wire::Error{ErrorCode::kUnknownMemberId,
                       request.instance_id
                           ? "Instance id " + *request.instance_id + " is unknown."
                           : "Member " + request.member_id + " is not a member of group " +
                                 request.group_id + "."};
  }
  if (member->id == request.member_id) return {};
  return wire::Error{ErrorCode::kFencedInstanceId, "Static member " + request.member_id +
                                                       " with instance id " + *request.instance_id +
                                                       " was fenced by member " + member->id + "."};
}

wire::Status check_epoch(const CurrentAssignment& current, int32_t epoch,
                         const PartitionSet* owned) {
  // The response with the new epoch may have been lost.
  const bool has_missed_response = epoch < current.epoch && epoch == current.previous_epoch &&
                                   owned != nullptr &&
                                   current.assigned.partitions.contains_all(*owned);
  if (epoch != current.epoch && !has_missed_response) {
    return wire::Error{ErrorCode::kFencedMemberEpoch,
                       std::string("The consumer group member has a ") +
                           (epoch > current.epoch ? "greater" : "smaller") + " member epoch (" +
                           std::to_string(epoch) +
                           ") than the one known by the group coordinator (" +
                           std::to_string(current.epoch) +
                           "). The member must abandon all its partitions and rejoin."};
  }
  if (current.state != MemberState::kUnknown || (owned != nullptr && owned->empty())) return {};
  return wire::Error{ErrorCode::kFencedMemberEpoch,
                     "The consumer group member is in an unknown state. The member must abandon "
                     "all its partitions and rejoin."};
}

// A static member has not got the response to its join.  Apache Kafka 4.4 takes it for a second instance.
bool repeats_join(const Member& member, const HeartbeatRequest& request) {
  return member.id == request.member_id && !member.is_classic() &&
         member.current.epoch != kStaticLeaveEpoch;
}

wire::Status check_member(const ConsumerGroup& group, const HeartbeatRequest& request,
                          const PartitionSet* owned) {
  const Member* member = sender_of(group, request);
  if (request.member_epoch != kJoinEpoch) {
    const wire::Status known = check_sender(member, request);
    return known.ok() ? check_epoch(member->current, request.member_epoch, owned) : known;
  }
  // A classic static member does not leave when it stops.
  if (!request.instance_id || member == nullptr || member->is_classic() ||
      member->current.epoch == kStaticLeaveEpoch || repeats_join(*member, request)) {
    return {};
  }
  return wire::Error{
      ErrorCode::kUnreleasedInstanceId,
      "Static member " + request.member_id + " with instance id " + *request.instance_id +
          " cannot join the group because the instance id is owned by " + member->id + " member."};
}

// Most heartbeats leave out every field that has not changed.
bool may_change_metadata(const MemberMetadata& old, const ConsumerProtocol::Heartbeat& heartbeat) {
  const HeartbeatRequest& request = heartbeat.request;
  return request.rebalance_timeout_ms != kUnchangedTimeout || request.subscribed_topic_names ||
         request.subscribed_topic_regex || request.server_assignor ||
         (request.instance_id && request.instance_id != old.instance_id) ||
         (request.rack_id && request.rack_id != old.rack_id) || old.classic_member_metadata ||
         heartbeat.identity.client_id != old.client_id ||
         heartbeat.identity.client_host != old.client_host;
}

MemberMetadata updated_metadata(MemberMetadata metadata,
                                const ConsumerProtocol::Heartbeat& heartbeat) {
  const HeartbeatRequest& request = heartbeat.request;
  if (request.instance_id) metadata.instance_id = request.instance_id;
  if (request.rack_id) metadata.rack_id = request.rack_id;
  if (request.server_assignor) metadata.server_assignor = request.server_assignor;
  if (request.rebalance_timeout_ms != kUnchangedTimeout) {
    metadata.rebalance_timeout_ms = request.rebalance_timeout_ms;
  }
  if (request.subscribed_topic_names) {
    metadata.subscribed_topic_names = *request.subscribed_topic_names;
    sort_topic_names(metadata.subscribed_topic_names);
  }
  if (request.subscribed_topic_regex) {
    metadata.subscribed_topic_regex = request.subscribed_topic_regex;
  }
  metadata.client_id = heartbeat.identity.client_id;
  metadata.client_host = heartbeat.identity.client_host;
  metadata.classic_member_metadata.reset();
  return metadata;
}

// A consumer sends all fields when it joins, and after an error.
bool is_full_request(const HeartbeatRequest& request) {
  return request.rebalance_timeout_ms != kUnchangedTimeout && request.topic_partitions &&
         (request.subscribed_topic_names || request.subscribed_topic_regex);
}

HeartbeatResponse failed_heartbeat(ErrorCode error) {
  HeartbeatResponse response;
  response.error_code = error;
  return response;
}

}  // namespace

wire::Status validate_heartbeat(const HeartbeatRequest& request, int16_t api_version,
                                const GroupOptions& options) {
  if (const char* problem = invalid_field(request, api_version)) {
    return wire::Error{ErrorCode::kInvalidRequest, problem};
  }
  const std::vector<std::string>& assignors = options.consumer_assignors;
  if (!request.server_assignor ||
      std::find(assignors.begin(), assignors.end(), *request.server_assignor) != assignors.end()) {
    return {};
  }
  return wire::Error{ErrorCode::kUnsupportedAssignor,
                     "ServerAssignor " + *request.server_assignor +
                         " is not supported. Supported assignors: " + wire::join(assignors, ", ") +
                         "."};
}

void ConsumerProtocol::consumer_heartbeat(Heartbeat heartbeat, HeartbeatReply reply) {
  coordinator::Outbox::Turn turn(parts_.outbox);
  const HeartbeatRequest& request = heartbeat.request;
  if (request.member_epoch < kJoinEpoch) return serve_leave(request, std::move(reply));
  if (request.subscribed_topic_regex && !request.subscribed_topic_regex->empty()) {
    const auto* group = group_as<ConsumerGroup>(parts_.groups.find(request.group_id));
    if (group == nullptr || group->regex(*request.subscribed_topic_regex) == nullptr) {
      return check_regex_then_serve(std::move(heartbeat), std::move(reply));
    }
  }
  serve(heartbeat, "", std::move(reply));
}

// A heartbeat that waits for another thread.  If the partition unloads meanwhile, this is destroyed
// unserved.
struct ConsumerProtocol::HeldHeartbeat {
  HeldHeartbeat(Heartbeat held, HeartbeatReply to)
      : heartbeat(std::move(held)), reply(std::move(to)) {}
  ~HeldHeartbeat() {
    if (!is_served) reply(failed_heartbeat(ErrorCode::kNotCoordinator));
  }

  Heartbeat heartbeat;
  HeartbeatReply reply;
  bool is_served = false;
};

void ConsumerProtocol::check_regex_then_serve(Heartbeat heartbeat, HeartbeatReply reply) {
  if (!has_room_for_job()) {
    return parts_.outbox.send(std::move(reply),
                              failed_heartbeat(ErrorCode::kCoordinatorLoadInProgress));
  }
  // The other thread gets no share of the reply, which belongs to the shard.
  const auto problem = std::make_shared<std::string>();
  std::string pattern = *heartbeat.request.subscribed_topic_regex;
  auto held = std::make_unique<HeldHeartbeat>(std::move(heartbeat), std::move(reply));
  start_job([problem, pattern = std::move(pattern)] { *problem = regex_problem(pattern); },
            [this, problem, held = std::move(held)] {
              held->is_served = true;
              serve(held->heartbeat, *problem, std::move(held->reply));
            });
}

void ConsumerProtocol::refuse(wire::Error error, HeartbeatReply reply) {
  // A row that could not be read may be the reason.
  HeartbeatResponse response = failed_heartbeat(parts_.runtime.if_intact(error.code));
  if (response.error_code == error.code) response.error_message = std::move(error.detail);
  parts_.outbox.send(std::move(reply), std::move(response));
}

void ConsumerProtocol::serve(Heartbeat& heartbeat, const std::string& regex_problem,
                             HeartbeatReply reply) {
  HeartbeatRequest& request = heartbeat.request;
  const std::string& group_id = request.group_id;
  Records records;
  Group* found = parts_.groups.find(group_id);
  ConsumerGroup* group = group_as<ConsumerGroup>(found);
  const bool is_new = group == nullptr;
  if (is_new && request.member_epoch != kJoinEpoch) {
    if (found != nullptr) return refuse(not_a_consumer_group(group_id), std::move(reply));
    return refuse(
        {parts_.options.missing_group_error, "Consumer group " + group_id + " not found."},
        std::move(reply));
  }
  // A new group enters the table after the checks, so a refused member disturbs no classic group.
  std::unique_ptr<ConsumerGroup> made;
  const bool is_upgrade = is_new && found != nullptr && !found->is_empty();
  if (is_new) {
    if (found != nullptr && found->type() != GroupType::kClassic) {
      return refuse(not_a_consumer_group(group_id), std::move(reply));
    }
    made = std::make_unique<ConsumerGroup>(group_id);
    group = made.get();
    if (is_upgrade) {
      const wire::Status copied = copy_classic_group(*found, *group);
      if (!copied.ok()) return refuse(copied.error(), std::move(reply));
    }
  }
  if (request.member_id.empty()) request.member_id = wire::Uuid::random(parts_.random).to_string();

  PartitionSet reported;
  if (request.topic_partitions) reported = PartitionSet::from_topics(*request.topic_partitions);
  const PartitionSet* owned = request.topic_partitions ? &reported : nullptr;
  wire::Status checked = check_member(*group, request, owned);
  if (is_full(*group, request.member_id, request.instance_id)) {
    checked = wire::Error{ErrorCode::kGroupMaxSizeReached,
                          "The consumer group has reached its maximum capacity of " +
                              std::to_string(parts_.options.consumer.max_size) + " members."};
  } else if (checked.ok() && !regex_problem.empty()) {
    checked = wire::Error{ErrorCode::kInvalidRegularExpression,
                          "SubscribedTopicRegex `" + *request.subscribed_topic_regex +
                              "` is not a valid regular expression: " + regex_problem + "."};
  }
  if (!checked.ok()) return refuse(checked.error(), std::move(reply));
  if (is_new) {
    parts_.groups.put(std::move(made), records);
    if (is_upgrade) complete_upgrade(*group, records);
  }
  HeartbeatResponse response = apply(*group, heartbeat, owned, records);
  respond(group_id, std::move(records), std::move(response), std::move(reply));
}

HeartbeatResponse ConsumerProtocol::apply(ConsumerGroup& group, Heartbeat& heartbeat,
                                          const PartitionSet* owned, Records& records) {
  const HeartbeatRequest& request = heartbeat.request;
  const Member* sender = sender_of(group, request);
  if (sender == nullptr) {
    sender = &group.add_member(request.member_id);
  } else if (request.instance_id && request.member_epoch == kJoinEpoch &&
             !repeats_join(*sender, request)) {
    sender = &replace_static_member(group, *sender, request.member_id, records);
  }
  const Member& member = *sender;

  auto change = SubscriptionChange::kNone;
  // Static members that restart with another assignor change nothing else.
  const std::vector<std::string>& assignors = parts_.options.consumer_assignors;
  const bool has_new_vote =
      request.server_assignor && request.server_assignor != member.metadata->server_assignor;
  const std::string* old_assignor = has_new_vote ? &group.preferred_assignor(assignors) : nullptr;
  if (may_change_metadata(*member.metadata, heartbeat)) {
    change = update_member(group, member, updated_metadata(*member.metadata, heartbeat), records);
  }
  const bool has_new_assignor =
      has_new_vote && *old_assignor != group.preferred_assignor(assignors);
  refresh_regexes(group, heartbeat.may_describe);
  update_epoch(group, change == SubscriptionChange::kTopics || has_new_assignor, records);
  update_target(group, records);
  const bool has_other_partitions =
      reconcile(group, member, owned, change != SubscriptionChange::kNone, records);
  keep_alive(group, member);

  HeartbeatResponse response;
  response.member_id = member.id;
  response.member_epoch = member.current.epoch;
  response.heartbeat_interval_ms = member_config(group.group_id()).heartbeat_interval_ms;
  if (group.assignment_job != 0) {
    response.heartbeat_interval_ms = std::min(response.heartbeat_interval_ms, kAssigningIntervalMs);
  }
  if (has_other_partitions || is_full_request(request)) {
    response.assignment.emplace();
    member.current.assigned.partitions.append_to(response.assignment->topic_partitions);
  }
  return response;
}

void ConsumerProtocol::serve_leave(const HeartbeatRequest& request, HeartbeatReply reply) {
  Group* found = parts_.groups.find(request.group_id);
  if (found == nullptr) {
    return refuse({parts_.options.missing_group_error, "Group " + request.group_id + " not found."},
                  std::move(reply));
  }
  ConsumerGroup* group = group_as<ConsumerGroup>(found);
  if (group == nullptr) return refuse(not_a_consumer_group(request.group_id), std::move(reply));
  const Member* member = sender_of(*group, request);
  if (const wire::Status known = check_sender(member, request); !known.ok()) {
    return refuse(known.error(), std::move(reply));
  }
  HeartbeatResponse response;
  response.member_id = request.member_id;
  response.member_epoch = request.member_epoch;
  auto done = [this, response = std::move(response),
               reply = std::move(reply)](ErrorCode error) mutable {
    parts_.outbox.send(std::move(reply),
                       error == ErrorCode::kNone ? std::move(response) : failed_heartbeat(error));
  };
  if (request.member_epoch == kLeaveEpoch) return fence(*group, {member->id}, std::move(done));

  // A static member keeps its partitions until its session expires.  Its successor begins at epoch
  // 0, and has owned them since then.
  const CurrentAssignment& current = member->current;
  group->set_current(*member, {kStaticLeaveEpoch,
                               current.previous_epoch,
                               current.state,
                               OwnedPartitions::since(kJoinEpoch, current.assigned.partitions),
                               {}});
  Records records;
  add_current_record(records, *group, *member);
  write(request.group_id, std::move(records), std::move(done));
}

}  // namespace cluster::groups::consumer

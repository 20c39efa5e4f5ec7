// The events that strike a member of a group: at its heartbeats and at its commits.
#include <algorithm>
#include <functional>

#include <fmt/core.h>

#include "cluster/groups/consumer/embedded_protocol.h"
#include "cluster/groups/group_coordinator.h"
#include "cluster/groups/member_status.h"
#include "cluster/metadata/image.h"
#include "cmd/broker/testing/chaos/chaos.h"
#include "cmd/broker/testing/events/group_events.h"
#include "cmd/broker/testing/events/leader_rotation.h"
#include "cmd/broker/testing/intercept/message_tree.h"
#include "wire/api/consumer_group_heartbeat.h"
#include "wire/base/clock.h"
#include "wire/base/log.h"

namespace api::chaos {
namespace {

// With the consumer protocol the broker sets the interval, and each step of a rebalance takes one.
constexpr int64_t kHeartbeatIntervalMs = 250;

void shorten_heartbeat_interval(int16_t version, int32_t correlation_id, Outcome& outcome) {
  constexpr wire::ApiKey kKey = wire::ApiKey::kConsumerGroupHeartbeat;
  tree::Value response;
  if (outcome.has_failed ||
      !tree::decode_response(kKey, version, outcome.message.chunks(), response))
    return;
  int64_t& interval_ms = response.find("heartbeat_interval_ms")->number;
  interval_ms = std::min(interval_ms, kHeartbeatIntervalMs);
  outcome.replace_body(kKey, version, correlation_id, response);
}

template <typename Table>
void remember(Table& table, typename Table::key_type key, const std::string& value) {
  if (table.size() == Chaos::kRememberedMax) table.clear();
  table.insert_or_assign(std::move(key), value);
}

}  // namespace

// --- Rebalances

void Chaos::note_subscription(const std::string& client_id, const std::vector<std::string>& topics,
                              const std::string& group_id) {
  // A suite may give the groups and the topics of all its tests one name, so the topics' ids count.
  size_t digest = 0;
  for (const std::string& name : topics) {
    remember(groups_, {client_id, name}, group_id);
    const cluster::metadata::TopicPtr topic = services_.image->topic(name);
    digest += std::hash<std::string>()(topic == nullptr ? name : topic->id.to_string());
  }
  remember(group_subjects_, group_id, fmt::format("{} {}", digest, group_id));
}

std::string Chaos::subject_of(const cluster::metadata::TopicImage& topic,
                              const std::string& group_id) const {
  const auto subject = group_subjects_.find(group_id);
  return subject != group_subjects_.end() ? subject->second : topic.id.to_string() + group_id;
}

bool Chaos::take_join(Intercepted& request, ResponseSlot& /*slot*/) {
  const auto join = decode<wire::JoinGroupRequest>(request);
  if (!join || join->protocols.empty()) return false;
  wire::ConsumerProtocolSubscription subscription;
  if (cluster::groups::consumer::decode_embedded(join->protocols[0].metadata, subscription))
    note_subscription(request.client_id, subscription.topics, join->group_id);
  held_.release(until_heartbeat(join->group_id));
  return false;
}

bool Chaos::take_sync(Intercepted& request, ResponseSlot& slot) {
  const auto sync = decode<wire::SyncGroupRequest>(request);
  if (!sync) return false;
  request.pass_on(catch_outcome(slot, [resume = lifetime_.guard([this, id = sync->group_id] {
                                  this->resume(id);
                                })](Outcome outcome) mutable {
    outcome.deliver();
    resume();
  }));
  return true;
}

bool Chaos::take_heartbeat(Intercepted& request, ResponseSlot& slot) {
  const auto heartbeat = decode<wire::HeartbeatRequest>(request);
  if (!heartbeat) return false;
  pass_on_heartbeat(heartbeat->group_id, request, slot);
  return true;
}

bool Chaos::take_consumer_heartbeat(Intercepted& request, ResponseSlot& slot) {
  const auto heartbeat = decode<wire::ConsumerGroupHeartbeatRequest>(request);
  if (!heartbeat || heartbeat->member_epoch < 0 || plan_.kinds.empty()) return false;
  events::expel_visitors_of_other_brokers(services_, heartbeat->group_id);
  if (heartbeat->member_epoch == 0) resume(heartbeat->group_id);
  if (heartbeat->subscribed_topic_names)
    note_subscription(request.client_id, *heartbeat->subscribed_topic_names, heartbeat->group_id);
  const auto shorten = [version = request.version, id = request.correlation_id](Outcome outcome) {
    shorten_heartbeat_interval(version, id, outcome);
    outcome.deliver();
  };
  pass_on_heartbeat(heartbeat->group_id, request, catch_outcome(slot, shorten));
  return true;
}

void Chaos::pass_on_heartbeat(const std::string& group_id, Intercepted& request,
                              ResponseSlot& slot) {
  if (held_.release(until_heartbeat(group_id))) {
    const auto hold = [this, chaos = lifetime_.watch(),
                       holder = until_fetch(request.client_id)](Outcome outcome) {
      if (chaos.has_ended()) return outcome.deliver();
      held_.hold(holder, kNextFetchWaitMs, std::move(outcome));
    };
    return request.pass_on(catch_outcome(slot, hold));
  }
  // In a cluster, the coordinator may see none of the member's fetches.
  if (services_.image->cluster().brokers.size() > 1) {
    strike({Occasion::kHeartbeat, group_id}, request.client_id,
           [&](DueEvent due) { return rebalance(group_id, due); });
  }
  request.pass_on(slot);
}

Chaos::Happened Chaos::rebalance(const std::string& group_id, DueEvent due) {
  const auto visit = due.is_long ? events::Visit::kLong : events::Visit::kBrief;
  if (group_id.empty() || !events::start_rebalance(services_, group_id, visit).ok())
    return std::nullopt;
  pause(group_id, kHeartbeatWaitMs + kPollTimeMs);
  if (spared_commits_.size() == kRememberedMax) spared_commits_.clear();
  if (due.is_long) spared_commits_.insert(group_id);
  return fmt::format("Another consumer joined group {}, and left it again",
                     wire::log::printable(group_id));
}

// A Fetch has no member id.  Of several members with its client id, this takes the first.
Chaos::Happened Chaos::expel_client(const std::string& group_id, const std::string& client_id) {
  if (group_id.empty()) return std::nullopt;
  const auto members = services_.coordinators.groups->member_statuses(group_id);
  const auto member =
      std::ranges::find(members, client_id, &cluster::groups::MemberStatus::client_id);
  if (member == members.end() || member->has_pending_request ||
      !events::expel_member(services_, group_id, member->id))
    return std::nullopt;
  pause(group_id, kHeartbeatWaitMs);
  return fmt::format("Its session in group {} ended just as it got records, before their commit",
                     wire::log::printable(group_id));
}

// --- Pauses

void Chaos::pause(const std::string& group_id, wire::DurationMs limit_ms) {
  const wire::DurationMs now_ms = services_.clock->monotonic_ms();
  std::erase_if(paused_until_ms_, [now_ms](const auto& entry) { return entry.second <= now_ms; });
  paused_until_ms_[group_id] = now_ms + limit_ms;
}

void Chaos::resume(const std::string& group_id) {
  paused_until_ms_.erase(group_id);
  held_.release(until_assignment(group_id));
}

wire::DurationMs Chaos::pause_left_ms(const std::string& group_id) const {
  const auto paused = paused_until_ms_.find(group_id);
  return paused == paused_until_ms_.end() ? 0 : paused->second - services_.clock->monotonic_ms();
}

// --- Commits

bool Chaos::move_coordinator(std::string_view topic, wire::PartitionIndex partition,
                             tree::Selector selector, DueEvent due, Intercepted& request,
                             ResponseSlot& slot) {
  const cluster::metadata::TopicPtr known = services_.image->topic(topic);
  const auto* const state = known == nullptr ? nullptr : known->partition(partition);
  Fault refusal{.id = std::string(kFaultId),
                .api = request.key,
                .selector = std::move(selector),
                .error = wire::ErrorCode::kNotCoordinator};
  if (state == nullptr || state->leader != services_.node_id || !refuse(refusal, request, slot))
    return false;
  // The partition stays with this broker if it has the only copy.
  if (state->isr.size() == 1) refusal.error = wire::ErrorCode::kCoordinatorLoadInProgress;
  if (due.is_long) keep_refusing(std::move(refusal));
  events::rotate_leader(services_, topic, partition);
  return true;
}

template <typename Request>
bool Chaos::take_commit(Intercepted& request, ResponseSlot& slot) {
  const auto commit = decode<Request>(request);
  if (!commit || commit->topics.empty()) return false;
  const auto topic = topic_of(commit->topics[0].name, commit->topics[0].topic_id);
  if (topic == nullptr) return false;
  const std::string& group_id = commit->group_id;
  const std::string name = wire::log::printable(group_id);
  const std::string subject = subject_of(*topic, group_id);
  if constexpr (requires { commit->transactional_id; })
    remember(transaction_subjects_, commit->transactional_id, subject);
  if (spared_commits_.erase(group_id) > 0) return false;

  const auto cause = [&](DueEvent due) -> Happened {
    if (due.kind == EventKind::kExpelledMember) {
      if (!events::expel_member(services_, group_id, commit->member_id)) return std::nullopt;
      pause(group_id, kHeartbeatWaitMs);
      request.pass_on(slot);
      return fmt::format("Its session in group {} ended just before its commit, which failed",
                         name);
    }
    if (due.kind == EventKind::kCoordinatorMove) {
      if (!move_coordinator(cluster::groups::kOffsetsTopic,
                            services_.coordinators.groups->partition_for(group_id),
                            {.group = group_id}, due, request, slot))
        return std::nullopt;
      resume(group_id);  // Its FindCoordinator would wait behind a held Fetch.
      return fmt::format(
          "The coordinator of group {} was elected again, and its commit got "
          "NOT_COORDINATOR",
          name);
    }
    drop(request.connection.id, slot);
    if (due.kind == EventKind::kRestart) return restart();
    return fmt::format("Its commit for group {} was lost with its connection", name);
  };
  return strike({Occasion::kCommit, subject}, request.client_id, cause);
}

bool Chaos::take_offset_commit(Intercepted& request, ResponseSlot& slot) {
  return request.key == wire::ApiKey::kOffsetCommit
             ? take_commit<wire::OffsetCommitRequest>(request, slot)
             : take_commit<wire::TxnOffsetCommitRequest>(request, slot);
}

}  // namespace api::chaos

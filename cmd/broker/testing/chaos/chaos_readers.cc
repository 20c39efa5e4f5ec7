// The events that strike a consumer while it fetches records.
#include <algorithm>

#include <fmt/core.h>

#include "cluster/metadata/image.h"
#include "cmd/broker/testing/chaos/chaos.h"
#include "cmd/broker/testing/events/leader_rotation.h"
#include "cmd/broker/testing/intercept/message_tree.h"
#include "wire/base/clock.h"

namespace api::chaos {
namespace {

// A poll returns before the next part of an uneven read comes.
constexpr wire::DurationMs kUnevenDelayMs = 20;
// This is half of the time after which librdkafka repeats a commit.
constexpr int64_t kBriefFetchWaitMs = 50;
constexpr wire::DurationMs kBriefFetchesMs = 1'000;

struct FetchedPartition {
  tree::Value* topic = nullptr;
  tree::Value* partition = nullptr;
};

FetchedPartition first_with_records(tree::Value& response) {
  for (tree::Value& topic : response.find("responses")->items) {
    for (tree::Value& partition : topic.find("partitions")->items) {
      if (!partition.find("records")->bytes.empty()) return {&topic, &partition};
    }
  }
  return {};
}

// The events of a group must come between two parts of a read, so they bring uneven reads with them.
bool needs_uneven_reads(const Plan& plan) {
  using enum EventKind;
  return std::ranges::any_of(std::array{kUnevenReads, kRebalance, kExpelledMember, kLostCommit,
                                        kCoordinatorMove, kRestart},
                             [&plan](EventKind kind) { return plan.kinds.contains(kind); });
}

}  // namespace

// If FindCoordinator waits behind a Fetch for longer than a commit waits for its retry, librdkafka
// drops the coordinator as soon as it has found it, again and again until its session ends.  That is no
// fault of the application, so fetches wait only briefly while a client looks for its coordinator.
bool Chaos::take_find_coordinator() {
  // In a cluster, another broker may have caused the event.
  if (events_left_ < kEventsMax || services_.image->cluster().brokers.size() > 1)
    brief_fetches_until_ms_ = services_.clock->monotonic_ms() + kBriefFetchesMs;
  return false;
}

bool Chaos::take_fetch(Intercepted& request, ResponseSlot& slot) {
  held_.release_after(until_fetch(request.client_id), kPollTimeMs);
  tree::Value body;
  const bool may_change = events_left_ > 0 && needs_uneven_reads(plan_) &&
                          tree::decode_request(request.key, request.version, request.body(), body);
  const bool is_uneven = may_change && uneven_reads_.limit(request.connection.id, body);
  const bool is_brief = may_change && services_.clock->monotonic_ms() < brief_fetches_until_ms_;
  if (is_brief) {
    int64_t& wait_ms = body.find("max_wait_ms")->number;
    wait_ms = std::min(wait_ms, kBriefFetchWaitMs);
  }
  if (is_uneven || is_brief) request.replace_body(body);
  Reader reader{request.client_id, request.connection.id, request.correlation_id, request.version,
                is_uneven};
  request.pass_on(catch_outcome(
      slot, [this, chaos = lifetime_.watch(), reader = std::move(reader)](Outcome outcome) {
        chaos.has_ended() ? outcome.deliver() : on_fetched(reader, std::move(outcome));
      }));
  return true;
}

void Chaos::on_fetched(const Reader& reader, Outcome outcome) {
  constexpr wire::ApiKey kKey = wire::ApiKey::kFetch;
  tree::Value response;
  const bool is_decoded =
      !outcome.has_failed &&
      tree::decode_response(kKey, reader.version, outcome.message.chunks(), response);
  const FetchedPartition fetched = is_decoded ? first_with_records(response) : FetchedPartition();
  if (fetched.topic == nullptr) return outcome.deliver();
  const tree::Value* const name = fetched.topic->find("topic");
  const cluster::metadata::TopicPtr topic =
      name != nullptr ? services_.image->topic(name->bytes.view())
                      : services_.image->topic(fetched.topic->find("topic_id")->uuid());
  if (topic == nullptr) return outcome.deliver();
  if (reader.is_uneven) {
    const UnevenReads::Part part = uneven_reads_.count_and_cut(reader.connection, response,
                                                               *fetched.topic, *fetched.partition);
    if (part.is_cut) outcome.replace_body(kKey, reader.version, reader.correlation_id, response);
    // They can fail a command also where the plan has only a kind that brings them along.
    if (part.is_news) {
      record(EventKind::kUnevenReads, reader.client_id,
             fmt::format("It got the first records of {} in small parts, each from one partition",
                         topic->name));
    }
  }
  const auto index = static_cast<int32_t>(fetched.partition->find("partition_index")->number);
  deliver_records(reader, *topic, index, std::move(outcome));
}

void Chaos::deliver_records(const Reader& reader, const cluster::metadata::TopicImage& topic,
                            wire::PartitionIndex index, Outcome outcome) {
  const auto joined = groups_.find({reader.client_id, topic.name});
  const std::string group_id = joined == groups_.end() ? "" : joined->second;
  if (const wire::DurationMs left_ms = pause_left_ms(group_id); left_ms > 0)
    return held_.hold(until_assignment(group_id), left_ms, std::move(outcome));

  const auto cause = [&](DueEvent due) -> Happened {
    if (due.kind == EventKind::kRestart) {
      drop(reader.connection, outcome.slot);
      return restart();
    }
    if (due.kind == EventKind::kLeaderChange) {
      events::rotate_leader(services_, topic.name, index);
      outcome.deliver();
      return fmt::format("The leader of {}-{} was elected again between two of its fetches",
                         topic.name, index);
    }
    if (due.kind == EventKind::kExpelledMember) {
      Happened happened = expel_client(group_id, reader.client_id);
      if (happened) outcome.deliver();
      return happened;
    }
    // The records wait for the heartbeat that tells of the rebalance, so the consumer has them in hand.
    Happened happened = rebalance(group_id, due);
    if (happened) held_.hold(until_heartbeat(group_id), kHeartbeatWaitMs, std::move(outcome));
    return happened;
  };
  if (strike({Occasion::kRead, subject_of(topic, group_id)}, reader.client_id, cause)) return;
  reader.is_uneven ? held_.hold({}, kUnevenDelayMs, std::move(outcome)) : outcome.deliver();
}

}  // namespace api::chaos

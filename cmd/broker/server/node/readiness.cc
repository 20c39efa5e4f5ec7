#include "cmd/broker/server/node/readiness.h"

#include <algorithm>

#include <fmt/core.h>

namespace server {
namespace {

constexpr size_t kNamedPartitionsMax = 5;

bool must_catch_up(const cluster::metadata::PartitionImage& partition, wire::NodeId broker) {
  if (partition.isr.size() == partition.replicas.size() || !partition.has_leader()) return false;
  return partition.has_replica(broker) && !partition.is_in_sync(broker) &&
         std::ranges::count(partition.adding_replicas, broker) == 0;
}

}  // namespace

std::string why_not_in_quorum(const QuorumContact& quorum, wire::DurationMs now_ms) {
  if (quorum.leader == wire::kNoNode) return "no active controller";
  if (quorum.is_leader) return {};
  if (!quorum.has_caught_up || !quorum.last_fetch_ms) return "reading metadata";
  // A voter keeps the id of a lost leader until it wins a pre-vote (KIP-996).
  const wire::DurationMs silence_ms = now_ms - *quorum.last_fetch_ms;
  if (silence_ms <= quorum.fetch_timeout_ms) return {};
  return fmt::format(
      "cut off: no metadata from the active controller for {} ms "
      "(controller.quorum.fetch.timeout.ms={})",
      silence_ms, quorum.fetch_timeout_ms);
}

// The session timeout in force is the controller's.  A broker's file may have only a longer interval.
OwnSession::OwnSession(Options options)
    : timeout_ms_(std::max(options.session_timeout_ms, 2 * options.heartbeat_interval_ms)) {}

void OwnSession::on_heartbeat(Heartbeat heartbeat) {
  last_ = heartbeat;
  if (heartbeat.is_local) last_local_ms_ = heartbeat.at_ms;
}

std::string OwnSession::why_not_active(const QuorumContact& quorum, wire::DurationMs now_ms) const {
  if (!last_) return "no controller has accepted a heartbeat yet";
  if (std::string why = why_cut_off(quorum, now_ms); !why.empty()) return why;
  if (last_->is_fenced) return "fenced by the controller";
  return quorum.is_leader || quorum.last_fetch_ms || last_local_ms_ ? "" : "reading metadata";
}

std::string OwnSession::why_cut_off(const QuorumContact& quorum, wire::DurationMs now_ms) const {
  if (!last_) return {};
  if (const wire::DurationMs silence_ms = now_ms - last_->at_ms; silence_ms > timeout_ms_) {
    return fmt::format(
        "cut off: no controller has accepted a heartbeat for {} ms, and the session lasts {} ms "
        "(broker.session.timeout.ms)",
        silence_ms, timeout_ms_);
  }
  if (quorum.is_leader) return {};
  // A leader that is cut off accepts its own heartbeats until it resigns, after 1.5 fetch timeouts.
  std::optional<wire::DurationMs> contact_ms = quorum.last_fetch_ms;
  if (last_local_ms_)
    contact_ms = std::max(contact_ms, {*last_local_ms_ - quorum.fetch_timeout_ms * 3 / 2});
  if (!contact_ms) return {};
  const wire::DurationMs silence_ms = now_ms - *contact_ms;
  if (silence_ms <= std::max(timeout_ms_, quorum.fetch_timeout_ms)) return {};
  return fmt::format("cut off: no metadata from the active controller for {} ms", silence_ms);
}

std::string why_not_in_sync(const cluster::metadata::TopicsImage& topics, wire::NodeId broker) {
  size_t count = 0;
  std::string names;
  for (const auto& [id, topic] : topics.by_id()) {
    for (size_t index = 0; index < topic->partitions.size(); ++index) {
      if (!must_catch_up(*topic->partitions[index], broker)) continue;
      if (++count <= kNamedPartitionsMax)
        names += fmt::format("{}{}-{}", count == 1 ? "" : ", ", topic->name, index);
    }
  }
  if (count == 0) return {};
  return fmt::format("{} {} not in sync: {}{}", count, count == 1 ? "replica is" : "replicas are",
                     names, count > kNamedPartitionsMax ? ", ..." : "");
}

}  // namespace server

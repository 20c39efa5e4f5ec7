#include "cluster/controller/broker_sessions.h"

#include <algorithm>
#include <limits>

#include "wire/base/check.h"

namespace cluster::controller {
namespace {

// The sockets of a process that ends are closed within this time.
constexpr wire::DurationMs kExitMs = 100;

}  // namespace

void BrokerSessions::heard_from(wire::NodeId id, int64_t epoch, wire::DurationMs now_ms,
                                ConnectionId connection) {
  sessions_[id] = {
      .epoch = epoch,
      .last_ms = now_ms,
      .heartbeats = connection == kNoConnection ? Heartbeats::kLocal : Heartbeats::kConnectionOpen,
      .connection = connection};
}

void BrokerSessions::presume(wire::NodeId id, int64_t epoch, wire::DurationMs now_ms) {
  sessions_[id] = {.epoch = epoch, .last_ms = now_ms};
}

const BrokerSessions::Session* BrokerSessions::session(wire::NodeId id,
                                                       wire::DurationMs now_ms) const {
  const auto found = sessions_.find(id);
  return found == sessions_.end() || is_over(found->second, now_ms) ? nullptr : &found->second;
}

bool BrokerSessions::is_unheard(wire::NodeId id, wire::DurationMs now_ms) const {
  const auto found = sessions_.find(id);
  return found != sessions_.end() && found->second.heartbeats == Heartbeats::kNoneYet &&
         now_ms - found->second.last_ms > timeout_ms_ / 4;
}

bool BrokerSessions::is_heard(wire::NodeId id, wire::DurationMs now_ms) const {
  const Session* const found = session(id, now_ms);
  return found != nullptr && found->heartbeats != Heartbeats::kNoneYet &&
         now_ms - found->last_ms <= timeout_ms_ / 2;
}

bool BrokerSessions::is_silent(wire::NodeId id, wire::DurationMs now_ms) const {
  const Session* const found = session(id, now_ms);
  if (found != nullptr && found->heartbeats == Heartbeats::kNoneYet) return is_unheard(id, now_ms);
  return !is_heard(id, now_ms);
}

void BrokerSessions::doubt(wire::NodeId id) {
  if (const auto found = sessions_.find(id); found != sessions_.end())
    found->second.is_doubted = true;
}

void BrokerSessions::listener_closed(wire::NodeId id, wire::DurationMs now_ms) {
  const auto found = sessions_.find(id);
  if (found == sessions_.end()) return;
  Session& session = found->second;
  session.refused_ms = now_ms;
  if (session.heartbeats != Heartbeats::kConnectionOpen) session.has_ended = true;
}

void BrokerSessions::connection_closed(ConnectionId connection, wire::DurationMs now_ms) {
  for (auto& [id, session] : sessions_) {
    if (session.heartbeats != Heartbeats::kConnectionOpen || session.connection != connection)
      continue;
    session.heartbeats = Heartbeats::kConnectionClosed;
    if (session.refused_ms && now_ms - *session.refused_ms <= kExitMs) session.has_ended = true;
  }
}

void BrokerSessions::end(wire::NodeId id) {
  if (const auto found = sessions_.find(id); found != sessions_.end())
    found->second.has_ended = true;
}

std::optional<std::pair<wire::NodeId, int64_t>> BrokerSessions::take_expired(
    wire::DurationMs now_ms) {
  for (auto entry = sessions_.begin(); entry != sessions_.end(); ++entry) {
    if (!is_over(entry->second, now_ms)) continue;
    const std::pair expired(entry->first, entry->second.epoch);
    sessions_.erase(entry);
    return expired;
  }
  return std::nullopt;
}

std::optional<wire::DurationMs> BrokerSessions::next_expiry_ms() const {
  if (sessions_.empty()) return std::nullopt;
  wire::DurationMs earliest = std::numeric_limits<wire::DurationMs>::max();
  for (const auto& [id, session] : sessions_)
    earliest = std::min(earliest, session.last_ms + (session.has_ended ? 0 : timeout_ms_ + 1));
  return earliest;
}

void BrokerSessions::registered(wire::NodeId id, bool fenced) {
  const auto found = brokers_.find(id);
  // What it has read counts for the incarnation that said so.
  const wire::Offset offset = found != brokers_.end() && found->second.fenced != fenced
                                  ? found->second.metadata_offset
                                  : -1;
  brokers_.try_emplace(id);
  touch(id, fenced, offset);
}

void BrokerSessions::remove(wire::NodeId id) {
  brokers_.erase(id);
}

void BrokerSessions::fence(wire::NodeId id) {
  const auto found = brokers_.find(id);
  if (found != brokers_.end()) touch(id, /*fenced=*/true, found->second.metadata_offset);
}

void BrokerSessions::touch(wire::NodeId id, bool fenced, wire::Offset metadata_offset) {
  const auto found = brokers_.find(id);
  CHECK(found != brokers_.end());
  Broker& broker = found->second;
  broker.fenced = fenced;
  broker.metadata_offset = metadata_offset;
  // A fenced broker has left controlled shutdown: its next heartbeat lets it go at once.
  if (fenced) broker.controlled_shutdown_offset.reset();
}

void BrokerSessions::begin_controlled_shutdown(wire::NodeId id, wire::Offset offset) {
  const auto found = brokers_.find(id);
  CHECK(found != brokers_.end());
  if (!found->second.controlled_shutdown_offset) found->second.controlled_shutdown_offset = offset;
}

const BrokerSessions::Broker* BrokerSessions::find(wire::NodeId id) const {
  const auto found = brokers_.find(id);
  return found == brokers_.end() ? nullptr : &found->second;
}

wire::Offset BrokerSessions::lowest_active_offset() const {
  wire::Offset lowest = std::numeric_limits<wire::Offset>::max();
  for (const auto& [id, broker] : brokers_) {
    if (broker.fenced || broker.controlled_shutdown_offset) continue;
    lowest = std::min(lowest, broker.metadata_offset);
  }
  return lowest;
}

}  // namespace cluster::controller

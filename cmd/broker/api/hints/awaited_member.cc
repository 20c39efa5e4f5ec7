#include "cmd/broker/api/hints/awaited_member.h"

#include <algorithm>
#include <string_view>

#include <fmt/core.h>

#include "wire/base/log.h"

namespace api {
namespace {

constexpr wire::DurationMs kDefaultHeartbeatMs = 3'000;  // heartbeat.interval.ms of most clients
constexpr wire::DurationMs kHeartbeatMarginMs = 1'000;
constexpr wire::DurationMs kReconnectMs = 2'000;
// Clients back off while a broker is down: librdkafka's reconnect.backoff.max.ms.
constexpr wire::DurationMs kReconnectAfterLoadMs = 10'000;
constexpr wire::DurationMs kHealthyRebalanceMs = 10'000;

int64_t rounded_seconds(wire::DurationMs duration_ms) {
  return (duration_ms + 500) / 1'000;
}

// A client chooses its ids, and people paste the command into a shell.
std::string_view pastable_or(std::string_view id, std::string_view placeholder) {
  constexpr std::string_view kSafe =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-+/:@";
  constexpr size_t kBytesMax = 256;
  const bool is_safe = !id.empty() && id.size() <= kBytesMax &&
                       id.find_first_not_of(kSafe) == std::string_view::npos;
  return is_safe ? id : placeholder;
}

}  // namespace

bool AwaitedMember::seems_ended() const {
  if (!disconnected_ms || *disconnected_ms < kReconnectMs) return false;
  // A member that has only got its id sends no heartbeats yet.
  if (status.session.timeout_ms == 0) return true;
  return status.session.elapsed_ms() >=
         std::max(status.heartbeat_interval_ms, kDefaultHeartbeatMs) + kHeartbeatMarginMs;
}

bool AwaitedMember::is_overdue() const {
  // A member learns of a rebalance by its next heartbeat.
  return seems_ended() || status.rebalance.elapsed_ms() >=
                              std::max(kHealthyRebalanceMs, 2 * status.heartbeat_interval_ms);
}

bool AwaitedMember::may_be_removed() const {
  return !status.is_static && seems_ended() &&
         (!was_never_connected || status.session.elapsed_ms() >= kReconnectAfterLoadMs);
}

std::string AwaitedMember::name() const {
  std::string text = fmt::format("{}member {}", status.is_static ? "static " : "",
                                 wire::log::printable(status.id));
  std::string_view host = status.client_host;
  if (host.starts_with('/')) host.remove_prefix(1);
  if (host.empty()) return text;
  return fmt::format("{} (client \"{}\" on {})", text, wire::log::printable(status.client_id),
                     wire::log::printable(host));
}

std::string AwaitedMember::wait_text() const {
  const wire::DurationMs session_ms = status.session.left_ms.value_or(0);
  const wire::DurationMs rebalance_ms = status.rebalance.left_ms.value_or(session_ms);
  if (!disconnected_ms) {
    return fmt::format(
        "waits up to {} s more for {}, which is connected but has held up a rebalance for {} s",
        rounded_seconds(rebalance_ms), name(), rounded_seconds(status.rebalance.elapsed_ms()));
  }
  return fmt::format("waits up to {} s more for {}, {} {} s ago",
                     rounded_seconds(std::min(session_ms, rebalance_ms)), name(),
                     was_never_connected
                         ? "which has not connected since this broker loaded the group"
                         : "whose connection was closed",
                     rounded_seconds(*disconnected_ms));
}

std::string AwaitedMember::advice(const std::string& group_id) const {
  const bool looks_like_option = group_id.starts_with('-') || status.id.starts_with('-');
  return fmt::format(
      "{}. `odradek group remove-member {}{} {}` ends the wait",
      !disconnected_ms   ? "Its consumer may be busy between two polls, or paused in a debugger"
      : status.is_static ? "A consumer with its group.instance.id would take its place"
                         : "Its consumer may have ended without close()",
      looks_like_option ? "-- " : "", pastable_or(group_id, "GROUP"),
      pastable_or(status.id, "MEMBER"));
}

}  // namespace api

#include "cmd/broker/server/peers/peer_status.h"

#include <fmt/core.h>

namespace server {

std::optional<std::string> PeerStatus::note_failure(PeerStage stage, std::string_view why,
                                                    wire::DurationMs now_ms) {
  if (stage == PeerStage::kServing) return std::nullopt;
  // Nothing is known about a long time without an attempt.
  if (!outage_ || (outage_->logged_stages == 0 && now_ms - outage_->last_ms > kRepeatMs))
    outage_ = Outage{.stage = stage, .since_ms = now_ms};
  // The node may have run, and stopped again, since the last attempt.
  if (stage == PeerStage::kConnecting && outage_->logged_stages == 0 &&
      now_ms - outage_->last_ms > kQuietMs) {
    outage_->since_ms = now_ms;
    ++outage_->pauses;
  }
  const bool is_closed = stage == PeerStage::kGreeting || stage == PeerStage::kFirstRequest;
  const wire::DurationMs lasted_ms = is_closed ? note_closed(now_ms) : now_ms - outage_->since_ms;
  outage_->last_ms = now_ms;
  outage_->stage = stage;
  const bool is_refusal = stage == PeerStage::kTlsRefused || stage == PeerStage::kLogin ||
                          stage == PeerStage::kWrongNode;
  const bool is_tried_seldom = stage == PeerStage::kConnecting && outage_->pauses >= kPausesMax;
  if (!is_refusal && !is_tried_seldom && lasted_ms < kQuietMs) return std::nullopt;
  const auto bit = static_cast<uint8_t>(1U << static_cast<unsigned>(stage));
  const bool is_new = (outage_->logged_stages & bit) == 0 ||
                      (why != outage_->logged_why && now_ms - outage_->logged_ms >= kRepeatMs);
  if (!is_new) return std::nullopt;
  outage_->logged_stages |= bit;
  outage_->logged_why = why;
  outage_->logged_ms = now_ms;
  return describe(stage, why, lasted_ms);
}

wire::DurationMs PeerStatus::note_closed(wire::DurationMs now_ms) {
  // Each crash closes connections, too.  But a name may also have one address that refuses them.
  const bool was_down =
      outage_->stage < PeerStage::kGreeting && now_ms - outage_->last_closed_ms > kQuietMs / 4;
  if (!outage_->closing_since_ms || was_down) outage_->closing_since_ms = now_ms;
  outage_->last_closed_ms = now_ms;
  return now_ms - *outage_->closing_since_ms;
}

bool PeerStatus::note_progress(PeerStage stage) {
  if (!outage_ || stage <= outage_->stage) return false;
  const bool was_logged = outage_->logged_stages != 0;
  outage_.reset();
  return was_logged;
}

std::string PeerStatus::describe(PeerStage stage, std::string_view why,
                                 wire::DurationMs lasted_ms) const {
  const bool is_controller = role_ == cluster::PeerRole::kController;
  const char* const listener = is_controller ? "the first listener of controller.listener.names"
                                             : "the inter-broker listener";
  const char* const address =
      is_controller ? "controller.quorum.voters or controller.quorum.bootstrap.servers"
                    : "its advertised.listeners";
  switch (stage) {
    case PeerStage::kConnecting:
      return fmt::format(
          "unreachable {}: {}. Check that it runs, that no firewall blocks the port, and {}",
          lasted_ms < kQuietMs ? "at several attempts in a row"
                               : fmt::format("for {} s", lasted_ms / 1000),
          why, address);
    case PeerStage::kSilent:
      return fmt::format(
          "it has served no request for {} s, although its port is open: {}. It may still be "
          "starting, or it hangs. Read its log",
          lasted_ms / 1000, why);
    case PeerStage::kWrongNode:
      return fmt::format("another node answers there: {}. Check what the name resolves to, and {}",
                         why, address);
    case PeerStage::kTlsRefused:
      return fmt::format(
          "the TLS handshake failed: {}. Check ssl.keystore.* and ssl.truststore.* of {} on both "
          "nodes, and the host names in the certificates",
          why, listener);
    case PeerStage::kLogin:
      return fmt::format(
          "this node's login failed: {}. Check {} and the JAAS configuration of {} on both nodes",
          why,
          is_controller ? "sasl.mechanism.controller.protocol"
                        : "sasl.mechanism.inter.broker.protocol",
          listener);
    case PeerStage::kGreeting:
    case PeerStage::kFirstRequest:
    case PeerStage::kServing:
      break;
  }
  return fmt::format(
      "it has accepted connections but served no request for {} s: {}. Read its log, and check "
      "that listener.security.protocol.map gives {} the same protocol on both nodes",
      lasted_ms / 1000, why, listener);
}

}  // namespace server

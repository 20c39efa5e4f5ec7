// Decides what the log says about failing connections to one other node: one line when they begin to fail, with the
// reason and the way out, and one when they work again.  Retries add nothing.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "cluster/transport.h"
#include "wire/base/types.h"

namespace server {

// How far a connection has come.
enum class PeerStage : uint8_t {
  kConnecting,    // name lookup and TCP
  kSilent,        // its machine has accepted the connection, and nothing came back
  kGreeting,      // the TLS handshake and ApiVersions
  kTlsRefused,    // either side has refused the TLS handshake
  kLogin,         // SASL
  kFirstRequest,  // ready, but only ApiVersions was answered, which needs no login
  kWrongNode,     // it answers, but is not the node that was meant (peer_identity.h)
  kServing,
};

class PeerStatus {
 public:
  // Nodes start and restart at different times.  A shorter outage is not logged.
  static constexpr wire::DurationMs kQuietMs = 10'000;
  // Another reason for the same stage is logged no sooner: reasons may alternate, or contain a time.
  static constexpr wire::DurationMs kRepeatMs = 60'000;
  // A node that is tried seldom is logged after so many pauses between failed attempts.
  static constexpr int kPausesMax = 3;

  explicit PeerStatus(cluster::PeerRole role) : role_(role) {}

  // A connection was lost at this stage.  Returns the warning to log, if any, to follow the node's name.
  std::optional<std::string> note_failure(PeerStage stage, std::string_view why,
                                          wire::DurationMs now_ms);
  // A connection has come to this stage.  Returns true if that ends a logged failure.
  bool note_progress(PeerStage stage);

 private:
  struct Outage {
    PeerStage stage;  // of the last failure
    wire::DurationMs since_ms = 0;
    wire::DurationMs last_ms = 0;
    int pauses = 0;  // of more than kQuietMs between two attempts to connect
    // The first and the last of the recent connections that the node has closed without serving.
    std::optional<wire::DurationMs> closing_since_ms = std::nullopt;
    wire::DurationMs last_closed_ms = 0;
    uint8_t logged_stages = 0;  // a bit for each
    std::string logged_why = {};
    wire::DurationMs logged_ms = 0;
  };

  // For how long the node has closed connections.  The time that it was down does not count.
  wire::DurationMs note_closed(wire::DurationMs now_ms);
  std::string describe(PeerStage stage, std::string_view why, wire::DurationMs lasted_ms) const;

  const cluster::PeerRole role_;
  std::optional<Outage> outage_;
};

}  // namespace server

// Whether a connection has reached the node that it was opened for.
//
// A name may lead to another node for a while, as when containers restart with each other's addresses,
// and a connection keeps that node when the name is right again.  Kafka's protocol does not say who
// answers, so this judges by the errors in the responses.  It works with nodes of Apache Kafka, too.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "cluster/transport.h"
#include "wire/base/types.h"

namespace server {

// One for each connection.
class PeerIdentity {
 public:
  // Leaders and controllers change, and the right node may hear of it this much later.
  static constexpr wire::DurationMs kPatienceMs = 1'000;

  enum class Verdict : uint8_t {
    kPlausible,
    kUnknown,    // the response shows nothing, or an error that may pass
    kReconnect,  // the node has denied its role for long: a new connection may reach another
    kWrongNode,  // the node says that it is another
  };

  Verdict judge(const cluster::PeerResponse& response, wire::DurationMs now_ms);
  // After kWrongNode.
  std::string_view reason() const { return reason_; }

 private:
  std::optional<wire::DurationMs> denied_since_ms_;
  std::string_view reason_;
};

}  // namespace server

// The rules of /readyz and /readyz/in-sync.  Each returns why the probe fails, or an empty text.
#pragma once

#include <optional>
#include <string>

#include "cluster/metadata/topics.h"
#include "wire/base/types.h"

namespace server {

// What a node's replica of the metadata log knows.  Times are monotonic.
struct QuorumContact {
  wire::NodeId leader = wire::kNoNode;
  bool is_leader = false;
  bool has_caught_up = false;                     // once since its start
  std::optional<wire::DurationMs> last_fetch_ms;  // that a leader has served
  wire::DurationMs fetch_timeout_ms = 0;          // controller.quorum.fetch.timeout.ms
};

// For a node without the role `broker`: it must lead the quorum or follow its leader.
std::string why_not_in_quorum(const QuorumContact& quorum, wire::DurationMs now_ms);

// A broker's own view of its session with the active controller.  A broker that is cut off cannot
// read that it was fenced, so it assumes that when the session would be over.
class OwnSession {
 public:
  struct Options {
    wire::DurationMs session_timeout_ms = 0;     // broker.session.timeout.ms
    wire::DurationMs heartbeat_interval_ms = 0;  // broker.heartbeat.interval.ms
  };
  struct Heartbeat {
    wire::DurationMs at_ms = 0;  // of the response
    bool is_fenced = false;
    bool is_local = false;  // this node was the active controller
  };

  explicit OwnSession(Options options);

  // Of each heartbeat that a controller has accepted.
  void on_heartbeat(Heartbeat heartbeat);
  std::string why_not_active(const QuorumContact& quorum, wire::DurationMs now_ms) const;
  // Empty unless the session is over, as far as this broker can tell.
  std::string why_cut_off(const QuorumContact& quorum, wire::DurationMs now_ms) const;

 private:
  const wire::DurationMs timeout_ms_;
  std::optional<Heartbeat> last_;
  std::optional<wire::DurationMs> last_local_ms_;
};

// Whether the broker is in the ISR of its partitions.  One pass over all partitions.
//
// Two kinds do not count, because waiting for them protects no acks=all.  A partition without a
// leader has nobody to catch up with.  A replica that a reassignment adds may take hours, and the
// old replicas stay until it is in sync.
std::string why_not_in_sync(const cluster::metadata::TopicsImage& topics, wire::NodeId broker);

}  // namespace server

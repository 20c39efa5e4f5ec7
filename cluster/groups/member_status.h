// The timeouts of a member of any type of group, which no Kafka response shows.
#pragma once

#include <optional>
#include <string>

#include "wire/base/types.h"

namespace cluster::groups {

struct Countdown {
  wire::DurationMs timeout_ms = 0;
  std::optional<wire::DurationMs> left_ms = std::nullopt;  // nothing: it does not run

  wire::DurationMs elapsed_ms() const {
    return left_ms && *left_ms < timeout_ms ? timeout_ms - *left_ms : 0;
  }
};

struct MemberStatus {
  std::string id;
  std::string client_id = {};
  std::string client_host = {};
  bool is_static = false;
  // Its JoinGroup or SyncGroup waits for the other members.
  bool has_pending_request = false;
  // 0 with the classic protocol, where only the client knows it.
  wire::DurationMs heartbeat_interval_ms = 0;
  // Starts anew with each heartbeat, and when the coordinator loads the group.
  Countdown session = {};
  // Runs while a rebalance waits for this member to join, to assign or to revoke.
  Countdown rebalance = {};
};

}  // namespace cluster::groups

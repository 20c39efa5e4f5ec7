// A member that its group waits for: whether it seems to have ended, and the words for it.
#pragma once

#include <optional>
#include <string>

#include "cluster/groups/member_status.h"
#include "wire/base/types.h"

namespace api {

struct AwaitedMember {
  cluster::groups::MemberStatus status;
  std::optional<wire::DurationMs> disconnected_ms =
      std::nullopt;                  // for how long; nothing: it is connected
  bool was_never_connected = false;  // to this coordinator

  // A live client reconnects for its next heartbeat at the latest, and this one has not.
  bool seems_ended() const;
  // It seems ended, or holds up a rebalance for longer than healthy members do.
  bool is_overdue() const;
  bool may_be_removed() const;

  // `member app-1 (client "app" on 127.0.0.1)`.  Control characters are escaped in all three.
  std::string name() const;
  // "waits up to 40 s more for member ..., whose connection was closed 5 s ago"
  std::string wait_text() const;
  std::string advice(const std::string& group_id) const;
};

}  // namespace api

// Makes things happen to a group that otherwise take a second consumer, or a slow one.
//
// An injected error alone would leave the coordinator with a member that its client has given up, and
// the client's next join would wait for that member's session.  These run on the handlers' shard.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "wire/base/result.h"

namespace api {
struct Services;
}

namespace api::events {

// Assignors sort the members by their ids.  This one sorts first, so it even gets a lone partition.
inline constexpr std::string_view kVisitorClientId = "(chaos)";

// Ends the member's session as its timeout would.  Returns false if it has none at this broker.
bool expel_member(Services& services, const std::string& group_id, const std::string& member_id);

// Removes all members, and calls `while_empty`, which may set the group's offsets.  The members
// cannot commit again before they have joined.
void expel_all_members(Services& services, const std::string& group_id,
                       const std::function<void()>& while_empty);

// How long the visitor stays in the group.
enum class Visit : uint8_t {
  kBrief,  // It leaves before the members have joined again, so they keep their partitions.
  kLong,   // It takes its share of the partitions, and then leaves.
};

// Lets a further consumer, the visitor, join a classic group or a consumer group and leave it again.
// The errors are the coordinator's, GROUP_ID_NOT_FOUND for a group without members,
// REBALANCE_IN_PROGRESS, and INVALID_REQUEST for a group of another type.
wire::Status start_rebalance(Services& services, const std::string& group_id, Visit visit);

// A visitor cannot follow its consumer group to another coordinator.  There it would keep its
// partitions for a session timeout, so the new coordinator calls this.
void expel_visitors_of_other_brokers(Services& services, const std::string& group_id);

}  // namespace api::events

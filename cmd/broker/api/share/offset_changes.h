// What AlterShareGroupOffsets and DeleteShareGroupOffsets have in common.
#pragma once

#include <string>

#include "cluster/groups/group_coordinator.h"
#include "cluster/groups/share/share_protocol.h"
#include "cmd/broker/api/services.h"

namespace api {

template <typename Response>
Response refused_offset_change(wire::ErrorCode error) {
  Response response;
  response.error_code = error;
  response.error_message = std::string(wire::error_message(error));
  return response;
}

// Null, and the error to respond, if the group's offsets cannot be changed at this broker.
inline cluster::groups::share::ShareProtocol* share_protocol_for(Services& services,
                                                                 const std::string& group_id,
                                                                 wire::ErrorCode& error) {
  using cluster::groups::GroupCoordinator;
  using cluster::groups::share::ShareProtocol;
  GroupCoordinator& groups = *services.coordinators.groups;
  error = wire::ErrorCode::kUnsupportedVersion;
  if (!groups.metadata().admits(ShareProtocol::kType)) return nullptr;
  error = wire::ErrorCode::kInvalidGroupId;
  if (group_id.empty() || group_id.size() > cluster::share_state::kGroupIdBytesMax) return nullptr;
  return groups.protocol_for<ShareProtocol>(group_id, GroupCoordinator::Access::kWrite, error);
}

}  // namespace api

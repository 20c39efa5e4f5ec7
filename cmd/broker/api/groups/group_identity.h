// How a request's sender appears to the group coordinator.
#pragma once

#include <string>

#include "cluster/groups/group_coordinator.h"
#include "cluster/security/host_address.h"
#include "cmd/broker/api/request_context.h"

namespace api {

inline cluster::groups::RequestIdentity group_identity(const RequestContext& context) {
  return {std::string(context.client_id_or_empty()),
          "/" + cluster::security::java_host_address(context.connection.client_host),
          context.api_version};
}

}  // namespace api

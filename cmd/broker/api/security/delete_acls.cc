// DeleteAcls (key 31), v0-v3.  v1: prefixed patterns (KIP-290).  v2: flexible.  v3: user
// resources (KIP-373).
// SECURITY_DISABLED without an authorizer.
#include "wire/api/delete_acls.h"

#include <algorithm>
#include <utility>

#include "cmd/broker/api/api_dispatch.h"
#include "cmd/broker/api/controller_call.h"
#include "cmd/broker/api/security/handlers.h"
#include "cmd/broker/api/security/no_authorizer.h"

namespace api {

const char* unreadable(const wire::DeleteAclsRequest& request) {
  const bool any = std::any_of(request.filters.begin(), request.filters.end(),
                               [](const auto& filter) { return has_unknown_elements(filter); });
  return any ? kUnknownAclElements : nullptr;
}

void handle_delete_acls(RequestContext& context, wire::DeleteAclsRequest request,
                        wire::Reply<wire::DeleteAclsResponse> reply) {
  if (takes_acl_changes(context)) {
    return ask_controller(context, &cluster::controller::Controller::delete_acls,
                          std::move(request), std::move(reply));
  }
  wire::DeleteAclsResponse response;
  refuse_without_authorizer(response.filter_results, request.filters.size());
  reply(std::move(response));
}

}  // namespace api

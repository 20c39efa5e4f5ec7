// CreateAcls (key 30), v0-v3.  v1: prefixed patterns (KIP-290).  v2: flexible.  v3: user
// resources (KIP-373).
// SECURITY_DISABLED without an authorizer.
#include "wire/api/create_acls.h"

#include <algorithm>
#include <utility>

#include "cmd/broker/api/api_dispatch.h"
#include "cmd/broker/api/controller_call.h"
#include "cmd/broker/api/security/handlers.h"
#include "cmd/broker/api/security/no_authorizer.h"

namespace api {
namespace {

bool creates_unknown_elements(const wire::CreateAclsRequest::AclCreation& creation) {
  return creation.resource_type == kUnknownAclElement ||
         creation.resource_pattern_type == kUnknownAclElement ||
         creation.operation == kUnknownAclElement || creation.permission_type == kUnknownAclElement;
}

}  // namespace

const char* unreadable(const wire::CreateAclsRequest& request) {
  const auto& creations = request.creations;
  const bool any = std::any_of(creations.begin(), creations.end(), creates_unknown_elements);
  return any ? kUnknownAclElements : nullptr;
}

void handle_create_acls(RequestContext& context, wire::CreateAclsRequest request,
                        wire::Reply<wire::CreateAclsResponse> reply) {
  if (takes_acl_changes(context)) {
    return ask_controller(context, &cluster::controller::Controller::create_acls,
                          std::move(request), std::move(reply));
  }
  wire::CreateAclsResponse response;
  refuse_without_authorizer(response.results, request.creations.size());
  reply(std::move(response));
}

}  // namespace api

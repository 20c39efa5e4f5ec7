// DescribeAcls (key 29), v0-v3.  v1: prefixed patterns (KIP-290).  v2: flexible.  v3: user
// resources (KIP-373).
// SECURITY_DISABLED without an authorizer.
#include "wire/api/describe_acls.h"

#include <memory>
#include <utility>

#include "cluster/controller/acls.h"
#include "cluster/metadata/image.h"
#include "cmd/broker/api/api_dispatch.h"
#include "cmd/broker/api/listing.h"
#include "cmd/broker/api/security/handlers.h"
#include "cmd/broker/api/security/no_authorizer.h"
#include "cmd/broker/api/zookeeper_listener.h"

namespace api {

const char* unreadable(const wire::DescribeAclsRequest& request) {
  return has_unknown_elements(request) ? kUnknownAclElements : nullptr;
}

void handle_describe_acls(RequestContext& context, wire::DescribeAclsRequest request,
                          wire::Reply<wire::DescribeAclsResponse> reply) {
  const Services& services = context.services;
  if (services.clients.access_control == nullptr && !is_zookeeper_listener(context.connection)) {
    wire::DescribeAclsResponse response;
    response.error_code = wire::ErrorCode::kSecurityDisabled;
    response.error_message = "No Authorizer is configured on the broker";
    return reply(std::move(response));
  }
  const cluster::metadata::AclsImage& acls = services.image->acls();
  auto slice = [listing =
                    std::make_unique<cluster::controller::AclListing>(acls, std::move(request)),
                reply = std::move(reply)](size_t count) mutable {
    if (listing->add(count)) return true;
    reply(listing->take());
    return false;
  };
  if (acls.size() > listed_at_once(services)) return list_in_slices(services, std::move(slice));
  slice(SIZE_MAX);
}

}  // namespace api

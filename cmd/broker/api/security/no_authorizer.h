// Requests about ACLs on a broker without an authorizer: Kafka refuses them with SECURITY_DISABLED.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "cmd/broker/api/request_context.h"
#include "cmd/broker/api/zookeeper_listener.h"
#include "wire/error_code.h"

namespace api {

// The code of UNKNOWN among resource types, pattern types, operations and permissions.  Apache's
// request classes do not parse a request that has it.
inline constexpr int8_t kUnknownAclElement = 0;
inline constexpr const char* kUnknownAclElements = "its ACLs have UNKNOWN elements";

template <typename Filter>
bool has_unknown_elements(const Filter& filter) {
  return filter.resource_type_filter == kUnknownAclElement ||
         filter.pattern_type_filter == kUnknownAclElement ||
         filter.operation == kUnknownAclElement || filter.permission_type == kUnknownAclElement;
}

// A broker forwards a change only if it has an authorizer, which has allowed it.  So a controller stores it without one of
// its own: the one in ZooKeeper's place of a compose file does not know the configuration of the brokers.  Tools store
// ACLs there directly, as they did in ZooKeeper.
inline bool takes_acl_changes(const RequestContext& context) {
  return context.services.clients.access_control != nullptr || context.connection.is_envelope ||
         is_zookeeper_listener(context.connection);
}

// One result for each ACL or filter of the request.
template <typename Result>
void refuse_without_authorizer(std::vector<Result>& results, size_t count) {
  for (size_t i = 0; i < count; ++i) {
    Result& result = results.emplace_back();
    result.error_code = wire::ErrorCode::kSecurityDisabled;
    result.error_message = "No Authorizer is configured.";
  }
}

}  // namespace api

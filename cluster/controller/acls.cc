#include "cluster/controller/acls.h"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>
#include <utility>
#include <vector>

#include "cluster/controller/api_error.h"
#include "cluster/metadata/entry_records.h"
#include "cluster/security/authorizer.h"
#include "cluster/security/subnet.h"

namespace cluster::controller {

using metadata::AclImage;
using security::Operation;
using security::PatternType;
using security::Permission;
using security::ResourceType;
using wire::ErrorCode;

namespace {

ApiError invalid_acl(std::string text) {
  return {ErrorCode::kInvalidRequest, std::move(text)};
}

// Numbers that Kafka does not know are kUnknown.
template <typename Value>
Value kind_of(int8_t number) {
  const auto value = static_cast<Value>(number);
  return security::name_of(value).empty() ? Value::kUnknown : value;
}

// Fit for a filter alone.  Apache Kafka refuses a whole request that has one, and gives no reason.
bool is_filter(const AclImage& acl) {
  const auto pattern = kind_of<PatternType>(acl.pattern_type);
  return kind_of<ResourceType>(acl.resource_type) == ResourceType::kAny ||
         pattern == PatternType::kAny || pattern == PatternType::kMatch ||
         kind_of<Operation>(acl.operation) == Operation::kAny ||
         kind_of<Permission>(acl.permission_type) == Permission::kAny;
}

ApiError check_host(const std::string& host, metadata::MetadataVersion version) {
  if (host.empty()) return invalid_acl("Host pattern cannot be null or empty");
  if (!security::is_subnet_pattern(host)) return {};
  if (!version.cidr_acls_supported()) {
    return {ErrorCode::kUnsupportedVersion,
            "CIDR-based ACL host patterns require metadata version 4.4-IV1 or higher."};
  }
  const auto subnet = security::Subnet::parse(host);
  if (subnet.ok()) return {};
  return invalid_acl("Invalid CIDR notation '" + host + "': " + subnet.error().detail);
}

ApiError check(const AclImage& acl, metadata::MetadataVersion version) {
  const auto type = kind_of<ResourceType>(acl.resource_type);
  if (type == ResourceType::kCluster && acl.resource_name != security::kClusterName) {
    return invalid_acl("The only valid name for the CLUSTER resource is " +
                       std::string(security::kClusterName));
  }
  if (acl.resource_name.empty()) return invalid_acl("Invalid empty resource name");
  if (type == ResourceType::kUnknown) return invalid_acl("Invalid resourceType UNKNOWN");
  if (kind_of<PatternType>(acl.pattern_type) == PatternType::kUnknown)
    return invalid_acl("Invalid patternType UNKNOWN");
  if (kind_of<Operation>(acl.operation) == Operation::kUnknown)
    return invalid_acl("Invalid operation UNKNOWN");
  if (kind_of<Permission>(acl.permission_type) == Permission::kUnknown)
    return invalid_acl("Invalid permissionType UNKNOWN");
  return check_host(acl.host, version);
}

bool fits(const std::optional<std::string>& wanted, const std::string& value) {
  return !wanted || *wanted == value;
}

template <typename Value>
bool fits(int8_t wanted, int8_t value) {
  return static_cast<Value>(wanted) == Value::kAny || wanted == value;
}

// Whether the name of the filter fits that of the ACL, as the filter's type of pattern says.
template <typename Filter>
bool fits_name(const Filter& filter, const AclImage& acl) {
  const auto wanted = static_cast<PatternType>(filter.pattern_type_filter);
  const auto pattern = static_cast<PatternType>(acl.pattern_type);
  if (wanted != PatternType::kAny && wanted != PatternType::kMatch && wanted != pattern)
    return false;
  if (!filter.resource_name_filter) return true;
  const std::string& name = *filter.resource_name_filter;
  if (wanted != PatternType::kMatch) return name == acl.resource_name;
  // All that would count for a resource of that name.
  return pattern == PatternType::kPrefixed
             ? name.starts_with(acl.resource_name)
             : name == acl.resource_name || acl.resource_name == security::kAnyName;
}

template <typename Filter>
ApiError check_filter(const Filter& filter) {
  if (kind_of<ResourceType>(filter.resource_type_filter) == ResourceType::kUnknown ||
      kind_of<PatternType>(filter.pattern_type_filter) == PatternType::kUnknown) {
    return invalid_acl("Unknown patternFilter.");
  }
  if (kind_of<Operation>(filter.operation) == Operation::kUnknown ||
      kind_of<Permission>(filter.permission_type) == Permission::kUnknown) {
    return invalid_acl("Unknown entryFilter.");
  }
  return {};
}

template <typename Filter>
bool matches(const Filter& filter, const AclImage& acl) {
  return fits<ResourceType>(filter.resource_type_filter, acl.resource_type) &&
         fits_name(filter, acl) && fits(filter.principal_filter, acl.principal) &&
         fits(filter.host_filter, acl.host) && fits<Operation>(filter.operation, acl.operation) &&
         fits<Permission>(filter.permission_type, acl.permission_type);
}

}  // namespace

Decision<wire::CreateAclsResponse> create_acls(const ControllerState& state,
                                               const OperationContext&,
                                               const wire::CreateAclsRequest& request) {
  Decision<wire::CreateAclsResponse> decision;
  std::vector<AclImage> wanted;
  for (const auto& creation : request.creations) {
    wanted.push_back({.resource_type = creation.resource_type,
                      .resource_name = creation.resource_name,
                      .pattern_type = creation.resource_pattern_type,
                      .principal = creation.principal,
                      .host = creation.host,
                      .operation = creation.operation,
                      .permission_type = creation.permission_type});
  }
  if (std::any_of(wanted.begin(), wanted.end(), is_filter)) {
    wire::CreateAclsResponse::AclCreationResult refused;
    refused.error_code = ErrorCode::kUnknownServerError;
    refused.error_message.reset();
    decision.response.results.assign(wanted.size(), refused);
    return decision;
  }
  std::set<AclImage> created;
  for (const AclImage& acl : wanted) {
    auto& result = decision.response.results.emplace_back();
    if (const ApiError error = check(acl, state.version()); !error.ok()) {
      result.error_code = error.code;
      result.error_message = error.message;
      continue;
    }
    // One that is there already is no mistake.
    if (state.image->acls().has_equal(acl) || !created.insert(acl).second) continue;
    decision.records.push_back(metadata::acl_record(wire::Uuid::random(state.random), acl));
  }
  return decision;
}

Decision<wire::DeleteAclsResponse> delete_acls(const ControllerState& state,
                                               const OperationContext&,
                                               const wire::DeleteAclsRequest& request) {
  Decision<wire::DeleteAclsResponse> decision;
  std::set<wire::Uuid> deleted;
  for (const auto& filter : request.filters) {
    auto& result = decision.response.filter_results.emplace_back();
    if (const ApiError error = check_filter(filter); !error.ok()) {
      result.error_code = error.code;
      result.error_message = error.message;
      continue;
    }
    result.error_message.reset();
    for (const auto& [id, acl] : state.image->acls()) {
      if (!matches(filter, acl)) continue;
      auto& matching = result.matching_acls.emplace_back();
      matching.error_message.reset();
      matching.resource_type = acl.resource_type;
      matching.resource_name = acl.resource_name;
      matching.pattern_type = acl.pattern_type;
      matching.principal = acl.principal;
      matching.host = acl.host;
      matching.operation = acl.operation;
      matching.permission_type = acl.permission_type;
      // Another filter may fit it, too.
      if (!deleted.insert(id).second) continue;
      wire::RemoveAccessControlEntryRecord record;
      record.id = id;
      decision.records.push_back({std::move(record), 0});
    }
  }
  return decision;
}

bool AclListing::add(size_t count) {
  for (; count > 0 && next_ != nullptr; --count, ++next_) {
    const AclImage& acl = (*next_).second;
    if (!matches(filter_, acl)) continue;
    const auto [position, is_new] = positions_.try_emplace(
        Resource(acl.resource_type, acl.resource_name, acl.pattern_type), positions_.size());
    if (is_new) {
      auto& resource = response_.resources.emplace_back();
      std::tie(resource.resource_type, resource.resource_name, resource.pattern_type) =
          position->first;
    }
    response_.resources[position->second].acls.push_back({.principal = acl.principal,
                                                          .host = acl.host,
                                                          .operation = acl.operation,
                                                          .permission_type = acl.permission_type});
  }
  return next_ != nullptr;
}

}  // namespace cluster::controller

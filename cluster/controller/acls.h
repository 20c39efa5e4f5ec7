// Decisions and questions: ACLs.
#pragma once

#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "cluster/controller/decision.h"
#include "cluster/controller/state.h"
#include "cluster/metadata/security.h"
#include "wire/api/create_acls.h"
#include "wire/api/delete_acls.h"
#include "wire/api/describe_acls.h"
#include "wire/base/hash_map.h"

namespace cluster::controller {

Decision<wire::CreateAclsResponse> create_acls(const ControllerState& state,
                                               const OperationContext& context,
                                               const wire::CreateAclsRequest& request);
// Each filter is answered with what it has deleted.
Decision<wire::DeleteAclsResponse> delete_acls(const ControllerState& state,
                                               const OperationContext& context,
                                               const wire::DeleteAclsRequest& request);

// The ACLs that a filter fits, by resource.
class AclListing {
 public:
  AclListing(metadata::AclsImage acls, wire::DescribeAclsRequest filter)
      : acls_(std::move(acls)), filter_(std::move(filter)), next_(acls_.begin()) {}

  // Looks at so many ACLs.  False: the response is complete.
  bool add(size_t count);
  wire::DescribeAclsResponse take() { return std::move(response_); }

 private:
  using Resource = std::tuple<int8_t, std::string_view, int8_t>;

  const metadata::AclsImage acls_;
  const wire::DescribeAclsRequest filter_;
  metadata::AclsImage::Iterator next_;
  wire::HashMap<Resource, size_t> positions_;  // in the response
  wire::DescribeAclsResponse response_;
};

}  // namespace cluster::controller

// What the client of one request may do.  Holds what it needs of the request: may be kept for the response.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "cmd/broker/api/access/access_control.h"
#include "cmd/broker/api/request_context.h"

namespace api {

using cluster::security::Operation;
using cluster::security::ResourceType;

class Access {
 public:
  explicit Access(const RequestContext& context)
      : services_(&context.services),
        principal_(context.connection.principal),
        host_(context.connection.client_host),
        api_(context.api_key),
        version_(context.api_version) {}

  // Nobody is denied anything.
  bool is_open() const { return services_->clients.access_control == nullptr; }
  bool may(Operation operation, ResourceType type, std::string_view name,
           Audit audit = Audit::kLogged) const;
  // As to the cluster as a whole.
  bool may(Operation operation, Audit audit = Audit::kLogged) const {
    return may(operation, ResourceType::kCluster, cluster::security::kClusterName, audit);
  }
  // Whether there may be a resource of the type with which it may do that.
  bool may_with_some(Operation operation, ResourceType type) const;
  // Of the `offered` operations those that it may do, both as bits.
  int32_t among(int32_t offered, ResourceType type, std::string_view name) const;

  int16_t version() const { return version_; }
  const Services& services() const { return *services_; }

 private:
  cluster::security::Subject subject() const { return {principal_, host_}; }

  const Services* services_;
  std::string principal_;
  std::string host_;
  wire::ApiKey api_;
  int16_t version_;
};

}  // namespace api

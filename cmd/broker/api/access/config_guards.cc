#include "cmd/broker/api/access/config_guards.h"

#include <string>

#include "cluster/config/broker_config.h"
#include "cluster/controller/configs.h"
#include "cluster/metadata/configs.h"
#include "cluster/metadata/notes.h"
#include "cmd/broker/api/authorized_operations.h"
#include "cmd/broker/api/configs/config_changes.h"
#include "cmd/broker/api/hints/describe_waits.h"
#include "cmd/services/registry/state/records.h"

namespace api {
namespace {

using cluster::metadata::ConfigResourceType;
using wire::ErrorCode;

// What a config's resource is to the ACLs, and the error of who may not touch it.
struct Protected {
  ResourceType type = ResourceType::kCluster;
  ErrorCode error = ErrorCode::kClusterAuthorizationFailed;
};

Protected protected_by(int8_t resource_type) {
  switch (static_cast<ConfigResourceType>(resource_type)) {
    case ConfigResourceType::kTopic:
      return {ResourceType::kTopic, ErrorCode::kTopicAuthorizationFailed};
    case ConfigResourceType::kGroup:
      return {ResourceType::kGroup, ErrorCode::kGroupAuthorizationFailed};
    default:
      return {};
  }
}

// Of another type: the handler refuses it, whoever asks.
template <typename Resource>
bool is_unknown(const Resource& resource) {
  return !cluster::controller::is_config_resource_type(resource.resource_type);
}

template <typename Resource>
bool may(const Access& access, Operation operation, const Resource& resource) {
  // Whoever can read or write the schemas has their ids, too.
  if (cluster::metadata::names_schema_ids(resource)) {
    return access.may(operation == Operation::kAlterConfigs ? Operation::kWrite : Operation::kRead,
                      ResourceType::kTopic, registry::kSchemasTopic);
  }
  const Protected what = protected_by(resource.resource_type);
  return what.type == ResourceType::kCluster
             ? access.may(operation)
             : access.may(operation, what.type, resource.resource_name);
}

template <typename Results, typename Resource>
void add_refused(Results& results, const Resource& resource) {
  auto& refused = results.emplace_back();
  refused.error_code = protected_by(resource.resource_type).error;
  refused.error_message = std::string(wire::error_message(refused.error_code));
  refused.resource_type = resource.resource_type;
  refused.resource_name = resource.resource_name;
}

bool may_be_null(const wire::AlterConfigsRequest::AlterableConfig& /*config*/) {
  return false;
}
bool may_be_null(const wire::IncrementalAlterConfigsRequest::AlterableConfig& config) {
  constexpr int8_t kDelete = 1;  // of Kafka's AlterConfigOp
  return config.config_operation == kDelete;
}

// As in Kafka, whoever asks: the handler says what is wrong with it.
template <typename Resource>
bool is_malformed(const Resource& resource) {
  return !check_config_names(resource.configs, [](const auto& config) {
            return may_be_null(config);
          }).ok();
}

// Kafka's brokers ask for AlterConfigs, and its controllers for ClusterAction.  The right of nodes
// counts at a broker, too.
bool may_set_log_levels(const Access& access) {
  const auto* config = access.services().config;
  if (config == nullptr || !config->is_broker()) return access.may(Operation::kClusterAction);
  return access.may(Operation::kClusterAction, Audit::kSilent) ||
         access.may(Operation::kAlterConfigs);
}

template <typename Response, typename Request>
Ruling<Response> guard_changes(const Access& access, Request& request) {
  const auto is_repeated = is_repeated_in(request.resources, [](const auto& resource) {
    return std::pair(resource.resource_type, resource.resource_name);
  });
  auto denied = take_out(request.resources, [&](const auto& resource) {
    if (is_unknown(resource) || is_repeated(resource) || is_malformed(resource)) return true;
    const bool is_logger = static_cast<ConfigResourceType>(resource.resource_type) ==
                           ConfigResourceType::kBrokerLogger;
    return is_logger ? may_set_log_levels(access) : may(access, Operation::kAlterConfigs, resource);
  });
  if (denied.empty()) return {};
  return amend<Response>([denied = std::move(denied)](Response& response) {
    for (const auto& resource : denied) add_refused(response.responses, resource);
  });
}

}  // namespace

Ruling<wire::DescribeConfigsResponse> guard(const Access& access,
                                            wire::DescribeConfigsRequest& request) {
  const auto& resources = request.resources;
  if (std::any_of(resources.begin(), resources.end(),
                  [](const auto& resource) { return is_unknown(resource); })) {
    return {};
  }
  auto denied = take_out(request.resources, [&](const auto& resource) {
    // The members of a group are no configs.
    return may(access,
               asks_for_waits(resource) ? Operation::kDescribe : Operation::kDescribeConfigs,
               resource);
  });
  if (denied.empty()) return {};
  return amend<wire::DescribeConfigsResponse>([denied = std::move(denied)](auto& response) {
    for (const auto& resource : denied) add_refused(response.results, resource);
  });
}

Ruling<wire::AlterConfigsResponse> guard(const Access& access, wire::AlterConfigsRequest& request) {
  return guard_changes<wire::AlterConfigsResponse>(access, request);
}

Ruling<wire::IncrementalAlterConfigsResponse> guard(const Access& access,
                                                    wire::IncrementalAlterConfigsRequest& request) {
  return guard_changes<wire::IncrementalAlterConfigsResponse>(access, request);
}

Ruling<wire::DescribeClientQuotasResponse> guard(const Access& access,
                                                 wire::DescribeClientQuotasRequest&) {
  if (access.may(Operation::kDescribeConfigs)) return {};
  wire::DescribeClientQuotasResponse refusal;
  refusal.error_code = ErrorCode::kClusterAuthorizationFailed;
  refusal.error_message.reset();
  refusal.entries.reset();
  return refuse(std::move(refusal));
}

Ruling<wire::AlterReplicaLogDirsResponse> guard(const Access& access,
                                                wire::AlterReplicaLogDirsRequest& request) {
  if (access.may(Operation::kAlter)) return {};
  wire::AlterReplicaLogDirsResponse refusal;
  if (request.odradek_accept) {
    refusal.odradek_accept_result = {.error_code = ErrorCode::kClusterAuthorizationFailed,
                                     .error_message = "This needs Alter on the cluster."};
  }
  for (const auto& directory : request.dirs) {
    for (const auto& topic : directory.topics) {
      auto& refused = refusal.results.emplace_back();
      refused.topic_name = topic.name;
      for (const wire::PartitionIndex index : topic.partitions) {
        refused.partitions.push_back(
            {.partition_index = index, .error_code = ErrorCode::kClusterAuthorizationFailed});
      }
    }
  }
  return refuse(std::move(refusal));
}

Ruling<wire::DescribeUserScramCredentialsResponse> guard(
    const Access& access, wire::DescribeUserScramCredentialsRequest& request) {
  if (access.may(Operation::kDescribe)) return {};
  wire::DescribeUserScramCredentialsResponse refusal;
  refusal.error_code = ErrorCode::kClusterAuthorizationFailed;
  refusal.error_message.reset();
  if (!request.users) return refuse(std::move(refusal));
  wire::DescribeUserScramCredentialsResponse::DescribeUserScramCredentialsResult refused;
  refused.error_code = ErrorCode::kClusterAuthorizationFailed;
  refused.error_message.reset();
  refusal.results.assign(request.users->size(), refused);  // without names, as in Apache Kafka
  return refuse(std::move(refusal));
}

Ruling<wire::DescribeClusterResponse> guard(const Access& access,
                                            wire::DescribeClusterRequest& request) {
  if (!request.include_cluster_authorized_operations) return {};
  return amend<wire::DescribeClusterResponse>([access](auto& response) {
    if (response.cluster_authorized_operations == kOperationsNotAsked) return;
    response.cluster_authorized_operations =
        access.may(Operation::kDescribe)
            ? access.among(response.cluster_authorized_operations, ResourceType::kCluster,
                           cluster::security::kClusterName)
            : 0;
  });
}

}  // namespace api

#include "cmd/client/admin/cluster.h"

#include <algorithm>

#include "cmd/client/admin/topics.h"
#include "cmd/client/response_error.h"
#include "wire/api/describe_cluster.h"

namespace client {
namespace {

wire::Result<ClusterDescription> describe_nodes(Client& client,
                                                const wire::DescribeClusterRequest& request) {
  ClusterDescription description;
  if (!client.any().serves(wire::ApiKey::kDescribeCluster)) {
    auto metadata = client.metadata(std::vector<std::string>());
    if (!metadata.ok()) return metadata.error();
    description.id = metadata->cluster_id.value_or("");
    description.controller = metadata->controller_id;
    for (const auto& broker : metadata->brokers) {
      description.brokers.push_back(
          {broker.node_id, broker.host, broker.port, broker.rack.value_or(""), false});
    }
  } else {
    auto response = checked(client.call<wire::DescribeClusterResponse>(request));
    if (!response.ok()) return response.error();
    description.id = response->cluster_id;
    description.controller = response->controller_id;
    for (const auto& broker : response->brokers) {
      description.brokers.push_back(
          {broker.broker_id, broker.host, broker.port, broker.rack.value_or(""), broker.is_fenced});
    }
  }
  std::sort(description.brokers.begin(), description.brokers.end(),
            [](const auto& a, const auto& b) { return a.id < b.id; });
  return description;
}

}  // namespace

wire::Result<ClusterDescription> describe_cluster(Client& client) {
  return describe_cluster(client, client.options().endpoints);
}

wire::Result<ClusterDescription> describe_cluster(Client& client, Endpoints endpoints) {
  wire::DescribeClusterRequest request;
  request.endpoint_type = static_cast<int8_t>(endpoints);
  return describe_nodes(client, request);
}

wire::Result<ClusterDescription> describe_all_brokers(Client& client) {
  wire::DescribeClusterRequest request;
  request.include_fenced_brokers = true;
  return describe_nodes(client, request);
}

wire::Result<wire::ApiVersionsResponse> api_versions(Client& client,
                                                     std::optional<wire::NodeId> node) {
  wire::ApiVersionsRequest request;
  request.client_software_name = "odradek-cli";
  request.client_software_version = "1";
  return checked(client.call_node<wire::ApiVersionsResponse>(node, request));
}

wire::Result<Quorum> describe_quorum(Client& client) {
  wire::DescribeQuorumRequest request;
  auto& topic = request.topics.emplace_back();
  topic.topic_name = "__cluster_metadata";
  topic.partitions.emplace_back().partition_index = 0;
  auto response = checked(client.call<wire::DescribeQuorumResponse>(request));
  if (!response.ok()) return response.error();
  for (const auto& answered : response->topics) {
    for (const auto& partition : answered.partitions) {
      if (partition.error_code != wire::ErrorCode::kNone) return error_in(partition);
      return Quorum{partition, response->nodes};
    }
  }
  return wire::Error{wire::ErrorCode::kUnknownServerError, "the answer has no partition"};
}

wire::Result<LogDirectories> describe_log_dirs(Client& client, std::vector<wire::NodeId> brokers,
                                               const std::vector<std::string>& topics) {
  if (brokers.empty()) {
    auto all = client.brokers();
    if (!all.ok()) return all.error();
    brokers = std::move(*all);
  }
  wire::DescribeLogDirsRequest request;
  request.topics = std::nullopt;
  if (!topics.empty()) {
    const auto described = describe_topics(client, topics);
    if (!described.ok()) return described.error();
    request.topics.emplace();
    for (const TopicDescription& topic : *described) {
      auto& asked = request.topics->emplace_back();
      asked.topic = topic.name;
      for (const PartitionState& partition : topic.partitions) {
        asked.partitions.push_back(partition.index);
      }
    }
  }
  LogDirectories directories;
  for (const wire::NodeId id : brokers) {
    auto node = client.node(id);
    if (!node.ok()) return node.error();
    auto response = checked((*node)->call<wire::DescribeLogDirsResponse>(request));
    if (!response.ok()) return response.error();
    directories[id] = std::move(*response);
  }
  return directories;
}

}  // namespace client

// A whole node with odradek.as.version, which a test can start again as another release.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "cluster/config/config_layers.h"
#include "cluster/options/replica_options.h"
#include "gtest/gtest.h"
#include "storage/fs/memory_file_system.h"
#include "tests/sim/node/single_node.h"
#include "wire/api/api_versions.h"
#include "wire/api/find_coordinator.h"
#include "wire/api/incremental_alter_configs.h"
#include "wire/control/response_header.h"

namespace api {

namespace config = cluster::config;

class AsVersion : public ::testing::Test {
 protected:
  void start(const std::string& version, config::Properties properties = {}) {
    if (node_ != nullptr) node_->shut_down();
    node_.reset();
    properties["odradek.as.version"] = version;
    node_ = std::make_unique<server::SingleNode>(*files_, clock_, ++starts_,
                                                 server::SingleNodeOptions{std::move(properties)});
    node_->start();
    ASSERT_TRUE(node_->running()) << node_->failure();
  }
  // The same on an empty disk.
  void start_anew(const std::string& version, config::Properties properties = {}) {
    if (node_ != nullptr) node_->shut_down();
    node_.reset();
    files_.emplace(clock_);
    start(version, std::move(properties));
  }
  wire::ApiVersionsResponse api_versions(int16_t version) {
    wire::ApiVersionsRequest request;
    request.client_software_name = request.client_software_version = "1";
    return node_->call<wire::ApiVersionsResponse>(request, version).value();
  }
  template <typename Response, typename Request>
  Response call(const Request& request, int16_t version) {
    const std::optional<Response> response = node_->call<Response>(request, version);
    EXPECT_TRUE(response.has_value()) << wire::api_name(Request::kApiKey);
    return response.value_or(Response());
  }
  template <typename Response, typename Request>
  Response call_as(const char* client_id, const Request& request, int16_t version) {
    wire::Writer frame = wire::begin_request_frame(Request::kApiKey, version, 1, client_id);
    request.encode(frame, version);
    const auto bytes = std::make_shared<wire::Bytes>();
    node_->network().dispatch(
        {}, frame.take_contiguous().slice(4),
        [bytes](const std::optional<wire::Bytes>& came) { *bytes = came.value_or(wire::Bytes()); });
    node_->settle();
    wire::Reader reader(*bytes);
    wire::ResponseHeader().decode(reader, wire::response_header_version(Request::kApiKey, version));
    Response response;
    response.decode(reader, version);
    return response;
  }
  // Of the group or transactional id "g".  The first request creates the coordinator's topic.
  wire::FindCoordinatorResponse find_coordinator(int8_t key_type = 0) {
    wire::FindCoordinatorRequest request;
    request.key = "g";
    request.key_type = key_type;
    call_and_wait<wire::FindCoordinatorResponse>(request, key_type);
    return call_and_wait<wire::FindCoordinatorResponse>(request, key_type);
  }
  template <typename Response, typename Request>
  Response call_and_wait(const Request& request, int16_t version) {
    const auto result = std::make_shared<std::optional<Response>>();
    node_->network().request<Response>(
        {}, request, version, [result](std::optional<Response> response) { *result = response; });
    node_->settle();
    node_->advance(100);
    return result->value();
  }
  // "0-2"; empty if it is not advertised.
  std::string advertised(wire::ApiKey key) {
    for (const auto& api : api_versions(0).api_keys) {
      if (api.api_key == static_cast<int16_t>(key))
        return std::to_string(api.min_version) + "-" + std::to_string(api.max_version);
    }
    return "";
  }
  int level_of(const std::string& name) {
    for (const auto& feature : api_versions(3).finalized_features) {
      if (feature.name == name) return feature.max_version_level;
    }
    return 0;
  }
  // The response without its correlation id; nothing if the connection is closed.
  std::optional<wire::Bytes> send_empty(wire::ApiKey key, int16_t version, const char* client_id) {
    wire::Writer frame = wire::begin_request_frame(key, version, 1, client_id);
    for (int i = 0; i < 4; ++i) frame.write(int32_t{0});
    std::optional<wire::Bytes> response;
    node_->network().dispatch({}, frame.take_contiguous().slice(4),
                              [&response](std::optional<wire::Bytes> bytes) {
                                if (bytes) response = bytes->slice(4);
                              });
    node_->settle();
    return response;
  }
  config::Resolved of_topics(const char* name) {
    return config::resolve_topic(
        *config::find_config(config::Scope::kTopic, name), {},
        config::layers_of(node_->node().config(), node_->image().configs()));
  }
  wire::ErrorCode create(const config::Properties& configs, int32_t timeout_ms = 30'000) {
    wire::CreateTopicsRequest request;
    request.timeout_ms = timeout_ms;
    auto& topic = request.topics.emplace_back();
    topic.name = "topic";
    topic.num_partitions = topic.replication_factor = 1;
    for (const auto& [name, value] : configs) topic.configs.push_back({name, value});
    return node_->call<wire::CreateTopicsResponse>(request, 2)->topics.at(0).error_code;
  }
  // Of that topic or, for a name that begins with "log.", of all brokers.
  wire::ErrorCode alter(const std::string& name, const std::string& value) {
    wire::IncrementalAlterConfigsRequest request;
    auto& resource = request.resources.emplace_back();
    resource.resource_type = name.starts_with("log.") ? 4 : 2;
    resource.resource_name = name.starts_with("log.") ? "" : "topic";
    resource.configs.push_back({name, 0, value});
    return node_->call<wire::IncrementalAlterConfigsResponse>(request, 0)
        ->responses.at(0)
        .error_code;
  }
  cluster::replica::PartitionOptions in_force() {
    const auto& configs = node_->image().configs();
    return cluster::options::partition_options(configs.topic("topic"),
                                               config::layers_of(node_->node().config(), configs));
  }

  wire::ManualClock clock_;
  std::optional<storage::MemoryFileSystem> files_{std::in_place, clock_};
  uint64_t starts_ = 0;
  std::unique_ptr<server::SingleNode> node_;
};

}  // namespace api

#include "cmd/client/client.h"

#include <utility>

#include <fmt/core.h>

#include "cmd/client/advice.h"
#include "cmd/client/errors.h"
#include "cmd/client/missing_topic.h"
#include "cmd/client/response_error.h"
#include "wire/api/describe_cluster.h"
#include "wire/api/find_coordinator.h"

namespace client {
namespace {

// A question that the cluster cannot answer yet is asked again for at least this long.  A broker has as long to greet a client.
constexpr wire::DurationMs kPatienceMs = 5'000;

bool is_of_authentication(const wire::Error& error) {
  return error.code == kSslAuthenticationFailed ||
         error.code == wire::ErrorCode::kSaslAuthenticationFailed;
}

}  // namespace

Client::Client(ConnectOptions options, Caller& caller, std::vector<Address> named)
    : options_(std::move(options)),
      caller_(caller),
      named_(std::move(named)),
      patience_ms_(std::max(options_.api_timeout_ms, options_.wait_ms)) {}

wire::Result<std::unique_ptr<Client>> Client::connect(const ConnectOptions& options,
                                                      Caller& caller) {
  auto named = parse_broker_addresses(options.bootstrap);
  if (!named.ok()) return named.error();
  std::unique_ptr<Client> client(new Client(options, caller, *std::move(named)));
  const wire::DurationMs limit_ms = std::max(options.wait_ms, options.first_broker_wait_ms);
  // A wrong address is the likely cause, so this wait is told of early.
  Wait wait(caller, limit_ms, 1'000);
  for (;;) {
    const wire::Status connected =
        client->connect_to_any(limit_ms == 0 ? options.request_timeout_ms
                                             : std::max(kPatienceMs, limit_ms - wait.waited_ms()));
    if (connected.ok()) return client;
    // --wait also waits for a user who is not there yet.
    const bool may_come =
        options.wait_ms > 0 || connected.error().code == wire::ErrorCode::kNetworkException;
    if (!may_come || !wait.again(without_advice(connected.error()))) return connected.error();
  }
}

wire::Result<std::unique_ptr<BrokerConnection>> Client::open(const Address& address,
                                                             wire::DurationMs setup_ms) {
  ConnectOptions options = options_;
  if (options.own_node != wire::kNoNode && address.text() == options.bootstrap)
    options.security = options.own_security;
  return BrokerConnection::open(address, options, caller_, setup_ms);
}

wire::Result<std::unique_ptr<BrokerConnection>> Client::open_learned(const Address& address) {
  auto connection = open(address);
  if (!connection.ok() ||
      (bootstrap_ != nullptr && !bootstrap_->is_lost() && bootstrap_->peer() == address.text()))
    return connection;
  if (auto checked = check_cluster_id(**connection); !checked.ok()) return checked.error();
  return connection;
}

wire::Status Client::check_cluster_id(BrokerConnection& learned) const {
  if (cluster_id_.value_or("").empty()) return {};
  std::string id;
  if (learned.serves(wire::ApiKey::kMetadata, 2)) {
    const auto response = learned.call<wire::MetadataResponse>(wire::MetadataRequest(), 12);
    if (!response.ok()) return response.error();
    id = response->cluster_id.value_or("");
  } else if (learned.serves(wire::ApiKey::kDescribeCluster, 1)) {
    wire::DescribeClusterRequest request;
    request.endpoint_type = static_cast<int8_t>(Endpoints::kControllers);
    const auto response = learned.call<wire::DescribeClusterResponse>(request);
    if (!response.ok()) return response.error();
    id = response->cluster_id;
  }
  if (id.empty() || id == *cluster_id_) return {};
  return wire::Error{wire::ErrorCode::kInconsistentClusterId,
                     fmt::format("cluster {} advertises {}, but the node there is of cluster {}: "
                                 "correct advertised.listeners; `odradek doctor -b {}` says how",
                                 *cluster_id_, learned.peer(), id, named_.front().text())};
}

wire::Status Client::connect_to_any(wire::DurationMs setup_ms) {
  std::vector<Address> addresses = named_;
  for (const auto& [id, address] : addresses_) {
    if (std::find(addresses.begin(), addresses.end(), address) == addresses.end())
      addresses.push_back(address);
  }
  std::stable_partition(addresses.begin(), addresses.end(), [&](const Address& address) {
    return bootstrap_ == nullptr || bootstrap_->peer() != address.text();
  });
  wire::Error last;
  for (const Address& address : addresses) {
    // A broker that hangs must leave time for the others.
    const bool is_last = &address == &addresses.back();
    auto connection =
        open(address, is_last ? setup_ms : std::min(setup_ms, options_.connect_timeout_ms));
    if (connection.ok() && std::find(named_.begin(), named_.end(), address) == named_.end()) {
      if (auto checked = check_cluster_id(**connection); !checked.ok())
        connection = checked.error();
    }
    if (connection.ok() && options_.endpoints == Endpoints::kControllers)
      connection = open_active_controller(**connection);
    if (connection.ok()) {
      bootstrap_ = *std::move(connection);
      return {};
    }
    // A broker that is down must not hide the refusal of another.
    if (!is_of_authentication(last) && last.code != wire::ErrorCode::kInconsistentClusterId)
      last = connection.error();
  }
  return last;
}

wire::Result<std::unique_ptr<BrokerConnection>> Client::open_active_controller(
    BrokerConnection& controller) {
  wire::DescribeClusterRequest request;
  request.endpoint_type = static_cast<int8_t>(Endpoints::kControllers);
  const auto response = controller.call<wire::DescribeClusterResponse>(request);
  if (!response.ok()) return response.error();
  has_answered_ = true;
  if (response->error_code != wire::ErrorCode::kNone) return error_in(*response);
  cluster_id_ = response->cluster_id;
  for (const auto& node : response->brokers) addresses_[node.broker_id] = {node.host, node.port};
  const auto active = addresses_.find(response->controller_id);
  if (active == addresses_.end())
    return wire::Error{wire::ErrorCode::kNetworkException, "There is no active controller."};
  return open_learned(active->second);
}

wire::Status Client::prepare(wire::ApiKey key) {
  if (bootstrap_->is_lost()) {
    if (auto connected = connect_to_any(options_.request_timeout_ms); !connected.ok())
      return connected;
  }
  if (options_.endpoints == Endpoints::kBrokers || bootstrap_->serves(key)) return {};
  return wire::Error{wire::ErrorCode::kUnsupportedEndpointType,
                     "This Admin API is not yet supported when communicating directly with the "
                     "controller quorum."};
}

bool Client::is_passing(wire::ErrorCode code) {
  return code == wire::ErrorCode::kNetworkException || code == wire::ErrorCode::kNotCoordinator ||
         code == wire::ErrorCode::kCoordinatorNotAvailable ||
         code == wire::ErrorCode::kCoordinatorLoadInProgress;
}

wire::Error Client::refusal(wire::ErrorCode code) {
  return {code, describe(code)};
}

std::optional<wire::Error> Client::give_up(const wire::Error& error, Wait& wait) {
  if (!is_passing(error.code) || patience_ms_ == 0) return error;
  if (!has_answered_) {
    // A caller that goes on trying must not spin.
    if (has_given_up_ && !caller_.has_cancelled()) caller_.sleep();
    return error;
  }
  if (wait.again(without_advice(error))) return std::nullopt;
  const bool is_broker = error.code == wire::ErrorCode::kNetworkException;
  if (is_broker) {
    has_answered_ = false;  // whoever asks next need not wait as long again
    has_given_up_ = true;
  }
  return wire::Error{is_broker ? error.code : wire::ErrorCode::kRequestTimedOut,
                     fmt::format("no {} for {} s: {}", is_broker ? "answer" : "coordinator",
                                 (wait.waited_ms() + 500) / 1000, error.detail)};
}

bool Client::refresh_addresses() {
  const bool was_retrying = std::exchange(is_retrying_, true);
  const bool has_responded = brokers().ok();
  is_retrying_ = was_retrying;
  return has_responded;
}

wire::Result<BrokerConnection*> Client::node(wire::NodeId id) {
  // FindCoordinator names an address without the cluster's id.
  const bool lacks_id = !cluster_id_ && options_.endpoints == Endpoints::kBrokers;
  if (lacks_id || !addresses_.contains(id)) {
    if (auto asked = brokers(); !asked.ok()) return asked.error();
  }
  const auto known = addresses_.find(id);
  if (known == addresses_.end())
    return wire::Error{wire::ErrorCode::kBrokerNotAvailable,
                       fmt::format("broker {} is not known to the cluster", id)};
  if (id == options_.own_node) known->second = named_.front();
  const Address address = known->second;
  auto& connection = connections_[id];
  // If the node has moved, another one may be at its old address.
  if (connection != nullptr && !connection->is_lost() && connection->peer() == address.text())
    return connection.get();
  auto opened = open_learned(address);
  // The cluster at the address that the user has named may have been created anew.
  if (!opened.ok() && opened.error().code == wire::ErrorCode::kInconsistentClusterId &&
      options_.endpoints == Endpoints::kBrokers && refresh_addresses()) {
    opened = open_learned(known->second);
  }
  if (!opened.ok() && opened.error().code == wire::ErrorCode::kNetworkException &&
      options_.endpoints == Endpoints::kBrokers && !caller_.has_cancelled() &&
      refresh_addresses()) {
    if (known->second != address) {
      opened = open_learned(known->second);
    } else if (connection == nullptr && addresses_.size() == 1 &&
               bootstrap_->peer() != address.text()) {
      return wire::Error{
          wire::ErrorCode::kBrokerNotAvailable,
          fmt::format("{}, which the broker at {} advertises: correct its advertised.listeners; "
                      "`odradek doctor -b {}` says how",
                      without_advice(opened.error()), bootstrap_->peer(), bootstrap_->peer())};
    }
  }
  if (!opened.ok()) return opened.error();
  connection = std::move(*opened);
  return connection.get();
}

wire::Result<wire::MetadataResponse> Client::ask_metadata(const wire::MetadataRequest& request,
                                                          int16_t version_max) {
  auto response = call<wire::MetadataResponse>(request, version_max);
  if (!response.ok()) return response;
  cluster_id_ = response->cluster_id.value_or("");
  for (const auto& broker : response->brokers)
    addresses_[broker.node_id] = {broker.host, broker.port};
  return response;
}

wire::Result<wire::MetadataResponse> Client::metadata(
    const std::optional<std::vector<std::string>>& topics) {
  wire::MetadataRequest request;
  request.allow_auto_topic_creation = false;
  if (topics) {
    for (const std::string& topic : *topics) request.topics->emplace_back().name = topic;
  } else {
    request.topics = std::nullopt;
  }
  return ask_metadata(request, 12);
}

wire::Result<std::vector<wire::NodeId>> Client::brokers() {
  const auto response = metadata(std::vector<std::string>());
  if (!response.ok()) return response.error();
  std::vector<wire::NodeId> ids;
  for (const auto& broker : response->brokers) ids.push_back(broker.node_id);
  return ids;
}

wire::Result<std::optional<wire::NodeId>> Client::find_controller() {
  const auto response = metadata(std::vector<std::string>());
  if (!response.ok()) return response.error();
  const wire::NodeId id = response->controller_id;
  return addresses_.contains(id) ? std::optional(id) : std::nullopt;
}

wire::Result<std::vector<PartitionPlace>> Client::partitions(const std::string& topic,
                                                             Create create, Leaders leaders) {
  wire::MetadataRequest request;
  request.allow_auto_topic_creation = create == Create::kYes;
  request.topics->emplace_back().name = topic;
  Wait wait(caller_, std::max(kPatienceMs, options_.wait_ms));
  wire::ErrorCode error = wire::ErrorCode::kNone;
  do {
    auto response = ask_metadata(request, 9);
    // The request that creates a topic does not get it. The next one may, without a pause.
    if (error == wire::ErrorCode::kNone && create == Create::kYes && response.ok() &&
        !response->topics.empty() && response->topics.front().partitions.empty()) {
      response = ask_metadata(request, 9);
    }
    if (!response.ok()) return response.error();
    if (response->topics.empty()) continue;
    const auto& found = response->topics.front();
    error = found.error_code;
    std::vector<PartitionPlace> places;
    for (const auto& partition : found.partitions) {
      if (error == wire::ErrorCode::kNone && leaders == Leaders::kRequired)
        error = partition.error_code;
      places.push_back({partition.partition_index, partition.leader_id, partition.replica_nodes,
                        partition.isr_nodes});
    }
    if (error == wire::ErrorCode::kNone) {
      std::sort(places.begin(), places.end(),
                [](const auto& a, const auto& b) { return a.index < b.index; });
      return places;
    }
    const bool may_come = error == wire::ErrorCode::kLeaderNotAvailable ||
                          ((create == Create::kYes || options_.wait_ms > 0) &&
                           error == wire::ErrorCode::kUnknownTopicOrPartition);
    if (!may_come) break;
  } while (wait.again(fmt::format("topic \"{}\": {}", topic, wire::error_name(error))));
  if (error == wire::ErrorCode::kUnknownTopicOrPartition) return absent_topic(topic);
  return wire::Error{error, fmt::format("topic \"{}\": {}", topic, describe(error))};
}

wire::Result<wire::NodeId> Client::find_coordinator(const std::string& key, CoordinatorType type) {
  const auto known = coordinators_.find({type, key});
  if (known != coordinators_.end()) return known->second;
  wire::FindCoordinatorRequest request;
  request.key = key;
  request.key_type = static_cast<int8_t>(type);
  return retry([&]() -> wire::Result<wire::NodeId> {
    const auto response = checked(call<wire::FindCoordinatorResponse>(request, 3));
    if (!response.ok()) return response.error();
    addresses_[response->node_id] = {response->host, response->port};
    coordinators_[{type, key}] = response->node_id;
    return response->node_id;
  });
}

}  // namespace client

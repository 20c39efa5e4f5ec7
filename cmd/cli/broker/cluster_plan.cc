#include "cmd/cli/broker/cluster_plan.h"

#include <algorithm>
#include <chrono>
#include <numeric>
#include <string>
#include <utility>

#include <CLI/CLI.hpp>
#include <fmt/core.h>
#include <unistd.h>

#include "cluster/config/broker_config.h"
#include "cluster/membership/formatter.h"
#include "cmd/cli/broker/dev_checks.h"
#include "cmd/cli/broker/test_mark.h"
#include "cmd/cli/value_rules.h"
#include "cmd/client/errors.h"
#include "cmd/platform/os/ip_address.h"
#include "cmd/platform/os/machine_memory.h"
#include "cmd/platform/os/system_random.h"
#include "storage/directory/meta_properties.h"
#include "storage/fs/posix_file_system.h"
#include "wire/base/log.h"
#include "wire/base/text.h"
#include "wire/base/uuid.h"

namespace cli {
namespace {

using cluster::config::Properties;

constexpr int kNodesMax = 9;
constexpr size_t kPortsEnd = 65'536;
constexpr int kCopiesMax = 3;  // of internal topics, and of others by default

// `count` ports from `first` on; all are 0 if that is.
std::vector<uint16_t> ports_from(uint16_t first, size_t count) {
  std::vector<uint16_t> ports(count);
  if (first != 0) std::iota(ports.begin(), ports.end(), first);
  return ports;
}

bool has_port(const ClusterLayout& layout, uint16_t port) {
  for (const auto* ports : {&layout.client_ports, &layout.controller_ports, &layout.http_ports,
                            &layout.registry_ports, &layout.rest_ports, &layout.further_ports}) {
    if (std::ranges::count(*ports, port) > 0) return true;
  }
  return false;
}

// `asked` has the port of the first broker, or one for each.  From one port on, those of `taken` are passed over.
wire::Result<std::vector<uint16_t>> service_ports(const char* option,
                                                  const std::vector<uint16_t>& asked,
                                                  size_t brokers,
                                                  const std::vector<uint16_t>& taken) {
  std::vector<uint16_t> ports = asked;
  if (asked.size() == 1) {
    ports.assign(asked.front() == 0 ? brokers : 0, 0);
    for (uint16_t port = asked.front(); port != 0 && ports.size() < brokers; ++port) {
      if (std::ranges::count(taken, port) == 0) ports.push_back(port);
    }
  }
  if (asked.empty() || ports.size() == brokers) return ports;
  return client::wrong(
      fmt::format("{1} takes the first of {0} ports, or a list of {0}", brokers, option));
}

wire::Status plan_service_ports(const DevOptions& options, ClusterLayout& layout) {
  const auto brokers = static_cast<size_t>(layout.brokers);
  const auto of_registry = service_ports("--schema-registry", options.registry_ports, brokers, {});
  if (!of_registry.ok()) return of_registry.error();
  layout.registry_ports = *of_registry;
  // The usual port of the proxy is that of the second broker's registry.
  const auto of_proxy = service_ports("--rest-proxy", options.rest_ports, brokers, *of_registry);
  if (!of_proxy.ok()) return of_proxy.error();
  layout.rest_ports = *of_proxy;
  return {};
}

wire::Status take_given_ports(const std::vector<uint16_t>& given, ClusterLayout& layout) {
  if (given.empty()) return {};
  auto next = given.begin();
  for (auto* ports : {&layout.client_ports, &layout.http_ports, &layout.registry_ports,
                      &layout.rest_ports, &layout.further_ports}) {
    for (uint16_t& port : *ports) {
      if (port != 0) continue;
      if (next == given.end())
        return client::wrong(
            fmt::format("the brokers need more than {} --free-ports", given.size()));
      port = *next++;
    }
  }
  return {};
}

// --set listeners gives all nodes the same names and hosts.
wire::Status lay_out_listeners(const DevOptions& options, ClusterLayout& layout) {
  auto settings = parse_settings(options.settings);
  if (!settings.ok()) return settings.error();
  if (!settings->contains("listeners")) return {};
  const auto listeners = parse_listener_list(settings->at("listeners"));
  if (!listeners.ok()) return listeners.error();
  if (const auto named = settings->find("controller.listener.names"); named != settings->end())
    layout.controller_listener.name = wire::trim(wire::split(named->second, ',').front());
  layout.broker_listeners.clear();
  for (const ListenerEntry& listener : *listeners) {
    if (listener.port != 0) {
      return client::wrong(fmt::format(
          "--set listeners would give all nodes the same port, {}. Write port 0 there; --port and "
          "--ports choose the ports of the first listener",
          listener.port));
    }
    if (wire::equals_ignore_case(listener.name, layout.controller_listener.name)) {
      layout.controller_listener = listener;
    } else {
      layout.broker_listeners.push_back(listener);
    }
  }
  if (layout.broker_listeners.empty())
    return client::wrong("--set listeners has none for clients: add PLAINTEXT://localhost:0");
  layout.further_ports.resize((layout.broker_listeners.size() - 1) *
                              static_cast<size_t>(layout.brokers));
  return {};
}

std::string listeners_of_node(const ClusterLayout& layout, int id) {
  const size_t index = layout.index_of(id);
  std::vector<ListenerEntry> listeners;
  if (layout.is_broker(id)) {
    listeners = layout.broker_listeners;
    listeners.front().port = layout.client_ports[index];
    const size_t further = listeners.size() - 1;
    for (size_t i = 0; i < further; ++i)
      listeners[i + 1].port = layout.further_ports[index * further + i];
  }
  if (layout.is_controller(id))
    listeners.emplace_back(layout.controller_listener).port = layout.controller_ports[index];
  return format_listener_list(listeners);
}

// Replaces each 0.  Nodes must know each other's ports, and keep their own when they start again.
wire::Status choose_free_ports(ClusterLayout& layout, os::ReservedPorts& reserved) {
  for (auto* ports : {&layout.client_ports, &layout.controller_ports, &layout.http_ports,
                      &layout.registry_ports, &layout.rest_ports, &layout.further_ports}) {
    for (uint16_t& port : *ports) {
      while (port == 0) {
        const auto found = reserved.add();
        if (!found.ok()) return found.error();
        if (!has_port(layout, *found)) port = *found;
      }
    }
  }
  return {};
}

std::string data_of(const DevOptions& options, int id) {
  return options.memory ? "/odradek" : fmt::format("{}/node-{}", options.data, id);
}

std::string voters(const ClusterLayout& layout) {
  std::vector<std::string> all;
  const std::string host = layout.controller_listener.local_host();
  int id = layout.first_id;
  for (const uint16_t port : layout.controller_ports)
    all.push_back(fmt::format("{}@{}", id++, os::host_and_port(host, port)));
  return wire::join(all, ",");
}

// The brokers of a local cluster share one machine or container.
std::string memory_of_each(int brokers) {
  constexpr size_t kBytesMin = size_t{32} << 20;
  return std::to_string(
      std::max(os::memory_of_process() / static_cast<size_t>(brokers), kBytesMin));
}

Properties node_properties(const UpOptions& options, const ClusterLayout& layout, int id,
                           const std::string& cluster_id) {
  const size_t index = layout.index_of(id);
  std::vector<std::string> roles;
  if (layout.is_broker(id)) roles.emplace_back("broker");
  if (layout.is_controller(id)) roles.emplace_back("controller");
  const std::string copies = std::to_string(std::min(layout.brokers, kCopiesMax));
  Properties properties = dev_defaults(data_of(options.broker, id), options.broker.memory);
  properties.merge(Properties{
      {"process.roles", wire::join(roles, ",")},
      {"node.id", std::to_string(id)},
      {"listeners", listeners_of_node(layout, id)},
      {"controller.quorum.voters", voters(layout)},
      // All start at once, and hear of each other at once.
      {"controller.quorum.election.timeout.ms", "100"},
      // A test may start a node long before the others.
      {"initial.broker.registration.timeout.ms", "2147483647"},
      {"default.replication.factor", copies},
      {"offsets.topic.replication.factor", copies},
      {"transaction.state.log.replication.factor", copies},
      {"transaction.state.log.min.isr", std::to_string(std::min(layout.brokers, 2))},
      {"odradek.cluster.id", cluster_id},
  });
  if (layout.brokers > 1) properties["odradek.max.memory.bytes"] = memory_of_each(layout.brokers);
  if (options.broker.test) properties.merge(test_defaults());
  if (layout.is_broker(id))
    properties["odradek.http.listener"] = fmt::format("127.0.0.1:{}", layout.http_ports[index]);
  if (index < layout.registry_ports.size())
    add_registry(options.broker, layout.registry_ports[index], properties);
  if (index < layout.rest_ports.size())
    add_rest_proxy(options.broker, layout.rest_ports[index], properties);
  return properties;
}

// That of the nodes that have been here before, or a new one.
wire::Result<std::string> cluster_id_of(const DevOptions& options, const ClusterLayout& layout) {
  storage::PosixFileSystem files;
  for (int id = layout.first_id; id <= layout.last_id() && !options.memory; ++id) {
    const auto known = storage::read_meta_properties(files, data_of(options, id) + "/logs");
    if (!known.ok()) return known.error();
    if (known->has_value()) return (*known)->cluster_id;
  }
  os::SystemRandom random;
  return wire::Uuid::random(random).to_string();
}

// A node of several does not do that itself.
wire::Status format(const DevOptions& options, int id, const std::string& cluster_id) {
  if (options.memory) return {};
  storage::PosixFileSystem files;
  os::SystemRandom random;
  const std::string directory = data_of(options, id) + "/logs";
  if (options.test) {
    if (auto claimed = claim_for_tests(directory); !claimed.ok()) return claimed;
  }
  const auto now = std::chrono::duration_cast<std::chrono::milliseconds>(
                       std::chrono::system_clock::now().time_since_epoch())
                       .count();
  const auto formatted = cluster::format_directories(files,
                                                     {.node_id = id,
                                                      .cluster_id = cluster_id,
                                                      .directories = {directory},
                                                      .metadata_directory = directory,
                                                      .ignore_formatted = true,
                                                      .metadata_version = {},
                                                      .features = {},
                                                      .dynamic_quorum = false,
                                                      .initial_controllers = {}},
                                                     random, now);
  return formatted.ok() ? wire::Status() : formatted.error();
}

// --set is for all nodes alike.
wire::Status check_shared_settings(const Properties& settings, const DevOptions& options) {
  for (const std::string_view name : {"node.id", "broker.id", "log.dirs", "log.dir"}) {
    if (!settings.contains(name) || (options.memory && name.starts_with("log."))) continue;
    return client::wrong(fmt::format(
        "--set {} would give all nodes the same. --first-node-id and --data choose their ids and "
        "directories; for more, run `odradek serve` for each node",
        name));
  }
  return {};
}

// A new cluster has no ACLs, so its nodes would deny each other's votes for ever.
wire::Status check_nodes_have_rights(Properties node, const Properties& settings,
                                     const DevOptions& options, int first_id) {
  const bool is_new =
      options.memory ||
      ::access((data_of(options, first_id) + "/logs/meta.properties").c_str(), F_OK) != 0;
  if (!is_new || node["authorizer.class.name"].empty() ||
      wire::to_lower(wire::trim(node["allow.everyone.if.no.acl.found"])) == "true")
    return {};
  // With settings of listeners, the nodes may log in as anybody.
  const auto listener = settings.lower_bound("listener.");
  const bool has_own_logins =
      listener != settings.end() && listener->first.starts_with("listener.");
  const char* const user = has_own_logins   ? "User:"
                           : options.secure ? "User:dev"
                                            : "User:ANONYMOUS";
  if (node["super.users"].find(user) != std::string::npos) return {};
  return client::wrong(fmt::format(
      "with authorizer.class.name the nodes deny each other's requests: add their user to "
      "super.users, as in super.users={}{}",
      user, has_own_logins ? "NAME" : ""));
}

// The restart of a node must not bring back a topic that the test has deleted.
Properties properties_of_restart(const DevOptions& options, Properties node) {
  if (options.strict && !options.memory && node.contains("odradek.create.topics")) {
    node.try_emplace("odradek.test.reset.topics", node["odradek.create.topics"]);
    node.erase("odradek.create.topics");
  }
  return node;
}

// What all nodes of a cluster have in common.
struct ClusterIdentity {
  std::string id;
  std::string controller_password;
};

wire::Result<LocalNode> plan_node(const UpOptions& options, const ClusterLayout& layout, int id,
                                  const ClusterIdentity& identity, const DevSecrets* secrets) {
  const auto settings = parse_settings(options.broker.settings);
  if (!settings.ok()) return settings.error();
  Properties properties = node_properties(options, layout, id, identity.id);
  if (secrets != nullptr) secure_listeners(*secrets, properties);
  auto status = check_shared_settings(*settings, options.broker);
  if (status.ok()) status = apply_dev_options(options.broker, properties);
  if (status.ok()) status = apply_settings(*settings, properties);
  if (status.ok() && settings->contains("listeners")) {
    const std::string own = listeners_of_node(layout, id);
    properties["listeners"] = own;
    status = complete_dev_listeners(*settings, secrets != nullptr, properties);
    if (!layout.is_controller(id)) properties["listeners"] = own;
    if (secrets == nullptr)
      guard_controller_listener(*settings, identity.controller_password, properties);
  }
  if (status.ok() && options.broker.strict) status = check_strictly(properties, layout.brokers);
  if (status.ok() && options.broker.strict)
    status = check_nodes_have_rights(properties, *settings, options.broker, layout.first_id);
  if (status.ok()) status = format(options.broker, id, identity.id);
  if (!status.ok()) return status.error();
  Properties later = properties_of_restart(options.broker, properties);
  // Otherwise the broker that is first would get all partitions.
  properties.try_emplace("odradek.create.topics.min.brokers", std::to_string(layout.brokers));
  return LocalNode{.id = id,
                   .is_controller = layout.is_controller(id),
                   .properties = std::move(properties),
                   .later_properties = std::move(later)};
}

}  // namespace

std::string ClusterLayout::client_address(int id) const {
  return os::host_and_port(broker_listeners.front().local_host(), client_ports[index_of(id)]);
}

void add_cluster_options(CLI::App& command, const char* brokers, UpOptions& options) {
  command.add_option(brokers, options.brokers, "How many brokers")
      ->check(number_from(1, kNodesMax))
      ->capture_default_str();
  command
      .add_option("--controllers", options.controllers,
                  "How many nodes are controllers; beyond the brokers they are that alone "
                  "(default: up to 3)")
      ->check(number_from(1, kNodesMax));
  add_dev_options(command, options.broker);
  command
      .add_option("--ports", options.ports,
                  "One port for each broker, separated by commas; 0: any that is free")
      ->delimiter(',')
      ->allow_extra_args(false)
      ->check(port_from(1))
      ->excludes("--port");
  command
      .add_option("--first-node-id", options.first_node_id,
                  "The id of the first node; the others follow")
      ->check(number_from(0, 1'000'000))
      ->capture_default_str();
}

void settle_first_node_id(UpOptions& options) {
  if (!options.is_single_node() || options.first_node_id == 1) return;
  auto& settings = options.broker.settings;
  settings.insert(settings.begin(), fmt::format("node.id={}", options.first_node_id));
}

wire::Status settle_ports(UpOptions& options) {
  if (options.ports.empty()) return {};
  if (std::ssize(options.ports) != options.brokers) {
    return client::wrong(fmt::format("--ports takes one port for each broker: {}, not {}",
                                     options.brokers, options.ports.size()));
  }
  options.broker.port = options.ports.front();
  return {};
}

wire::Result<ClusterLayout> lay_out_cluster(const UpOptions& options, os::ReservedPorts& reserved) {
  ClusterLayout layout;
  layout.brokers = options.brokers;
  layout.controllers = options.controllers > 0 ? options.controllers : std::min(options.brokers, 3);
  layout.first_id = options.first_node_id;
  if (auto laid = lay_out_listeners(options.broker, layout); !laid.ok()) return laid.error();
  const auto brokers = static_cast<size_t>(layout.brokers);
  const size_t count = brokers + static_cast<size_t>(layout.controllers);
  if (options.ports.empty() && options.broker.port + count > kPortsEnd) {
    return client::wrong(fmt::format(
        "the nodes take {} ports from --port on, and {} leaves too few: take {} or less", count,
        options.broker.port, kPortsEnd - count));
  }
  auto ports = options.ports.empty() ? ports_from(options.broker.port, count) : options.ports;
  ports.resize(count);
  layout.client_ports.assign(ports.begin(), ports.begin() + layout.brokers);
  layout.controller_ports.assign(ports.begin() + layout.brokers, ports.end());

  if (auto planned = plan_service_ports(options.broker, layout); !planned.ok())
    return planned.error();
  const uint16_t first_http = options.free_ports.empty() ? usual_http_port(options.broker) : 0;
  for (const uint16_t usual : ports_from(first_http, brokers))
    layout.http_ports.push_back(!has_port(layout, usual) && can_take_http_port(usual) ? usual : 0);
  if (auto taken = take_given_ports(options.free_ports, layout); !taken.ok()) return taken.error();
  if (auto chosen = choose_free_ports(layout, reserved); !chosen.ok()) return chosen.error();
  return layout;
}

wire::Result<std::vector<LocalNode>> plan_nodes(const UpOptions& options,
                                                const ClusterLayout& layout,
                                                const DevSecrets* secrets) {
  if (options.broker.test && layout.controllers > layout.brokers) {
    wire::log::warn(
        "a reset fails while the active controller is not a broker: for tests that "
        "reset, give --controllers {} or less",
        layout.brokers);
  }
  const auto cluster_id = cluster_id_of(options.broker, layout);
  if (!cluster_id.ok()) return cluster_id.error();
  const auto password = make_password();
  if (!password.ok()) return password.error();
  std::vector<LocalNode> nodes;
  for (int id = layout.first_id; id <= layout.last_id(); ++id) {
    auto node = plan_node(options, layout, id,
                          {.id = *cluster_id, .controller_password = *password}, secrets);
    if (!node.ok()) return node.error();
    nodes.push_back(*std::move(node));
  }
  return nodes;
}

wire::Result<LocalNode> plan_single_node(const DevOptions& options, const DevSecrets* secrets) {
  auto properties = dev_properties(options, secrets, usual_http_port(options));
  if (!properties.ok()) return properties.error();
  if (options.memory) {
    // Clients refuse a broker that comes back with another id.
    os::SystemRandom random;
    properties->try_emplace("odradek.cluster.id", wire::Uuid::random(random).to_string());
  }
  std::vector<std::string> warnings;  // the node logs them, and any error
  const auto config = cluster::config::BrokerConfig::load(*properties, warnings);
  return LocalNode{.id = config.ok() ? config->node_id() : 1,
                   .is_controller = true,
                   .properties = *properties,
                   .later_properties = properties_of_restart(options, *properties)};
}

FirstTopics first_topics_rule(const UpOptions& options, const Properties& node) {
  if (options.broker.strict) return FirstTopics::kRequired;
  return check_first_topics(node, options.brokers).ok() ? FirstTopics::kAwaited
                                                        : FirstTopics::kBackground;
}

}  // namespace cli

// The ports and properties of the nodes that `odradek up` and `odradek run` start.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

#include "cmd/cli/broker/dev.h"
#include "cmd/cli/broker/listener_list.h"
#include "cmd/cli/broker/local_cluster.h"
#include "cmd/platform/os/reserved_ports.h"
#include "wire/base/result.h"

namespace cli {

// Set for the command of `odradek run`: the default of --port for `odradek up kill` and its like.
inline constexpr const char* kRunPortVariable = "ODRADEK_RUN_PORT";

struct UpOptions {
  DevOptions broker;
  int brokers = 1;
  int controllers = 0;          // 0: up to three
  std::vector<uint16_t> ports;  // of the brokers; empty: from --port on
  int first_node_id = 1;
  // What port 0 stands for where clients connect: the ports that a container has published.
  std::vector<uint16_t> free_ports;

  bool is_single_node() const { return brokers == 1 && controllers <= 1; }
};

// Those of add_dev_options(), too.  `brokers` is the name of the option or argument for their number.
void add_cluster_options(CLI::App& command, const char* brokers, UpOptions& options);
// Checks --ports, and makes the first of them --port.
wire::Status settle_ports(UpOptions& options);
// A single node takes --first-node-id as a setting.
void settle_first_node_id(UpOptions& options);

// The first `brokers` nodes are brokers, and the first `controllers` nodes are controllers.
struct ClusterLayout {
  int brokers = 0;
  int controllers = 0;
  int first_id = 1;
  // Their ports are below.
  std::vector<ListenerEntry> broker_listeners = {{"PLAINTEXT", "127.0.0.1"}};
  ListenerEntry controller_listener = {"CONTROLLER", "127.0.0.1"};
  std::vector<uint16_t> client_ports;   // of each broker's first listener
  std::vector<uint16_t> further_ports;  // of the other listeners, broker by broker
  std::vector<uint16_t> controller_ports;
  std::vector<uint16_t> http_ports;  // of the brokers
  std::vector<uint16_t> registry_ports;
  std::vector<uint16_t> rest_ports;

  int nodes() const { return std::max(brokers, controllers); }
  int last_id() const { return first_id + nodes() - 1; }
  size_t index_of(int id) const { return static_cast<size_t>(id - first_id); }
  bool is_broker(int id) const { return id - first_id < brokers; }
  bool is_controller(int id) const { return id - first_id < controllers; }
  std::string client_address(int id) const;
};

// `reserved` holds the free ports that are chosen: keep it while the nodes run.
wire::Result<ClusterLayout> lay_out_cluster(const UpOptions& options, os::ReservedPorts& reserved);
// Also formats the nodes' directories.  `secrets` is null without --secure.
wire::Result<std::vector<LocalNode>> plan_nodes(const UpOptions& options,
                                                const ClusterLayout& layout,
                                                const DevSecrets* secrets);
// The broker of `odradek dev`, as a node that can be killed and started again.
wire::Result<LocalNode> plan_single_node(const DevOptions& options, const DevSecrets* secrets);

FirstTopics first_topics_rule(const UpOptions& options, const cluster::config::Properties& node);

}  // namespace cli

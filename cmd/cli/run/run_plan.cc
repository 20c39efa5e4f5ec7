#include "cmd/cli/run/run_plan.h"

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <utility>

#include <fmt/core.h>

#include "cluster/config/broker_config.h"
#include "cluster/config/config_text.h"
#include "cluster/config/releases.h"
#include "cmd/cli/broker/git_ignore.h"
#include "cmd/platform/os/ip_address.h"
#include "wire/base/log.h"
#include "wire/base/text.h"

namespace cli {
namespace {

std::string host_to_dial(const std::string& bound) {
  return bound.empty() || bound == "0.0.0.0" || bound == "::" ? "127.0.0.1" : bound;
}

// Of the first address in `prefix`.listener.  Empty if there is none.
std::string url_of_listener(const cluster::config::BrokerConfig& config,
                            const std::string& prefix) {
  const std::string list = config.find(prefix + ".listener").value_or("");
  const auto where = cluster::config::parse_host_and_port(list.substr(0, list.find(',')));
  if (!where) return {};
  return (config.get_string(prefix + ".tls.listener").empty() ? "http://" : "https://") +
         os::host_and_port(host_to_dial(where->host), where->port);
}

}  // namespace

RunPlan::~RunPlan() {
  std::error_code error;
  if (!temporary_directory_.empty()) std::filesystem::remove_all(temporary_directory_, error);
  if (error) wire::log::warn("cannot remove {}: {}", temporary_directory_, error.message());
}

wire::Status RunPlan::prepare(const UpOptions& options) {
  if (!options.broker.memory) keep_out_of_git(options.broker.data);
  wire::Status status = options.broker.secure ? make_secrets(options.broker) : wire::Status();
  if (status.ok()) status = make_nodes(options);
  for (LocalNode& node : nodes_) {
    if (status.ok()) status = choose_ports(node);
    if (status.ok()) status = read_addresses(node);
  }
  if (status.ok() && facts_.bootstrap.empty())
    return cluster::config::invalid_config("no node has a listener for clients: check --set");
  return status;
}

wire::Status RunPlan::make_secrets(const DevOptions& options) {
  if (options.memory) {
    std::error_code error;
    std::string path = std::filesystem::temp_directory_path(error) / "odradek-run-XXXXXX";
    if (error || ::mkdtemp(path.data()) == nullptr) {
      return cluster::config::invalid_config(fmt::format(
          "--secure keeps its keys in $TMPDIR, or in /tmp: {}. Set TMPDIR to a directory",
          error ? error.message() : std::strerror(errno)));
    }
    temporary_directory_ = std::move(path);
  }
  auto secrets = options.memory ? keep_dev_secrets(temporary_directory_) : dev_secrets(options);
  if (!secrets.ok()) return secrets.error();
  auto client_config = write_client_config(*secrets);
  if (!client_config.ok()) return client_config.error();
  facts_.user = kDevUser;
  facts_.password = secrets->password;
  facts_.ca = secrets->authority_path;
  facts_.client_config = *std::move(client_config);
  secrets_ = *std::move(secrets);
  return {};
}

wire::Status RunPlan::make_nodes(const UpOptions& options) {
  const DevSecrets* const secrets = secrets_ ? &*secrets_ : nullptr;
  if (options.is_single_node()) {
    DevOptions broker = options.broker;
    // In a container `dev` would listen on every address.  The command is in that container, too.
    broker.settings.insert(broker.settings.begin(), "odradek.advertised.rescue=false");
    auto node = plan_single_node(broker, secrets);
    if (!node.ok()) return node.error();
    nodes_.push_back(*std::move(node));
    return {};
  }
  const auto layout = lay_out_cluster(options, reserved_);
  if (!layout.ok()) return layout.error();
  auto nodes = plan_nodes(options, *layout, secrets);
  if (!nodes.ok()) return nodes.error();
  nodes_ = *std::move(nodes);
  // The wait for the first election is most of a start.  If the machine is too busy for so short a
  // timeout, another node wins with the usual one.  A TLS handshake would not fit into it.
  constexpr const char* kTimeout = "controller.quorum.election.timeout.ms";
  const bool is_set = parse_settings(options.broker.settings)->contains(kTimeout);
  if (options.broker.memory && !secrets_ && !is_set) nodes_.front().properties[kTimeout] = "20";
  return {};
}

// Replaces each port 0, also of --set: the command's variables must hold after a restart of the node.
wire::Status RunPlan::choose_ports(LocalNode& node) {
  for (const char* name : {"listeners", "odradek.http.listener", "odradek.schema.registry.listener",
                           "odradek.rest.proxy.listener"}) {
    if (!node.properties.contains(name)) continue;
    std::vector<std::string> addresses;
    for (const std::string_view entry : wire::split_words(node.properties[name], ", \t\n")) {
      std::string& address = addresses.emplace_back(entry);
      if (!address.ends_with(":0")) continue;
      const auto port = reserved_.add();
      if (!port.ok()) return port.error();
      address.replace(address.size() - 1, 1, std::to_string(*port));
    }
    node.later_properties[name] = node.properties[name] = wire::join(addresses, ",");
  }
  return {};
}

wire::Status RunPlan::read_addresses(const LocalNode& node) {
  std::vector<std::string> warnings;  // the node logs them
  const auto config = cluster::config::BrokerConfig::load(node.properties, warnings);
  if (!config.ok()) return config.error();
  const auto& listeners = config->listeners();
  const auto listener = std::find_if(listeners.begin(), listeners.end(), [&](const auto& each) {
    return !config->is_controller_listener(each.listener);
  });
  if (listener == listeners.end()) return {};
  const std::string host = host_to_dial(listener->host);
  const std::string http = url_of_listener(*config, "odradek.http");
  if (!facts_.bootstrap.empty()) {
    if (!http.empty()) facts_.http_urls += "," + http;
    facts_.bootstrap += "," + os::host_and_port(host, listener->port);
    return {};
  }
  port_ = listener->port;
  release_ = config->release();
  facts_.bootstrap = os::host_and_port(host, port_);
  facts_.host = host;
  facts_.port = std::to_string(port_);
  facts_.protocol = cluster::config::security_protocol_name(listener->protocol);
  facts_.release = config->get_string(cluster::config::kAsVersion);
  facts_.is_release_emulated = !facts_.release.empty();
  if (facts_.release.empty()) facts_.release = cluster::config::releases().back().name;
  facts_.http_urls = facts_.http = http;
  facts_.registry = url_of_listener(*config, "odradek.schema.registry");
  facts_.rest_proxy = url_of_listener(*config, "odradek.rest.proxy");
  return {};
}

}  // namespace cli

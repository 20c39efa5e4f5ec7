#include "cmd/server/node_security.h"

#include <cerrno>
#include <cstring>
#include <fstream>
#include <sstream>
#include <tuple>
#include <utility>

#include <fmt/core.h>
#include <sys/stat.h>

#include "cluster/metadata/configs.h"
#include "cmd/security/broker_jaas.h"
#include "wire/base/log.h"

namespace server {
namespace {

using cluster::PeerRole;
using cluster::config::Endpoint;
using cluster::config::SecurityProtocol;

std::string describe_file(const std::string& path) {
  struct stat info {};
  if (::stat(path.c_str(), &info) != 0) return "none";
  return fmt::format("{} {}.{} {}", info.st_size, info.st_mtim.tv_sec, info.st_mtim.tv_nsec,
                     info.st_ino);
}

bool is_of_security(std::string_view property) {
  return property.find("ssl.") != std::string_view::npos ||
         property.find("sasl.") != std::string_view::npos;
}

}  // namespace

wire::Result<std::string> NodeSecurity::read_file(const std::string& path) {
  files_[path] = describe_file(path);
  std::ifstream file(path, std::ios::binary);
  std::ostringstream bytes;
  bytes << file.rdbuf();
  if (!file) {
    return wire::Error{wire::ErrorCode::kInvalidConfig,
                       fmt::format("{} cannot be read: {}", path, std::strerror(errno))};
  }
  return bytes.str();
}

std::string NodeSecurity::fingerprint(const cluster::config::Layers& layers) const {
  std::string text;
  for (const auto& [path, seen] : files_) text += path + describe_file(path);
  for (const auto* given : {&layers.broker, &layers.all_brokers}) {
    for (const auto& [name, value] : *given) {
      if (is_of_security(name)) text += name + value;
    }
  }
  return text;
}

wire::Status NodeSecurity::open() {
  const cluster::metadata::ConfigsImage nothing_dynamic;
  return read(cluster::config::layers_of(config_, nothing_dynamic));
}

bool NodeSecurity::refresh(const cluster::metadata::ConfigsImage& configs) {
  const auto layers = cluster::config::layers_of(config_, configs);
  if (fingerprint(layers) == fingerprint_) return false;
  if (auto read_again = read(layers); !read_again.ok()) {
    fingerprint_ = fingerprint(layers);
    wire::log::error("the keys and logins of the listeners stay as they were: {}",
                     read_again.error().detail);
    return false;
  }
  wire::log::info("the keys and logins of the listeners were read again");
  return true;
}

// The first time the node waits for them, as it serves nobody yet.
wire::Result<std::shared_ptr<security::RemoteKeys>> NodeSecurity::open_keys(
    const std::string& listener, const http::Url& url,
    std::shared_ptr<const security::TlsContext> tls,
    const security::KeySchedule::Options& schedule) {
  if (const auto found = token_keys_.find(listener); found != token_keys_.end()) {
    found->second->trust(std::move(tls));
    return found->second;
  }
  auto keys = std::make_shared<security::RemoteKeys>(url, std::move(tls), schedule);
  if (auto opened = keys->open(); !opened.ok()) return opened.error();
  return token_keys_[listener] = std::move(keys);
}

wire::Status NodeSecurity::read(const cluster::config::Layers& layers) {
  decltype(listeners_) listeners;
  decltype(peers_) peers;
  security::SecurityInputs inputs;
  inputs.read_file = [this](const std::string& path) { return read_file(path); };
  inputs.remote_keys = [this](const auto&... address) { return open_keys(address...); };
  auto jaas = security::read_broker_jaas(config_, inputs.read_file);
  if (!jaas.ok()) return jaas.error();
  inputs.jaas = *std::move(jaas);
  std::vector<std::string> warnings;
  for (const Endpoint& endpoint : config_.listeners()) {
    if (endpoint.protocol == SecurityProtocol::kPlaintext) continue;
    auto secured = security::secure_listener(endpoint, layers, inputs, warnings);
    if (!secured.ok()) return secured.error();
    listeners[endpoint.listener] =
        std::make_shared<const security::ListenerSecurity>(*std::move(secured));
  }
  const std::string controller_listener =
      cluster::config::upper(config_.get_list("controller.listener.names").front());
  const std::tuple<PeerRole, std::string, const char*> ways[] = {
      {PeerRole::kBroker, config_.inter_broker_listener(), "sasl.mechanism.inter.broker.protocol"},
      {PeerRole::kController, controller_listener, "sasl.mechanism.controller.protocol"}};
  for (const auto& [role, listener, mechanism] : ways) {
    Endpoint endpoint;
    endpoint.listener = listener;
    endpoint.protocol = config_.protocol_of(listener);
    if (endpoint.protocol == SecurityProtocol::kPlaintext) continue;
    auto secured = security::secure_client(endpoint, layers, inputs, mechanism);
    // A node that is alone never needs it.
    if (!secured.ok() && !has_other_nodes()) continue;
    if (!secured.ok()) return secured.error();
    peers[role] = std::make_shared<const security::ClientSecurity>(*std::move(secured));
  }
  for (const std::string& warning : warnings) wire::log::warn("{}", warning);
  listeners_ = std::move(listeners);
  peers_ = std::move(peers);
  fingerprint_ = fingerprint(layers);
  return {};
}

// Whether the configuration names any: else this is a cluster of one, which talks to nobody.
bool NodeSecurity::has_other_nodes() const {
  return !config_.is_controller() || !config_.is_broker() || config_.quorum_voters().size() > 1 ||
         config_.get_list("controller.quorum.bootstrap.servers").size() > 1;
}

std::shared_ptr<const security::ListenerSecurity> NodeSecurity::of_listener(
    const std::string& name) const {
  const auto found = listeners_.find(name);
  return found == listeners_.end() ? nullptr : found->second;
}

std::shared_ptr<const security::ClientSecurity> NodeSecurity::towards(PeerRole role) const {
  const auto found = peers_.find(role);
  return found == peers_.end() ? nullptr : found->second;
}

}  // namespace server

#include "cmd/broker/server/listeners/security_reader.h"

#include <algorithm>
#include <utility>

#include <fmt/core.h>

#include "cluster/config/config_text.h"
#include "cluster/config/validation/dynamic_listeners.h"
#include "cluster/config/validation/unread_properties.h"
#include "cmd/broker/server/connections/connection_limits.h"
#include "cmd/broker/server/connections/listener.h"
#include "cmd/broker/server/listeners/peer_checks.h"
#include "cmd/platform/security/broker_jaas.h"
#include "wire/base/log.h"
#include "wire/base/text.h"

namespace server {
namespace {

using cluster::PeerRole;
using cluster::config::Endpoint;
using cluster::config::invalid_request;
using cluster::config::SecurityProtocol;

// Messages repeat names and paths that a client has set.
std::string one_line(std::string text) {
  std::replace_if(
      text.begin(), text.end(), [](unsigned char c) { return c < ' '; }, '?');
  return text;
}

cluster::config::Properties entries_changed(const DynamicSecurity& before,
                                            const DynamicSecurity& after) {
  cluster::config::Properties changed = after.broker;
  std::erase_if(changed, [&](const auto& entry) {
    const auto old = before.broker.find(entry.first);
    return old != before.broker.end() && old->second == entry.second;
  });
  return changed;
}

bool only_deletes(const DynamicSecurity& before, const DynamicSecurity& after) {
  return entries_changed(before, after).empty();
}

}  // namespace

const SecuredListener* SecuritySnapshot::find(const std::string& listener) const {
  const auto found = std::find_if(listeners.begin(), listeners.end(), [&](const auto& each) {
    return each.endpoint.listener == listener;
  });
  return found == listeners.end() ? nullptr : &*found;
}

bool SecuritySnapshot::has_security() const {
  const auto is_secured = [](const SecuredListener& listener) {
    return listener.security != nullptr || listener.is_closed;
  };
  const auto logs_in = [](const auto& peer) {
    return !peer.second.ok() || *peer.second != nullptr;
  };
  return std::any_of(listeners.begin(), listeners.end(), is_secured) ||
         std::any_of(peers.begin(), peers.end(), logs_in);
}

// One pass over all listeners.
struct SecurityReader::Reading {
  Purpose purpose = Purpose::kUse;
  std::vector<Endpoint> endpoints;
  std::vector<wire::Result<SecuredListener>> listeners;  // one for each endpoint
  std::map<PeerRole, SecuritySnapshot::Client> peers;
  SecurityFiles files;
  cluster::config::PropertyNames read;
  std::vector<std::string> warnings;
};

wire::Result<security::SecurityInputs> SecurityReader::inputs_for(Reading& reading) {
  security::SecurityInputs inputs;
  inputs.read_file = [&reading](const std::string& path) { return reading.files.read(path); };
  inputs.read = &reading.read;
  inputs.remote_keys =
      [this, &reading](
          const std::string& listener, const auto& url, std::shared_ptr<const tls::TlsContext> tls,
          const auto& schedule) -> wire::Result<std::shared_ptr<security::RemoteKeys>> {
    if (const auto found = token_keys_.find(listener); found != token_keys_.end()) {
      if (reading.purpose == Purpose::kUse) found->second->trust(std::move(tls));
      return found->second;
    }
    auto keys = std::make_shared<security::RemoteKeys>(url, std::move(tls), schedule);
    if (auto opened = keys->open(); !opened.ok()) return opened.error();
    if (reading.purpose == Purpose::kUse) token_keys_.emplace(listener, keys);
    return keys;
  };
  if (other_machine_ != nullptr) {
    inputs.read_file = other_machine_->read_file;
    inputs.remote_keys = nullptr;
  }
  auto jaas = other_machine_ == nullptr
                  ? security::read_broker_jaas(config_, inputs.read_file)
                  : security::read_broker_jaas(config_, inputs.read_file,
                                               other_machine_->system_properties);
  if (!jaas.ok()) return jaas.error();
  inputs.jaas = *std::move(jaas);
  return inputs;
}

wire::Result<SecuredListener> SecurityReader::read_listener(const Endpoint& endpoint,
                                                            const DynamicSecurity& dynamic,
                                                            Reading& reading) {
  const auto resolved = dynamic.for_listener(endpoint.listener).resolved(config_, reading.files);
  if (!resolved.ok()) return resolved.error();
  const auto layers = resolved->over(config_);
  // The connections read these for themselves, by the same function.
  const cluster::config::ListenerProperties properties(layers, endpoint.listener, &reading.read);
  listener_limits(properties);
  const auto inputs = inputs_for(reading);
  if (!inputs.ok()) return inputs.error();
  auto secured = security::secure_listener(endpoint, layers, *inputs, reading.warnings);
  if (!secured.ok()) return secured.error();
  SecuredListener listener{.endpoint = endpoint, .bind_host = endpoint.host, .security = nullptr};
  if (secured->tls != nullptr) {
    listener.allowed_changes = {
        .distinguished_name = properties.get("ssl.allow.dn.changes") == "true",
        .alternative_names = properties.get("ssl.allow.san.changes") == "true"};
  }
  if (endpoint.protocol != SecurityProtocol::kPlaintext)
    listener.security = std::make_shared<const security::ListenerSecurity>(*std::move(secured));
  if (current_.listeners.empty())
    return listener;  // Listener::open() waits for a name at the start
  const SecuredListener* const before = current_.find(endpoint.listener);
  if (before != nullptr && before->endpoint == endpoint && !before->is_closed) {
    listener.bind_host = before->bind_host;
    return listener;
  }
  auto host = numeric_host(endpoint.host);
  if (!host.ok()) return host.error();
  listener.bind_host = *std::move(host);
  return listener;
}

std::string SecurityReader::listener_towards(PeerRole role) const {
  if (role == PeerRole::kBroker) return config_.inter_broker_listener();
  return wire::to_upper(config_.get_list("controller.listener.names").front());
}

SecuritySnapshot::Client SecurityReader::read_peer(PeerRole role, const DynamicSecurity& dynamic,
                                                   Reading& reading) {
  Endpoint endpoint;
  endpoint.listener = listener_towards(role);
  endpoint.protocol = config_.protocol_of(endpoint.listener);
  if (endpoint.protocol == SecurityProtocol::kPlaintext)
    return std::shared_ptr<const security::ClientSecurity>();
  const auto resolved = dynamic.for_listener(endpoint.listener).resolved(config_, reading.files);
  if (!resolved.ok()) return resolved.error();
  const auto inputs = inputs_for(reading);
  if (!inputs.ok()) return inputs.error();
  auto secured =
      security::secure_client(endpoint, resolved->over(config_), *inputs,
                              role == PeerRole::kBroker ? "sasl.mechanism.inter.broker.protocol"
                                                        : "sasl.mechanism.controller.protocol");
  if (!secured.ok()) return secured.error();
  return std::make_shared<const security::ClientSecurity>(*std::move(secured));
}

SecurityReader::Reading SecurityReader::read_all(const DynamicSecurity& dynamic, Purpose purpose) {
  Reading reading;
  reading.purpose = purpose;
  reading.endpoints = cluster::config::listeners_in_force(dynamic.over(config_));
  for (const Endpoint& endpoint : reading.endpoints)
    reading.listeners.push_back(read_listener(endpoint, dynamic, reading));
  for (const PeerRole role : {PeerRole::kBroker, PeerRole::kController})
    reading.peers.emplace(role, read_peer(role, dynamic, reading));
  return reading;
}

// A node whose configuration names no other may never connect to one.  A mere controller connects to
// brokers only to see them end sooner.
bool SecurityReader::needs(PeerRole role) const {
  const bool has_other_controllers =
      !config_.is_controller() || config_.quorum_voters().size() > 1 ||
      config_.get_list("controller.quorum.bootstrap.servers").size() > 1;
  return has_other_controllers && (role == PeerRole::kController || config_.is_broker());
}

std::vector<wire::Error> SecurityReader::accept_first(Reading& reading) {
  std::vector<wire::Error> errors;
  for (const auto& listener : reading.listeners) {
    if (!listener.ok()) errors.push_back(listener.error());
  }
  for (const auto& [role, client] : reading.peers) {
    if (!client.ok() && needs(role)) errors.push_back(client.error());
  }
  const auto unread = cluster::config::check_unread(
      config_.given(), {dynamic_.over(config_), reading.endpoints, reading.read});
  if (!unread.ok()) errors.push_back(unread.error());
  if (!errors.empty()) return errors;
  reading.warnings.insert(reading.warnings.end(), unread->begin(), unread->end());
  for (auto& listener : reading.listeners) current_.listeners.push_back(*std::move(listener));
  current_.peers = std::move(reading.peers);
  files_ = std::move(reading.files);
  return {};
}

wire::Result<SecuritySnapshot> SecurityReader::open() {
  Reading reading = read_all(dynamic_, Purpose::kUse);
  if (const auto errors = accept_first(reading); !errors.empty()) return errors.front();
  log_new_warnings(reading.warnings);
  return current_;
}

std::vector<wire::Error> SecurityReader::preview(const cluster::config::BrokerConfig& config,
                                                 const OtherMachine& machine,
                                                 std::vector<std::string>& warnings) {
  SecurityReader reader(config);
  reader.other_machine_ = &machine;
  Reading reading = reader.read_all({}, Purpose::kCheck);
  std::vector<wire::Error> errors = reader.accept_first(reading);
  if (errors.empty()) {
    if (auto checked = reader.check_own_connections(); !checked.ok())
      errors.push_back(checked.error());
  } else {
    // A key store that cannot be read from here must not hide a mistake in the logins.
    for (Endpoint endpoint : reading.endpoints) {
      if (endpoint.protocol != SecurityProtocol::kSaslSsl) continue;
      endpoint.protocol = SecurityProtocol::kSaslPlaintext;
      const auto logins = reader.read_listener(endpoint, {}, reading);
      if (!logins.ok()) errors.push_back(logins.error());
    }
  }
  const std::set<std::string> lines(reading.warnings.begin(), reading.warnings.end());
  for (const std::string& line : lines) warnings.push_back(one_line(line));
  return errors;
}

SecuredListener SecurityReader::fall_back(const Endpoint& endpoint, const wire::Error& why,
                                          bool keeps_old, Reading& reading) {
  const std::string reason = one_line(why.detail);
  const SecuredListener* const before = current_.find(endpoint.listener);
  if (keeps_old && before != nullptr && before->endpoint == endpoint && !before->is_closed) {
    wire::log::error("listener {} keeps its old keys and logins: {}", endpoint.listener, reason);
    return *before;
  }
  if (auto listener = read_listener(endpoint, dynamic_.without_key_stores(), reading);
      listener.ok()) {
    wire::log::error("listener {} uses the key store of the broker's properties: {}",
                     endpoint.listener, reason);
    return *std::move(listener);
  }
  // Without its controllers' listeners, a quorum could not delete a broken config any more.
  if (before != nullptr && config_.is_controller_listener(endpoint.listener)) {
    auto listener = read_listener(endpoint, dynamic_.without_tls(), reading);
    wire::log::error("listener {} {}: {}", endpoint.listener,
                     listener.ok() ? "uses the TLS settings of the broker's properties"
                                   : "keeps the keys and logins that it has started with",
                     reason);
    return listener.ok() ? *std::move(listener) : *before;
  }
  wire::log::error(
      "listener {} accepts no clients, because its dynamic configs do not work: {}. Repair the "
      "file, or delete the config with kafka-configs through another listener or "
      "--bootstrap-controller",
      endpoint.listener, reason);
  return {.endpoint = endpoint, .bind_host = {}, .security = nullptr, .is_closed = true};
}

SecuritySnapshot::Client SecurityReader::fall_back(PeerRole role, const wire::Error& why,
                                                   bool keeps_old, Reading& reading) {
  if (!keeps_old) {
    if (auto client = read_peer(role, dynamic_.without_key_stores(), reading); client.ok()) {
      wire::log::error(
          "connections to other nodes use the key store of the broker's properties: {}",
          one_line(why.detail));
      return client;
    }
    // As the controllers' listeners: the quorum must be able to delete the config.
    if (auto client = read_peer(role, dynamic_.without_tls(), reading);
        client.ok() && role == PeerRole::kController) {
      wire::log::error(
          "connections to controllers use the TLS settings of the broker's properties: {}",
          one_line(why.detail));
      return client;
    }
  }
  const SecuritySnapshot::Client& before = current_.peers.at(role);
  if (before.ok()) {
    wire::log::error("connections to other nodes keep their old keys and login: {}",
                     one_line(why.detail));
  }
  return before;
}

std::optional<SecuritySnapshot> SecurityReader::update(const DynamicSecurity& dynamic,
                                                       Stage stage) {
  if (dynamic == dynamic_ && !files_.has_changed()) return std::nullopt;
  const DynamicSecurity old_dynamic = std::exchange(dynamic_, dynamic);
  // At the start, what is in force was read without these configs, and may admit too many.
  const auto keeps_old = [&](const std::string& listener) {
    return stage == Stage::kServing ||
           old_dynamic.for_listener(listener) == dynamic_.for_listener(listener);
  };
  const auto layers = dynamic_.over(config_);
  Reading reading = read_all(dynamic_, Purpose::kUse);
  SecuritySnapshot next;
  bool is_complete = true;
  for (size_t i = 0; i < reading.endpoints.size(); ++i) {
    const auto& listener = reading.listeners[i];
    is_complete = is_complete && listener.ok();
    const Endpoint& endpoint = reading.endpoints[i];
    next.listeners.push_back(listener.ok() ? *listener
                                           : fall_back(endpoint, listener.error(),
                                                       keeps_old(endpoint.listener), reading));
  }
  for (const auto& [role, client] : reading.peers) {
    next.peers.emplace(role, client.ok() ? client
                                         : fall_back(role, client.error(),
                                                     keeps_old(listener_towards(role)), reading));
  }
  if (auto kept = cluster::config::check_listener_change(config_.listeners(), layers); !kept.ok())
    reading.warnings.push_back("The dynamic listeners have no effect. " + kept.error().detail);
  if (is_complete) {
    wire::log::info("the keys and logins of the listeners were read again");
    auto unread =
        cluster::config::check_unread(dynamic_.broker, {layers, reading.endpoints, reading.read});
    for (std::string& line : unread.ok() ? *std::move(unread) : std::vector{unread.error().detail})
      reading.warnings.push_back(std::move(line));
  }
  log_new_warnings(reading.warnings);
  files_ = std::move(reading.files);
  current_ = std::move(next);
  return current_;
}

void SecurityReader::log_new_warnings(const std::vector<std::string>& warnings) {
  std::set<std::string> lines(warnings.begin(), warnings.end());
  for (const std::string& line : lines) {
    if (!warnings_.contains(line)) wire::log::warn("{}", one_line(line));
  }
  warnings_ = std::move(lines);
}

wire::Status SecurityReader::check_own_connections() const {
  for (const auto& [role, client] : current_.peers) {
    const SecuredListener* const listener = current_.find(listener_towards(role));
    if (listener == nullptr || listener->security == nullptr || !client.ok() || !needs(role))
      continue;
    const auto checked = check_peers_connect({*listener->security, **client});
    if (checked.ok()) continue;
    const std::string& name = listener->endpoint.listener;
    const std::string message = fmt::format("listener {}: {}", name, checked.error().detail);
    // Only a running node can learn that its dynamic configs have been changed.
    if (dynamic_.for_listener(name) != DynamicSecurity()) {
      wire::log::error("{}. Check this node's dynamic configs, too", message);
      continue;
    }
    // As Apache Kafka, which checks the inter-broker listener only.
    if (role == PeerRole::kBroker) return cluster::config::invalid_config(message);
    wire::log::warn("{}", message);
  }
  return {};
}

wire::Status SecurityReader::check_listener(const SecuredListener& changed) const {
  const std::string& name = changed.endpoint.listener;
  const SecuredListener* const before = current_.find(name);
  if (before == nullptr) return check_port_is_free(name, changed.bind_host, changed.endpoint.port);
  if (before->security == nullptr || before->security->tls == nullptr) return {};
  return tls::check_same_identity(*before->security->tls, *changed.security->tls,
                                  before->allowed_changes);
}

wire::Status SecurityReader::check_peer(PeerRole role, const DynamicSecurity& after,
                                        Reading& reading) {
  const SecuritySnapshot::Client& old_client = current_.peers.at(role);
  const SecuritySnapshot::Client& new_client = reading.peers.at(role);
  if (!old_client.ok() || *old_client == nullptr) return {};
  if (!new_client.ok()) return new_client.error();
  const std::string name = listener_towards(role);
  const SecuredListener* const own = current_.find(name);
  // A mere broker has no controller listener.  Its own stores stand for those of the controllers.
  const Endpoint endpoint =
      own != nullptr ? own->endpoint : Endpoint{name, "", 0, SecurityProtocol::kSsl};
  const auto old_server = own != nullptr ? *own : read_listener(endpoint, dynamic_, reading);
  const auto new_server = read_listener(endpoint, after, reading);
  if (!old_server.ok() || !new_server.ok() || old_server->is_closed) return {};
  return check_rolling_change({*old_server->security, **old_client},
                              {*new_server->security, **new_client});
}

wire::Status SecurityReader::check(const DynamicSecurity& before, const DynamicSecurity& after) {
  Reading reading = read_all(after, Purpose::kCheck);
  // A message may repeat a value, and through a config provider that may come from any file.
  const auto refusal = [&](const wire::Error& why) {
    if (!after.has_visible_variables()) return invalid_request(why.detail);
    wire::log::warn("refused a change of dynamic configs: {}", one_line(why.detail));
    return invalid_request(
        "Invalid dynamic configuration with the values of its config providers: the broker's log "
        "has the reason");
  };
  const auto is_changed = [&](const std::string& listener) {
    return before.for_listener(listener) != after.for_listener(listener);
  };
  for (size_t i = 0; i < reading.endpoints.size(); ++i) {
    const std::string& name = reading.endpoints[i].listener;
    if (!is_changed(name) && current_.find(name) != nullptr) continue;
    const auto& listener = reading.listeners[i];
    // Several stored configs may be broken, and are deleted one by one.
    if (!listener.ok() && only_deletes(before, after) &&
        !read_listener(reading.endpoints[i], before, reading).ok()) {
      continue;
    }
    if (!listener.ok()) return refusal(listener.error());
    if (auto checked = check_listener(*listener); !checked.ok()) return refusal(checked.error());
  }
  for (const PeerRole role : {PeerRole::kBroker, PeerRole::kController}) {
    if (!is_changed(listener_towards(role))) continue;
    if (only_deletes(before, after) && !read_peer(role, before, reading).ok()) continue;
    if (auto checked = check_peer(role, after, reading); !checked.ok())
      return refusal(checked.error());
  }
  const auto unread = cluster::config::check_unread(
      entries_changed(before, after), {after.over(config_), reading.endpoints, reading.read});
  return unread.ok() ? wire::Status() : invalid_request(unread.error().detail);
}

}  // namespace server

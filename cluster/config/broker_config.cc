#include "cluster/config/broker_config.h"

#include <algorithm>
#include <filesystem>
#include <utility>

#include <fmt/core.h>

#include "cluster/config/config_text.h"
#include "cluster/config/image_release.h"
#include "cluster/config/path_list.h"
#include "cluster/config/release_values.h"
#include "cluster/config/releases.h"
#include "cluster/config/validation/unsupported_values.h"
#include "cluster/config/validation/value_rules.h"
#include "wire/base/check.h"
#include "wire/base/text.h"
#include "wire/records/record_batch.h"

namespace cluster::config {
namespace {

using wire::Result;
using wire::Status;

std::string warn_unknown(std::string_view name) {
  // A private key in several lines without backslashes is a property for each: the log must not have it.
  constexpr size_t kNameWithoutDotMax = 16;
  if (name.size() > kNameWithoutDotMax && name.find('.') == std::string_view::npos) {
    return fmt::format(
        "Unknown property, whose name has {} characters and no dot: is it a line of the value "
        "before? Lines that go on in the next one end with a backslash",
        name.size());
  }
  const std::optional<std::string_view> nearest = nearest_config(Scope::kBroker, name);
  return nearest.has_value() ? fmt::format("Unknown property {}; did you mean {}?", name, *nearest)
                             : fmt::format("Unknown property {}", name);
}

// As java.io.File: without a slash at the end, or two in a row.
std::string normalized_path(std::string_view path) {
  std::string normalized;
  for (const char c : path) {
    if (c != '/' || !normalized.ends_with('/')) normalized.push_back(c);
  }
  if (normalized.size() > 1 && normalized.ends_with('/')) normalized.pop_back();
  return normalized;
}

// Whether `path` is `directory` or lies in it, but for the one folder there that may hold others.
bool is_among_logs(const std::filesystem::path& path, const std::filesystem::path& directory) {
  const std::filesystem::path within =
      path.lexically_normal().lexically_relative(directory.lexically_normal());
  return !within.empty() && *within.begin() != ".." && *within.begin() != "__cluster_metadata-0";
}

bool contains(const std::vector<std::string>& list, std::string_view wanted) {
  return std::find(list.begin(), list.end(), wanted) != list.end();
}

std::string listener_names(const std::vector<Endpoint>& endpoints) {
  std::vector<std::string> names;
  for (const Endpoint& endpoint : endpoints) {
    names.push_back(endpoint.listener);
  }
  return wire::join(names, ",");
}

// Apache Kafka assumes PLAINTEXT for a controller's listener only if all listeners are in the clear.
// On loopback the assumption lets no other machine in, and a node that is alone relies on it.
Status check_assumed_protocol(const BrokerConfig& config) {
  if (config.given().contains("listener.security.protocol.map")) return {};
  const std::vector<Endpoint>& listeners = config.listeners();
  const auto secured = std::find_if(listeners.begin(), listeners.end(), [](const Endpoint& each) {
    return each.protocol != SecurityProtocol::kPlaintext;
  });
  if (secured == listeners.end()) return {};
  for (const Endpoint& endpoint : listeners) {
    const bool is_loopback =
        endpoint.host == "localhost" || endpoint.host == "::1" || endpoint.host.starts_with("127.");
    if (is_loopback || security_protocol_by_name(endpoint.listener)) continue;
    return invalid_config(fmt::format(
        "No security protocol defined for listener {0}: in the clear, it would let anybody change "
        "the cluster past listener {1}. Set listener.security.protocol.map={1}:{1},{0}:{1}, or "
        "{0}:PLAINTEXT if only trusted machines reach it",
        endpoint.listener, secured->listener));
  }
  return {};
}

// Null if none is emulated.  Replaces the name of an image, as converted compose files have it.
Result<const Release*> take_release(Properties& given) {
  const auto found = given.find(kAsVersion);
  const std::string_view version = found == given.end() ? "" : wire::java_trim(found->second);
  if (version.empty()) return static_cast<const Release*>(nullptr);
  const Release* const of_image = release_of_image(version);
  if (of_image == nullptr) return find_release(version);
  found->second = of_image->name;
  return of_image;
}

}  // namespace

Result<BrokerConfig> BrokerConfig::load(Properties given, std::vector<std::string>& warnings,
                                        int64_t machine_bytes) {
  BrokerConfig config;
  if (Status taken = config.take(std::move(given), warnings); !taken.ok()) return taken.error();
  for (const auto step : {&BrokerConfig::read_roles, &BrokerConfig::read_listeners,
                          &BrokerConfig::read_first_topics}) {
    if (Status done = (config.*step)(); !done.ok()) return done.error();
  }
  for (const auto check :
       {&BrokerConfig::check_numbers, &BrokerConfig::check_roles, &BrokerConfig::check_listeners}) {
    if (Status done = (config.*check)(); !done.ok()) return done.error();
  }
  config.memory_ = divide_memory(config, machine_bytes);
  if (Status checked = check_unsupported(config.given_, warnings); !checked.ok()) {
    return checked.error();
  }
  for (std::string& doubt :
       doubtful_values([&config](std::string_view name) { return config.find(name); })) {
    warnings.push_back(std::move(doubt));
  }
  return config;
}

Status BrokerConfig::take(Properties given, std::vector<std::string>& warnings) {
  // The two names of a node's number stand for each other.
  if (given.contains("broker.id") && !given.contains("node.id")) {
    given["node.id"] = given["broker.id"];
  } else if (given.contains("node.id") && !given.contains("broker.id")) {
    given["broker.id"] = given["node.id"];
  }
  const Result<const Release*> release = take_release(given);
  if (!release.ok()) return release.error();
  release_ = *release;
  for (auto& [name, value] : given) {
    const ConfigDef* row = find_config(Scope::kBroker, name);
    if (name == kBrokersMessageFormat) {
      if (!is_before(release_, "3.0"))
        warnings.push_back(fmt::format("{} has no effect from Kafka 3.0 on", name));
      continue;
    }
    if (row == nullptr) {
      if (describe_plugin_property(name).empty()) warnings.push_back(warn_unknown(name));
      continue;
    }
    if (name == "listeners" || name == "advertised.listeners") drop_trailing_commas(value);
    Result<std::string> canonical = parse_value_in(release_, *row, value);
    if (!canonical.ok()) return canonical.error();
    if (*canonical != wire::java_trim(value) && !parse_value(*row, value).ok())
      warnings.push_back(fmt::format("{}={} counts as {}", name, value, *canonical));
    value = *std::move(canonical);
  }
  for (const ConfigDef* row : configs(Scope::kBroker)) {
    if (row->required() && !given.contains(row->name)) {
      return invalid_config(fmt::format(
          "Missing required configuration \"{}\" which has no default value.", row->name));
    }
  }
  given_ = std::move(given);
  return {};
}

std::optional<std::string> BrokerConfig::find(std::string_view name) const {
  if (const auto found = given_.find(name); found != given_.end()) return found->second;
  const ConfigDef* row = find_config(Scope::kBroker, name);
  CHECK(row != nullptr);
  // A listener's own property, not given: the general one.
  if (row->name != name) return find(row->name);
  if (row->default_value == kNull || row->required()) return std::nullopt;
  return std::string(default_in(release_, *row));
}

std::string BrokerConfig::get_string(std::string_view name) const {
  std::optional<std::string> value = find(name);
  CHECK(value.has_value());
  return *std::move(value);
}

bool BrokerConfig::get_bool(std::string_view name) const {
  return to_bool(get_string(name));
}

int64_t BrokerConfig::get_long(std::string_view name) const {
  return to_long(get_string(name));
}

int32_t BrokerConfig::get_int(std::string_view name) const {
  return static_cast<int32_t>(get_long(name));
}

std::vector<std::string> BrokerConfig::get_list(std::string_view name) const {
  return split_list(get_string(name));
}

SecurityProtocol BrokerConfig::protocol_of(std::string_view listener) const {
  const auto found = protocols_.find(listener);
  return found == protocols_.end() ? SecurityProtocol::kPlaintext : found->second;
}

bool BrokerConfig::is_controller_listener(std::string_view listener) const {
  return contains(controller_listeners_, listener);
}

Status BrokerConfig::read_roles() {
  const std::vector<std::string> roles = get_list("process.roles");
  is_broker_ = contains(roles, "broker");
  is_controller_ = contains(roles, "controller");
  for (const std::string& name : get_list("controller.listener.names")) {
    controller_listeners_.push_back(wire::to_upper(name));
  }
  Result<std::vector<QuorumVoter>> voters = parse_voters(get_list("controller.quorum.voters"));
  if (!voters.ok()) return voters.error();
  voters_ = *std::move(voters);
  return {};
}

Status BrokerConfig::read_listeners() {
  Result<ProtocolMap> protocols = parse_protocol_map(get_string("listener.security.protocol.map"));
  if (!protocols.ok()) return protocols.error();
  if (!given_.contains("listener.security.protocol.map")) {
    // Without a map of their own, the controller's listeners speak PLAINTEXT.
    for (const std::string& name : controller_listeners_) {
      protocols->try_emplace(name, SecurityProtocol::kPlaintext);
    }
  }
  protocols_ = *protocols;
  Result<std::vector<Endpoint>> listeners =
      parse_endpoints("listeners", get_list("listeners"), *protocols, Ports::kDistinct);
  if (!listeners.ok()) return listeners.error();
  listeners_ = *std::move(listeners);

  advertised_ = advertised_by_default(listeners_);
  if (const auto text = find("advertised.listeners")) {
    Result<std::vector<Endpoint>> advertised =
        parse_advertised(split_list(*text), listeners_, *protocols);
    if (!advertised.ok()) return advertised.error();
    advertised_ = *std::move(advertised);
  }
  const auto self = std::find_if(voters_.begin(), voters_.end(), [this](const QuorumVoter& voter) {
    return voter.id == node_id();
  });
  advertised_controllers_ = advertised_controllers(controller_listeners_, listeners_, advertised_,
                                                   self == voters_.end() ? nullptr : &*self);
  std::erase_if(advertised_, [this](const Endpoint& endpoint) {
    return is_controller_listener(endpoint.listener);
  });

  const std::optional<std::string> named = find("inter.broker.listener.name");
  if (named.has_value() && given_.contains("security.inter.broker.protocol")) {
    return invalid_config(
        "Only one of inter.broker.listener.name and security.inter.broker.protocol should be set.");
  }
  inter_broker_listener_ =
      wire::to_upper(named.value_or(get_string("security.inter.broker.protocol")));
  return {};
}

Status BrokerConfig::read_first_topics() {
  auto topics = parse_first_topics(get_string("odradek.create.topics"));
  if (!topics.ok()) return topics.error();
  first_topics_ = *std::move(topics);
  const auto after_reset = parse_first_topics(get_string("odradek.test.reset.topics"));
  if (after_reset.ok()) return {};
  return invalid_config("odradek.test.reset.topics has the form of " + after_reset.error().detail);
}

Status BrokerConfig::check_numbers() const {
  if (get_int("broker.id") != node_id()) {
    return invalid_config("You must set `node.id` to the same value as `broker.id`.");
  }
  for (const char* name :
       {"offsets.topic.compression.codec", "share.coordinator.state.topic.compression.codec"}) {
    const int32_t codec = get_int(name);
    if (codec < 0 || codec > static_cast<int32_t>(wire::CompressionType::kZstd)) {
      return invalid_config(fmt::format("Unknown compression type id: {}", codec));
    }
  }
  if (log_dirs().empty()) {
    return invalid_config("At least one log directory must be defined via log.dirs or log.dir.");
  }
  for (const std::string& directory : log_dirs()) {
    const std::string state = find("odradek.state.dir").value_or("");
    if (state.empty() || !is_among_logs(state, directory)) continue;
    return invalid_config(
        fmt::format("odradek.state.dir, {}, is in the log directory {}, which holds nothing but "
                    "logs: set it to a directory outside, or do not set it",
                    state, directory));
  }
  if (const auto broken = broken_rule([this](std::string_view name) { return find(name); })) {
    return invalid_config(fmt::format("{} ({})", broken->rule, broken->remedy));
  }
  return {};
}

Status BrokerConfig::check_roles() const {
  const bool is_voter =
      std::any_of(voters_.begin(), voters_.end(),
                  [this](const QuorumVoter& voter) { return voter.id == node_id(); });
  if (voters_.empty() && get_list("controller.quorum.bootstrap.servers").empty()) {
    return invalid_config(
        "If using process.roles, either controller.quorum.bootstrap.servers must contain the set "
        "of bootstrap controllers or controller.quorum.voters must contain a parseable set of "
        "controllers.");
  }
  if (is_controller_ && !voters_.empty() && !is_voter) {
    return invalid_config(fmt::format(
        "If process.roles contains the 'controller' role, the node id {} must be included in the "
        "set of voters controller.quorum.voters={}",
        node_id(), get_string("controller.quorum.voters")));
  }
  if (!is_controller_ && is_voter) {
    return invalid_config(fmt::format(
        "If process.roles contains just the 'broker' role, the node id {} must not be included in "
        "the set of voters controller.quorum.voters={}",
        node_id(), get_string("controller.quorum.voters")));
  }
  for (const std::string& name : controller_listeners_) {
    if (is_controller_ && find_listener(listeners_, name) == nullptr) {
      return invalid_config(
          "controller.listener.names must only contain values appearing in the 'listeners' "
          "configuration when running the KRaft controller role");
    }
    if (!is_controller_ && find_listener(listeners_, name) != nullptr) {
      return invalid_config(
          "controller.listener.names must not contain a value appearing in the 'listeners' "
          "configuration when running KRaft with just the broker role");
    }
  }
  if (controller_listeners_.empty()) {
    return invalid_config(
        "controller.listener.names must contain at least one value when running KRaft");
  }
  return {};
}

Status BrokerConfig::check_listeners() const {
  const std::string http = get_string("odradek.http.listener");
  if (!http.empty() && !parse_host_and_port(http)) {
    return invalid_config(fmt::format(
        "odradek.http.listener takes HOST:PORT, [IPV6]:PORT or :PORT, not \"{}\"", http));
  }
  for (const char* name : {"odradek.schema.registry.listener", "odradek.rest.proxy.listener",
                           "odradek.redpanda.admin.listener"}) {
    for (const std::string& address : get_list(name)) {
      if (parse_host_and_port(address)) continue;
      return invalid_config(
          fmt::format("{} takes HOST:PORT, [IPV6]:PORT or :PORT, not \"{}\"", name, address));
    }
  }
  if (Status checked = check_assumed_protocol(*this); !checked.ok()) return checked;
  if (!is_broker_) return {};
  if (advertised_.empty()) {
    return invalid_config(
        "There must be at least one broker advertised listener. Perhaps all listeners appear in "
        "controller.listener.names?");
  }
  if (find_listener(advertised_, inter_broker_listener_) == nullptr) {
    return invalid_config(
        fmt::format("inter.broker.listener.name must be a listener name defined in "
                    "advertised.listeners. The valid options based on currently configured "
                    "listeners are {}",
                    listener_names(advertised_)));
  }
  for (const Endpoint& endpoint : advertised_) {
    if (find_listener(listeners_, endpoint.listener) == nullptr) {
      return invalid_config(
          fmt::format("advertised.listeners listener names must be equal to or a subset of the "
                      "ones defined in listeners. Found {}. The valid options based on the current "
                      "configuration are {}",
                      listener_names(advertised_), listener_names(listeners_)));
    }
    if (endpoint.host == "0.0.0.0") {
      return invalid_config(
          "advertised.listeners cannot use the nonroutable meta-address 0.0.0.0. Use a routable IP "
          "address.");
    }
  }
  return {};
}

std::vector<std::string> BrokerConfig::log_dirs() const {
  const std::optional<std::string> several = find("log.dirs");
  std::vector<std::string> paths = several.has_value() ? split_list(*several) : get_list("log.dir");
  for (std::string& path : paths) path = normalized_path(list_entry_to_path(path));
  return paths;
}

std::string BrokerConfig::metadata_log_dir() const {
  const std::optional<std::string> own = find("metadata.log.dir");
  return own.has_value() ? normalized_path(*own) : log_dirs().front();
}

Durability BrokerConfig::durability() const {
  const std::string name = get_string("odradek.durability");
  if (name == "memory") return Durability::kMemory;
  return name == "relaxed" ? Durability::kRelaxed : Durability::kFsync;
}

}  // namespace cluster::config

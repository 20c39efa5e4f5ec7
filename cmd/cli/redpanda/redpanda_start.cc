#include "cmd/cli/redpanda/redpanda_start.h"

#include <algorithm>
#include <cctype>
#include <optional>

#include <fmt/core.h>
#include <yaml-cpp/yaml.h>

#include "cmd/cli/redpanda/redpanda_properties.h"
#include "cmd/cli/redpanda/redpanda_security.h"
#include "cmd/platform/os/ip_address.h"
#include "wire/base/number.h"
#include "wire/base/text.h"

namespace cli {
namespace {

using cluster::config::Environment;
using cluster::config::ReadFile;
using wire::Result;

constexpr uint16_t kRedpandaKafkaPort = 9092;

wire::Error start_refusal(std::string why) {
  return {wire::ErrorCode::kInvalidConfig, "redpanda start: " + std::move(why)};
}

// A listener of redpanda.yaml, or of name://host:port.
struct Listener {
  std::string name;
  std::string host;
  uint16_t port = kRedpandaKafkaPort;
};

// An IPv6 address may stand in brackets.
std::string bare_host(std::string host) {
  if (host.starts_with('[') && host.ends_with(']')) return host.substr(1, host.size() - 2);
  return host;
}

// As Kafka has names of listeners.
std::string listener_name(std::string_view name) {
  if (name.empty()) return "PLAINTEXT";
  std::string text = wire::to_upper(name);
  std::replace_if(
      text.begin(), text.end(), [](unsigned char c) { return std::isalnum(c) == 0; }, '_');
  return text;
}

// name://host:port, name://host, host:port, host; several with commas between them.
Result<std::vector<Listener>> parse_addresses(const std::string& text) {
  std::vector<Listener> listeners;
  for (const std::string& one : wire::split(text, ',')) {
    if (one.empty()) continue;
    const size_t slashes = one.find("://");
    Listener listener;
    std::string address = one;
    if (slashes != std::string::npos) {
      listener.name = one.substr(0, slashes);
      address = one.substr(slashes + 3);
    }
    const size_t colon = address.rfind(':');
    const bool has_port = colon != std::string::npos && address.back() != ']' &&
                          (address.front() == '[' || address.find(':') == colon);
    if (has_port) {
      const auto port = wire::parse_number<uint16_t>(std::string_view(address).substr(colon + 1));
      if (!port) return start_refusal(fmt::format("\"{}\" has no port that is a number", one));
      listener.port = *port;
      address.resize(colon);
    }
    listener.host = bare_host(std::move(address));
    listener.name = listener_name(listener.name);
    listeners.push_back(std::move(listener));
  }
  return listeners;
}

std::string format_listeners(const std::vector<Listener>& listeners) {
  std::vector<std::string> texts;
  for (const Listener& listener : listeners)
    texts.push_back(listener.name + "://" + os::host_and_port(listener.host, listener.port));
  return wire::join(texts, ",");
}

// A list, or the only element of one: older files have it so.
std::vector<YAML::Node> elements(const YAML::Node& node) {
  if (!node.IsDefined() || node.IsNull()) return {};
  if (!node.IsSequence()) return {node};
  return std::vector<YAML::Node>(node.begin(), node.end());
}

std::string text_of(const YAML::Node& node) {
  return node.IsDefined() && node.IsScalar() ? node.Scalar() : std::string();
}

// What redpanda.yaml says of one list of listeners.
Result<std::vector<Listener>> listeners_of(const YAML::Node& list, const char* key,
                                           RedpandaSecurity& security) {
  std::vector<Listener> listeners;
  for (const YAML::Node& element : elements(list)) {
    if (!element.IsMap()) return start_refusal(fmt::format("{} of redpanda.yaml is no list", key));
    const std::string name = listener_name(text_of(element["name"]));
    if (auto set = security.set_method(name, text_of(element["authentication_method"])); !set.ok())
      return set.error();
    const auto port = wire::parse_number<uint16_t>(text_of(element["port"]));
    if (!port) return start_refusal(fmt::format("a listener of {} has no port", key));
    listeners.push_back({name, bare_host(text_of(element["address"])), *port});
  }
  return listeners;
}

// What all the sources come to, before it is properties.
struct Told {
  cluster::config::Properties properties;
  RedpandaSecurity security;
  std::vector<Listener> bound;
  std::vector<Listener> advertised;
  RedpandaServices services;
  std::vector<std::string> notes;
  std::string seeds;
  std::string own_rpc_address;
  std::string data_directory;
};

constexpr std::string_view kAdminLogin = "admin_api_require_auth";

void set_property(Told& told, std::string_view name, const YAML::Node& value) {
  if (name == kAdminLogin) {
    told.services.admin.has_own_guard |= !wire::equals_ignore_case(text_of(value), "false");
  } else if (RedpandaSecurity::is_property(name)) {
    std::vector<std::string> values;
    for (const YAML::Node& element : elements(value)) values.push_back(text_of(element));
    told.security.set_property(name, std::move(values));
  } else if (const RedpandaProperty* row = find_redpanda_property(name);
             row != nullptr && value.IsScalar()) {
    told.properties.insert_or_assign(std::string(row->kafka), row->kafka_value(value.Scalar()));
  }
}

void read_cluster_properties(Told& told, const YAML::Node& map) {
  if (!map.IsMap()) return;
  for (const auto& entry : map) set_property(told, entry.first.Scalar(), entry.second);
}

// `api` is the name of the list of listeners in `section`.
void read_service(const YAML::Node& section, const std::string& api, RedpandaService& service) {
  const std::string tls_list = api == "admin" ? "admin_api_tls" : api + "_tls";
  // As in Redpanda, a file without the section turns the service off.
  service.is_on = section.IsDefined();
  if (!service.is_on || !section.IsMap()) return;
  service.has_own_guard |= std::ranges::any_of(
      elements(section[tls_list]),
      [](const YAML::Node& tls) { return !tls.IsMap() || text_of(tls["enabled"]) != "false"; });
  for (const YAML::Node& element : elements(section[api])) {
    const auto port =
        element.IsMap() ? wire::parse_number<uint16_t>(text_of(element["port"])) : std::nullopt;
    if (!port) continue;
    service.addresses.push_back({bare_host(text_of(element["address"])), *port});
    service.wants_login |= text_of(element["authentication_method"]) == "http_basic";
  }
}

// "host:port" of {address, port}, which a seed server may have below `host`.
std::string rpc_address_of(const YAML::Node& node) {
  if (!node.IsDefined() || !node.IsMap()) return text_of(node);
  if (const YAML::Node host = node["host"]; host.IsDefined()) return rpc_address_of(host);
  return text_of(node["address"]) + ":" + text_of(node["port"]);
}

std::string seeds_of(const YAML::Node& list) {
  std::vector<std::string> seeds;
  for (const YAML::Node& seed : elements(list)) seeds.push_back(rpc_address_of(seed));
  std::erase_if(seeds, [](const std::string& seed) {
    return seed.starts_with("127.") || seed.starts_with("localhost:") ||
           seed.starts_with("0.0.0.0:");
  });
  return wire::join(seeds, ",");
}

// REQUIRES: called where YAML::Exception is caught.
wire::Status read_node_file(Told& told, const std::string& text) {
  const YAML::Node root = YAML::Load(text);
  if (!root.IsMap()) return {};
  const YAML::Node node = root["redpanda"];
  if (node.IsDefined() && node.IsMap()) {
    read_cluster_properties(told, node);
    for (const YAML::Node& tls : elements(node["kafka_api_tls"])) {
      if (tls.IsMap()) told.security.set_tls(listener_name(text_of(tls["name"])), tls);
    }
    auto bound = listeners_of(node["kafka_api"], "kafka_api", told.security);
    if (!bound.ok()) return bound.error();
    auto advertised =
        listeners_of(node["advertised_kafka_api"], "advertised_kafka_api", told.security);
    if (!advertised.ok()) return advertised.error();
    told.bound = *std::move(bound);
    told.advertised = *std::move(advertised);
    read_service(node, "admin", told.services.admin);
    told.services.admin.is_on = true;  // Redpanda has no way to turn it off
    told.data_directory = text_of(node["data_directory"]);
    told.seeds = seeds_of(node["seed_servers"]);
    told.own_rpc_address = rpc_address_of(node["advertised_rpc_api"]);
  }
  read_service(root["schema_registry"], "schema_registry_api", told.services.registry);
  read_service(root["pandaproxy"], "pandaproxy_api", told.services.proxy);
  return {};
}

wire::Status read_files(Told& told, const RedpandaFiles& files) {
  try {
    read_cluster_properties(told, YAML::Load(files.bootstrap));
    return read_node_file(told, files.node);
  } catch (const YAML::Exception& error) {
    return start_refusal(fmt::format("redpanda.yaml: {}", error.what()));
  }
}

wire::Status set_addresses(std::vector<Listener>& into, const std::string& text) {
  auto parsed = parse_addresses(text);
  if (!parsed.ok()) return parsed.error();
  into = *std::move(parsed);
  return {};
}

// name://host:port|sasl: behind the bar is the listener's authentication_method.
wire::Status set_bound(Told& told, const std::string& text) {
  std::vector<std::string> addresses;
  for (const std::string& one : wire::split(text, ',')) {
    const size_t bar = std::min(one.find('|'), one.size());
    addresses.push_back(one.substr(0, bar));
    const auto listener = parse_addresses(addresses.back());
    if (!listener.ok()) return listener.error();
    if (listener->empty() || bar == one.size()) continue;
    if (auto set = told.security.set_method(listener->front().name, one.substr(bar + 1)); !set.ok())
      return set;
  }
  return set_addresses(told.bound, wire::join(addresses, ","));
}

wire::Status set_service(RedpandaService& service, const std::string& text) {
  const auto parsed = parse_addresses(text);
  if (!parsed.ok()) return parsed.error();
  service.is_on = true;
  service.addresses.clear();
  for (const Listener& each : *parsed)
    service.addresses.push_back(
        {each.host, each.port == kRedpandaKafkaPort ? service.usual_port : each.port});
  return {};
}

// The service whose listeners --set changes; null if there is none.
RedpandaService* service_of_setting(RedpandaServices& services, std::string_view name) {
  if (name == "pandaproxy" || name.starts_with("pandaproxy.pandaproxy_api")) return &services.proxy;
  if (name == "schema_registry" || name.starts_with("schema_registry.schema_registry_api"))
    return &services.registry;
  const bool is_of_admin = name.substr(0, name.find_first_of(".[")) == "admin";
  return is_of_admin || name.starts_with("admin_api_tls") ? &services.admin : nullptr;
}

void guard_by_flag(RedpandaService& service, std::string_view name, const std::string& value,
                   std::vector<std::string>& notes) {
  if (name.ends_with(".authentication_method")) {
    service.wants_login |= value != "none";
    return;
  }
  const bool turns_tls_off = name.find("_tls") != std::string_view::npos &&
                             (value == "[]" || (name.ends_with(".enabled") && value == "false"));
  if (turns_tls_off || value == "{}" || value == "0.0.0.0" || name.ends_with(".name")) return;
  // Another port keeps nobody out.
  const bool is_port = name.ends_with(".port");
  service.has_own_guard |= !is_port;
  notes.push_back(
      fmt::format("--set {} {}: set it in redpanda.yaml", name,
                  is_port ? "has no effect" : "cannot be applied, and keeps its service off"));
}

// --set redpanda.name=value
wire::Status set_by_flag(Told& told, const std::string& assignment) {
  const size_t equals = assignment.find('=');
  std::string_view name = std::string_view(assignment).substr(0, equals);
  if (name.starts_with("redpanda.")) name.remove_prefix(std::string_view("redpanda.").size());
  if (equals == std::string::npos) return start_refusal("--set takes name=value");
  // To pass over these could open a listener that was to be closed.
  if (name.starts_with("kafka_api"))
    return start_refusal(fmt::format("--set {}: set it in redpanda.yaml", name));
  if (name == "data_directory") {
    told.data_directory = assignment.substr(equals + 1);
    return {};
  }
  if (name.starts_with("seed_servers") && assignment.substr(equals + 1) != "[]")
    return start_refusal(fmt::format("--set {}: set it in redpanda.yaml, or use --seeds", name));
  if (RedpandaService* const service = service_of_setting(told.services, name)) {
    guard_by_flag(*service, name, wire::to_lower(assignment.substr(equals + 1)), told.notes);
    return {};
  }
  if (find_redpanda_property(name) == nullptr && !RedpandaSecurity::is_property(name) &&
      name != kAdminLogin) {
    // Without the value, which may be a password.
    told.notes.push_back(
        fmt::format("--set {} is not for this broker", assignment.substr(0, equals)));
    return {};
  }
  try {
    set_property(told, name, YAML::Load(assignment.substr(equals + 1)));
  } catch (const YAML::Exception& error) {
    return start_refusal(fmt::format("--set {}: {}", assignment, error.what()));
  }
  return {};
}

// Flags for Redpanda's own threads, memory, checks and ports, which have no counterpart here.
constexpr std::string_view kOfRedpanda[] = {"abort-on-seastar-bad-alloc",
                                            "advertise-pandaproxy-addr",
                                            "check",
                                            "config",
                                            "container",
                                            "cpuset",
                                            "default-log-level",
                                            "hugepages",
                                            "install-dir",
                                            "io-properties",
                                            "io-properties-file",
                                            "kernel-page-cache",
                                            "lock-memory",
                                            "log-to-stdout",
                                            "logger-log-level",
                                            "max-io-requests",
                                            "max-networking-io-control-blocks",
                                            "mbind",
                                            "memory",
                                            "num-io-queues",
                                            "overprovisioned",
                                            "poll-aio",
                                            "properties",
                                            "redpanda-cfg",
                                            "reserve-memory",
                                            "rpc-addr",
                                            "smp",
                                            "thread-affinity",
                                            "timeout",
                                            "tune",
                                            "verbose",
                                            "well-known-io"};

// Another node, which this one would have to join.  `own` is where it says that it is.
wire::Status check_seeds(const std::string& seeds, const std::string& own) {
  for (const std::string& seed : wire::split(seeds, ',')) {
    if (seed.empty() || seed == own) continue;
    return start_refusal(
        fmt::format("--seeds {}: this command starts a node alone. A cluster needs Kafka's "
                    "variables, as in `odradek compose print --brokers 3`",
                    seeds));
  }
  return {};
}

wire::Status apply_flag(Told& told, const Environment& environment, const std::string& flag,
                        const std::string& value) {
  if (flag == "--kafka-addr") return set_bound(told, value);
  if (flag == "--advertise-kafka-addr") return set_addresses(told.advertised, value);
  if (flag == "--schema-registry-addr") return set_service(told.services.registry, value);
  if (flag == "--pandaproxy-addr") return set_service(told.services.proxy, value);
  if (flag == "--set") return set_by_flag(told, value);
  if (flag == "--seeds" || flag == "-s") {
    told.seeds = value;
    return {};
  }
  if (flag == "--advertise-rpc-addr") {
    told.own_rpc_address = value;
    return {};
  }
  if (flag == "--node-id") {
    told.properties.insert_or_assign("node.id", value);
    return {};
  }
  const bool in_memory = (flag == "--mode" && value.starts_with("dev")) ||
                         (flag == "--unsafe-bypass-fsync" && value != "false" && value != "0");
  if (in_memory && !environment.contains("KAFKA_ODRADEK_DURABILITY")) {
    told.properties.insert_or_assign("odradek.durability", "relaxed");
  }
  if (flag == "--mode" || flag == "--unsafe-bypass-fsync") return {};
  const std::string_view name = std::string_view(flag).substr(flag.starts_with("--") ? 2 : 0);
  if (std::find(std::begin(kOfRedpanda), std::end(kOfRedpanda), name) == std::end(kOfRedpanda)) {
    told.notes.push_back(fmt::format("{} is no flag that is known here, and has no effect", flag));
  }
  return {};
}

std::vector<std::string> split_words(const std::vector<std::string>& words) {
  std::vector<std::string> result;
  for (const std::string& word : words) {
    for (std::string& part : wire::split(word, ' ')) {
      if (!part.empty()) result.push_back(std::move(part));
    }
  }
  return result;
}

// What a flag says, whether it is written --flag=value or --flag value; takes its words.
std::pair<std::string, std::string> take_flag(const std::vector<std::string>& words, size_t& at) {
  const std::string& word = words[at++];
  if (const size_t equals = word.find('='); equals != std::string::npos)
    return {word.substr(0, equals), word.substr(equals + 1)};
  if (at < words.size() && !words[at].starts_with("-")) return {word, words[at++]};
  return {word, ""};
}

wire::Status apply_environment(Told& told, const Environment& environment) {
  const auto find = [&](const char* name) {
    const auto found = environment.find(name);
    return found == environment.end() ? std::string() : found->second;
  };
  if (const std::string text = find("REDPANDA_KAFKA_ADDRESS"); !text.empty())
    if (auto set = set_bound(told, text); !set.ok()) return set;
  if (const std::string text = find("REDPANDA_ADVERTISE_KAFKA_ADDRESS"); !text.empty())
    if (auto set = set_addresses(told.advertised, text); !set.ok()) return set;
  if (std::string text = find("REDPANDA_SEEDS"); !text.empty()) told.seeds = std::move(text);
  if (std::string text = find("REDPANDA_ADVERTISE_RPC_ADDRESS"); !text.empty())
    told.own_rpc_address = std::move(text);
  const std::string first_user = find("RP_BOOTSTRAP_USER");
  return first_user.empty() ? wire::Status() : told.security.set_first_user(first_user);
}

Result<RedpandaStart> plan_of(Told told, const ReadFile& read_file) {
  RedpandaStart start;
  start.properties = std::move(told.properties);
  start.notes = std::move(told.notes);
  start.data_directory = std::move(told.data_directory);
  start.services = std::move(told.services);
  start.services.has_logins = told.security.is_on();
  if (told.bound.empty()) {
    // Who says only where clients are sent listens on the same ports of all addresses.
    told.bound = told.advertised;
    for (Listener& listener : told.bound) listener.host = "0.0.0.0";
  }
  // Where it listens anyway.
  if (told.bound.empty() && told.security.is_on())
    told.bound.push_back({listener_name(""), "0.0.0.0", kRedpandaKafkaPort});
  std::vector<std::string> names;
  std::string protocols;
  for (const Listener& listener : told.bound) {
    names.push_back(listener.name);
    protocols += fmt::format("{}:{},", listener.name, told.security.protocol_of(listener.name));
  }
  if (auto added = told.security.add_to(start.properties, names, read_file, start.notes);
      !added.ok())
    return added.error();
  if (told.bound.empty()) return start;
  start.properties.insert_or_assign("listeners", format_listeners(told.bound));
  if (!told.advertised.empty())
    start.properties.insert_or_assign("advertised.listeners", format_listeners(told.advertised));
  start.properties.insert_or_assign("listener.security.protocol.map",
                                    protocols + "CONTROLLER:PLAINTEXT");
  start.properties.insert_or_assign("inter.broker.listener.name", told.bound.front().name);
  return start;
}

}  // namespace

RedpandaOwnFlags take_own_flags(const std::vector<std::string>& words) {
  RedpandaOwnFlags flags;
  const std::vector<std::string> all = split_words(words);
  for (size_t at = 0; at < all.size();) {
    const auto [flag, value] = take_flag(all, at);
    if (flag == "--config") flags.yaml = value;
    if (flag == "--properties") flags.properties = value;
    if (flag == "--container") flags.container = value;
  }
  return flags;
}

Result<RedpandaStart> plan_redpanda_start(const std::vector<std::string>& words,
                                          const RedpandaFiles& files,
                                          const Environment& environment) {
  Told told;
  if (auto read = read_files(told, files); !read.ok()) return read.error();
  if (auto applied = apply_environment(told, environment); !applied.ok()) return applied.error();
  const std::vector<std::string> all = split_words(words);
  for (size_t at = 0; at < all.size();) {
    const auto [flag, value] = take_flag(all, at);
    if (auto applied = apply_flag(told, environment, flag, value); !applied.ok())
      return applied.error();
  }
  if (auto alone = check_seeds(told.seeds, told.own_rpc_address); !alone.ok()) return alone.error();
  return plan_of(std::move(told), files.read);
}

}  // namespace cli

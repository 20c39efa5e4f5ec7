#include "cmd/shims/rpk/rpk_connection.h"

#include <algorithm>
#include <map>
#include <optional>
#include <vector>

#include <fmt/core.h>
#include <yaml-cpp/yaml.h>

#include "cmd/cli/surface.h"
#include "cmd/cli/terminal/output.h"
#include "wire/base/text.h"

namespace cli::shims {
namespace {

constexpr OptionRow kConnectionRows[] = {
    {"brokers|b", Takes::kText, "Brokers to ask; $RPK_BROKERS."},
    {"X|config-opt", Takes::kText, "name=value: brokers, user, pass, tls.ca, registry.hosts, ..."},
    {"profile", Takes::kText, "A profile of rpk.yaml."},
    {"user", Takes::kText, "Who logs in; $RPK_USER."},
    {"password", Takes::kText, "The password; $RPK_PASS."},
    {"sasl-mechanism", Takes::kText, "SCRAM-SHA-256, SCRAM-SHA-512 or PLAIN."},
    {"tls-enabled", Takes::kNothing, "Connect by TLS."},
    {"tls-truststore", Takes::kText, "Certificates to trust, in PEM; $RPK_TLS_CA."},
    {"tls-cert", Takes::kText, "The client's certificate."},
    {"tls-key", Takes::kText, "Its key."},
    {"api-urls|hosts", Takes::kText, "As -X admin.hosts: its host is asked on port 9092."},
};

using Settings = std::map<std::string, std::string, std::less<>>;

// One setting by all of its names.
struct Setting {
  std::string_view name;  // of -X
  const char* flag;
  const char* variable;
  const char* older_variable;
  std::string_view in_file;  // below kafka_api
};
constexpr Setting kSettings[] = {
    {"brokers", "brokers", "RPK_BROKERS", "REDPANDA_BROKERS", "brokers"},
    {"user", "user", "RPK_USER", "REDPANDA_SASL_USERNAME", "sasl user"},
    {"pass", "password", "RPK_PASS", "REDPANDA_SASL_PASSWORD", "sasl password"},
    {"sasl.mechanism", "sasl-mechanism", "RPK_SASL_MECHANISM", "REDPANDA_SASL_MECHANISM",
     "sasl mechanism"},
    {"tls.enabled", "tls-enabled", "RPK_TLS_ENABLED", "REDPANDA_TLS_ENABLED", "tls enabled"},
    {"tls.ca", "tls-truststore", "RPK_TLS_CA", "REDPANDA_TLS_TRUSTSTORE", "tls ca_file"},
    {"tls.cert", "tls-cert", "RPK_TLS_CERT", "REDPANDA_TLS_CERT", "tls cert_file"},
    {"tls.key", "tls-key", "RPK_TLS_KEY", "REDPANDA_TLS_KEY", "tls key_file"},
};
// Of Redpanda's admin API, whose work this tool does over Kafka's protocol.
constexpr Setting kAdminHosts = {"admin.hosts", "api-urls", "RPK_ADMIN_HOSTS",
                                 "REDPANDA_API_ADMIN_ADDRS", "addresses"};
// In a file they are below schema_registry.
constexpr Setting kRegistrySettings[] = {
    {"registry.hosts", "", "RPK_REGISTRY_HOSTS", "", "addresses"},
    {"registry.tls.enabled", "", "RPK_REGISTRY_TLS_ENABLED", "", "tls enabled"},
    {"registry.tls.ca", "", "RPK_REGISTRY_TLS_CA", "", "tls ca_file"},
    {"registry.tls.cert", "", "RPK_REGISTRY_TLS_CERT", "", "tls cert_file"},
    {"registry.tls.key", "", "RPK_REGISTRY_TLS_KEY", "", "tls key_file"},
};
constexpr std::string_view kOwnListener = "listener";

// An entry of a map; undefined if there is none.
YAML::Node child(const YAML::Node& node, const std::string& key) {
  return node.IsDefined() && node.IsMap() ? node[key] : YAML::Node(YAML::NodeType::Undefined);
}

// `path`: keys with blanks between them.
std::string text_at(const YAML::Node& node, std::string_view path) {
  const size_t end = std::min(path.find(' '), path.size());
  const YAML::Node found = child(node, std::string(path.substr(0, end)));
  if (end < path.size()) return text_at(found, path.substr(end + 1));
  if (found.IsDefined() && found.IsScalar()) return found.Scalar();
  std::vector<std::string> elements;
  if (found.IsDefined() && found.IsSequence()) {
    for (const YAML::Node& element : found) elements.push_back(element.as<std::string>());
  }
  return wire::join(elements, ",");
}

// The first listener of redpanda.yaml; empty if it has none.
std::string listener_of_file(const YAML::Node& root) {
  const YAML::Node all = child(child(root, "redpanda"), "kafka_api");
  const YAML::Node first = all.IsDefined() && all.IsSequence() && all.size() > 0 ? all[0] : all;
  const std::string host = text_at(first, "address");
  const std::string port = text_at(first, "port");
  return port.empty() ? "" : (host == "0.0.0.0" ? "127.0.0.1" : host) + ":" + port;
}

// Throws YAML::Exception.
wire::Status read_file(Settings& settings, const std::string& text, const std::string& profile) {
  const YAML::Node root = YAML::Load(text);
  YAML::Node section = YAML::Node();
  if (child(root, "rpk").IsDefined()) section.reset(child(root, "rpk"));
  const std::string wanted = profile.empty() ? text_at(root, "current_profile") : profile;
  bool found = false;
  for (const YAML::Node& entry : child(root, "profiles")) {
    if (text_at(entry, "name") != wanted) continue;
    section.reset(entry);
    found = true;
  }
  if (!wanted.empty() && !found) return client::wrong("there is no profile " + wanted);
  const YAML::Node api = child(section, "kafka_api");
  settings.emplace(kOwnListener, listener_of_file(root));
  settings.emplace(kAdminHosts.name, text_at(child(section, "admin_api"), kAdminHosts.in_file));
  // `tls: {}` turns TLS on, with the system's authorities.
  if (const YAML::Node tls = child(api, "tls"); tls.IsDefined() && tls.IsMap() && tls.size() == 0)
    settings.emplace("tls.enabled", "true");
  if (is_true(text_at(api, "tls insecure_skip_verify")))
    settings.emplace("tls.insecure_skip_verify", "true");
  for (const Setting& row : kSettings) {
    if (std::string value = text_at(api, row.in_file); !value.empty())
      settings.insert_or_assign(std::string(row.name), std::move(value));
  }
  const YAML::Node of_registry = child(section, "schema_registry");
  if (const YAML::Node tls = child(of_registry, "tls");
      tls.IsDefined() && tls.IsMap() && tls.size() == 0)
    settings.emplace("registry.tls.enabled", "true");
  for (const Setting& row : kRegistrySettings)
    settings.emplace(row.name, text_at(of_registry, row.in_file));
  // redpanda.yaml's own name of it.
  if (std::string value = text_at(api, "tls truststore_file"); !value.empty())
    settings.insert_or_assign("tls.ca", std::move(value));
  return {};
}

void read_variables(Settings& settings, const cluster::config::Environment& environment) {
  const auto read = [&](const Setting& row) {
    for (const char* variable : {row.older_variable, row.variable}) {
      const auto found = environment.find(variable);
      if (found != environment.end() && !found->second.empty())
        settings.insert_or_assign(std::string(row.name), found->second);
    }
  };
  for (const Setting& row : kSettings) read(row);
  for (const Setting& row : kRegistrySettings) read(row);
  read(kAdminHosts);
}

wire::Status read_pairs(Settings& settings, const std::vector<std::string>& words,
                        std::vector<std::string>& warnings) {
  for (const auto& [name, value] : parse_pairs(words)) {
    const bool is_known = std::ranges::count(kSettings, name, &Setting::name) > 0 ||
                          std::ranges::count(kRegistrySettings, name, &Setting::name) > 0;
    if ((name == "brokers" || name == "registry.hosts") && value.empty())
      return client::wrong("-X " + name + " is empty: it takes host:port");
    if (is_known || name == kAdminHosts.name) settings.insert_or_assign(name, value);
    if (name.starts_with("admin.")) {
      warnings.push_back("-X " + name +
                         " is of an HTTP API that this tool does not use: it asks the brokers");
    } else if (!is_known && name.starts_with("registry.")) {
      warnings.push_back("-X " + name +
                         " has no effect: this tool has registry.hosts, and registry.tls.enabled, "
                         ".ca, .cert and .key");
    } else if (!is_known) {
      return client::wrong(fmt::format(
          "-X {}: this tool has brokers, user, pass, sasl.mechanism, tls.enabled, tls.ca, tls.cert "
          "and tls.key",
          name));
    }
  }
  return {};
}

void read_flags(Settings& settings, const ToolOptions& options) {
  if (options.has(kAdminHosts.flag))
    settings.insert_or_assign(std::string(kAdminHosts.name),
                              wire::join(options.values(kAdminHosts.flag), ","));
  // `rpk user create anna --password secret`: hers, unless --user says who asks.
  const bool is_of_new_user =
      !options.rest().empty() && options.rest().front() == "user" && !options.has("user");
  for (const Setting& row : kSettings) {
    if (is_of_new_user && row.name == "pass") continue;
    if (!options.has(row.flag)) continue;
    // --brokers is a list, and may be given again.
    settings.insert_or_assign(std::string(row.name), row.name == "brokers"
                                                         ? wire::join(options.values(row.flag), ",")
                                                         : options.value_or(row.flag, "true"));
  }
}

bool names_this_machine(std::string_view host) {
  return host == "localhost" || host == "127.0.0.1" || host == "0.0.0.0";
}

// As rpk, it takes the host of admin.hosts for a broker's.  The default address must not stand in for another machine.
std::string implied_brokers(Settings& settings) {
  const auto admin = client::parse_broker_addresses(settings[std::string(kAdminHosts.name)]);
  const std::string host = admin.ok() ? admin->front().host : "localhost";
  const std::string& listener = settings[std::string(kOwnListener)];
  return names_this_machine(host) || !listener.empty() ? listener
                                                       : client::BrokerAddress{host, 9092}.text();
}

// Without registry.hosts, the registry is on the host of the first broker.
registry::RegistryClient::Address registry_address_of(Settings settings) {
  constexpr uint16_t kRegistryPort = 8081;
  registry::RegistryClient::Address address{.url = {},
                                            .ca_file = settings["registry.tls.ca"],
                                            .certificate_file = settings["registry.tls.cert"],
                                            .key_file = settings["registry.tls.key"]};
  if (!settings["user"].empty()) address.login = settings["user"] + ":" + settings["pass"];
  const bool has_tls = is_true(settings["registry.tls.enabled"]) || !address.ca_file.empty() ||
                       !address.certificate_file.empty();
  std::string& hosts = settings["registry.hosts"];
  const auto brokers = client::parse_broker_addresses(
      settings["brokers"].empty() ? implied_brokers(settings) : settings["brokers"]);
  const std::string broker = brokers.ok() ? brokers->front().host : "127.0.0.1";
  if (hosts.empty() && (has_tls || !names_this_machine(broker)))
    hosts = client::BrokerAddress{broker, kRegistryPort}.text();
  std::vector<std::string> urls;
  for (const std::string_view host : wire::split_words(hosts, ", ")) {
    std::string& url = urls.emplace_back(host);
    if (url.find("://") != std::string::npos) continue;
    if (url.find(':') == std::string::npos || url.ends_with(']'))
      url += fmt::format(":{}", kRegistryPort);
    url.insert(0, has_tls ? "https://" : "http://");
  }
  address.url = wire::join(urls, ",");
  return address;
}

PropertyFile configs_of(const Settings& settings, const cluster::config::Environment& environment) {
  const auto find = [&](std::string_view name) {
    const auto found = settings.find(name);
    return found == settings.end() ? std::string() : found->second;
  };
  PropertyFile configs;
  for (const auto& [name, config] :
       {std::pair("tls.ca", "ssl.ca.location"), std::pair("tls.cert", "ssl.certificate.location"),
        std::pair("tls.key", "ssl.key.location"), std::pair("user", "sasl.username"),
        std::pair("pass", "sasl.password")}) {
    if (std::string value = find(name); !value.empty()) configs.emplace(config, std::move(value));
  }
  // connect() adds $ODRADEK_USER and its kin, but not to a protocol that is set.
  const auto is_set = [&](const char* variable) {
    const auto found = environment.find(variable);
    return found != environment.end() && !found->second.empty();
  };
  const bool has_login = configs.contains("sasl.username") || is_set("ODRADEK_USER");
  const bool has_tls = is_true(find("tls.enabled")) || configs.contains("ssl.ca.location") ||
                       configs.contains("ssl.certificate.location") ||
                       (find("tls.enabled").empty() && is_set("ODRADEK_CA"));
  if (const std::string mechanism = find("sasl.mechanism"); !mechanism.empty() && has_login) {
    configs.emplace("sasl.mechanism", mechanism);
  } else if (configs.contains("sasl.username")) {
    configs.emplace("sasl.mechanism", "SCRAM-SHA-256");
  }
  if (configs.empty() && find("tls.enabled").empty()) return configs;
  if (has_login || has_tls) {
    configs.emplace("security.protocol",
                    has_login ? (has_tls ? "SASL_SSL" : "SASL_PLAINTEXT") : "SSL");
  }
  return configs;
}

}  // namespace

std::span<const OptionRow> rpk_connection_rows() {
  return kConnectionRows;
}

wire::Result<RpkConnection> find_rpk_connection(const ToolOptions& options,
                                                const cluster::config::Environment& environment,
                                                const std::string& file) {
  Settings settings;
  try {
    const auto profile = environment.find("RPK_PROFILE");
    auto read =
        read_file(settings, file,
                  options.value_or("profile", profile == environment.end() ? "" : profile->second));
    if (!read.ok()) return read.error();
  } catch (const YAML::Exception& error) {
    return client::wrong(error.what());
  }
  read_variables(settings, environment);
  std::vector<std::string> warnings;
  if (auto read = read_pairs(settings, options.values("X"), warnings); !read.ok())
    return read.error();
  read_flags(settings, options);
  if (options.has("brokers") && settings["brokers"].empty())
    return client::wrong("--brokers is empty: it takes host:port");
  if (settings.contains("tls.insecure_skip_verify"))
    warnings.push_back(
        "insecure_skip_verify has no effect: name the broker's authority with ca_file");
  PropertyFile configs = configs_of(settings, environment);
  const bool has_login =
      configs.contains("security.protocol") && configs["security.protocol"].starts_with("SASL");
  if (!has_login && (settings.contains("pass") || settings.contains("sasl.mechanism")))
    warnings.push_back("a password or a SASL mechanism has no effect without a user: set --user");
  return RpkConnection{settings["brokers"], std::move(configs), implied_brokers(settings),
                       std::move(warnings), registry_address_of(settings)};
}

}  // namespace cli::shims

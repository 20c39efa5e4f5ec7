#include "cmd/cli/container/variables.h"

#include <algorithm>

#include <fmt/core.h>

#include "cluster/config/config_def.h"
#include "cluster/config/config_text.h"
#include "cluster/config/listeners.h"
#include "cmd/cli/container/image_security.h"
#include "wire/base/text.h"

namespace cli::container {
namespace {

using cluster::config::ConfigSources;
using cluster::config::EnvironmentReading;
using cluster::config::EnvironmentSetting;

// Two names of one property: a variable for either replaces both of a file.
void erase_synonyms(const EnvironmentReading& reading, ConfigSources& config) {
  for (const EnvironmentSetting& setting : reading.settings) {
    if (setting.property == "node.id") config.erase("broker.id");
    if (setting.property == "broker.id") config.erase("node.id");
  }
}

// As Apache's image does: variables that only advertise listeners also replace those of the file.
void listen_as_advertised(const EnvironmentReading& reading, ConfigSources& config) {
  const EnvironmentSetting* advertised = nullptr;
  for (const EnvironmentSetting& setting : reading.settings) {
    if (setting.property == "listeners") return;
    if (setting.property == "advertised.listeners") advertised = &setting;
  }
  if (advertised == nullptr || advertised->value.find("auto") != std::string::npos) return;
  std::vector<std::string> listeners = cluster::config::split_list(advertised->value);
  for (std::string& listener : listeners) {
    const size_t host = listener.find("://");
    if (host != std::string::npos && listener.rfind(':') > host)
      listener.replace(host, listener.rfind(':') - host, "://0.0.0.0");
  }
  config.set("listeners", wire::join(listeners, ","), advertised->variable);
}

// Returns the names of the listeners whose protocol has `part` in its name: "SSL" or "SASL".
std::vector<std::string> listener_names_with(const ConfigSources& config, std::string_view part) {
  const auto map =
      cluster::config::parse_protocol_map(config.value("listener.security.protocol.map"));
  std::vector<std::string> names;
  const char* const property =
      config.value("listeners").empty() ? "advertised.listeners" : "listeners";
  for (const std::string& listener : cluster::config::split_list(config.value(property))) {
    const std::string name = wire::to_upper(listener.substr(0, listener.find(':')));
    auto protocol = cluster::config::security_protocol_by_name(name);
    if (map.ok() && map->contains(name)) protocol = map->at(name);
    if (protocol &&
        cluster::config::security_protocol_name(*protocol).find(part) != std::string::npos)
      names.push_back(name);
  }
  return names;
}

size_t listeners_with(const ConfigSources& config, std::string_view part) {
  return listener_names_with(config, part).size();
}

// As in Kafka, a listener with SASL_SSL heeds only its own ssl.client.auth.
bool requires_certificates(const ConfigSources& config, const std::string& listener) {
  std::string value =
      config.value(fmt::format("listener.name.{}.ssl.client.auth", wire::to_lower(listener)));
  if (value.empty() && std::ranges::count(listener_names_with(config, "SASL"), listener) == 0)
    value = config.value("ssl.client.auth");
  return wire::equals_ignore_case(wire::trim(value), "required");
}

bool has_value(const ConfigSources& config, const char* name, std::string_view value) {
  return wire::equals_ignore_case(wire::trim(config.value(name)), value);
}

std::string_view listeners_or_acls_lost_from(const ConfigSources& had, const ConfigSources& has) {
  for (const char* part : {"SSL", "SASL"}) {
    if (listeners_with(had, part) > listeners_with(has, part))
      return "listeners with TLS or logins";
  }
  if (has_value(had, "authorizer.class.name", "")) return {};
  if (has_value(has, "authorizer.class.name", "")) return "ACLs";
  constexpr const char* kAllowEveryone = "allow.everyone.if.no.acl.found";
  const bool opens =
      !has_value(had, kAllowEveryone, "true") && has_value(has, kAllowEveryone, "true");
  return opens ? "allow.everyone.if.no.acl.found=false" : "";
}

// What would be lost with the variables that a node must not silently do without; empty if nothing.
std::string loss_without(EnvironmentReading reading, const IgnoredSecurity& security,
                         const ConfigFile& file, const ConfigSources& config) {
  // A mounted key store brings this setting as a default, which no variable has asked for.
  std::erase_if(reading.settings, [](const EnvironmentSetting& setting) {
    return setting.property == "ssl.client.auth" && !setting.variable.starts_with("KAFKA_");
  });
  ConfigSources with = config;
  with.add_environment(reading);
  for (const auto& entry : security.client_auth) {
    // The variable of the property itself wins, as it does without a file.
    const auto is_told = [&](const EnvironmentSetting& setting) {
      return setting.property == entry.first && setting.variable.starts_with("KAFKA_");
    };
    if (std::ranges::none_of(reading.settings, is_told))
      with.set(entry.first, entry.second, "the image's variables");
  }
  // No image has ever applied the variables to a complete file there, so its controllers are meant.
  const bool is_complete =
      !config.value("process.roles").empty() || !config.value("zookeeper.connect").empty();
  const bool keeps_controllers = file.was_read_earlier && is_complete;
  if (!keeps_controllers && has_other_nodes(with) && !has_other_nodes(config))
    return "the controllers";
  if (const std::string_view guard = listeners_or_acls_lost_from(with, config); !guard.empty())
    return std::string(guard);
  for (const std::string& listener : listener_names_with(with, "SSL")) {
    if (requires_certificates(with, listener) && !requires_certificates(config, listener))
      return fmt::format("ssl.client.auth=required for the listener {}", listener);
  }
  return {};
}

wire::Status add_security_beside_file(const Container& container, ConfigSources& config) {
  const auto security =
      read_security_beside_file(container.environment, container.read_file, config.properties());
  if (!security.ok()) return security.error();
  for (const auto& [property, value] : *security) {
    // Variables that override the file have named these users already, and perhaps more.
    if (property != "odradek.scram.users" || config.value(property).empty())
      config.set(property, value, "the image's variables");
  }
  return {};
}

// As Bitnami's image does: the file is the whole configuration.  Variables for the format and the JVM
// still count, and so do those of this broker's own properties.
wire::Status apply_beside_file(const Container& container, const ConfigFile& file, Plan& plan) {
  ConfigSources& config = plan.config;
  cluster::config::Environment others = container.environment;
  std::erase_if(others,
                [](const auto& entry) { return is_of_image_security(entry.first, entry.second); });
  const auto reading = read_all_variables(others, container.read_file);
  if (!reading.ok()) return reading.error();
  const auto security = read_ignored_security(container.environment, container.read_file);
  if (!security.ok()) return security.error();
  if (const std::string loss = loss_without(*reading, *security, file, config); !loss.empty()) {
    return cluster::config::invalid_config(fmt::format(
        "{0} is the whole configuration, but only the variables have {1}: put that into the "
        "file, or remove those variables",
        file.path, loss));
  }
  std::vector<std::string> ignored = security->variables;
  for (const EnvironmentSetting& setting : reading->settings) {
    const bool is_variable = others.contains(setting.variable);
    if (!is_variable || setting.value == config.value(setting.property)) continue;
    if (setting.property.starts_with("odradek.")) {
      config.set(setting.property, setting.value, setting.variable);
    } else {
      ignored.push_back(setting.variable);
    }
  }
  if (!ignored.empty()) {
    plan.warnings.push_back(fmt::format("{} is the whole configuration. These have no effect: {}",
                                        file.path, wire::join(ignored, ", ")));
  }
  return add_security_beside_file(container, config);
}

}  // namespace

wire::Status apply_variables(const Container& container, const std::optional<ConfigFile>& file,
                             Plan& plan) {
  if (file && file->variables != Variables::kOverride)
    return apply_beside_file(container, *file, plan);
  const auto reading = read_all_variables(container.environment, container.read_file);
  if (!reading.ok()) return reading.error();
  erase_synonyms(*reading, plan.config);
  plan.config.add_environment(*reading);
  if (file && file->was_read_earlier) listen_as_advertised(*reading, plan.config);
  if (file && file->is_bitnamis) {
    // The listeners with logins may be the file's.
    if (auto added = add_security_beside_file(container, plan.config); !added.ok()) return added;
  }
  for (const auto& [variable, reason] : reading->ignored) {
    if (is_of_image_security(variable, {}))
      plan.warnings.push_back(fmt::format("{} has no effect: {}", variable, reason));
  }
  return {};
}

bool has_other_nodes(const ConfigSources& config) {
  const auto is_list = [&](const char* name) {
    return config.value(name).find(',') != std::string::npos;
  };
  return is_list("controller.quorum.voters") || is_list("controller.quorum.bootstrap.servers") ||
         config.value("process.roles") == "broker";
}

std::string_view guard_lost_from(const ConfigSources& had, const ConfigSources& has) {
  if (const std::string_view guard = listeners_or_acls_lost_from(had, has); !guard.empty())
    return guard;
  const bool loses_certificates = has_value(had, "ssl.client.auth", "required") &&
                                  !has_value(has, "ssl.client.auth", "required");
  return loses_certificates && listeners_with(had, "SSL") > 0 ? "ssl.client.auth=required" : "";
}

wire::Status pass_over(const Container& container, const ConfigFile& file, Plan& plan) {
  ConfigSources of_file;
  if (auto added = of_file.add_file(file.path, file.text); !added.ok()) return added;
  const auto reading = read_all_variables(container.environment, container.read_file);
  if (!reading.ok()) return reading.error();
  ConfigSources of_variables;
  of_variables.add_environment(*reading);
  of_variables.bring_up_to_date();
  // Variables with guards of their own are meant to be the configuration.
  const bool is_guarded =
      listeners_with(of_variables, "SSL") + listeners_with(of_variables, "SASL") > 0;
  std::string_view lost = guard_lost_from(of_file, of_variables);
  if (is_guarded && lost != "ACLs") lost = {};
  if (has_other_nodes(of_file) &&
      of_variables.value("controller.quorum.bootstrap.servers") == "127.0.0.1:0" &&
      container.variable("KAFKA_ZOOKEEPER_CONNECT").empty()) {
    lost = "controllers";
  }
  if (!lost.empty()) {
    return cluster::config::invalid_config(fmt::format(
        "{} has {} that the variables lack, and no image reads it beside variables: mount it as "
        "/mnt/shared/config/server.properties, or remove it",
        file.path, lost));
  }
  plan.warnings.push_back(fmt::format(
      "{} is not read, because variables configure this node. To combine both, mount it as "
      "/mnt/shared/config/server.properties",
      file.path));
  return {};
}

void find_bitnami_copies(const Container& container, ConfigSources& config) {
  constexpr std::string_view kCopies = "/opt/bitnami/kafka/config/";
  const cluster::config::Properties properties = config.properties();
  for (const auto& [property, value] : properties) {
    const std::string path(wire::trim(value));
    if (!path.starts_with(kCopies) || container.exists(path)) continue;
    const std::string mounted = bitnami_mounted_folder(container) + path.substr(kCopies.size() - 1);
    if (container.exists(mounted))
      config.set(property, mounted, fmt::format("{}, as mounted", config.origin(property)));
  }
}

}  // namespace cli::container

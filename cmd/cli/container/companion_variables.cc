#include "cmd/cli/container/companion_variables.h"

#include <algorithm>

#include <fmt/core.h>

#include "cluster/config/config_def.h"
#include "cluster/config/config_text.h"
#include "cluster/config/listeners.h"
#include "cluster/config/sources/environment.h"
#include "cmd/cli/container/service_addresses.h"
#include "cmd/platform/os/ip_address.h"
#include "wire/base/text.h"

namespace cli::container {
namespace {

constexpr std::string_view kRestPrefix = "KAFKA_REST_";
constexpr const char* kRestListeners = "KAFKA_REST_LISTENERS";
constexpr const char* kRestOrigins = "KAFKA_REST_ACCESS_CONTROL_ALLOW_ORIGIN";
constexpr const char* kRestRegistry = "KAFKA_REST_SCHEMA_REGISTRY_URL";
// Others, such as KAFKA_REST_URL, may be those of an application that shares the broker's env_file.
constexpr std::string_view kStartingVariables[] = {kRestListeners, "KAFKA_REST_HOST_NAME",
                                                   "KAFKA_REST_BOOTSTRAP_SERVERS"};
constexpr const char* kRestProperty = "odradek.rest.proxy.listener";

// "http://host:1" or "host:1".
std::optional<cluster::config::HostAndPort> address_of_url(const std::string& url) {
  return cluster::config::parse_host_and_port(wire::trim(wire::split(url, "://").back(), " /"));
}

bool names_other_host(const Container& container, const std::string& list) {
  for (const std::string& url : cluster::config::split_list(list)) {
    const auto address = address_of_url(url);
    if (address && (address->host.empty() || address->host == "0.0.0.0" ||
                    os::is_loopback_host(address->host) || address->host == container.host_name ||
                    container.resolve(address->host).has_own))
      return false;
  }
  return !list.empty();
}

wire::Error companion_error(const std::string& variable, const char* service, const char* setting) {
  return cluster::config::invalid_config(fmt::format(
      "{0} is for Confluent's {1}, but this image is a broker. Keep Confluent's image for this "
      "container. Or remove the container, and give the broker's container {2}: then the broker is "
      "the {1}",
      variable, service, setting));
}

// The variable that keeps clients out of Confluent's proxy in a way that this one lacks; empty if there is none.
std::string guard_of_rest_proxy(const Container& container) {
  if (container.variable(kRestListeners).find("https:") != std::string::npos) return kRestListeners;
  for (const char* name :
       {"KAFKA_REST_AUTHENTICATION_METHOD", "KAFKA_REST_KAFKA_REST_RESOURCE_EXTENSION_CLASS",
        "KAFKA_REST_API_ENDPOINTS_ALLOWLIST", "KAFKA_REST_API_ENDPOINTS_BLOCKLIST"}) {
    const std::string value = container.variable(name);
    if (!value.empty() && value != "NONE") return name;
  }
  for (const char* name : {"KAFKA_REST_API_V2_ENABLE", "KAFKA_REST_API_V3_ENABLE"}) {
    if (wire::equals_ignore_case(container.variable(name), "false")) return name;
  }
  return {};
}

// Empty if the broker uses that port itself.
std::string usual_rest_address(const cluster::config::Properties& properties) {
  constexpr uint16_t kPort = 8082;
  for (const char* name :
       {"listeners", "odradek.http.listener", "odradek.schema.registry.listener"}) {
    if (std::ranges::count(addresses_in(properties, name), kPort,
                           &cluster::config::HostAndPort::port) > 0)
      return {};
  }
  return os::host_and_port(default_service_host(properties), kPort);
}

void warn_of_unread_variables(const Container& container, Plan& plan) {
  std::vector<std::string> unread;
  for (const auto& [name, value] : container.environment) {
    if (name.starts_with(kRestPrefix) && !cluster::config::is_of_kubernetes(name, value) &&
        std::ranges::count(kStartingVariables, name) == 0 && name != kRestOrigins &&
        name != kRestRegistry)
      unread.push_back(name);
  }
  if (!unread.empty())
    plan.warnings.push_back("the REST proxy does not read " + wire::join(unread, ", "));
}

std::string rest_addresses(const Container& container, const Plan& plan) {
  std::vector<std::string> addresses;
  for (const std::string& url : cluster::config::split_list(container.variable(kRestListeners))) {
    const auto address = address_of_url(url);
    if (!address) continue;
    // A name of the service may not resolve yet.
    const bool is_bindable =
        os::is_loopback_host(address->host) || os::IpAddress::parse(address->host);
    addresses.push_back(os::host_and_port(is_bindable ? address->host : "0.0.0.0", address->port));
  }
  return addresses.empty() ? usual_rest_address(plan.config.properties())
                           : wire::join(addresses, ",");
}

}  // namespace

wire::Status check_is_no_companion(const Container& container) {
  for (const char* name :
       {"SCHEMA_REGISTRY_KAFKASTORE_BOOTSTRAP_SERVERS", "SCHEMA_REGISTRY_KAFKASTORE_CONNECTION_URL",
        "SCHEMA_REGISTRY_HOST_NAME", "SCHEMA_REGISTRY_LISTENERS"}) {
    if (!container.variable(name).empty())
      return companion_error(name, "schema registry",
                             "KAFKA_ODRADEK_SCHEMA_REGISTRY_LISTENER=0.0.0.0:8081");
  }
  for (const char* name : {"KAFKA_REST_BOOTSTRAP_SERVERS", "KAFKA_REST_ZOOKEEPER_CONNECT"}) {
    if (names_other_host(container, container.variable(name)))
      return companion_error(name, "REST proxy", "KAFKA_ODRADEK_REST_PROXY_LISTENER=0.0.0.0:8082");
  }
  return {};
}

void plan_rest_proxy(const Container& container, Plan& plan) {
  std::string asking;
  for (const std::string_view name : kStartingVariables) {
    if (!container.variable(std::string(name)).empty()) asking = name;
  }
  if (asking.empty() || plan.config.value("process.roles") == "controller") return;
  const auto set_default = [&plan](const char* property, const std::string& value,
                                   const std::string& origin) {
    if (!value.empty() && !plan.config.properties().contains(property))
      plan.config.set(property, value, origin);
  };
  if (const std::string guard = guard_of_rest_proxy(container); guard.empty()) {
    set_default(kRestProperty, rest_addresses(container, plan), asking);
  } else if (plan.config.value(kRestProperty).empty()) {
    return plan.warnings.push_back(fmt::format(
        "the REST proxy stays off, because it cannot keep clients out as {} asks. It has the "
        "TLS and the logins of a Kafka listener: see {}",
        guard, kRestProperty));
  }
  warn_of_unread_variables(container, plan);
  set_default("odradek.rest.proxy.allowed.origins", container.variable(kRestOrigins), kRestOrigins);
  // The broker's own registry comes first: compose convert may have put it in that one's place.
  if (plan.config.value("odradek.schema.registry.listener").empty())
    set_default("odradek.rest.proxy.schema.registry.url", container.variable(kRestRegistry),
                kRestRegistry);
}

}  // namespace cli::container

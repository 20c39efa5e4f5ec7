#include "cmd/cli/redpanda/redpanda_security.h"

#include <algorithm>
#include <array>
#include <utility>

#include <fmt/core.h>

#include "cluster/config/config_def.h"
#include "cluster/config/config_text.h"
#include "cluster/config/sources/first_users.h"
#include "cmd/cli/container/image_security.h"
#include "cmd/cli/terminal/output.h"
#include "wire/base/text.h"

namespace cli {
namespace {

constexpr std::array<std::string_view, 5> kProperties = {
    "enable_sasl", "kafka_enable_authorization", "kafka_mtls_principal_mapping_rules",
    "sasl_mechanisms", "superusers"};
constexpr std::string_view kScram = "SCRAM";
constexpr std::string_view kScramMechanisms = "SCRAM-SHA-256,SCRAM-SHA-512";
constexpr std::string_view kFirstUser = "RP_BOOTSTRAP_USER";

wire::Error security_refusal(std::string why) {
  return cluster::config::invalid_config("redpanda start: " + std::move(why));
}

std::string scalar_text(const YAML::Node& node) {
  return node.IsDefined() && node.IsScalar() ? node.Scalar() : std::string();
}

}  // namespace

bool RedpandaSecurity::is_property(std::string_view name) {
  return std::find(kProperties.begin(), kProperties.end(), name) != kProperties.end();
}

void RedpandaSecurity::set_property(std::string_view name, std::vector<std::string> values) {
  properties_.insert_or_assign(std::string(name), std::move(values));
}

wire::Status RedpandaSecurity::set_method(const std::string& listener, const std::string& method) {
  if (method.empty()) return {};
  if (method != "none" && method != "sasl" && method != "mtls_identity") {
    return security_refusal(
        fmt::format("authentication_method {} of listener {}: take none, sasl or mtls_identity",
                    method, listener));
  }
  methods_.insert_or_assign(listener, method);
  return {};
}

void RedpandaSecurity::set_tls(const std::string& listener, const YAML::Node& element) {
  if (!element.IsMap() || scalar_text(element["enabled"]) != "true") return;
  tls_.insert_or_assign(listener,
                        Tls{scalar_text(element["cert_file"]), scalar_text(element["key_file"]),
                            scalar_text(element["truststore_file"]),
                            scalar_text(element["require_client_auth"]) == "true"});
}

wire::Status RedpandaSecurity::set_first_user(const std::string& text) {
  const std::vector<std::string> parts = wire::split(text, ':');
  const bool has_mechanism = parts.size() == 3;
  if ((parts.size() != 2 && !has_mechanism) || parts[0].empty() || parts[1].empty())
    return security_refusal(
        fmt::format("{} is name:password or name:password:mechanism", kFirstUser));
  if (has_mechanism) mechanism_ = parts[2];
  if (mechanism_ != "SCRAM-SHA-256" && mechanism_ != "SCRAM-SHA-512")
    return security_refusal(
        fmt::format("the mechanism of {} is SCRAM-SHA-256 or SCRAM-SHA-512", kFirstUser));
  user_ = parts[0];
  password_ = parts[1];
  return {};
}

std::vector<std::string> RedpandaSecurity::values_of(std::string_view property) const {
  const auto found = properties_.find(property);
  return found == properties_.end() ? std::vector<std::string>() : found->second;
}

bool RedpandaSecurity::is_true(std::string_view property) const {
  return values_of(property) == std::vector<std::string>{"true"};
}

// Who turns logins on for the whole cluster gets ACLs, too, unless told otherwise.
bool RedpandaSecurity::has_rights() const {
  const std::vector<std::string> told = values_of("kafka_enable_authorization");
  const bool is_told =
      told == std::vector<std::string>{"true"} || told == std::vector<std::string>{"false"};
  return is_told ? told.front() == "true" : is_true("enable_sasl");
}

std::string RedpandaSecurity::method_of(const std::string& listener) const {
  if (const auto own = methods_.find(listener); own != methods_.end()) return own->second;
  return is_true("enable_sasl") ? "sasl" : "none";
}

bool RedpandaSecurity::has_sasl(const std::string& listener) const {
  return method_of(listener) == "sasl";
}

std::string RedpandaSecurity::protocol_of(const std::string& listener) const {
  const bool has_tls = tls_.contains(listener);
  if (has_sasl(listener)) return has_tls ? "SASL_SSL" : "SASL_PLAINTEXT";
  return has_tls ? "SSL" : "PLAINTEXT";
}

// By their paths, so that the node sees renewed files.
wire::Status RedpandaSecurity::add_tls(cluster::config::Properties& properties,
                                       const std::string& listener, const Tls& tls,
                                       const cluster::config::ReadFile& read_file) const {
  const std::string prefix = fmt::format("listener.name.{}.", wire::to_lower(listener));
  for (const auto& [key, path, property] :
       {std::tuple("cert_file", tls.certificate, "ssl.keystore.location"),
        std::tuple("key_file", tls.key, "odradek.ssl.key.location"),
        std::tuple("truststore_file", tls.trusted, "ssl.truststore.location")}) {
    if (path.empty()) {
      if (std::string_view(key) == "truststore_file" && !tls.requires_certificate) continue;
      return security_refusal(fmt::format("kafka_api_tls of listener {} has no {}", listener, key));
    }
    const auto text = read_file(path);
    if (!text.ok())
      return security_refusal(
          fmt::format("kafka_api_tls: {} {}: {}", key, path, text.error().detail));
    properties.insert_or_assign(prefix + property, path);
  }
  properties.insert_or_assign(prefix + "ssl.client.auth",
                              tls.requires_certificate ? "required" : "none");
  return {};
}

wire::Status RedpandaSecurity::add_mechanisms(cluster::config::Properties& properties,
                                              std::vector<std::string>& notes) const {
  const std::vector<std::string> families = values_of("sasl_mechanisms");
  if (!families.empty() && std::find(families.begin(), families.end(), kScram) == families.end()) {
    return security_refusal(fmt::format("sasl_mechanisms {}: users of this broker log in by {}",
                                        wire::join(families, ","), kScram));
  }
  for (const std::string& family : families) {
    if (family != kScram)
      notes.push_back(fmt::format("sasl_mechanisms: {} is not offered, {} is", family, kScram));
  }
  properties.insert_or_assign("sasl.enabled.mechanisms", std::string(kScramMechanisms));
  properties.insert_or_assign("sasl.mechanism.inter.broker.protocol", mechanism_);
  return {};
}

// As this user the node's own tools log in, too: Redpanda's ask its admin port, which wants no login.
void RedpandaSecurity::add_first_user(cluster::config::Properties& properties,
                                      const std::vector<std::string>& listeners) const {
  if (user_.empty()) return;
  properties.insert_or_assign("odradek.scram.users",
                              cluster::config::format_first_user(mechanism_, user_, password_));
  for (const std::string& listener : listeners) {
    if (!has_sasl(listener)) continue;
    properties.insert_or_assign(
        fmt::format("listener.name.{}.{}.sasl.jaas.config", wire::to_lower(listener),
                    wire::to_lower(mechanism_)),
        fmt::format("org.apache.kafka.common.security.scram.ScramLoginModule required username={} "
                    "password={};",
                    container::quote_jaas(user_), container::quote_jaas(password_)));
  }
}

wire::Status RedpandaSecurity::add_to(cluster::config::Properties& properties,
                                      const std::vector<std::string>& listeners,
                                      const cluster::config::ReadFile& read_file,
                                      std::vector<std::string>& notes) const {
  bool has_logins = false;
  for (const std::string& listener : listeners) {
    has_logins = has_logins || has_sasl(listener);
    const auto tls = tls_.find(listener);
    if (tls != tls_.end()) {
      if (auto added = add_tls(properties, listener, tls->second, read_file); !added.ok())
        return added;
    }
    const bool knows_clients = tls != tls_.end() && tls->second.requires_certificate;
    if (method_of(listener) == "mtls_identity" && !knows_clients) {
      return security_refusal(fmt::format(
          "listener {} has authentication_method mtls_identity: give it kafka_api_tls with "
          "require_client_auth",
          listener));
    }
  }
  for (const auto& [name, tls] : tls_) {
    if (std::find(listeners.begin(), listeners.end(), name) == listeners.end())
      return security_refusal(
          fmt::format("kafka_api_tls names {}, and kafka_api has no such listener", name));
  }
  if (has_logins) {
    if (auto added = add_mechanisms(properties, notes); !added.ok()) return added;
  }
  add_first_user(properties, listeners);
  if (const auto rules = values_of("kafka_mtls_principal_mapping_rules"); !rules.empty())
    properties.insert_or_assign("ssl.principal.mapping.rules", wire::join(rules, ","));
  if (!has_rights()) return {};
  properties.insert_or_assign("authorizer.class.name",
                              "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
  std::vector<std::string> users = values_of("superusers");
  for (std::string& user : users) user.insert(0, "User:");
  properties.insert_or_assign("super.users", wire::join(users, ";"));
  return {};
}

}  // namespace cli

#include "cmd/security/listener_security.h"

#include <algorithm>
#include <cstdlib>
#include <utility>

#include <fmt/core.h>

#include "cluster/config/config_text.h"
#include "cmd/security/gssapi_server.h"

namespace security {
namespace {

using cluster::config::Endpoint;
using cluster::config::invalid_config;
using cluster::config::Layers;
using cluster::config::lower;
using cluster::config::SecurityProtocol;
using cluster::config::split_list;
using cluster::config::to_long;

bool has_tls(const Endpoint& endpoint) {
  return endpoint.protocol == SecurityProtocol::kSsl ||
         endpoint.protocol == SecurityProtocol::kSaslSsl;
}

bool has_sasl(const Endpoint& endpoint) {
  return endpoint.protocol == SecurityProtocol::kSaslPlaintext ||
         endpoint.protocol == SecurityProtocol::kSaslSsl;
}

std::string_view module_of(std::string_view mechanism) {
  if (mechanism == "PLAIN") return "PlainLoginModule";
  if (mechanism == "GSSAPI") return "Krb5LoginModule";
  return mechanism == "OAUTHBEARER" ? "OAuthBearerLoginModule" : "ScramLoginModule";
}

// The login of a listener and mechanism: its own property, else the file that the JVM is given, else
// sasl.jaas.config for all.  Nothing if there is none.
wire::Result<std::optional<LoginModule>> find_login(const std::string& mechanism,
                                                    const ListenerProperties& properties,
                                                    const JaasFile& file) {
  const std::string property = lower(mechanism) + ".sasl.jaas.config";
  const auto own = properties.find_own(property);
  if (!own) {
    for (const std::string& context : {properties.context(), std::string("KafkaServer")}) {
      const auto found = file.find(context);
      if (found == file.end()) continue;
      for (const LoginModule& module : found->second) {
        if (module.short_name() == module_of(mechanism)) return std::optional(module);
      }
      break;
    }
  }
  const auto text = own ? own : properties.find("sasl.jaas.config");
  if (!text) return std::optional<LoginModule>();
  auto module = parse_jaas_config(*text);
  if (!module.ok()) return module.error();
  return std::optional(*std::move(module));
}

wire::Error no_login(const Endpoint& endpoint, std::string_view mechanism, std::string_view what) {
  return invalid_config(
      fmt::format("listener {} has the mechanism {} and no {}: set "
                  "listener.name.{}.{}.sasl.jaas.config, or the "
                  "context KafkaServer in the JAAS file",
                  endpoint.listener, mechanism, what, lower(endpoint.listener), lower(mechanism)));
}

bool has_users(const LoginModule& login) {
  return std::any_of(login.options.begin(), login.options.end(),
                     [](const auto& option) { return option.first.starts_with("user_"); });
}

std::vector<std::string> words_of(std::string_view text) {
  std::vector<std::string> words;
  while (!text.empty()) {
    const size_t end = std::min(text.find(' '), text.size());
    if (end > 0) words.emplace_back(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return words;
}

// Times of this length are for ever, and can be added.
wire::DurationMs to_duration(const std::optional<std::string>& text, wire::DurationMs otherwise) {
  constexpr wire::DurationMs kLongest = wire::DurationMs{1} << 40;
  return text ? std::clamp<wire::DurationMs>(to_long(*text), 0, kLongest) : otherwise;
}

wire::Status open_remote_keys(const http::Url& url, const Endpoint& endpoint,
                              const LoginModule& login, const ListenerProperties& properties,
                              const SecurityInputs& inputs, TokenRules& rules) {
  const auto duration = [&](const char* name, wire::DurationMs otherwise) {
    return to_duration(properties.find_in_file(name), otherwise);
  };
  KeySchedule::Options schedule;
  schedule.refresh_ms = duration("sasl.oauthbearer.jwks.endpoint.refresh.ms", schedule.refresh_ms);
  schedule.backoff_ms =
      duration("sasl.oauthbearer.jwks.endpoint.retry.backoff.ms", schedule.backoff_ms);
  schedule.backoff_max_ms =
      duration("sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms", schedule.backoff_max_ms);
  if (schedule.refresh_ms == 0)
    return invalid_config("sasl.oauthbearer.jwks.endpoint.refresh.ms must be positive");
  std::shared_ptr<const TlsContext> tls;
  if (url.has_tls) {
    // Kafka has the authority of this address in the options of the login module.  That of the clients'
    // certificates is another one.
    TlsSettings settings = read_tls_settings([&](const std::string& name) {
      const std::string* const value = login.option(name);
      return value == nullptr ? std::nullopt : std::optional(*value);
    });
    settings.checks_host = true;
    auto context = TlsContext::for_client(settings, inputs.read_file);
    if (!context.ok()) {
      return invalid_config(
          fmt::format("sasl.oauthbearer.jwks.endpoint.url: the options of the login module: {}",
                      context.error().detail));
    }
    tls = *std::move(context);
  }
  auto keys = inputs.remote_keys(endpoint.listener, url, std::move(tls), schedule);
  if (!keys.ok()) {
    return invalid_config(fmt::format("sasl.oauthbearer.jwks.endpoint.url: {}: {}", url.authority(),
                                      keys.error().detail));
  }
  rules.keys = [keys = *keys] { return keys->newest(); };
  rules.on_unknown_key = [keys = *keys](std::string_view key_id) { keys->ask_for(key_id); };
  return {};
}

wire::Status read_key_file(const std::string& path, const SecurityInputs& inputs,
                           TokenRules& rules) {
  const auto bytes = inputs.read_file(path);
  if (!bytes.ok())
    return invalid_config("sasl.oauthbearer.jwks.endpoint.url: " + bytes.error().detail);
  auto keys = TokenKeys::parse(*bytes);
  if (!keys.ok()) {
    return invalid_config(
        fmt::format("sasl.oauthbearer.jwks.endpoint.url: {}: {}", path, keys.error().detail));
  }
  rules.keys = [keys = std::make_shared<const TokenKeys>(*std::move(keys))] { return keys; };
  return {};
}

wire::Status read_token_rules(const Endpoint& endpoint, const LoginModule& login,
                              const ListenerProperties& properties, const SecurityInputs& inputs,
                              TokenRules& rules) {
  const auto option = [&](std::string_view name) {
    const std::string* const value = login.option(name);
    return value == nullptr ? std::string() : *value;
  };
  // Who may alter configs may not send this node to any address.
  const auto url = properties.find_in_file("sasl.oauthbearer.jwks.endpoint.url");
  if (!url) {
    // Whoever signs nothing has his rules in the options of the login module.
    if (!option("unsecuredValidatorPrincipalClaimName").empty())
      rules.user_claim = option("unsecuredValidatorPrincipalClaimName");
    if (!option("unsecuredValidatorScopeClaimName").empty())
      rules.scope_claim = option("unsecuredValidatorScopeClaimName");
    rules.scopes = words_of(option("unsecuredValidatorRequiredScope"));
    rules.clock_skew_ms =
        std::strtoll(option("unsecuredValidatorAllowableClockSkewMs").c_str(), nullptr, 10);
    return {};
  }
  constexpr std::string_view kFile = "file://";
  const auto remote = http::parse_url(*url);
  if (!remote && !url->starts_with(kFile)) {
    // Not repeated: a URL may have a password in it.
    return invalid_config(
        "sasl.oauthbearer.jwks.endpoint.url must begin with https://, http:// or file:///, and "
        "have neither blanks nor a user name");
  }
  const auto opened = remote ? open_remote_keys(*remote, endpoint, login, properties, inputs, rules)
                             : read_key_file(url->substr(kFile.size()), inputs, rules);
  if (!opened.ok()) return opened;
  rules.user_claim = properties.find("sasl.oauthbearer.sub.claim.name").value_or("sub");
  rules.scope_claim = properties.find("sasl.oauthbearer.scope.claim.name").value_or("scope");
  rules.audiences = split_list(properties.find("sasl.oauthbearer.expected.audience").value_or(""));
  rules.issuer = properties.find("sasl.oauthbearer.expected.issuer");
  rules.clock_skew_ms =
      to_long(properties.find("sasl.oauthbearer.clock.skew.seconds").value_or("30")) * 1000;
  return {};
}

// A Java class that checks credentials cannot run here, and nobody may come in because of that.
wire::Status check_handler(const std::string& mechanism, const ListenerProperties& properties) {
  constexpr std::string_view kName = "sasl.server.callback.handler.class";
  const auto handler = properties.find_own(fmt::format("{}.{}", lower(mechanism), kName));
  if (!handler || handler->ends_with(".OAuthBearerValidatorCallbackHandler")) return {};
  return invalid_config(
      fmt::format("{}={}: this broker runs no Java classes, so nobody would check the credentials "
                  "of {}",
                  kName, *handler, mechanism));
}

wire::Result<SaslMechanism> read_mechanism(const Endpoint& endpoint, const std::string& name,
                                           const ListenerProperties& properties,
                                           const SecurityInputs& inputs) {
  SaslMechanism mechanism;
  mechanism.name = name;
  if (auto checked = check_handler(name, properties); !checked.ok()) return checked.error();
  auto login = find_login(name, properties, inputs.jaas);
  if (!login.ok()) {
    return invalid_config(
        fmt::format("listener {}, {}: {}", endpoint.listener, name, login.error().detail));
  }
  if (*login) mechanism.login = **std::move(login);
  if (name == "PLAIN" && !has_users(mechanism.login))
    return no_login(endpoint, name, "user (an option user_NAME=\"password\")");
  const auto session_ms = properties.find_own(lower(name) + ".connections.max.reauth.ms");
  mechanism.session_ms_max = to_long(
      session_ms ? *session_ms : properties.find("connections.max.reauth.ms").value_or("0"));
  if (name == "OAUTHBEARER") {
    auto read = read_token_rules(endpoint, mechanism.login, properties, inputs, mechanism.tokens);
    if (!read.ok()) return read.error();
  }
  if (name == "GSSAPI") {
    if (!mechanism.login.option("principal") || !mechanism.login.option("keyTab")) {
      return no_login(endpoint, name,
                      "Krb5LoginModule with a principal and a keyTab (GSSAPI is the default of "
                      "sasl.enabled.mechanisms)");
    }
    mechanism.login.options.emplace(
        GssapiServer::kRules,
        properties.find("sasl.kerberos.principal.to.local.rules").value_or("DEFAULT"));
    if (auto prepared = GssapiServer::prepare(mechanism.login); !prepared.ok()) {
      return invalid_config(
          fmt::format("listener {}, GSSAPI: {}", endpoint.listener, prepared.error().detail));
    }
  }
  return mechanism;
}

wire::Result<SaslSettings> read_sasl(const Endpoint& endpoint, const ListenerProperties& properties,
                                     const SecurityInputs& inputs,
                                     std::vector<std::string>& warnings) {
  SaslSettings settings;
  settings.message_bytes_max = static_cast<size_t>(
      to_long(properties.find("sasl.server.max.receive.size").value_or("524288")));
  settings.failure_delay_ms =
      to_long(properties.find("connection.failed.authentication.delay.ms").value_or("100"));
  const std::string enabled = properties.find("sasl.enabled.mechanisms").value_or("GSSAPI");
  for (const std::string& name : split_list(enabled)) {
    if (!is_sasl_mechanism(name)) {
      warnings.push_back(fmt::format(
          "listener {} does not offer {}: this version has PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, "
          "OAUTHBEARER and GSSAPI",
          endpoint.listener, name));
      continue;
    }
    auto mechanism = read_mechanism(endpoint, name, properties, inputs);
    if (!mechanism.ok()) return mechanism.error();
    settings.mechanisms.push_back(*std::move(mechanism));
  }
  if (settings.mechanisms.empty()) {
    return invalid_config(fmt::format(
        "listener {} has no mechanism that this version knows (sasl.enabled.mechanisms={}): take "
        "PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER or GSSAPI",
        endpoint.listener, enabled));
  }
  return settings;
}

}  // namespace

const SaslMechanism* SaslSettings::find(std::string_view name) const {
  const auto found = std::find_if(mechanisms.begin(), mechanisms.end(),
                                  [&](const SaslMechanism& each) { return each.name == name; });
  return found == mechanisms.end() ? nullptr : &*found;
}

ListenerProperties::ListenerProperties(const Layers& layers, std::string_view listener)
    : layers_(layers),
      prefix_("listener.name." + lower(listener) + "."),
      context_(lower(listener) + ".KafkaServer") {}

std::optional<std::string> ListenerProperties::find_own(const std::string& property) const {
  const std::string name = prefix_ + property;
  for (const auto* given : {&layers_.broker, &layers_.all_brokers}) {
    if (const auto found = given->find(name); found != given->end()) return found->second;
  }
  const auto& file = layers_.file.given();
  const auto found = file.find(name);
  return found == file.end() ? std::nullopt : std::optional(found->second);
}

std::optional<std::string> ListenerProperties::find(const std::string& property) const {
  const auto own = find_own(property);
  return own ? own : cluster::config::find_broker_value(property, layers_);
}

std::optional<std::string> ListenerProperties::find_in_file(const std::string& property) const {
  const auto& given = layers_.file.given();
  const auto own = given.find(prefix_ + property);
  return own == given.end() ? layers_.file.find(property) : std::optional(own->second);
}

wire::Result<ListenerSecurity> secure_listener(const Endpoint& endpoint, const Layers& layers,
                                               const SecurityInputs& inputs,
                                               std::vector<std::string>& warnings) {
  const ListenerProperties properties(layers, endpoint.listener);
  ListenerSecurity security;
  if (has_tls(endpoint)) {
    TlsSettings settings =
        read_tls_settings([&](const std::string& name) { return properties.find(name); });
    // Whoever logs in needs no certificate, unless this very listener says so.
    if (has_sasl(endpoint) && !properties.find_own("ssl.client.auth"))
      settings.client_auth = ClientAuth::kNone;
    auto context = TlsContext::for_server(settings, inputs.read_file);
    if (!context.ok()) {
      return invalid_config(
          fmt::format("listener {}: {}", endpoint.listener, context.error().detail));
    }
    security.tls = *std::move(context);
    auto rules =
        PrincipalRules::parse(properties.find("ssl.principal.mapping.rules").value_or("DEFAULT"));
    if (!rules.ok()) return rules.error();
    security.tls_names = *std::move(rules);
  }
  if (has_sasl(endpoint)) {
    auto sasl = read_sasl(endpoint, properties, inputs, warnings);
    if (!sasl.ok()) return sasl.error();
    security.sasl = std::make_shared<const SaslSettings>(*std::move(sasl));
  }
  return security;
}

wire::Result<ClientSecurity> secure_client(const Endpoint& endpoint, const Layers& layers,
                                           const SecurityInputs& inputs,
                                           std::string_view mechanism_property) {
  const ListenerProperties properties(layers, endpoint.listener);
  ClientSecurity security;
  if (has_tls(endpoint)) {
    auto context = TlsContext::for_client(
        read_tls_settings([&](const std::string& name) { return properties.find(name); }),
        inputs.read_file);
    if (!context.ok()) {
      return invalid_config(
          fmt::format("listener {}: {}", endpoint.listener, context.error().detail));
    }
    security.tls = *std::move(context);
  }
  if (!has_sasl(endpoint)) return security;
  const std::string mechanism = properties.find(std::string(mechanism_property)).value_or("GSSAPI");
  const auto module = find_login(mechanism, properties, inputs.jaas);
  if (!module.ok()) return module.error();
  if (!*module) return no_login(endpoint, mechanism, "login for this node");
  const auto find = [&](const std::string& name) {
    const auto own = properties.find_own(lower(mechanism) + "." + name);
    if (own) return own;
    const bool has_row =
        cluster::config::find_config(cluster::config::Scope::kBroker, name) != nullptr;
    return has_row ? properties.find(name) : properties.find_own(name);
  };
  auto login = ClientLogin::make(mechanism, **module, find, inputs.read_file);
  if (!login.ok()) {
    return invalid_config(fmt::format("listener {}: {}", endpoint.listener, login.error().detail));
  }
  security.login = *std::move(login);
  return security;
}

}  // namespace security

#include "cmd/cli/broker/own_broker.h"

#include <algorithm>
#include <cstdio>
#include <memory>
#include <optional>
#include <utility>

#include <CLI/CLI.hpp>
#include <fmt/core.h>
#include <openssl/ssl.h>

#include "cluster/config/broker_config.h"
#include "cluster/config/config_layers.h"
#include "cluster/config/config_text.h"
#include "cmd/broker/testing/seed/seed_state.h"
#include "cmd/cli/broker/broker_options.h"
#include "cmd/cli/commands.h"
#include "cmd/cli/terminal/warnings.h"
#include "cmd/platform/http/client.h"
#include "cmd/platform/os/ip_address.h"
#include "cmd/platform/os/text_file.h"
#include "cmd/platform/security/broker_jaas.h"
#include "cmd/platform/security/listener_security.h"
#include "wire/base/text.h"

namespace cli {
namespace {

using cluster::config::BrokerConfig;
using cluster::config::Endpoint;
using cluster::config::SecurityProtocol;

constexpr wire::DurationMs kProbeTimeoutMs = 5'000;

// At which this machine reaches a listener that is bound to `host`.
std::string own_host(const std::string& host) {
  return host.empty() || host == "0.0.0.0" || host == "::" ? "localhost" : host;
}

std::string address_of(const Endpoint& endpoint) {
  return os::host_and_port(own_host(endpoint.host), endpoint.port);
}

wire::Result<std::string> read_named(const std::string& path) {
  auto bytes = os::read_bytes(path);
  if (bytes.ok()) return bytes;
  return wire::Error{bytes.error().code, fmt::format("{}: {}", path, bytes.error().detail)};
}

wire::Result<security::SecurityInputs> inputs_of(const BrokerConfig& config) {
  security::SecurityInputs inputs;
  inputs.read_file = read_named;
  auto jaas = security::read_broker_jaas(config, read_named);
  if (!jaas.ok()) return jaas.error();
  inputs.jaas = *std::move(jaas);
  return inputs;
}

wire::Result<client::ClientSecurityPtr> security_towards(const Endpoint& endpoint,
                                                         const BrokerConfig& config) {
  if (endpoint.protocol == SecurityProtocol::kPlaintext) return client::ClientSecurityPtr();
  const auto inputs = inputs_of(config);
  if (!inputs.ok()) return inputs.error();
  const cluster::metadata::ConfigsImage nothing_dynamic;
  const auto layers = cluster::config::layers_of(config, nothing_dynamic);
  constexpr const char* kMechanism = "sasl.mechanism.inter.broker.protocol";
  auto security = security::secure_client(endpoint, layers, *inputs, kMechanism);
  if (!security.ok()) {
    // It has no login of its own; TLS alone, then.
    Endpoint without_login = endpoint;
    without_login.protocol = endpoint.protocol == SecurityProtocol::kSaslPlaintext
                                 ? SecurityProtocol::kPlaintext
                                 : SecurityProtocol::kSsl;
    security = security::secure_client(without_login, layers, *inputs, kMechanism);
  }
  if (!security.ok()) return security.error();
  // Who can read its keys need not be shown whose they are.
  if (security->tls != nullptr) SSL_CTX_set_verify(security->tls->get(), SSL_VERIFY_NONE, nullptr);
  return std::make_shared<const security::ClientSecurity>(*std::move(security));
}

// A login comes first: it has rights where the cluster has ACLs.
constexpr int kRanks = 3;
int rank_of(const security::ClientSecurity* security) {
  if (security == nullptr) return 1;
  return security->login == nullptr ? 2 : 0;
}

// A broker that asks for another certificate than its own has answered, too.
bool is_refusal(const wire::Error& error) {
  return error.detail.find(" alert ") != std::string::npos;
}

wire::Result<OwnBroker> best_listener(const BrokerConfig& config, bool of_controller) {
  std::optional<OwnBroker> best;
  int best_rank = kRanks;
  wire::Error last = cluster::config::invalid_config("it has no listener for clients");
  for (const Endpoint& endpoint : config.listeners()) {
    if (config.is_controller_listener(endpoint.listener) != of_controller) continue;
    auto security = security_towards(endpoint, config);
    if (!security.ok()) {
      last = security.error();
    } else if (const int rank = rank_of(security->get()); rank < best_rank) {
      best_rank = rank;
      best = OwnBroker{address_of(endpoint), *std::move(security)};
    }
  }
  if (!best) return last;
  return *std::move(best);
}

bool is_controller_only(const BrokerConfig& config) {
  const auto& listeners = config.listeners();
  return std::all_of(listeners.begin(), listeners.end(), [&](const Endpoint& endpoint) {
    return config.is_controller_listener(endpoint.listener);
  });
}

struct HealthFlags {
  std::string config;
  bool environment = true;
  bool ready = false;
  bool in_sync = false;
};

int ask_probe(const BrokerConfig& config, const std::string& path) {
  const std::string listener = config.get_string("odradek.http.listener");
  const auto where = cluster::config::parse_host_and_port(listener);
  if (!where || where->port == 0) {
    return fail(fmt::format(
        "odradek.http.listener is \"{}\", but --ready and --in-sync need a fixed HTTP port: set it "
        "to 127.0.0.1:9644, for example",
        listener));
  }
  http::Request request;
  request.url = {
      .host = own_host(where->host), .port = std::to_string(where->port), .target = path};
  http::ClientOptions options{.timeout_ms = kProbeTimeoutMs};
  for (const Endpoint& endpoint : config.listeners()) {
    if (!wire::equals_ignore_case(endpoint.listener,
                                  config.get_string("odradek.http.tls.listener")))
      continue;
    const auto security = security_towards(endpoint, config);
    if (!security.ok()) return fail(security.error());
    if (*security != nullptr) options.tls = (*security)->tls;
  }
  request.url.has_tls = options.tls != nullptr;
  const auto response = http::send(request, options);
  if (!response.ok())
    return fail(fmt::format("{}{}: {}", request.url.authority(), path, response.error().detail));
  if (response->status == 200) return kDone;
  return fail(fmt::format("not ready: {}", wire::trim(response->body)));
}

int check_health(const HealthFlags& flags) {
  // As `serve` reads it: with the environment, config providers and the defaults of a lone node.
  const auto sources =
      gather({.files = {flags.config}, .settings = {}, .environment = flags.environment});
  if (!sources.ok()) return fail(sources.error());
  std::vector<std::string> warnings;
  const auto config = BrokerConfig::load(sources->properties(), warnings);
  if (!config.ok()) return fail(config.error());
  if (flags.ready || flags.in_sync)
    return ask_probe(*config, flags.in_sync ? "/readyz/in-sync" : "/readyz");
  const bool is_controller = is_controller_only(*config);
  auto broker = best_listener(*config, is_controller);
  if (!broker.ok()) return fail(broker.error());
  client::ConnectOptions options{.bootstrap = broker->address, .client_id = "healthcheck"};
  if (broker->security != nullptr) {
    // Versions are told to who has not logged in yet.  A password may have changed since.
    auto without_login = *broker->security;
    without_login.login = nullptr;
    options.security = std::make_shared<const security::ClientSecurity>(std::move(without_login));
  }
  const bool has_seed = !is_controller && !config->get_string(seeding::kSeedDirConfig).empty();
  if (has_seed) options.request_timeout_ms = kProbeTimeoutMs;
  const auto client = client::Client::connect(options, terminal_caller());
  if (!client.ok()) {
    if (is_refusal(client.error())) return kDone;
    if (!has_seed) return fail(client.error());
    return fail("not ready, or still loading the seed: " + client.error().detail);
  }
  if (broker->security != nullptr || is_controller) return kDone;
  const auto brokers = (*client)->brokers();
  return brokers.ok() ? kDone : fail(brokers.error());
}

}  // namespace

wire::Result<OwnBroker> find_own_broker(const cluster::config::Properties& properties) {
  std::vector<std::string> warnings;
  const auto config = BrokerConfig::load(properties, warnings);
  if (!config.ok()) return config.error();
  return best_listener(*config, false);
}

void add_healthcheck(CLI::App& app, int& exit_code) {
  auto* command = app.add_subcommand(
      "healthcheck", "Ask the broker of a configuration on this machine whether it answers");
  command->footer(R"(
Needs no login, so that it works for every listener. Exit code 0: it does. With odradek.seed.dir it
fails until the seed is loaded.

Examples:
  odradek healthcheck -c server.properties
)");
  auto flags = std::make_shared<HealthFlags>();
  command->add_option("-c,--config", flags->config, "The broker's properties")
      ->type_name("FILE")
      ->required();
  command->add_flag("!--no-environment", flags->environment, "Take nothing from KAFKA_* variables");
  command->add_flag("--ready", flags->ready,
                    "Ask /readyz at odradek.http.listener: fail if it is fenced or cut off");
  command->add_flag("--in-sync", flags->in_sync,
                    "Ask /readyz/in-sync: also fail until its replicas are in sync");
  command->callback([flags, &exit_code] { exit_code = check_health(*flags); });
}

}  // namespace cli

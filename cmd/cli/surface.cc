#include "cmd/cli/surface.h"

#include <cstdio>
#include <cstdlib>

#include <CLI/CLI.hpp>

#include "cluster/config/properties.h"
#include "cmd/cli/client_security.h"
#include "cmd/cli/text_file.h"
#include "cmd/cli/tls_failure.h"

namespace cli {

ExitCode exit_code_of(wire::ErrorCode code) {
  if (code == kSslAuthenticationFailed) return kNoBroker;
  switch (code) {
    case wire::ErrorCode::kNone:
      return kDone;
    case wire::ErrorCode::kNetworkException:
    case wire::ErrorCode::kBrokerNotAvailable:
      return kNoBroker;
    case wire::ErrorCode::kUnknownTopicOrPartition:
    case wire::ErrorCode::kUnknownTopicId:
    case wire::ErrorCode::kGroupIdNotFound:
    case wire::ErrorCode::kTransactionalIdNotFound:
    case wire::ErrorCode::kResourceNotFound:
      return kNotThere;
    case wire::ErrorCode::kInvalidRequest:
      return kWrongUsage;
    default:
      return kFailed;
  }
}

wire::Error wrong(std::string why) {
  return {wire::ErrorCode::kInvalidRequest, std::move(why)};
}

int fail(const std::string& text) {
  std::fprintf(stderr, "error: %s\n", text.c_str());
  return kFailed;
}

int fail(const wire::Error& error) {
  std::fprintf(stderr, "error: %s\n", error.detail.c_str());
  return exit_code_of(error.code);
}

void add_connection(CLI::App& command, Surface& surface) {
  // Not CLI11's envname: verbs share the variable, and the environment would be read for each of them,
  // after the one that was given -b.
  const char* const environment = std::getenv("ODRADEK_BOOTSTRAP");
  surface.bootstrap = environment != nullptr ? environment : "localhost:9092";
  command
      .add_option("-b,--bootstrap-server,--bootstrap", surface.bootstrap,
                  "A broker, host:port; several separated by commas ($ODRADEK_BOOTSTRAP)")
      ->capture_default_str();
  command
      .add_option(
          "--wait", surface.wait,
          "How long to wait for a broker, a topic or a group that is not there yet: 30s, 2m")
      ->check([](const std::string& text) {
        return parse_duration(text) ? std::string()
                                    : "\"" + text + "\" is no duration; 30s, 500ms and 2m are";
      })
      ->capture_default_str();
  command.add_option("--command-config", surface.command_config,
                     "A file with configs of the client, as Kafka's tools have it");
  command
      .add_option("-X", surface.configs,
                  "One config: security.protocol=SASL_SSL, sasl.username=anna; also $ODRADEK_USER, "
                  "$ODRADEK_PASSWORD, $ODRADEK_SASL_MECHANISM, $ODRADEK_CA")
      ->allow_extra_args(false);
}

void add_surface(CLI::App& command, Surface& surface) {
  add_connection(command, surface);
  command.add_option("-o,--output", surface.output, "table or json")
      ->check(CLI::IsMember({"table", "json"}))
      ->capture_default_str();
}

wire::Result<ConnectOptions> connect_options(const Surface& surface) {
  cluster::config::Properties configs;
  if (!surface.command_config.empty()) {
    const auto text = read_bytes(surface.command_config);
    if (!text.ok()) return text.error();
    auto parsed = cluster::config::parse_properties(*text);
    if (!parsed.ok()) return wrong(surface.command_config + ": " + parsed.error().detail);
    configs = *std::move(parsed);
  }
  for (const std::string& config : surface.configs) {
    const size_t equals = config.find('=');
    if (equals == std::string::npos) return wrong("-X takes name=value");
    configs.insert_or_assign(config.substr(0, equals), config.substr(equals + 1));
  }
  add_security_of_environment(configs);
  auto security = read_client_security(configs);
  if (!security.ok()) return security.error();
  return ConnectOptions{.bootstrap = surface.bootstrap,
                        .wait_ms = parse_duration(surface.wait).value_or(0),
                        .security = *std::move(security)};
}

int with_client(const Surface& surface, const std::function<int(Client&)>& action) {
  const auto options = connect_options(surface);
  if (!options.ok()) return fail(options.error());
  auto client = Client::connect(*options);
  return client.ok() ? action(**client) : fail(client.error());
}

}  // namespace cli

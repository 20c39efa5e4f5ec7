#include "cmd/cli/surface.h"

#include <cstdlib>
#include <memory>

#include <CLI/CLI.hpp>

#include "cluster/config/sources/properties.h"
#include "cmd/cli/terminal/print.h"
#include "cmd/cli/terminal/warnings.h"
#include "cmd/cli/value_rules.h"
#include "cmd/client/duration.h"
#include "cmd/client/errors.h"
#include "cmd/client/wait.h"
#include "cmd/platform/os/text_file.h"
#include "wire/base/text.h"

namespace cli {
namespace {

// An unset variable of a script must not select the default cluster.
std::string not_empty(const std::string& text) {
  return text.empty() ? "the value is empty" : "";
}

wire::Result<client::ConnectOptions> options_of_surface(const Surface& surface,
                                                        const client::ClientProperties& properties,
                                                        client::PropertyNames read) {
  client::ConnectOptions options{.wait_ms = client::parse_duration(surface.wait).value_or(0)};
  if (surface.bootstrap.empty()) {
    const auto named = client::bootstrap_of_properties(properties);
    if (!named.ok()) return named.error();
    const char* const variable = std::getenv("ODRADEK_BOOTSTRAP");
    options.bootstrap = named->value_or(variable != nullptr ? variable : options.bootstrap);
  } else {
    options.bootstrap = surface.bootstrap;
    warn_of_other_bootstrap(properties, surface.bootstrap);
  }
  warn_of_unread(properties, read);
  if (auto applied = client::read_connection_properties(properties, options); !applied.ok())
    return applied.error();
  return options;
}

// A script may have started its broker in the line before, and a start takes only milliseconds.
wire::Result<std::unique_ptr<client::Client>> connect_to_starting_broker(
    const client::ConnectOptions& options) {
  constexpr wire::DurationMs kStartMs = 250;
  for (client::Wait wait(terminal_caller(), kStartMs);;) {
    auto client = client::Client::connect(options, terminal_caller());
    if (client.ok() || client.error().code != wire::ErrorCode::kNetworkException ||
        !wait.again(client.error().detail))
      return client;
  }
}

}  // namespace

ExitCode exit_code_of(wire::ErrorCode code) {
  if (code == client::kSslAuthenticationFailed) return kNoBroker;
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

std::string check_not_negative(const std::string& text) {
  const bool is_negative = wire::trim(text).starts_with('-') && text != "-1";
  return is_negative ? "it takes 0 or more, not " + text : not_empty(text);
}

int fail(const std::string& text) {
  print_error("error: {}\n", text);
  return kFailed;
}

int fail(const wire::Error& error) {
  fail(error.detail);
  return exit_code_of(error.code);
}

void add_connection(CLI::App& command, Surface& surface) {
  command
      .add_option("-b,--bootstrap-server,--bootstrap", surface.bootstrap,
                  "A broker, host:port; several separated by commas (default: bootstrap.servers of "
                  "-X or --command-config, else $ODRADEK_BOOTSTRAP, else localhost:9092)")
      ->type_name("HOST:PORT")
      ->group(kConnectionGroup)
      ->check(not_empty);
  command
      .add_option(
          "--wait", surface.wait,
          "How long to wait for a broker, a topic or a group that is not there yet: 30s, 2m")
      ->type_name("DURATION")
      ->group(kConnectionGroup)
      ->check([](const std::string& text) {
        return client::parse_duration(text)
                   ? std::string()
                   : "\"" + text + "\" is no duration; 30s, 500ms and 2m are";
      })
      ->capture_default_str();
  add_properties(command, surface);
}

void add_properties(CLI::App& command, Surface& surface) {
  command
      .add_option("--command-config", surface.command_config,
                  "A file with properties of the client, as for Kafka's tools")
      ->type_name("FILE")
      ->group(kConnectionGroup)
      ->check(not_empty);
  command
      .add_option("-X", surface.configs,
                  "One property, which overrides the file: client.id=nightly, sasl.username=anna; "
                  "also $ODRADEK_USER, $ODRADEK_PASSWORD, $ODRADEK_SASL_MECHANISM, $ODRADEK_CA")
      ->type_name("NAME=VALUE")
      ->group(kConnectionGroup)
      ->allow_extra_args(false);
}

void add_surface(CLI::App& command, Surface& surface) {
  add_connection(command, surface);
  command.add_option("-o,--output", surface.output, "table or json")
      ->type_name("FORMAT")
      ->check(one_of({"table", "json"}))
      ->capture_default_str();
}

wire::Result<client::ClientProperties> properties_of_surface(const Surface& surface) {
  client::ClientProperties properties;
  if (const std::string& path = surface.command_config; !path.empty()) {
    const auto bytes = os::read_bytes(path);
    if (!bytes.ok()) {
      return wire::Error{bytes.error().code, "cannot read " + path + ": " + bytes.error().detail};
    }
    const auto parsed = cluster::config::parse_properties(*bytes);
    if (!parsed.ok()) return client::wrong(path + ": " + parsed.error().detail);
    client::overlay_properties(properties, *parsed);
  }
  for (const std::string& config : surface.configs) {
    const size_t equals = config.find('=');
    if (equals == std::string::npos) return client::wrong("-X takes name=value");
    const std::string name(wire::trim(std::string_view(config).substr(0, equals)));
    client::overlay_properties(properties, {{name, config.substr(equals + 1)}});
  }
  return properties;
}

wire::Result<client::ConnectOptions> connect_options(const Surface& surface) {
  const auto properties = properties_of_surface(surface);
  if (!properties.ok()) return properties.error();
  return options_of_surface(surface, *properties, {});
}

int with_client(const Surface& surface, const std::function<int(client::Client&)>& action) {
  return with_client(surface, {}, [&](client::Client& client, const client::ClientProperties&) {
    return action(client);
  });
}

int with_client(
    const Surface& surface, client::PropertyNames read,
    const std::function<int(client::Client&, const client::ClientProperties&)>& action) {
  const auto properties = properties_of_surface(surface);
  if (!properties.ok()) return fail(properties.error());
  const auto options = options_of_surface(surface, *properties, read);
  if (!options.ok()) return fail(options.error());
  auto client = connect_to_starting_broker(*options);
  return client.ok() ? action(**client, *properties) : fail(client.error());
}

// An unset variable of a script would mean partition 0, all brokers, all users, or no password.
int run_verb(const CLI::App& command, const Surface& surface,
             const std::function<int(client::Client&)>& action) {
  for (const CLI::Option* option : command.get_options()) {
    const std::string name = option->get_name();
    // Brokers store such groups and ACLs, so there must be a way to remove them.
    if (name == "group" || name == "--host") continue;
    for (const std::string& value : option->results()) {
      if (value.empty()) return fail(client::wrong(name + " is empty"));
    }
  }
  return with_client(surface, action);
}

}  // namespace cli

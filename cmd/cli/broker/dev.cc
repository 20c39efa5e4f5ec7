// `odradek dev`: serve with other defaults, each of which can be set back.
#include "cmd/cli/broker/dev.h"

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <memory>
#include <optional>
#include <utility>

#include <CLI/CLI.hpp>
#include <fmt/core.h>

#include "cluster/config/broker_config.h"
#include "cluster/config/config_text.h"
#include "cluster/config/listeners.h"
#include "cluster/config/path_list.h"
#include "cluster/config/releases.h"
#include "cluster/config/sources/config_sources.h"
#include "cmd/broker/server/connections/advertised_address.h"
#include "cmd/broker/server/connections/listener.h"
#include "cmd/broker/server/runtime/signals.h"
#include "cmd/cli/broker/broker_options.h"
#include "cmd/cli/broker/dev_checks.h"
#include "cmd/cli/broker/git_ignore.h"
#include "cmd/cli/broker/run_broker.h"
#include "cmd/cli/broker/secure_dev.h"
#include "cmd/cli/broker/taken_ports.h"
#include "cmd/cli/commands.h"
#include "cmd/cli/container/this_container.h"
#include "cmd/cli/terminal/warnings.h"
#include "cmd/cli/value_rules.h"
#include "cmd/platform/os/ip_address.h"
#include "cmd/platform/os/network_facts.h"
#include "wire/base/log.h"
#include "wire/base/text.h"

namespace cli {

using cluster::config::Properties;

namespace {

// Whoever opens the HTTP port to other machines may want only health and metrics there.
void keep_defaults_on_loopback(const Properties& settings, Properties& node) {
  const auto listener = node.find("odradek.http.listener");
  if (listener == node.end()) return;
  const auto where = cluster::config::parse_host_and_port(wire::trim(listener->second));
  if (!where || os::is_loopback_host(where->host)) return;
  const auto turn_off = [&](const char* name) {
    if (settings.contains(name)) return;
    node[name] = "false";
    wire::log::warn("odradek.http.listener is not on loopback, so {} is false unless you set it",
                    name);
  };
  turn_off("odradek.http.console");
  const auto control = node.find("odradek.test.control");
  if (control == node.end() || control->second != "true") turn_off("odradek.test.faults");
}

void add_service_option(CLI::App& command, const char* name, const char* service,
                        const char* usual_port, std::vector<uint16_t>& ports) {
  command
      .add_option(name, ports,
                  fmt::format("Also run {}, on port {} or this one; 0: any that is free. Further "
                              "brokers get the next ports, or those of a list",
                              service, usual_port))
      ->type_name("[PORT]")
      ->expected(0, 1)
      ->delimiter(',')
      ->take_all()
      ->default_str(usual_port)
      // `up --schema-registry 3` would be one broker.
      ->check(port_from(80));
}

}  // namespace

Properties dev_defaults(const std::string& data, bool memory) {
  return {
      {"controller.listener.names", "CONTROLLER"},
      {"listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT"},
      {"log.dirs", cluster::config::path_to_list_entry(data + "/logs")},
      {"odradek.state.dir", data + "/state"},
      {"odradek.durability", memory ? "memory" : "relaxed"},
      {"odradek.scrub.bytes.per.second", "0"},
      {"odradek.shards", "1"},
      {"odradek.test.faults", "true"},
      {"odradek.http.console", "true"},
      {"odradek.log.hints", "true"},
      // On many machines localhost is ::1 first.
      {"odradek.loopback.ipv6", "true"},
      // Not 0: kafka-python 3.0 stops for good where its first join is answered before it knows the
      // topic's partitions (compat/clients/kafka-python/FINDINGS.md).
      {"group.initial.rebalance.delay.ms", "100"},
  };
}

Properties test_defaults() {
  return {
      {"odradek.test.control", "true"},
      // So that the metadata log does not grow with each reset.
      {"metadata.log.max.record.bytes.between.snapshots", "131072"},
      {"metadata.max.retention.bytes", "131072"},
      {"internal.metadata.delete.delay.millis", "0"},
  };
}

wire::Result<Properties> parse_settings(const std::vector<std::string>& settings) {
  Properties parsed;
  for (const std::string& setting : settings) {
    auto assignment = cluster::config::parse_assignment(setting);
    if (!assignment.ok()) return assignment.error();
    parsed.insert_or_assign(std::move(assignment->first), std::move(assignment->second));
  }
  return parsed;
}

wire::Status apply_settings(const Properties& settings, Properties& properties) {
  // A default under a property's other name would win over the setting, or contradict it.
  if (settings.contains("broker.id")) properties.erase("node.id");
  if (settings.contains("log.dir")) properties.erase("log.dirs");
  if (settings.contains("security.inter.broker.protocol"))
    properties.erase("inter.broker.listener.name");
  for (const auto& [name, value] : settings) properties.insert_or_assign(name, value);
  const cluster::config::Environment environment = os::process_environment();
  std::vector<std::string> notes;
  auto replaced =
      cluster::config::replace_variables(properties, provider_inputs(environment), notes);
  for (const std::string& note : notes) wire::log::warn("{}", note);
  keep_defaults_on_loopback(settings, properties);
  return replaced;
}

void add_registry(const DevOptions& options, uint16_t port, Properties& properties) {
  properties["odradek.schema.registry.listener"] = fmt::format("127.0.0.1:{}", port);
  if (options.secure) properties["odradek.schema.registry.tls.listener"] = "SASL_SSL";
}

void add_rest_proxy(const DevOptions& options, uint16_t port, Properties& properties) {
  properties["odradek.rest.proxy.listener"] = fmt::format("127.0.0.1:{}", port);
  if (options.secure) properties["odradek.rest.proxy.tls.listener"] = "SASL_SSL";
}

wire::Status apply_dev_options(const DevOptions& options, Properties& properties) {
  if (options.remove_disconnected_members)
    properties["odradek.group.remove.disconnected.members"] = "true";
  if (!options.seed.empty()) {
    std::error_code error;
    properties["odradek.seed.dir"] = std::filesystem::absolute(options.seed, error);
    if (error)
      return cluster::config::invalid_config("--seed " + options.seed + ": " + error.message());
  }
  if (options.as_version.empty()) return {};
  const auto release = cluster::config::find_release(options.as_version);
  if (!release.ok()) return release.error();
  properties[std::string(cluster::config::kAsVersion)] = options.as_version;
  return {};
}

uint16_t usual_http_port(const DevOptions& options) {
  constexpr int kFirstEphemeralPort = 32'768;
  const int port = options.port + (kDevHttpPort - kKafkaPort);
  // A project's console keeps its address.  The brokers of tests must not take each other's ports.
  const bool is_of_project = !options.memory && !options.test && options.port != 0;
  const bool is_fixed = options.port == kKafkaPort || is_of_project;
  return is_fixed && port < kFirstEphemeralPort ? static_cast<uint16_t>(port) : 0;
}

bool can_take_http_port(uint16_t port) {
  if (port == 0) return false;
  if (server::check_port_is_free("HTTP", "127.0.0.1", port).ok()) return true;
  wire::log::warn(
      "port {} is in use by {}, so the console, health and metrics get a free one; "
      "odradek.http.listener chooses it",
      port, other_odradek_on(port).value_or("another program"));
  return false;
}

int with_report(DevOptions options, const std::function<int(const DevOptions&)>& run) {
  if (!options.report.is_wanted()) return run(options);
  const auto report = RunReport::begin(options.report);
  if (!report.ok()) return fail(report.error().detail);
  options.settings.push_back((*report)->setting());
  const int exit_code = run(options);
  const wire::Status printed = (*report)->print();
  const int report_code = printed.ok() ? kDone : fail(printed.error().detail);
  return exit_code != kDone ? exit_code : report_code;
}

wire::Result<DevSecrets> dev_secrets(const DevOptions& options) {
  if (!options.memory) return keep_dev_secrets(std::filesystem::path(options.data) / "secure");
  std::error_code error;
  const std::filesystem::path temporary = std::filesystem::temp_directory_path(error);
  if (error) {
    return cluster::config::invalid_config(
        fmt::format("--secure with --memory keeps its keys in $TMPDIR, or in /tmp: {}. Set TMPDIR "
                    "to a directory",
                    error.message()));
  }
  return keep_dev_secrets(temporary / fmt::format("odradek-{}", ::getuid()));
}

namespace {

// One replica of everything.
Properties lone_broker_defaults(const DevOptions& options) {
  Properties properties = dev_defaults(options.memory ? "/odradek" : options.data, options.memory);
  properties.merge(Properties{
      {"process.roles", "broker,controller"},
      {"node.id", "1"},
      {"listeners",
       "PLAINTEXT://127.0.0.1:" + std::to_string(options.port) + ",CONTROLLER://127.0.0.1:0"},
      {"controller.quorum.bootstrap.servers", "127.0.0.1:0"},  // none: it is alone
      {"odradek.advertised.rescue", "auto"},
      {"odradek.raise.group.features", "true"},
      {"offsets.topic.replication.factor", "1"},
      {"transaction.state.log.replication.factor", "1"},
      {"transaction.state.log.min.isr", "1"},
  });
  return properties;
}

// Of "NAME://host:port,..." and of "NAME:PROTOCOL,...".
std::vector<std::string> listener_names_in(std::string_view list) {
  std::vector<std::string> names;
  for (const std::string_view entry : wire::split_words(list, ", \t\n"))
    names.push_back(wire::to_upper(entry.substr(0, entry.find(':'))));
  return names;
}

bool names_listener_in(std::string_view list, std::string_view name) {
  const std::vector<std::string> names = listener_names_in(list);
  return std::find(names.begin(), names.end(), name) != names.end();
}

// The certificate of --secure has the host name.  A node would advertise its canonical name.
std::string advertised_for_certificate(std::string_view listeners) {
  std::vector<std::string> advertised;
  for (const std::string_view entry : wire::split_words(listeners, ", \t\n")) {
    std::string& text = advertised.emplace_back(entry);
    const bool is_secure = wire::to_upper(text).starts_with("SASL_SSL:");
    const std::string host = is_secure ? os::machine_name() : "auto";
    for (const std::string_view any : {"://:", "://0.0.0.0:", "://[::]:"}) {
      const size_t at = text.find(any);
      if (at != std::string::npos) text.replace(at, any.size(), "://" + host + ":");
    }
  }
  return wire::join(advertised, ",");
}

// For the advice of --secure.
std::string secure_address(const cluster::config::BrokerConfig& config) {
  const auto* endpoint = cluster::config::find_listener(config.advertised_listeners(), "SASL_SSL");
  if (endpoint == nullptr) return "localhost:PORT";
  const std::string host = endpoint->host.empty() ? "localhost" : endpoint->host;
  const uint16_t port = endpoint->port != 0
                            ? endpoint->port
                            : cluster::config::find_listener(config.listeners(), "SASL_SSL")->port;
  return port == 0 ? host + ":PORT" : os::host_and_port(host, port);
}

void warn_of_unused_port(const cluster::config::BrokerConfig& config, uint16_t port) {
  if (port == kKafkaPort || port == 0) return;
  for (const auto& endpoint : config.listeners()) {
    if (endpoint.port == port) return;
  }
  wire::log::warn("--port {} has no effect: --set listeners names the ports", port);
}

}  // namespace

wire::Status complete_dev_listeners(const Properties& settings, bool is_secure, Properties& node) {
  std::string& listeners = node["listeners"];
  std::string& protocols = node["listener.security.protocol.map"];
  cluster::config::drop_trailing_commas(listeners);
  cluster::config::drop_trailing_commas(protocols);
  const std::string& controllers = node["controller.listener.names"];
  if (!settings.contains("listeners")) {
    listeners.erase(listeners.find(','));  // the controller's may have another name
  } else if (!settings.contains("advertised.listeners")) {
    node.erase("advertised.listeners");
    if (is_secure) node["advertised.listeners"] = advertised_for_certificate(listeners);
  }
  for (const std::string& name : listener_names_in(controllers)) {
    if (!names_listener_in(listeners, name)) listeners += "," + name + "://127.0.0.1:0";
    if (!names_listener_in(protocols, name))
      protocols += "," + name + (is_secure ? ":SASL_SSL" : ":PLAINTEXT");
  }
  std::string first_for_clients;
  for (const std::string& name : listener_names_in(listeners)) {
    if (first_for_clients.empty() && !names_listener_in(controllers, name))
      first_for_clients = name;
    if (names_listener_in(protocols, name) || settings.contains("listener.security.protocol.map") ||
        !cluster::config::security_protocol_by_name(name)) {
      continue;
    }
    if (is_secure) {
      return cluster::config::invalid_config(
          fmt::format("listeners has {0}://, but --secure is for SASL_SSL://. Write that instead, "
                      "or add {0}:{0} "
                      "to listener.security.protocol.map=SASL_SSL:SASL_SSL to have both",
                      name));
    }
    protocols += "," + name + ":" + name;
  }
  if (!is_secure && !first_for_clients.empty() && !names_listener_in(listeners, "PLAINTEXT") &&
      !settings.contains("security.inter.broker.protocol")) {
    node.try_emplace("inter.broker.listener.name", first_for_clients);
  }
  return {};
}

wire::Result<Properties> dev_properties(const DevOptions& options, const DevSecrets* secrets,
                                        uint16_t http_port) {
  const auto settings = parse_settings(options.settings);
  if (!settings.ok()) return settings.error();
  Properties properties = lone_broker_defaults(options);
  if (options.test) properties.merge(test_defaults());
  if (auto applied = apply_dev_options(options, properties); !applied.ok()) return applied.error();
  if (!settings->contains("odradek.http.listener"))
    properties["odradek.http.listener"] =
        fmt::format("127.0.0.1:{}", can_take_http_port(http_port) ? http_port : 0);
  if (options.registry_ports.size() > 1)
    return cluster::config::invalid_config("--schema-registry takes one port for one broker");
  if (!options.registry_ports.empty())
    add_registry(options, options.registry_ports.front(), properties);
  if (options.rest_ports.size() > 1)
    return cluster::config::invalid_config("--rest-proxy takes one port for one broker");
  if (!options.rest_ports.empty()) add_rest_proxy(options, options.rest_ports.front(), properties);
  if (secrets != nullptr) {
    secure_listeners(*secrets, properties);
    properties["advertised.listeners"] = fmt::format("SASL_SSL://localhost:{}", options.port);
  }
  auto status = apply_settings(*settings, properties);
  if (status.ok()) status = complete_dev_listeners(*settings, secrets != nullptr, properties);
  if (status.ok() && options.strict) status = check_strictly(properties, 1);
  if (!status.ok()) return status.error();
  return properties;
}

int dev(const DevOptions& options) {
  server::ignore_closed_pipes();
  if (auto set = set_log_level(options.log_level); !set.ok()) return fail(set.error().detail);
  if (!options.memory) keep_out_of_git(options.data);
  std::optional<DevSecrets> secrets;
  if (options.secure) {
    auto kept = dev_secrets(options);
    if (!kept.ok()) return fail(kept.error().detail);
    secrets = *std::move(kept);
  }
  auto properties =
      dev_properties(options, secrets ? &*secrets : nullptr, usual_http_port(options));
  if (!properties.ok()) return fail(properties.error().detail);
  if (auto checked = check_no_odradek_has_ports(*properties); !checked.ok())
    return fail(checked.error().detail);
  BrokerRun run{.parents = options.parents,
                .first_topics = options.strict ? FirstTopics::kRequired : FirstTopics::kBackground,
                .is_for_tests = options.test};
  std::vector<std::string> warnings;  // the node logs them, and any error
  if (const auto config = cluster::config::BrokerConfig::load(*properties, warnings); config.ok()) {
    warn_of_unused_port(*config, options.port);
    if (secrets) {
      run.when_ready = [advice = client_advice(*secrets, secure_address(*config))] {
        std::fputs(advice.c_str(), stdout);
        std::fflush(stdout);
      };
    }
  }
  return run_broker_as(run, *std::move(properties));
}

void add_dev_options(CLI::App& command, DevOptions& options) {
  command.add_option("--port", options.port, "Port for clients; 0: any that is free")
      ->type_name("PORT")
      ->check(port_from(1))
      ->capture_default_str();
  auto* data = command.add_option("--data", options.data, "Directory of the data")
                   ->type_name("FOLDER")
                   ->capture_default_str();
  command
      .add_option(
          "--parent", options.parents,
          "A process whose end stops the broker, however it ends: a test runner's id; may be "
          "given again")
      ->type_name("PID")
      ->take_all()
      ->check(at_least(1));
  command.add_flag("--memory", options.memory, "Keep everything in memory")->excludes(data);
  command.add_flag("--secure", options.secure,
                   "TLS and a login, with an authority and a user made up for it: prints what "
                   "clients need");
  command.add_flag("--strict", options.strict,
                   "For tests: fail if a property is unknown or needs more brokers, or if a topic "
                   "of odradek.create.topics cannot be created");
  command.add_flag(
      "--test", options.test,
      "For tests: allow `odradek clock advance` and `odradek reset`, which delete data");
  command
      .add_option("--as-version", options.as_version,
                  "Give clients the APIs, features and defaults of this release of Apache Kafka: "
                  "0.10.0 to 4.4")
      ->type_name("RELEASE")
      ->envname(kAsVersionVariable);
  add_service_option(command, "--schema-registry", "a schema registry", "8081",
                     options.registry_ports);
  add_service_option(command, "--rest-proxy", "a REST proxy", "8082", options.rest_ports);
  command
      .add_option("--seed", options.seed,
                  "Start with the topics and records of this folder: files such as orders.json, "
                  "or what `odradek export` wrote")
      ->type_name("FOLDER")
      ->check(existing_folder());
  command.add_flag("--remove-disconnected-members", options.remove_disconnected_members,
                   "When a consumer joins a group, remove the members whose clients have closed "
                   "their connections. Apache Kafka waits for their session timeout");
  add_report_options(command, options.report);
  command.add_option("--set", options.settings, "key=value, over the defaults; may be given again")
      ->type_name("NAME=VALUE")
      ->check(name_and_value())
      ->take_all();
  command.add_option("--log-level", options.log_level, "trace, debug, info, warn, error or off")
      ->capture_default_str();
}

void add_dev(CLI::App& app, int& exit_code) {
  auto* command = app.add_subcommand(
      "dev", "Run a broker for a laptop or a test: loopback, no setup, no waiting");
  command->footer(R"(
It differs from `serve` in these settings, each of which --set can change:
  - It listens on 127.0.0.1 and ::1. Listeners that you set replace that of --port.
  - log.dirs and odradek.state.dir are under --data, and internal topics have one replica.
  - It does not wait for the disk (odradek.durability=relaxed), does not check old files
    (odradek.scrub.bytes.per.second=0), and has one thread for requests (odradek.shards=1).
  - It serves the web console (odradek.http.console=true) and takes faults
    (odradek.test.faults=true) on 127.0.0.1:9644. That is odradek.http.listener, which gets another
    port if that one is in use, or if --port is not 9092.
  - It explains the mistakes of clients (odradek.log.hints=true), and gives them an address that
    they can reach (odradek.advertised.rescue=auto).
  - A new group waits only briefly (group.initial.rebalance.delay.ms=100), and older data get the
    newer kinds of group (odradek.raise.group.features=true).

Examples:
  odradek dev
  odradek dev --port 19092 --data /tmp/kafka
  odradek dev --memory --set num.partitions=3
  odradek dev --set listeners=PLAINTEXT://127.0.0.1:19092
  odradek dev --memory --strict --set odradek.create.topics=orders:6
  odradek dev --memory --as-version 2.8
  odradek dev --secure
)");
  auto options = std::make_shared<DevOptions>();
  add_dev_options(*command, *options);
  command->callback([options, &exit_code] {
    const std::vector<std::string> console = container::console_settings_of_dev();
    options->settings.insert(options->settings.begin(), console.begin(), console.end());
    const wire::Status cleared = clear_report_file(options->report);
    exit_code = cleared.ok() ? with_report(*options, dev) : fail(cleared.error().detail);
  });
}

}  // namespace cli

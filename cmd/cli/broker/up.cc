// `odradek up`: a cluster on this machine, and the commands that let a node of it fail.
#include <algorithm>
#include <chrono>
#include <cstdio>
#include <memory>
#include <numeric>
#include <optional>
#include <utility>

#include <CLI/CLI.hpp>
#include <fmt/core.h>
#include <unistd.h>

#include "cluster/membership/formatter.h"
#include "cmd/cli/broker/broker_options.h"
#include "cmd/cli/broker/dev.h"
#include "cmd/cli/broker/dev_checks.h"
#include "cmd/cli/broker/local_cluster.h"
#include "cmd/cli/broker/test_mark.h"
#include "cmd/cli/cli.h"
#include "cmd/cli/surface.h"
#include "cmd/cli/terminal/output.h"
#include "cmd/cli/terminal/standard_streams.h"
#include "cmd/os/listen.h"
#include "cmd/os/system_random.h"
#include "cmd/server/connections/listener.h"
#include "cmd/server/runtime/signals.h"
#include "storage/directory/meta_properties.h"
#include "storage/fs/posix_file_system.h"
#include "wire/base/log.h"
#include "wire/base/text.h"
#include "wire/base/uuid.h"

namespace cli {
namespace {

using cluster::config::Properties;

constexpr int kNodesMax = 9;
constexpr size_t kPortsEnd = 65'536;
constexpr int kCopiesMax = 3;  // of internal topics, and of others by default

struct UpOptions {
  DevOptions broker;
  int brokers = 1;
  int controllers = 0;          // 0: up to three
  std::vector<uint16_t> ports;  // of the brokers; empty: from --port on
};

// Nodes 1 to `brokers` are brokers, 1 to `controllers` controllers.
struct Layout {
  int brokers = 0;
  int controllers = 0;
  std::vector<uint16_t> client_ports;
  std::vector<uint16_t> controller_ports;
  std::vector<uint16_t> http_ports;  // of the brokers
  std::vector<uint16_t> registry_ports = {};

  int nodes() const { return std::max(brokers, controllers); }
};

wire::Result<std::vector<uint16_t>> free_ports(size_t count) {
  std::vector<uint16_t> ports = os::free_loopback_ports(count);
  if (ports.size() == count) return ports;
  return wire::Error{wire::ErrorCode::kUnknownServerError, "there are no free ports on 127.0.0.1"};
}

wire::Status add_registry_ports(const std::vector<uint16_t>& asked, Layout& layout) {
  const auto brokers = static_cast<size_t>(layout.brokers);
  std::vector<uint16_t>& ports = layout.registry_ports = asked;
  if (asked.size() == 1 && asked.front() == 0) {
    const auto spare = free_ports(3 * brokers + layout.controller_ports.size());
    if (!spare.ok()) return spare.error();
    ports = *spare;
    for (const auto* taken : {&layout.client_ports, &layout.controller_ports, &layout.http_ports})
      std::erase_if(ports, [taken](uint16_t port) { return std::ranges::count(*taken, port) > 0; });
    ports.resize(brokers);
  } else if (asked.size() == 1 && asked.front() + brokers <= kPortsEnd) {
    ports.resize(brokers);
    std::iota(ports.begin(), ports.end(), asked.front());
  }
  if (ports.empty() || ports.size() == brokers) return {};
  return client::wrong(
      fmt::format("--schema-registry takes the first of {0} ports, or a list of {0}", brokers));
}

wire::Result<Layout> lay_out(const UpOptions& options) {
  Layout layout{
      .brokers = options.brokers,
      .controllers = options.controllers > 0 ? options.controllers : std::min(options.brokers, 3),
      .client_ports = {},
      .controller_ports = {},
      .http_ports = {}};
  const auto brokers = static_cast<size_t>(layout.brokers);
  const size_t count = brokers + static_cast<size_t>(layout.controllers);
  std::vector<uint16_t> ports(count);
  if (options.broker.port == 0 || !options.ports.empty()) {
    const auto found = free_ports(count);
    if (!found.ok()) return found.error();
    ports = options.ports;
    for (const uint16_t port : *found) {
      if (ports.size() < count && std::count(ports.begin(), ports.end(), port) == 0)
        ports.push_back(port);
    }
  } else if (options.broker.port + count > kPortsEnd) {
    return client::wrong(fmt::format(
        "the nodes take {} ports from --port on, and {} leaves too few: take {} or less", count,
        options.broker.port, kPortsEnd - count));
  } else {
    std::iota(ports.begin(), ports.end(), options.broker.port);
  }
  const auto middle = ports.begin() + static_cast<std::ptrdiff_t>(brokers);
  layout.client_ports.assign(ports.begin(), middle);
  layout.controller_ports.assign(middle, ports.end());
  // Not left to the nodes: the system could give one of them the port that another is about to open.
  const auto spare = free_ports(count + brokers);
  if (!spare.ok()) return spare.error();
  for (const uint16_t port : *spare) {
    if (layout.http_ports.size() == brokers || std::count(ports.begin(), ports.end(), port) > 0)
      continue;
    const auto usual = static_cast<uint16_t>(kDevHttpPort + layout.http_ports.size());
    const bool is_usual =
        ports.front() == kKafkaPort && server::check_port_is_free("HTTP", "127.0.0.1", usual).ok();
    layout.http_ports.push_back(is_usual ? usual : port);
  }
  if (auto added = add_registry_ports(options.broker.registry_ports, layout); !added.ok())
    return added.error();
  return layout;
}

std::string data_of(const DevOptions& options, int id) {
  return options.memory ? "/odradek" : fmt::format("{}/node-{}", options.data, id);
}

std::string voters(const Layout& layout) {
  std::vector<std::string> all;
  for (size_t i = 0; i < layout.controller_ports.size(); ++i)
    all.push_back(fmt::format("{}@127.0.0.1:{}", i + 1, layout.controller_ports[i]));
  return wire::join(all, ",");
}

Properties node_properties(const UpOptions& options, const Layout& layout, int id,
                           const std::string& cluster_id) {
  const auto index = static_cast<size_t>(id - 1);
  std::vector<std::string> roles;
  std::vector<std::string> listeners;
  if (id <= layout.brokers) {
    roles.emplace_back("broker");
    listeners.push_back(fmt::format("PLAINTEXT://127.0.0.1:{}", layout.client_ports[index]));
  }
  if (id <= layout.controllers) {
    roles.emplace_back("controller");
    listeners.push_back(fmt::format("CONTROLLER://127.0.0.1:{}", layout.controller_ports[index]));
  }
  const std::string copies = std::to_string(std::min(layout.brokers, kCopiesMax));
  Properties properties = dev_defaults(data_of(options.broker, id), options.broker.memory);
  properties.merge(Properties{
      {"process.roles", wire::join(roles, ",")},
      {"node.id", std::to_string(id)},
      {"listeners", wire::join(listeners, ",")},
      {"controller.quorum.voters", voters(layout)},
      // All start at once, and hear of each other at once.
      {"controller.quorum.election.timeout.ms", "100"},
      // A test may start a node long before the others.
      {"initial.broker.registration.timeout.ms", "2147483647"},
      {"default.replication.factor", copies},
      {"offsets.topic.replication.factor", copies},
      {"transaction.state.log.replication.factor", copies},
      {"transaction.state.log.min.isr", std::to_string(std::min(layout.brokers, 2))},
      {"odradek.cluster.id", cluster_id},
  });
  if (options.broker.test) properties.merge(test_defaults());
  if (id <= layout.brokers)
    properties["odradek.http.listener"] = fmt::format("127.0.0.1:{}", layout.http_ports[index]);
  if (index < layout.registry_ports.size())
    add_registry(options.broker, layout.registry_ports[index], properties);
  return properties;
}

// That of the nodes that have been here before, or a new one.
wire::Result<std::string> cluster_id_of(const DevOptions& options, int nodes) {
  storage::PosixFileSystem files;
  for (int id = 1; id <= nodes && !options.memory; ++id) {
    const auto known = storage::read_meta_properties(files, data_of(options, id) + "/logs");
    if (!known.ok()) return known.error();
    if (known->has_value()) return (*known)->cluster_id;
  }
  os::SystemRandom random;
  return wire::Uuid::random(random).to_string();
}

// A node of several does not do that itself.
wire::Status format(const DevOptions& options, int id, const std::string& cluster_id) {
  if (options.memory) return {};
  storage::PosixFileSystem files;
  os::SystemRandom random;
  const std::string directory = data_of(options, id) + "/logs";
  if (options.test) {
    if (auto claimed = claim_for_tests(directory); !claimed.ok()) return claimed;
  }
  const auto now = std::chrono::duration_cast<std::chrono::milliseconds>(
                       std::chrono::system_clock::now().time_since_epoch())
                       .count();
  const auto formatted = cluster::format_directories(files,
                                                     {.node_id = id,
                                                      .cluster_id = cluster_id,
                                                      .directories = {directory},
                                                      .metadata_directory = directory,
                                                      .ignore_formatted = true,
                                                      .metadata_version = {},
                                                      .features = {},
                                                      .dynamic_quorum = false,
                                                      .initial_controllers = {}},
                                                     random, now);
  return formatted.ok() ? wire::Status() : formatted.error();
}

void print_cluster(const UpOptions& options, const Layout& layout, const DevSecrets* secrets,
                   wire::DurationMs took_ms) {
  std::vector<std::string> bootstrap;
  for (int id = 1; id <= layout.nodes(); ++id) {
    const auto index = static_cast<size_t>(id - 1);
    const bool is_broker = id <= layout.brokers;
    if (is_broker) bootstrap.push_back(fmt::format("127.0.0.1:{}", layout.client_ports[index]));
    std::printf("node %d  %s  %s\n", id, is_broker ? bootstrap.back().c_str() : "(no clients)",
                !is_broker                 ? "controller"
                : id <= layout.controllers ? "broker, controller"
                                           : "broker");
  }
  std::printf("Clients: bootstrap.servers=%s\n", wire::join(bootstrap, ",").c_str());
  std::vector<std::string> urls;
  if (const auto settings = parse_settings(options.broker.settings);
      settings.ok() && !settings->contains("odradek.http.listener")) {
    const auto keys = settings->find("odradek.http.tls.listener");
    const char* const scheme = keys == settings->end() || keys->second.empty() ? "http" : "https";
    for (const uint16_t port : layout.http_ports)
      urls.push_back(fmt::format("{}://127.0.0.1:{}", scheme, port));
    std::printf("HTTP: %s\n", wire::join(urls, ",").c_str());
    const auto console = settings->find("odradek.http.console");
    if (console == settings->end() || wire::equals_ignore_case(console->second, "true"))
      std::printf("Console on %s/\n", urls.front().c_str());
  }
  urls.clear();
  for (const uint16_t port : layout.registry_ports)
    urls.push_back(fmt::format("{}://127.0.0.1:{}", secrets != nullptr ? "https" : "http", port));
  if (!urls.empty()) std::printf("Schema registry on %s\n", wire::join(urls, ",").c_str());
  if (!options.broker.as_version.empty())
    std::printf("Clients see Apache Kafka %s\n", options.broker.as_version.c_str());
  std::printf("%s\n", options.broker.memory ? "Data in memory"
                                            : ("Data in " + options.broker.data).c_str());
  const std::string port = layout.client_ports.front() == kKafkaPort
                               ? ""
                               : fmt::format(" --port {}", layout.client_ports.front());
  std::printf("Ctrl-C stops all. From another terminal: odradek up kill|pause|stop|start NODE%s\n",
              port.c_str());
  if (secrets != nullptr)
    std::fputs(client_advice(*secrets, wire::join(bootstrap, ",")).c_str(), stdout);
  std::printf("Cluster started in %lld ms\n", static_cast<long long>(took_ms));
  std::fflush(stdout);
}

// --set is for all nodes alike.
wire::Status check_shared_settings(const Properties& settings, const DevOptions& options) {
  for (const std::string_view name : {"listeners", "node.id", "broker.id", "log.dirs", "log.dir"}) {
    if (!settings.contains(name) || (options.memory && name.starts_with("log."))) continue;
    return client::wrong(fmt::format(
        "--set {} would give all nodes the same. --port, --ports and --data choose their ports and "
        "directories; for more, run `odradek serve` for each node",
        name));
  }
  return {};
}

// A new cluster has no ACLs, so its nodes would deny each other's votes for ever.
wire::Status check_nodes_have_rights(Properties node, const Properties& settings,
                                     const DevOptions& options) {
  const bool is_new = options.memory ||
                      ::access((data_of(options, 1) + "/logs/meta.properties").c_str(), F_OK) != 0;
  if (!is_new || node["authorizer.class.name"].empty() ||
      wire::to_lower(wire::trim(node["allow.everyone.if.no.acl.found"])) == "true")
    return {};
  // With settings of listeners, the nodes may log in as anybody.
  const auto listener = settings.lower_bound("listener.");
  const bool has_own_logins =
      listener != settings.end() && listener->first.starts_with("listener.");
  const char* const user = has_own_logins   ? "User:"
                           : options.secure ? "User:dev"
                                            : "User:ANONYMOUS";
  if (node["super.users"].find(user) != std::string::npos) return {};
  return client::wrong(fmt::format(
      "with authorizer.class.name the nodes deny each other's requests: add their user to "
      "super.users, as in super.users={}{}",
      user, has_own_logins ? "NAME" : ""));
}

wire::Result<LocalNode> plan_node(const UpOptions& options, const Layout& layout, int id,
                                  const std::string& cluster_id, const DevSecrets* secrets) {
  const auto settings = parse_settings(options.broker.settings);
  if (!settings.ok()) return settings.error();
  Properties properties = node_properties(options, layout, id, cluster_id);
  if (secrets != nullptr) secure_listeners(*secrets, properties);
  auto status = check_shared_settings(*settings, options.broker);
  if (status.ok()) status = choose_release(options.broker, properties);
  if (status.ok()) status = apply_settings(*settings, properties);
  if (status.ok() && options.broker.strict) status = check_strictly(properties, layout.brokers);
  if (status.ok() && options.broker.strict)
    status = check_nodes_have_rights(properties, *settings, options.broker);
  if (status.ok()) status = format(options.broker, id, cluster_id);
  if (!status.ok()) return status.error();
  Properties later = properties;
  // The restart of a node must not bring back a topic that the test has deleted.
  if (options.broker.strict && !options.broker.memory && later.contains("odradek.create.topics")) {
    later.try_emplace("odradek.test.reset.topics", later["odradek.create.topics"]);
    later.erase("odradek.create.topics");
  }
  // Otherwise the broker that is first would get all partitions.
  properties.try_emplace("odradek.create.topics.min.brokers", std::to_string(layout.brokers));
  return LocalNode{.id = id,
                   .is_controller = id <= layout.controllers,
                   .properties = std::move(properties),
                   .later_properties = std::move(later)};
}

FirstTopics first_topics_rule(const UpOptions& options, const Properties& node) {
  if (options.broker.strict) return FirstTopics::kRequired;
  return check_first_topics(node, options.brokers).ok() ? FirstTopics::kAwaited
                                                        : FirstTopics::kBackground;
}

int up(UpOptions options) {
  server::ignore_closed_pipes();
  treat_output_as_log();
  if (!options.ports.empty()) {
    if (std::ssize(options.ports) != options.brokers) {
      fail(fmt::format("--ports takes one port for each broker: {}, not {}", options.brokers,
                       options.ports.size()));
      return kWrongUsage;
    }
    options.broker.port = options.ports.front();
  }
  if (options.brokers == 1 && options.controllers <= 1) return dev(options.broker);
  const auto started = std::chrono::steady_clock::now();
  if (auto set = set_log_level(options.broker.log_level); !set.ok())
    return fail(set.error().detail);
  const auto layout = lay_out(options);
  if (!layout.ok()) return fail(layout.error().detail);
  if (options.broker.test && layout->controllers > layout->brokers) {
    wire::log::warn(
        "a reset fails while the active controller is not a broker: for tests that "
        "reset, give --controllers {} or less",
        layout->brokers);
  }
  const auto cluster_id = cluster_id_of(options.broker, layout->nodes());
  if (!cluster_id.ok()) return fail(cluster_id.error().detail);
  std::optional<DevSecrets> secrets;
  if (options.broker.secure) {
    auto kept = dev_secrets(options.broker);
    if (!kept.ok()) return fail(kept.error().detail);
    secrets = *std::move(kept);
  }
  std::vector<LocalNode> nodes;
  for (int id = 1; id <= layout->nodes(); ++id) {
    auto node = plan_node(options, *layout, id, *cluster_id, secrets ? &*secrets : nullptr);
    if (!node.ok()) return fail(node.error().detail);
    nodes.push_back(*std::move(node));
  }
  BrokerRun run{.parents = options.broker.parents,
                .first_topics = first_topics_rule(options, nodes.front().properties),
                .is_for_tests = options.broker.test};
  run.when_ready = [&] {
    const auto took = std::chrono::steady_clock::now() - started;
    print_cluster(options, *layout, secrets ? &*secrets : nullptr,
                  std::chrono::duration_cast<std::chrono::milliseconds>(took).count());
  };
  LocalCluster cluster(std::move(nodes), layout->client_ports.front(), std::move(run));
  return cluster.run();
}

void add_command(CLI::App& up, const char* verb, const char* what, int& exit_code) {
  struct Options {
    std::string node;
    uint16_t port = kKafkaPort;
  };
  auto* command = up.add_subcommand(verb, what);
  auto options = std::make_shared<Options>();
  command->add_option("node", options->node, "Which: 1, 2, ..., or all")
      ->required()
      ->check([](const std::string& text) -> std::string {
        const bool is_number = text.find_first_not_of("0123456789") == std::string::npos;
        return is_number || text == "all" ? "" : "it is a node's number or `all`, not " + text;
      });
  command->add_option("--port", options->port, "Port of the cluster's first broker")
      ->capture_default_str();
  command->callback([options, verb, &exit_code] {
    const auto said =
        command_local_cluster(options->port, fmt::format("{} {}", verb, options->node));
    exit_code = said.ok() ? kDone : fail(said.error());
    if (said.ok()) std::printf("%s\n", said->c_str());
  });
}

}  // namespace

void add_up(CLI::App& app, int& exit_code) {
  auto* command = app.add_subcommand("up", "Run a cluster for development on this machine");
  command->footer(R"(
Brokers listen on 127.0.0.1, on --port and the ports after it; the controllers take those that
follow. Their HTTP ports are 9644 and those after it, or any free ones if --port is not 9092.
Topics get up to three replicas. `up` and `up 1` are `dev`.

`start` returns when the node serves. Without a majority of the controllers it cannot serve: then
`start` returns when the node is open, and the `start` that makes the majority waits for all.

Examples:
  odradek up 3
  odradek up 3 --memory
  odradek up 3 --secure
  odradek up kill 2
  odradek up start 2
  odradek up kill all
  odradek up start all
)");
  auto options = std::make_shared<UpOptions>();
  command->add_option("brokers", options->brokers, "How many")
      ->check(CLI::Range(1, kNodesMax))
      ->capture_default_str();
  command
      ->add_option("--controllers", options->controllers,
                   "How many nodes are controllers; beyond the brokers they are that alone "
                   "(default: up to 3)")
      ->check(CLI::Range(1, kNodesMax));
  add_dev_options(*command, options->broker);
  command
      ->add_option("--ports", options->ports,
                   "One port for each broker, separated by commas; the controllers take free ones")
      ->delimiter(',')
      ->allow_extra_args(false)
      ->check(CLI::Range(1, static_cast<int>(kPortsEnd) - 1))
      ->excludes("--port");
  add_command(*command, "stop", "Stop a node, as SIGTERM does", exit_code);
  add_command(*command, "kill", "End a node at once, as a crash does", exit_code);
  add_command(*command, "pause", "Let a node hang, as a long pause does", exit_code);
  add_command(*command, "start", "Start a node that has ended, or let a paused one go on",
              exit_code);
  command->require_subcommand(0, 1);
  command->callback([command, options, &exit_code] {
    if (command->get_subcommands().empty()) exit_code = up(*options);
  });
}

}  // namespace cli

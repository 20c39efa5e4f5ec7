// `odradek up`: a cluster on this machine, and the commands that let a node of it fail.
#include <chrono>
#include <cstdio>
#include <memory>
#include <optional>
#include <utility>

#include <CLI/CLI.hpp>
#include <fmt/core.h>

#include "cmd/broker/server/runtime/signals.h"
#include "cmd/cli/broker/broker_options.h"
#include "cmd/cli/broker/cluster_plan.h"
#include "cmd/cli/broker/dev.h"
#include "cmd/cli/broker/git_ignore.h"
#include "cmd/cli/broker/local_cluster.h"
#include "cmd/cli/commands.h"
#include "cmd/cli/surface.h"
#include "cmd/cli/terminal/standard_streams.h"
#include "cmd/cli/value_rules.h"
#include "wire/base/text.h"

namespace cli {
namespace {

void print_cluster(const UpOptions& options, const ClusterLayout& layout, const DevSecrets* secrets,
                   wire::DurationMs took_ms) {
  std::vector<std::string> bootstrap;
  for (int id = layout.first_id; id <= layout.last_id(); ++id) {
    const bool is_broker = layout.is_broker(id);
    if (is_broker) bootstrap.push_back(layout.client_address(id));
    std::printf("node %d  %s  %s\n", id, is_broker ? bootstrap.back().c_str() : "(no clients)",
                !is_broker                 ? "controller"
                : layout.is_controller(id) ? "broker, controller"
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
  for (const auto& [service, ports] : {std::pair("Schema registry", &layout.registry_ports),
                                       std::pair("REST proxy", &layout.rest_ports)}) {
    urls.clear();
    for (const uint16_t port : *ports)
      urls.push_back(fmt::format("{}://127.0.0.1:{}", secrets != nullptr ? "https" : "http", port));
    if (!urls.empty()) std::printf("%s on %s\n", service, wire::join(urls, ",").c_str());
  }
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

int run_cluster(const UpOptions& options) {
  const auto started = std::chrono::steady_clock::now();
  if (auto set = set_log_level(options.broker.log_level); !set.ok())
    return fail(set.error().detail);
  os::ReservedPorts reserved;
  const auto layout = lay_out_cluster(options, reserved);
  if (!layout.ok()) return fail(layout.error().detail);
  if (!options.broker.memory) keep_out_of_git(options.broker.data);
  std::optional<DevSecrets> secrets;
  if (options.broker.secure) {
    auto kept = dev_secrets(options.broker);
    if (!kept.ok()) return fail(kept.error().detail);
    secrets = *std::move(kept);
  }
  auto nodes = plan_nodes(options, *layout, secrets ? &*secrets : nullptr);
  if (!nodes.ok()) return fail(nodes.error().detail);
  BrokerRun run{.parents = options.broker.parents,
                .first_topics = first_topics_rule(options, nodes->front().properties),
                .is_for_tests = options.broker.test};
  run.when_ready = [&] {
    const auto took = std::chrono::steady_clock::now() - started;
    print_cluster(options, *layout, secrets ? &*secrets : nullptr,
                  std::chrono::duration_cast<std::chrono::milliseconds>(took).count());
  };
  LocalCluster cluster(*std::move(nodes), layout->client_ports.front(), std::move(run));
  return cluster.run();
}

int up(UpOptions options) {
  server::ignore_closed_pipes();
  treat_output_as_log();
  if (auto settled = settle_ports(options); !settled.ok()) return fail(settled.error());
  if (auto cleared = clear_report_file(options.broker.report); !cleared.ok())
    return fail(cleared.error().detail);
  settle_first_node_id(options);
  return with_report(options.broker, [&options](const DevOptions& broker) {
    options.broker = broker;
    return options.is_single_node() ? dev(broker) : run_cluster(options);
  });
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
      ->type_name("PORT")
      ->check(port_from(1))
      ->envname(kRunPortVariable)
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
Brokers listen on 127.0.0.1 and ::1, on --port and the ports after it; the controllers take those
that follow. Their HTTP ports are 9644 and those after it, or others if --port is not 9092.
Topics get up to three replicas. `up` and `up 1` are `dev`.

--set listeners=EXTERNAL://localhost:0 gives each broker listeners with these names and hosts.
Write port 0 for all of them: the first gets the broker's port, and the others get free ones.
Such a name also needs --set listener.security.protocol.map=EXTERNAL:PLAINTEXT.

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
  add_cluster_options(*command, "brokers", *options);
  // Not in the help: only `odradek container fixture` passes it.
  command->add_option("--free-ports", options->free_ports, "The ports that port 0 stands for")
      ->delimiter(',')
      ->allow_extra_args(false)
      ->group("");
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

// `odradek run`: a command with brokers of its own, once for each release.
#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <CLI/CLI.hpp>
#include <fmt/core.h>

#include "cluster/config/releases.h"
#include "cmd/cli/broker/broker_options.h"
#include "cmd/cli/command_words.h"
#include "cmd/cli/commands.h"
#include "cmd/cli/run/chaos_run.h"
#include "cmd/cli/run/client_count.h"
#include "cmd/cli/run/counted_run.h"
#include "cmd/cli/run/guard.h"
#include "cmd/cli/run/run_folder.h"
#include "cmd/cli/terminal/interrupt.h"
#include "cmd/cli/terminal/output.h"
#include "cmd/cli/terminal/print.h"
#include "wire/base/log.h"
#include "wire/base/text.h"

namespace cli {
namespace {

constexpr const char* kRunFooter = R"(
The brokers are those of `dev` and `up`, on free ports. Without --data they run with --memory and
--test. Their warnings are shown if the command fails. The exit code is the command's; of several
releases, that of the first which failed.

The run counts the clients of its brokers, and of those that the command starts with fixtures or
with the scripts of `odradek shims`. If no client was served a produce, fetch or group request, the
release is "not tested" or "only administered", and the exit code is 1.

With --chaos, the brokers do to their clients what a production cluster does. The kinds of event
are lost-ack, leader-change, rebalance, expelled-member, lost-commit, coordinator-move,
transaction-timeout, restart, late-effect and uneven-reads. After a failure the run repeats the
command to find the kinds that it needs. It also fails if the wire shows a lost record, or if no
event has struck.

The command gets these variables. With --env it gets the same values under any other name.
  {bootstrap}      ODRADEK_BOOTSTRAP, KAFKA_BOOTSTRAP_SERVERS
  {host} {port}    of the first broker; {protocol} is its security.protocol
  {release}        ODRADEK_RELEASE
  {http}           ODRADEK_HTTP, of the first broker
  {http_urls}      ODRADEK_HTTP_URLS, of all
  {registry}       ODRADEK_SCHEMA_REGISTRY, SCHEMA_REGISTRY_URL; with --schema-registry
  {rest_proxy}     ODRADEK_REST_PROXY, of the first broker; with --rest-proxy
  {user} {password} {ca} {client_config}
                   ODRADEK_USER, ODRADEK_PASSWORD, ODRADEK_CA, ODRADEK_CLIENT_CONFIG; with --secure
Within the command, `odradek topic`, `fault`, `reset`, `up kill` and the others act on these
brokers, and so does rpk. Addresses and logins that the shell has for another cluster are replaced
or removed. For tests that have localhost:9092 in their code, give --port 9092.

)";

constexpr const char* kRunExamples = R"(
Examples:
  odradek run -- ./test.sh
  odradek run --brokers 3 --env 'BROKERS={bootstrap}' -- ./test.sh
  odradek run --as-version 2.8,3.9,4.4 --report -- ./test.sh
  odradek run -- sh -c 'echo hello | odradek produce letters && odradek topic list'
)";

// All are checked before the first run, which may take long.
wire::Result<std::vector<std::string>> releases_of_matrix(const std::string& list) {
  std::vector<std::string> releases;
  for (const std::string& entry : wire::split(list, ',')) {
    const auto known = cluster::config::find_release(releases.emplace_back(wire::trim(entry)));
    if (!known.ok()) return client::wrong(known.error().detail);
  }
  return releases;
}

// Runs the command for one release: once, or in rounds of chaos.
class ReleaseRunner {
 public:
  // REQUIRES: all of them outlive this.
  ReleaseRunner(const std::optional<ChaosOptions>& chaos,
                const wire::Result<std::string>& directory, WorkerSignals& signals)
      : chaos_(chaos), directory_(directory), signals_(signals) {}

  CountedOutcome run(const RunOptions& options) {
    const auto run_command = [this](const RunOptions& one) {
      return run_and_count(one, directory_, ++runs_, signals_);
    };
    return chaos_ ? run_chaos_rounds(options, *chaos_, run_command, signals_)
                  : run_command(options);
  }

 private:
  const std::optional<ChaosOptions>& chaos_;
  const wire::Result<std::string>& directory_;
  WorkerSignals& signals_;
  size_t runs_ = 0;
};

int run_once(const RunOptions& options, ReleaseRunner& runner) {
  const CountedOutcome outcome = runner.run(options);
  if (outcome.needs_causes) print_error("{}", kCausesOfNoClient);
  return outcome.exit_code;
}

// It prints to the standard error, because the standard output is the command's.
int run_matrix(const RunOptions& options, const std::vector<std::string>& releases,
               ReleaseRunner& runner, const WorkerSignals& signals) {
  Table table({"RELEASE", "RESULT", "EXIT CODE", "TIME", "CLIENTS"});
  bool needs_causes = false;
  int exit_code = kDone;
  for (size_t i = 0; i < releases.size(); ++i) {
    const std::string& release = releases[i];
    if (signals.stop_signal() != 0) {
      table.add({release, "not run", "-", "-", "-"});
      continue;
    }
    print_error("odradek run: as Apache Kafka {} ({} of {})\n", release, i + 1, releases.size());
    RunOptions one = options;
    one.cluster.broker.as_version = release;
    one.cluster.broker.data += "/" + release;
    const auto started = std::chrono::steady_clock::now();
    const CountedOutcome outcome = runner.run(one);
    const std::chrono::duration<double> took = std::chrono::steady_clock::now() - started;
    if (signals.is_abandoned()) return outcome.exit_code;
    table.add({release, outcome.result, std::to_string(outcome.exit_code),
               fmt::format("{:.1f} s", took.count()),
               outcome.clients ? std::to_string(*outcome.clients) : "-"});
    needs_causes |= outcome.needs_causes;
    if (exit_code == kDone) exit_code = outcome.exit_code;
  }
  if (needs_causes) print_error("\n{}", kCausesOfNoClient);
  print_error("\n{}", table.text());
  return signals.stop_signal() != 0 ? kSignalExitBase + signals.stop_signal() : exit_code;
}

// A --set wins over an option, and the command would not get what the option has promised.
wire::Status check_run_settings(const CLI::App& command, const DevOptions& broker) {
  const auto settings = parse_settings(broker.settings);
  if (!settings.ok()) return settings.error();
  for (const auto& [option, property] :
       {std::pair("--as-version", "odradek.as.version"), std::pair("--port", "listeners")}) {
    if (command.count(option) > 0 && settings->contains(property))
      return client::wrong(
          fmt::format("--set {} would replace {}: give only one of them", property, option));
  }
  // The paths of a broker in memory would become real ones, in the root directory.
  const auto durability = settings->find("odradek.durability");
  if (broker.memory && durability != settings->end() && durability->second != "memory") {
    return client::wrong(fmt::format(
        "--set odradek.durability={} needs --data DIR: without it the broker is in memory",
        wire::log::printable(durability->second)));
  }
  return {};
}

int run_parsed(const CLI::App& command, RunOptions options) {
  DevOptions& broker = options.cluster.broker;
  options.command = command_words(command);
  options.shows_log = command.count("--log-level") > 0;
  if (command.count("--data") == 0) broker.memory = broker.test = true;
  const auto releases = command.count("--as-version") > 0 ? releases_of_matrix(broker.as_version)
                                                          : std::vector<std::string>();
  if (!releases.ok()) return fail(releases.error());
  const auto chaos = chaos_options_of(command);
  if (!chaos.ok()) return fail(chaos.error());
  wire::Status status = set_log_level(broker.log_level);
  settle_first_node_id(options.cluster);
  if (status.ok()) status = settle_ports(options.cluster);
  if (status.ok()) status = check_run_settings(command, broker);
  if (status.ok()) status = clear_report_file(broker.report);
  if (!status.ok()) return fail(status.error());
  const auto directory = make_run_directory();
  const auto clean_up = [&directory](int exit_code) {
    if (directory.ok()) remove_run_directory(*directory);
    return exit_code;
  };
  return clean_up(run_guarded(broker.parents, [&](WorkerSignals& signals) {
    ReleaseRunner runner(*chaos, directory, signals);
    return clean_up(releases->size() > 1 ? run_matrix(options, *releases, runner, signals)
                                         : run_once(options, runner));
  }));
}

}  // namespace

void add_run(CLI::App& app, int& exit_code) {
  auto* command =
      app.add_subcommand("run", "Run a command, such as a test suite, with a broker of its own");
  command->footer(fmt::format("{}{}{}", kRunFooter, kCausesOfNoClient, kRunExamples));
  auto options = std::make_shared<RunOptions>();
  options->cluster.broker.port = 0;
  options->cluster.broker.data.clear();
  add_command_words(*command, "The command and its arguments, behind --");
  command
      ->add_option("--env", options->assignments,
                   "A variable for the command, such as BROKERS={bootstrap}; may be given again")
      ->type_name("NAME=VALUE")
      ->take_all();
  command->add_flag("--require-clients,!--no-require-clients", options->requires_clients,
                    "Exit with 1 if the command passes, but has not produced, fetched or joined a "
                    "group (the default)");
  add_cluster_options(*command, "--brokers", options->cluster);
  command->get_option("--data")
      ->description("Keep the data in this directory; with several releases, in a folder for each")
      ->check(
          [](const std::string& path) { return std::string(path.empty() ? "it is empty" : ""); });
  command->get_option("--as-version")
      ->description(
          "Run the command once with each of these releases of Apache Kafka: 0.10.0 to 4.4")
      ->type_name("RELEASE,...");
  command->get_option("--schema-registry")
      ->description("Also run a schema registry, on a free port or this one")
      ->default_str("0");
  command->get_option("--rest-proxy")
      ->description("Also run a REST proxy, on a free port or this one")
      ->default_str("0");
  command->get_option("--log-level")
      ->description("Show the brokers' log as it comes: trace, debug, info, warn, error or off")
      ->default_str("");
  add_chaos_options(*command);
  command->callback([command, options, &exit_code] { exit_code = run_parsed(*command, *options); });
}

}  // namespace cli

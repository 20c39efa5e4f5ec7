// `odradek serve`: the broker itself.
#include <algorithm>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <list>
#include <memory>
#include <optional>
#include <set>

#include <CLI/CLI.hpp>

#include "cluster/config/broker_config.h"
#include "cluster/config/sources/config_sources.h"
#include "cmd/broker/server/node/host_machine.h"
#include "cmd/broker/server/node/initial_voters.h"
#include "cmd/broker/server/node/node.h"
#include "cmd/broker/server/node/node_quorum.h"
#include "cmd/broker/server/runtime/signals.h"
#include "cmd/broker/server/runtime/start_watchdog.h"
#include "cmd/broker/server/runtime/stop_watchdog.h"
#include "cmd/broker/testing/intercept/report/report_journal.h"
#include "cmd/cli/broker/broker_options.h"
#include "cmd/cli/broker/default_directory.h"
#include "cmd/cli/broker/enclosing_run.h"
#include "cmd/cli/broker/first_topics_wait.h"
#include "cmd/cli/broker/idle_ports.h"
#include "cmd/cli/broker/private_data.h"
#include "cmd/cli/broker/run_broker.h"
#include "cmd/cli/broker/test_mark.h"
#include "cmd/cli/broker/used_directories.h"
#include "cmd/cli/commands.h"
#include "cmd/cli/container/this_container.h"
#include "cmd/cli/kafka_home/log_lines.h"
#include "cmd/cli/terminal/standard_streams.h"
#include "cmd/platform/os/allocator.h"
#include "cmd/platform/os/free_memory_guard.h"
#include "cmd/platform/os/ip_address.h"
#include "cmd/platform/os/machine_memory.h"
#include "cmd/platform/os/own_image.h"
#include "cmd/platform/os/process_environment.h"
#include "cmd/platform/os/process_limits.h"
#include "cmd/platform/os/process_watch.h"
#include "cmd/platform/version/version.h"
#include "storage/fs/file_calls.h"
#include "wire/base/log.h"
#include "wire/base/text.h"

namespace cli {
namespace {

using cluster::config::BrokerConfig;
using cluster::config::Durability;
using cluster::config::Properties;

const char* durability_text(Durability durability) {
  switch (durability) {
    case Durability::kFsync:
      return "fsync (acks=all answers when the records are on the disk)";
    case Durability::kRelaxed:
      return "relaxed (as Apache Kafka: what is acknowledged survives kill -9, not a power cut)";
    case Durability::kMemory:
      return "memory (nothing outlives this process)";
  }
  return "";
}

// Once clients are served.  The first line and the last two are Apache Kafka's, which fixtures wait for
// (Testcontainers); kafka-python's sees only the first of those that come at once.
void print_ready(const server::Node& node, const server::SocketNetwork& network,
                 std::chrono::steady_clock::time_point started) {
  const int id = node.config().node_id();
  std::printf("[KafkaServer id=%d] started (odradek %s+%s, cluster %s)\n", id, version::number(),
              version::commit(), node.services().cluster_id.c_str());
  for (const std::string& line : network.listeners().describe()) std::printf("%s\n", line.c_str());
  if (const server::HttpServer* http = network.http()) {
    const std::string address = os::host_and_port(http->address(), http->port());
    std::printf("Health and metrics on %s://%s/\n", http->scheme(), address.c_str());
    if (node.config().is_broker() && node.config().get_bool("odradek.http.console")) {
      const auto ip = os::IpAddress::parse(http->address());
      std::printf("Console on %s://%s/\n", http->scheme(),
                  ip && ip->is_any() ? os::host_and_port("localhost", http->port()).c_str()
                                     : address.c_str());
    }
  }
  for (const auto& port : network.registry_ports()) {
    std::printf("Schema registry on %s://%s\n", port->scheme(),
                os::host_and_port(port->address(), port->port()).c_str());
  }
  for (const auto& port : network.rest_ports()) {
    std::printf("REST proxy on %s://%s\n", port->scheme(),
                os::host_and_port(port->address(), port->port()).c_str());
  }
  if (const std::string version = node.config().get_string("odradek.as.version"); !version.empty())
    std::printf("Clients see Apache Kafka %s\n", version.c_str());
  std::printf("Durability: %s\n", durability_text(node.config().durability()));
  if (node.config().durability() != Durability::kMemory) {
    std::printf("Data in %s\n", node.config().log_dirs().front().c_str());
  }
  const auto elapsed = std::chrono::duration_cast<std::chrono::milliseconds>(
                           std::chrono::steady_clock::now() - started)
                           .count();
  if (node.config().is_broker()) {
    std::printf(
        "[BrokerLifecycle id=%d] The broker has been unfenced. Transitioning from RECOVERY to "
        "RUNNING.\n",
        id);
  }
  std::printf("[KafkaRaftServer nodeId=%d] Kafka Server started in %lld ms\n", id,
              static_cast<long long>(elapsed));
  std::fflush(stdout);
}

// As Apache Kafka, which halts: a disk that has failed may hang, and must not hold up whoever waits to
// start the broker again.  What was acknowledged is where kill -9 leaves it.
void end_at_once(const wire::Error& error) {
  const int exit_code = fail(error.detail);
  std::fflush(nullptr);
  std::_Exit(exit_code);
}

std::set<std::string> directories_of(const BrokerConfig& config) {
  std::set<std::string> paths{config.metadata_log_dir()};
  if (config.is_broker()) {
    for (const std::string& path : config.log_dirs()) paths.insert(path);
  }
  return paths;
}

wire::Status in_each_directory(const BrokerConfig& config,
                               wire::Status (*action)(const std::string&)) {
  if (config.durability() == Durability::kMemory) return {};
  for (const std::string& directory : directories_of(config)) {
    if (auto done = action(directory); !done.ok()) return done;
  }
  return {};
}

wire::Callback<void(wire::DurationMs)> log_blocked_start(const BrokerConfig& config) {
  return [id = config.node_id(), paths = directories_of(config)](wire::DurationMs waited_ms) {
    wire::log::info(
        "node {} is waiting for its disks, {} s after its start: it opens and recovers the logs in "
        "{}. If this goes on, check whether a disk hangs",
        id, waited_ms / 1000,
        wire::join(std::vector<std::string>(paths.begin(), paths.end()), ", "));
  };
}

void report_missing_topics(const std::vector<std::string>& missing, FirstTopics rule) {
  if (missing.empty()) return;
  const std::string text =
      fmt::format("odradek.create.topics: {} cannot be used after {} s; the lines above say why",
                  wire::join(missing, ", "), FirstTopicsWait::kWaitMs / 1000);
  if (rule == FirstTopics::kRequired) end_at_once({wire::ErrorCode::kInvalidConfig, text});
  wire::log::warn("{}", text);
}

void keep_returning_memory(server::Shard& shard) {
  constexpr wire::DurationMs kIntervalMs = 2'000;
  shard.schedule(kIntervalMs, [&shard] {
    os::return_unused_memory();
    keep_returning_memory(shard);
  });
}

Properties with_enclosing_run(Properties properties) {
  const std::string name(api::report::kRunDirectoryConfig);
  if (properties.contains(name)) return properties;
  if (std::string folder = find_enclosing_run(); !folder.empty())
    properties[name] = std::move(folder);
  return properties;
}

std::list<os::ProcessWatch> stop_with_parents(const std::vector<pid_t>& parents,
                                              server::Shard& shard, server::Node& node) {
  std::list<os::ProcessWatch> watches;
  for (const pid_t parent : parents) {
    watches.emplace_back(shard, parent, [&shard, &node, parent] {
      wire::log::info("process {} has ended: stopping", parent);
      node.stop([&shard] { shard.stop(); });
    });
  }
  return watches;
}

// All lines are printed for kafka-server-start.
enum class KafkaLines : bool { kFew, kAll };

// Nothing where data need not last, and where Kafka's script or the image has chosen the directories.  A node
// that is one of several never formats its directories itself.
std::optional<HostFolders> host_that_remembers(const BrokerRun& run, const BrokerConfig& config,
                                               KafkaLines kafka_lines) {
  if (!run.is_service || kafka_lines == KafkaLines::kAll || os::is_in_own_image() ||
      config.durability() == Durability::kMemory || server::names_other_controllers(config)) {
    return std::nullopt;
  }
  return this_host(os::process_environment());
}

wire::Status prepare_directories(const BrokerRun& run, const BrokerConfig& config,
                                 const std::optional<HostFolders>& host) {
  wire::Status status = host ? check_not_lost(*host, config.metadata_log_dir()) : wire::Status();
  if (status) status = container::check_is_no_replica(config);
  if (status && run.is_service) status = container::check_start(config);
  if (status && run.is_for_tests) status = in_each_directory(config, claim_for_tests);
  return status;
}

void remember_directories(const HostFolders& host, const BrokerConfig& config) {
  for (const std::string& directory : directories_of(config)) {
    // choose_default_directory() sets log.dir.
    const bool is_kafkas_default = directory == host.kafka_default && !config.find("log.dirs");
    const wire::Status remembered =
        remember_use(host, directory, is_kafkas_default ? Named::kNo : Named::kYes);
    if (!remembered) {
      wire::log::warn("the next start may not notice if the data in {} are gone: {}", directory,
                      remembered.error().detail);
    }
  }
}

int run_node(const BrokerRun& run, Properties properties, KafkaLines kafka_lines) {
  server::ignore_closed_pipes();
  treat_output_as_log();
  const auto started = std::chrono::steady_clock::now();
  std::vector<std::string> warnings;
  auto config = BrokerConfig::load(with_enclosing_run(std::move(properties)), warnings,
                                   static_cast<int64_t>(os::memory_of_process()));
  for (const std::string& warning : warnings) wire::log::warn("{}", warning);
  if (!config.ok()) return fail(config.error().detail);
  const auto host = host_that_remembers(run, *config, kafka_lines);
  if (const auto prepared = prepare_directories(run, *config, host); !prepared.ok())
    return fail(prepared.error().detail);
  if (run.is_for_tests) storage::allow_shallow_syncs();
  os::raise_descriptor_limit();
  os::join_freed_blocks();

  server::Shard shard;
  keep_returning_memory(shard);
  const os::FreeMemoryGuard free_memory(static_cast<size_t>(config->memory().total));
  server::HostMachine machine(shard, *config);
  // Outlives the node, whose destructor waits for the disks, too.
  std::optional<server::StopWatchdog> watchdog;
  kafka_home::LogLines log_lines(*config);
  server::Node node(machine, std::move(*config));
  const auto leave = [&shard] { shard.stop(); };
  server::Signals signals(shard, [&](int signal) {
    wire::log::info("{}: stopping", signal == SIGINT   ? "SIGINT"
                                    : signal == SIGHUP ? "SIGHUP"
                                                       : "SIGTERM");
    node.stop(leave);
  });
  const std::list<os::ProcessWatch> watches = stop_with_parents(run.parents, shard, node);
  std::optional<server::StartWatchdog> start_watchdog;
  start_watchdog.emplace(server::StartWatchdog::Options(), shard, log_blocked_start(node.config()));
  IdlePorts idle_ports;
  const auto announce = [&](const std::vector<std::string>& missing_topics) {
    if (run.is_service) idle_ports.open_jmx_port();
    report_missing_topics(missing_topics, run.first_topics);
    if (kafka_lines == KafkaLines::kAll) log_lines.start(node.quorum().loader());
    print_ready(node, machine.network(), started);
    if (run.when_ready) run.when_ready();
  };
  std::optional<FirstTopicsWait> topics_wait;
  const auto status = node.start(
      [&] {
        start_watchdog.reset();
        if (run.first_topics == FirstTopics::kBackground || !node.config().is_broker())
          return announce({});
        topics_wait.emplace(node, announce);
      },
      end_at_once);
  if (!status.ok()) return fail(status.error().detail);
  // Only now are the directories locked: until then they may be those of a test that runs.
  const auto unmarked =
      run.is_for_tests ? wire::Status() : in_each_directory(node.config(), remove_test_mark);
  if (!unmarked.ok()) end_at_once(unmarked.error());
  if (node.config().durability() != Durability::kMemory)
    protect_metadata_log(node.config().metadata_log_dir());
  if (host) remember_directories(*host, node.config());
  if (run.when_open) run.when_open();
  shard.run();
  start_watchdog.reset();
  watchdog.emplace(server::StopWatchdog::Options(), end_at_once);
  node.close();
  wire::log::info("stopped cleanly");
  return 0;
}

}  // namespace

int run_broker_as(const BrokerRun& run, Properties properties) {
  return run_node(run, std::move(properties), KafkaLines::kFew);
}

int run_broker(Properties properties, const std::function<void()>& when_ready) {
  return run_broker_as({.is_service = true, .when_ready = when_ready}, std::move(properties));
}

namespace {

struct ServeOptions {
  BrokerOptions told;
  std::string log_level = "info";
  bool has_kafka_lines = false;
};

int serve(const ServeOptions& options) {
  server::ignore_closed_pipes();
  if (auto set = set_log_level(options.log_level); !set.ok()) return fail(set.error().detail);
  auto sources = gather(options.told);
  if (!sources.ok()) return fail(sources.error().detail);
  const auto chosen = options.has_kafka_lines ? wire::Status() : choose_default_directory(*sources);
  if (!chosen.ok()) return fail(chosen.error().detail);
  for (const std::string& note : sources->notes()) wire::log::info("{}", note);
  return run_node({.is_service = true}, sources->properties(),
                  options.has_kafka_lines ? KafkaLines::kAll : KafkaLines::kFew);
}

}  // namespace

void add_serve(CLI::App& app, int& exit_code) {
  auto* command = app.add_subcommand(
      "serve", "Run a broker with Apache Kafka's properties, durable by default");
  command->footer(R"(
Without log.dirs, the data are in ~/.local/share/odradek/node-ID. A node that is alone formats an
empty log directory, unless its data have gone with a disk or with /tmp. Files of releases
since Kafka 0.10 will do, and so will none at all. Variables KAFKA_* and KAFKA_CFG_* are over the
files, --set is over both; `odradek config env` shows what is taken from the environment.
SIGTERM, SIGINT and SIGHUP stop the broker cleanly; under nohup it ignores SIGHUP.

Examples:
  odradek serve -c server.properties
  odradek serve -c server.properties --set num.partitions=6 --set odradek.durability=relaxed
  KAFKA_LOG_DIRS=/data KAFKA_LISTENERS=PLAINTEXT://0.0.0.0:9092 odradek serve
)");
  auto options = std::make_shared<ServeOptions>();
  add_broker_options(*command, options->told);
  command->add_option("--log-level", options->log_level, "trace, debug, info, warn, error or off")
      ->capture_default_str();
  command->add_flag("--kafka-log-lines", options->has_kafka_lines,
                    "As kafka-server-start: print the lines of Apache Kafka's log that test "
                    "fixtures wait for, and take its defaults of log.dirs and listeners");
  command->callback([options, &exit_code] {
    options->told.has_kafkas_default_listener = options->has_kafka_lines;
    exit_code = serve(*options);
  });
}

}  // namespace cli

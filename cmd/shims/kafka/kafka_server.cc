// kafka-server-start, kafka-run-class and zookeeper-server-start: how scripts and test fixtures
// of Kafka's own distribution start a broker.
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <filesystem>

#include <fcntl.h>
#include <fmt/core.h>
#include <unistd.h>

#include "cluster/config/sources/java_options.h"
#include "cmd/broker/server/runtime/signals.h"
#include "cmd/cli/broker/broker_options.h"
#include "cmd/cli/broker/enclosing_run.h"
#include "cmd/cli/commands.h"
#include "cmd/cli/container/this_container.h"
#include "cmd/cli/kafka_home/release.h"
#include "cmd/cli/program/cli.h"
#include "cmd/cli/terminal/standard_streams.h"
#include "cmd/platform/os/process_environment.h"
#include "cmd/platform/os/program.h"
#include "cmd/platform/os/text_file.h"
#include "cmd/platform/security/broker_jaas.h"
#include "cmd/shims/kafka/zookeeper_join.h"
#include "cmd/shims/shims.h"
#include "cmd/shims/tool.h"
#include "cmd/shims/zookeeper/stand_in.h"
#include "wire/base/log.h"

namespace cli::shims {
namespace {

// Where a daemon may print to, the first place that can be written: $LOG_DIR alone, if it is set; logs/ beside the bin/
// from which the tool was called, as Kafka's scripts; where the caller is.
std::vector<std::filesystem::path> output_folders() {
  if (const char* const folder = std::getenv("LOG_DIR"); folder != nullptr && *folder != '\0') {
    return {folder};
  }
  const std::filesystem::path called = os::program_called_as();
  const std::filesystem::path bin = called.parent_path();
  if (bin.filename() != "bin" || find_tool(tools(), called.string()) == nullptr) return {"."};
  return {bin.parent_path() / "logs", "."};
}

// The file that a daemon prints to; -1 if there is no place for it.
int open_output(const std::string& name) {
  for (const std::filesystem::path& folder : output_folders()) {
    std::error_code error;
    std::filesystem::create_directories(folder, error);
    const std::string path = folder / (name + ".out");
    const int output = ::open(path.c_str(), O_WRONLY | O_CREAT | O_TRUNC, 0644);
    if (output >= 0) return output;
    std::fprintf(stderr, "cannot write %s: %s\n", path.c_str(), std::strerror(errno));
  }
  return -1;
}

enum class Fork : uint8_t { kParent, kChild, kFailed };

// Goes to the background, as `-daemon` of Kafka's script: what the child prints goes to NAME.out, and nothing of it
// keeps the caller waiting.
Fork leave_to_child(const std::string& name) {
  const int output = open_output(name);
  const int input = ::open("/dev/null", O_RDONLY);
  if (output < 0 || input < 0) {
    failed("set LOG_DIR to a directory for what the daemon prints");
    return Fork::kFailed;
  }
  std::fflush(stdout);
  const pid_t child = ::fork();
  if (child != 0) {
    ::close(output);
    ::close(input);
    return child > 0 ? Fork::kParent : Fork::kFailed;
  }
  ::setsid();
  ::dup2(input, STDIN_FILENO);
  ::dup2(output, STDOUT_FILENO);
  ::dup2(output, STDERR_FILENO);
  ::close(output);
  ::close(input);
  return Fork::kChild;
}

// What the scripts of Kafka take before a file or a class.
struct ScriptOptions {
  bool daemon = false;
  std::string name;
};

// Takes them off the words.  -loggc is the JVM's log of its memory.
ScriptOptions take_script_options(Words& words, std::string name) {
  ScriptOptions options{.name = std::move(name)};
  while (!words.empty()) {
    if (words.front() == "-daemon" || words.front() == "daemon") {
      options.daemon = true;
    } else if (words.front() == "-name" && words.size() > 1) {
      words.erase(words.begin());
      options.name = words.front();
    } else if (words.front() != "-loggc") {
      break;
    }
    words.erase(words.begin());
  }
  return options;
}

// What `serve` will make of these options.  Nothing if they have an error, which it reports itself.
std::optional<cluster::config::ConfigSources> preview_config(const BrokerOptions& options) {
  cluster::config::ConfigSources sources;
  for (const std::string& named : options.files) {
    const auto file = container::is_in_image() ? container::written_config(named) : named;
    if (!file.ok()) return std::nullopt;
    const std::string& path = *file;
    std::error_code error;
    // A pipe can be read only once.
    if (!std::filesystem::is_regular_file(path, error)) return std::nullopt;
    const auto bytes = os::read_bytes(path);
    if (!bytes.ok() || !sources.add_file(path, *bytes).ok()) return std::nullopt;
  }
  for (const std::string& setting : options.settings) {
    if (!sources.add_assignment(setting).ok()) return std::nullopt;
  }
  const cluster::config::Environment environment = os::process_environment();
  if (!sources.replace_variables(provider_inputs(environment)).ok()) return std::nullopt;
  return sources;
}

// A lone node of Odradek keeps one copy of the internal topics.  From 0.11 on, Kafka waits for three
// brokers instead (KIP-115), unless its properties say otherwise.
void add_kafkas_internal_replicas(BrokerOptions& options) {
  const auto given = preview_config(options);
  if (!given || kafka_home::is_script_before("0.11")) return;
  for (const char* const name :
       {"offsets.topic.replication.factor", "transaction.state.log.replication.factor",
        "transaction.state.log.min.isr"}) {
    if (!given->value(name).empty()) continue;
    const auto* const row = cluster::config::find_config(cluster::config::Scope::kBroker, name);
    options.settings.push_back(fmt::format("{}={}", name, row->default_value));
  }
}

// Scripts that start Kafka expect its defaults: one replica, of which one must be in sync.
void add_kafkas_replication_defaults(BrokerOptions& options) {
  constexpr const char* kName = "odradek.replicate.by.default";
  const auto given = preview_config(options);
  if (!given || given->value(kName).empty())
    options.settings.push_back(fmt::format("{}=false", kName));
}

int serve_as_kafka(BrokerOptions options) {
  server::ignore_closed_pipes();
  Words& settings = options.settings;
  if (const std::string logins = cluster::config::jaas_file_path(os::process_system_properties());
      !logins.empty()) {
    settings.insert(settings.begin(), "odradek.jaas.file=" + logins);
  }
  if (const std::string version = kafka_home::script_version(); !version.empty()) {
    settings.insert(settings.begin(), fmt::format("{}={}", cluster::config::kAsVersion, version));
    add_kafkas_internal_replicas(options);
  }
  // Chaos needs the test controls, and Kafka's properties cannot ask for them.
  if (is_within_chaos_run()) settings.emplace_back("odradek.test.faults=true");
  if (!container::is_in_image()) add_kafkas_replication_defaults(options);
  if (const auto given = preview_config(options)) {
    const auto joined = join_zookeeper(*given);
    if (!joined.ok()) return fail(joined.error().detail);
    for (const auto& [name, value] : *joined) settings.push_back(fmt::format("{}={}", name, value));
  }
  // Kafka's script knows the file alone; images write their variables into it.
  Words serve{"--no-environment", "--kafka-log-lines"};
  for (const std::string& file : options.files) serve.insert(serve.end(), {"-c", file});
  for (const std::string& setting : settings) serve.insert(serve.end(), {"--set", setting});
  return run_single_command({.program = "odradek", .description = "", .command = "serve"}, serve);
}

// ZooKeeper takes a file, or a port and a directory.
wire::Result<zookeeper::StandInOptions> read_zookeeper_options(const Words& words) {
  if (words.size() > 1 && words[0].find_first_not_of("0123456789") == std::string::npos)
    return zookeeper::stand_in_options({{"clientPort", words[0]}, {"dataDir", words[1]}});
  const std::string path = words.empty() ? "" : words.front();
  auto file = read_property_file(path);
  if (!file.ok()) {
    // Fixtures name files that only their own image has.
    wire::log::warn("cannot read {}, so no controllers run, and each broker is its own",
                    file.error().detail);
    return zookeeper::StandInOptions();
  }
  std::error_code error;
  if (container::is_in_image() && kafka_home::script_version().empty()) {
    // The image's scripts decide which containers are controllers.
    std::erase_if(*file, [](const auto& entry) { return entry.first != "clientPort"; });
  } else if (std::filesystem::is_regular_file(path, error) && path != "/dev/stdin") {
    file->try_emplace("dataDir", path + ".data");
  }
  return zookeeper::stand_in_options(*file);
}

// ZooKeeperMain has an option for what zookeeper-shell takes as its first word.
int zookeeper_main(Words words) {
  if (words.size() > 1 && words.front() == "-server") {
    words.erase(words.begin());
  } else {
    words.insert(words.begin(), "localhost");
  }
  return zookeeper_shell(words);
}

struct Class {
  std::string_view name;
  std::string_view tool;
};
// The main classes behind Kafka's scripts, old and new.
constexpr Class kJavaClasses[] = {
    {"kafka.Kafka", "kafka-server-start"},
    {"kafka.admin.TopicCommand", "kafka-topics"},
    {"org.apache.kafka.tools.TopicCommand", "kafka-topics"},
    {"kafka.admin.ConfigCommand", "kafka-configs"},
    {"org.apache.kafka.tools.ConfigCommand", "kafka-configs"},
    {"kafka.admin.ConsumerGroupCommand", "kafka-consumer-groups"},
    {"org.apache.kafka.tools.consumer.group.ConsumerGroupCommand", "kafka-consumer-groups"},
    {"kafka.tools.ConsoleProducer", "kafka-console-producer"},
    {"org.apache.kafka.tools.ConsoleProducer", "kafka-console-producer"},
    {"kafka.tools.ConsoleConsumer", "kafka-console-consumer"},
    {"org.apache.kafka.tools.consumer.ConsoleConsumer", "kafka-console-consumer"},
    {"kafka.tools.GetOffsetShell", "kafka-get-offsets"},
    {"org.apache.kafka.tools.GetOffsetShell", "kafka-get-offsets"},
    {"kafka.tools.StorageTool", "kafka-storage"},
    {"kafka.tools.DumpLogSegments", "kafka-dump-log"},
    {"org.apache.kafka.tools.DumpLogSegments", "kafka-dump-log"},
    {"kafka.admin.BrokerApiVersionsCommand", "kafka-broker-api-versions"},
    {"org.apache.kafka.tools.BrokerApiVersionsCommand", "kafka-broker-api-versions"},
    {"kafka.admin.AclCommand", "kafka-acls"},
    {"org.apache.kafka.tools.AclCommand", "kafka-acls"},
    {"org.apache.kafka.tools.ClusterTool", "kafka-cluster"},
    {"org.apache.kafka.tools.DelegationTokenCommand", "kafka-delegation-tokens"},
    {"org.apache.kafka.tools.DeleteRecordsCommand", "kafka-delete-records"},
    {"org.apache.kafka.tools.FeatureCommand", "kafka-features"},
    {"org.apache.kafka.tools.LeaderElectionCommand", "kafka-leader-election"},
    {"org.apache.kafka.tools.reassign.ReassignPartitionsCommand", "kafka-reassign-partitions"},
    {"kafka.admin.ReassignPartitionsCommand", "kafka-reassign-partitions"},
    {"org.apache.kafka.tools.ProducerPerformance", "kafka-producer-perf-test"},
    {"org.apache.kafka.tools.ConsumerPerformance", "kafka-consumer-perf-test"},
    {"org.apache.kafka.tools.LogDirsCommand", "kafka-log-dirs"},
    {"org.apache.kafka.tools.MetadataQuorumCommand", "kafka-metadata-quorum"},
    {"kafka.tools.StreamsResetter", "kafka-streams-application-reset"},
    {"org.apache.kafka.tools.StreamsResetter", "kafka-streams-application-reset"},
    {"org.apache.kafka.tools.TransactionsCommand", "kafka-transactions"},
    {"org.apache.zookeeper.server.quorum.QuorumPeerMain", "zookeeper-server-start"},
    {"org.apache.zookeeper.server.ZooKeeperServerMain", "zookeeper-server-start"},
    {"kafka.admin.DelegationTokenCommand", "kafka-delegation-tokens"},
    {"kafka.admin.DeleteRecordsCommand", "kafka-delete-records"},
    {"kafka.admin.FeatureCommand", "kafka-features"},
    {"kafka.admin.LeaderElectionCommand", "kafka-leader-election"},
    {"kafka.admin.LogDirsCommand", "kafka-log-dirs"},
    {"kafka.admin.MetadataQuorumCommand", "kafka-metadata-quorum"},
    {"kafka.tools.ClusterTool", "kafka-cluster"},
    {"kafka.tools.ConsumerPerformance", "kafka-consumer-perf-test"},
};

}  // namespace

int kafka_server_start(const Words& words) {
  constexpr const char* kServerUsage =
      "USAGE: kafka-server-start [-daemon] [-name servicename] server.properties "
      "[--override property=value]*";
  Words rest = words;
  const ScriptOptions script = take_script_options(rest, "kafkaServer");
  BrokerOptions options;
  for (size_t at = 0; at < rest.size(); ++at) {
    const std::string& word = rest[at];
    const std::string option = word.substr(0, word.find('='));
    const bool is_override = option == "--override" || option == "-override";
    if (is_override && option != word) {
      options.settings.push_back(word.substr(option.size() + 1));
    } else if (is_override && at + 1 < rest.size()) {
      options.settings.push_back(rest[++at]);
    } else if (word == "--version") {
      std::printf("%s\n", tools_version().c_str());
      return 0;
    } else if (word.starts_with("-")) {
      return failed(fmt::format("{} is not a recognized option\n{}", word, kServerUsage));
    } else {
      options.files.push_back(word);
    }
  }
  if (options.files.empty() && options.settings.empty()) return failed(kServerUsage);
  const Fork fork = script.daemon ? leave_to_child(script.name) : Fork::kChild;
  if (fork != Fork::kChild) return fork == Fork::kParent ? 0 : 1;
  return serve_as_kafka(std::move(options));
}

int kafka_run_class(const Words& words) {
  Words rest = words;
  const ScriptOptions script = take_script_options(rest, "kafka");
  // What is meant for the JVM.
  while (!rest.empty() && (rest.front().starts_with("-D") || rest.front().starts_with("-X"))) {
    rest.erase(rest.begin());
  }
  if (rest.empty() || rest.front().starts_with("-")) {
    return failed("USAGE: kafka-run-class [-daemon] [-name servicename] [-loggc] classname [opts]");
  }
  if (rest.front().starts_with("org.apache.zookeeper.ZooKeeperMain"))
    return zookeeper_main({rest.begin() + 1, rest.end()});
  for (const Class& known : kJavaClasses) {
    if (known.name != rest.front()) continue;
    const Fork fork = script.daemon ? leave_to_child(script.name) : Fork::kChild;
    if (fork != Fork::kChild) return fork == Fork::kParent ? 0 : 1;
    return find_tool(tools(), known.tool)->run({rest.begin() + 1, rest.end()});
  }
  return failed("Error: Could not find or load main class " + rest.front());
}

int zookeeper_server_start(const Words& words) {
  Words rest = words;
  const ScriptOptions script = take_script_options(rest, "zookeeper");
  const auto options = read_zookeeper_options(rest);
  if (!options.ok()) return fail(options.error().detail);
  const Fork fork = script.daemon ? leave_to_child(script.name) : Fork::kChild;
  if (fork != Fork::kChild) return fork == Fork::kParent ? 0 : 1;
  server::ignore_closed_pipes();
  treat_output_as_log();
  const wire::Status served = zookeeper::run_stand_in(*options);
  return served.ok() ? 0 : fail(served.error().detail);
}

}  // namespace cli::shims

// kafka-server-start, kafka-run-class and zookeeper-server-start: how scripts and test fixtures
// of Kafka's own distribution start a broker.
#include <cerrno>
#include <charconv>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <filesystem>

#include <fcntl.h>
#include <fmt/core.h>
#include <unistd.h>

#include "cluster/config/sources/java_options.h"
#include "cmd/cli/cli.h"
#include "cmd/cli/terminal/standard_streams.h"
#include "cmd/os/process_environment.h"
#include "cmd/os/program.h"
#include "cmd/security/broker_jaas.h"
#include "cmd/server/runtime/signals.h"
#include "cmd/shims/shims.h"
#include "cmd/shims/stand_in_ports.h"
#include "cmd/shims/tool.h"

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

constexpr uint16_t kZookeeperPort = 2181;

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
};

}  // namespace

int kafka_server_start(const Words& words) {
  constexpr const char* kServerUsage =
      "USAGE: kafka-server-start [-daemon] [-name servicename] server.properties "
      "[--override property=value]*";
  Words rest = words;
  const ScriptOptions script = take_script_options(rest, "kafkaServer");
  Words serve;
  for (size_t at = 0; at < rest.size(); ++at) {
    const std::string& word = rest[at];
    const std::string option = word.substr(0, word.find('='));
    const bool is_override = option == "--override" || option == "-override";
    if (is_override && option != word) {
      serve.insert(serve.end(), {"--set", word.substr(option.size() + 1)});
    } else if (is_override && at + 1 < rest.size()) {
      serve.insert(serve.end(), {"--set", rest[++at]});
    } else if (word == "--version") {
      std::printf("%s\n", std::string(kToolsVersion).c_str());
      return 0;
    } else if (word.starts_with("-")) {
      return failed(fmt::format("{} is not a recognized option\n{}", word, kServerUsage));
    } else {
      serve.insert(serve.end(), {"-c", word});
    }
  }
  if (serve.empty()) return failed(kServerUsage);
  if (std::string logins = cluster::config::jaas_file_path(os::process_system_properties());
      !logins.empty()) {
    serve.insert(serve.begin(), {"--set", "odradek.jaas.file=" + std::move(logins)});
  }
  // Kafka's script knows the file alone; images write their variables into it.
  serve.emplace_back("--no-environment");
  const Fork fork = script.daemon ? leave_to_child(script.name) : Fork::kChild;
  if (fork != Fork::kChild) return fork == Fork::kParent ? 0 : 1;
  return run_single_command({.program = "odradek", .description = "", .command = "serve"}, serve);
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
  // Fixtures make a node for the broker in ZooKeeper; there is nothing to make.
  if (rest.front() == "org.apache.zookeeper.ZooKeeperMain") return 0;
  for (const Class& known : kJavaClasses) {
    if (known.name != rest.front()) continue;
    const Fork fork = script.daemon ? leave_to_child(script.name) : Fork::kChild;
    if (fork != Fork::kChild) return fork == Fork::kParent ? 0 : 1;
    return find_tool(tools(), known.tool)->run({rest.begin() + 1, rest.end()});
  }
  return failed("Error: Could not find or load main class " + rest.front());
}

// Scripts wait for the process, its line or its port; it ends when it is told to.
int zookeeper_server_start(const Words& words) {
  uint16_t port = kZookeeperPort;
  Words rest = words;
  const ScriptOptions script = take_script_options(rest, "zookeeper");
  for (const std::string& word : rest) {
    const auto file = read_property_file(word);
    if (!file.ok()) continue;  // fixtures name files that only their own image has
    const auto told = file->find("clientPort");
    if (told != file->end())
      std::from_chars(told->second.data(), told->second.data() + told->second.size(), port);
  }
  const Fork fork = script.daemon ? leave_to_child(script.name) : Fork::kChild;
  if (fork != Fork::kChild) return fork == Fork::kParent ? 0 : 1;
  server::ignore_closed_pipes();
  treat_output_as_log();
  sigset_t signals;
  sigemptyset(&signals);
  sigaddset(&signals, SIGINT);
  sigaddset(&signals, SIGTERM);
  sigprocmask(SIG_BLOCK, &signals, nullptr);
  const ZookeeperPort stand_in(port);
  // In one line: what reads line by line, as kafka-python's fixtures do, may see no second one.
  std::printf("No ZooKeeper is started, but binding to port 0.0.0.0:%d for whoever waits\n", port);
  std::fflush(stdout);
  int signal = 0;
  sigwait(&signals, &signal);
  return 0;
}

}  // namespace cli::shims

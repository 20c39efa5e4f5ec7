// kafka-server-stop and zookeeper-server-stop: Kafka's scripts that end what their counterparts have started.
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <optional>

#include <fmt/core.h>

#include "cmd/shims/server_processes.h"
#include "cmd/shims/tool.h"
#include "wire/base/number.h"

namespace cli::shims {
namespace {

constexpr OptionRow kServerStopOptions[] = {
    {"process-role", Takes::kText, "Only nodes with these process.roles."},
    {"node-id", Takes::kInteger, "Only the node with this node.id; wins over --process-role."},
    kHelpRow,
};

// $SIGNAL, as the scripts have it: a name or a number; TERM if it is not set.
std::optional<int> signal_to_send() {
  const char* const variable = std::getenv("SIGNAL");
  std::string_view text = variable == nullptr || *variable == '\0' ? "TERM" : variable;
  if (const auto number = wire::parse_number<int>(text)) return number;
  if (text.starts_with("SIG")) text.remove_prefix(3);
  constexpr std::pair<std::string_view, int> kNames[] = {
      {"TERM", SIGTERM}, {"KILL", SIGKILL}, {"INT", SIGINT}, {"QUIT", SIGQUIT}, {"HUP", SIGHUP}};
  for (const auto& [name, value] : kNames) {
    if (name == text) return value;
  }
  return std::nullopt;
}

int stop_all(const std::vector<ServerProcess>& servers, const char* what) {
  const auto signal = signal_to_send();
  if (!signal) return failed(fmt::format("SIGNAL={} is no signal", std::getenv("SIGNAL")));
  if (servers.empty()) {
    std::printf("No %s server to stop\n", what);
    return 1;
  }
  int exit_code = 0;
  for (const ServerProcess& server : servers) {
    if (::kill(server.pid, *signal) == 0 || errno == ESRCH) continue;
    exit_code = failed(fmt::format("cannot stop process {}: {}", server.pid, std::strerror(errno)));
  }
  return exit_code;
}

bool has_value(const cluster::config::Properties& properties, std::string_view name,
               const std::string& value) {
  const auto found = properties.find(name);
  return found != properties.end() && found->second == value;
}

}  // namespace

int kafka_server_stop(const Words& words) {
  const auto options = ToolOptions::parse(kServerStopOptions, words);
  if (!options.ok()) return usage(options.error().detail, kServerStopOptions);
  if (options->has("help")) {
    return usage("Ends the brokers that run from this program.", kServerStopOptions);
  }
  auto servers = running_servers(ServerKind::kBroker);
  const auto id = options->value("node-id");
  const auto roles = options->value("process-role");
  if (id && roles) {
    std::printf(
        "When both node-id and process-role are provided, the value for node-id will take "
        "precedence\n");
  }
  std::erase_if(servers, [&](const ServerProcess& server) {
    if (!id && !roles) return false;
    const auto properties = properties_of(server);
    return id ? !has_value(properties, "node.id", *id)
              : !has_value(properties, "process.roles", *roles);
  });
  return stop_all(servers, "kafka");
}

int zookeeper_server_stop(const Words& words) {
  if (!words.empty()) return failed("zookeeper-server-stop takes no options");
  return stop_all(running_servers(ServerKind::kZookeeper), "zookeeper");
}

}  // namespace cli::shims

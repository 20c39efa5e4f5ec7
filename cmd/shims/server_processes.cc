#include "cmd/shims/server_processes.h"

#include <algorithm>
#include <filesystem>

#include "cmd/cli/terminal/output.h"
#include "cmd/platform/os/text_file.h"

namespace cli::shims {

bool starts_server(const Words& words, ServerKind kind) {
  for (size_t at = 0; at < std::min<size_t>(words.size(), 2); ++at) {
    const std::string& word = words[at];
    const Tool* const tool = find_tool(tools(), word);
    const std::string_view name = tool == nullptr ? std::string_view(word) : tool->name;
    if (name == "kafka-run-class") {
      return std::any_of(words.begin(), words.end(), [kind](const std::string& main_class) {
        return kind == ServerKind::kBroker ? main_class == "kafka.Kafka"
                                           : main_class.starts_with("org.apache.zookeeper.server.");
      });
    }
    if (kind == ServerKind::kZookeeper) {
      if (name == "zookeeper-server-start") return true;
    } else if (name == "kafka-server-start" || (at == 1 && (name == "serve" || name == "dev"))) {
      return true;
    }
  }
  return false;
}

std::vector<ServerProcess> running_servers(ServerKind kind) {
  std::vector<ServerProcess> servers = os::other_processes_of_program();
  std::erase_if(servers,
                [kind](const ServerProcess& each) { return !starts_server(each.words, kind); });
  return servers;
}

cluster::config::Properties properties_of(const ServerProcess& server) {
  cluster::config::Properties properties;
  for (size_t at = 1; at < server.words.size(); ++at) {
    const std::string& word = server.words[at];
    const bool is_single = word == "--set" || word == "--override";
    if (is_single && at + 1 < server.words.size()) {
      const auto pair = cluster::config::parse_assignment(server.words[++at]);
      if (pair.ok()) properties.insert_or_assign(pair->first, pair->second);
      continue;
    }
    if (word.starts_with("--set=") || word.starts_with("--override=")) {
      const auto pair = cluster::config::parse_assignment(word.substr(word.find('=') + 1));
      if (pair.ok()) properties.insert_or_assign(pair->first, pair->second);
    }
    std::string path = word;
    if (path.starts_with("--config=")) path.erase(0, path.find('=') + 1);
    if (path.starts_with("-c") && path.size() > 2) path.erase(0, 2);
    if (path.empty() || path.front() == '-') continue;
    const std::filesystem::path whole = std::filesystem::path(server.directory) / path;
    std::error_code error;
    // /dev/stdin would be this process's own.
    if (path.starts_with("/dev/std") || !std::filesystem::is_regular_file(whole, error)) continue;
    const auto bytes = os::read_bytes(whole);
    if (!bytes.ok()) continue;
    const auto file = cluster::config::parse_properties(*bytes);
    if (!file.ok()) continue;
    for (const auto& [name, value] : *file) properties.insert_or_assign(name, value);
  }
  return properties;
}

}  // namespace cli::shims

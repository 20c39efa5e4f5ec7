#include "cmd/shims/kafka/server_processes.h"

#include <algorithm>
#include <filesystem>

#include "cmd/cli/terminal/output.h"
#include "cmd/os/text_file.h"

namespace cli::shims {

bool starts_server(const Words& words, ServerKind kind) {
  for (size_t at = 0; at < std::min<size_t>(words.size(), 2); ++at) {
    const std::string& word = words[at];
    const Tool* const tool = find_tool(tools(), word);
    const std::string_view name = tool == nullptr ? std::string_view(word) : tool->name;
    if (name == "kafka-run-class") {
      const char* const main_class = kind == ServerKind::kBroker
                                         ? "kafka.Kafka"
                                         : "org.apache.zookeeper.server.quorum.QuorumPeerMain";
      return std::find(words.begin(), words.end(), main_class) != words.end();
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
    std::string path = word;
    if (path.starts_with("--config=")) path.erase(0, path.find('=') + 1);
    if (path.starts_with("-c") && path.size() > 2) path.erase(0, 2);
    if (path.empty() || path.front() == '-') continue;
    const auto bytes = os::read_bytes(std::filesystem::path(server.directory) / path);
    if (!bytes.ok()) continue;  // a word that is no file
    const auto file = cluster::config::parse_properties(*bytes);
    if (!file.ok()) continue;
    for (const auto& [name, value] : *file) properties.insert_or_assign(name, value);
  }
  return properties;
}

}  // namespace cli::shims

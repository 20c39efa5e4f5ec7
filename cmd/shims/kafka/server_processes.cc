#include "cmd/shims/kafka/server_processes.h"

#include <algorithm>
#include <charconv>
#include <filesystem>

#include <unistd.h>

#include "cmd/cli/terminal/output.h"
#include "cmd/os/text_file.h"
#include "wire/base/text.h"

namespace cli::shims {
namespace {

std::string link_of(const std::filesystem::path& path) {
  std::error_code error;
  const auto target = std::filesystem::read_symlink(path, error);
  return error ? "" : target.string();
}

// A program that was replaced while it runs is still the same one.
std::string program_of(const std::filesystem::path& process) {
  constexpr std::string_view kReplaced = " (deleted)";
  std::string program = link_of(process / "exe");
  if (program.ends_with(kReplaced)) program.resize(program.size() - kReplaced.size());
  return program;
}

bool is_same_program(const std::filesystem::path& process) {
  const std::filesystem::path own = "/proc/self";
  const std::string program = program_of(process);
  return !program.empty() && program == program_of(own) &&
         link_of(process / "ns/mnt") == link_of(own / "ns/mnt");
}

}  // namespace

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
  std::vector<ServerProcess> servers;
  std::error_code error;
  for (const auto& entry : std::filesystem::directory_iterator("/proc", error)) {
    const std::string name = entry.path().filename().string();
    pid_t pid = 0;
    const auto parsed = std::from_chars(name.data(), name.data() + name.size(), pid);
    const bool is_process = parsed.ec == std::errc() && parsed.ptr == name.data() + name.size();
    if (!is_process || pid == ::getpid() || !is_same_program(entry.path())) continue;
    const auto line = os::read_bytes(entry.path() / "cmdline");
    if (!line.ok()) continue;  // it has ended
    ServerProcess server{.pid = pid, .words = wire::split(*line, '\0'), .directory = ""};
    if (!starts_server(server.words, kind)) continue;
    server.directory = link_of(entry.path() / "cwd");
    servers.push_back(std::move(server));
  }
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

#include "cmd/platform/os/processes.h"

#include <cerrno>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <sstream>
#include <string_view>
#include <system_error>

#include <fmt/core.h>

#include "cmd/platform/os/process_watch.h"
#include "cmd/platform/os/text_file.h"
#include "wire/base/number.h"
#include "wire/base/text.h"

namespace os {
namespace {

// The directory of a process may vanish while it is read.
std::vector<std::filesystem::path> entries_in_proc(const std::string& directory) {
  std::vector<std::filesystem::path> paths;
  std::error_code error;
  for (std::filesystem::directory_iterator at(directory, error), end; !error && at != end;
       at.increment(error)) {
    paths.push_back(at->path());
  }
  return paths;
}

}  // namespace

std::vector<pid_t> all_processes() {
  std::vector<pid_t> processes;
  for (const auto& path : entries_in_proc("/proc")) {
    if (const auto pid = wire::leading_number<pid_t>(path.filename().native()))
      processes.push_back(*pid);
  }
  return processes;
}

std::optional<pid_t> parent_of(pid_t process) {
  constexpr std::string_view kField = "\nPPid:\t";
  const auto status = read_bytes(fmt::format("/proc/{}/status", process));
  const size_t at = status.ok() ? status->find(kField) : std::string::npos;
  if (at == std::string::npos) return std::nullopt;
  return wire::leading_number<pid_t>(std::string_view(*status).substr(at + kField.size()));
}

std::string program_name_of(pid_t process) {
  std::error_code error;
  return std::filesystem::read_symlink(fmt::format("/proc/{}/exe", process), error).filename();
}

std::vector<std::string> open_files_of(pid_t process) {
  std::vector<std::string> files;
  for (const auto& link : entries_in_proc(fmt::format("/proc/{}/fd", process))) {
    std::error_code error;
    const auto target = std::filesystem::read_symlink(link, error);
    if (!error) files.push_back(target.string());
  }
  return files;
}

std::vector<std::string> sockets_listening_on(uint16_t port) {
  // The columns of proc_net(5).
  constexpr size_t kLocalAddress = 1;
  constexpr size_t kState = 3;
  constexpr size_t kInode = 9;
  constexpr std::string_view kListening = "0A";
  const std::string suffix = fmt::format(":{:04X}", port);
  std::vector<std::string> sockets;
  for (const char* path : {"/proc/net/tcp", "/proc/net/tcp6"}) {
    const auto table = read_bytes(path);
    if (!table.ok()) continue;
    for (const std::string_view line : wire::split_words(*table, "\n")) {
      const auto row = wire::split_words(line, " ");
      if (row.size() > kInode && row[kState] == kListening && row[kLocalAddress].ends_with(suffix))
        sockets.push_back(fmt::format("socket:[{}]", row[kInode]));
    }
  }
  return sockets;
}

std::optional<std::string> process_start(pid_t process) {
  std::ifstream file(fmt::format("/proc/{}/stat", process));
  const std::string stat((std::istreambuf_iterator<char>(file)), {});
  // The name in parentheses may hold anything.
  const size_t name_end = stat.rfind(')');
  if (name_end == std::string::npos) {
    // No /proc for this process.
    const bool exists = ::kill(process, 0) == 0 || errno == EPERM;
    return exists ? std::optional<std::string>("") : std::nullopt;
  }
  std::istringstream fields(stat.substr(name_end + 1));
  const std::vector<std::string> values((std::istream_iterator<std::string>(fields)), {});
  constexpr size_t kState = 0;
  constexpr size_t kStartTime = 19;
  if (values.size() <= kStartTime || values[kState] == "Z" || values[kState] == "X")
    return std::nullopt;
  return values[kStartTime];
}

}  // namespace os

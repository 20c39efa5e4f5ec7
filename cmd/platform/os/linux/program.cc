#include "cmd/platform/os/program.h"

#include <array>
#include <climits>
#include <filesystem>
#include <string_view>
#include <system_error>

#include <sys/auxv.h>
#include <unistd.h>
#include <uv.h>

#include "cmd/platform/os/processes.h"
#include "cmd/platform/os/text_file.h"
#include "wire/base/text.h"

namespace os {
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

wire::Result<std::string> program_path() {
  std::array<char, PATH_MAX> path{};
  size_t size = path.size();
  if (uv_exepath(path.data(), &size) == 0) return std::string(path.data(), size);
  // Without /proc: the path that was given to exec.
  const auto* const given = reinterpret_cast<const char*>(::getauxval(AT_EXECFN));
  std::error_code error;
  const auto file = std::filesystem::canonical(given != nullptr ? given : "", error);
  if (!error) return file.string();
  return wire::Error{wire::ErrorCode::kUnknownServerError,
                     "cannot tell where this program is: /proc/self/exe"};
}

std::string program_called_as() {
  const auto line = read_bytes("/proc/self/cmdline");
  return line.ok() ? line->substr(0, line->find('\0')) : "";
}

std::vector<ProgramProcess> other_processes_of_program() {
  std::vector<ProgramProcess> processes;
  for (const pid_t pid : all_processes()) {
    const std::filesystem::path process = "/proc/" + std::to_string(pid);
    if (pid == ::getpid() || !is_same_program(process)) continue;
    const auto line = read_bytes(process / "cmdline");
    if (!line.ok()) continue;  // it has ended
    processes.push_back(
        {.pid = pid, .words = wire::split(*line, '\0'), .directory = link_of(process / "cwd")});
  }
  return processes;
}

std::map<std::string, std::string, std::less<>> environment_of(pid_t process) {
  std::map<std::string, std::string, std::less<>> variables;
  const auto bytes = read_bytes("/proc/" + std::to_string(process) + "/environ");
  if (!bytes.ok()) return variables;
  for (const std::string& entry : wire::split(*bytes, '\0')) {
    const std::vector<std::string> pair = wire::split(entry, '=', 2);
    if (pair.size() == 2) variables.emplace(pair[0], pair[1]);
  }
  return variables;
}

bool shares_network(pid_t process) {
  return link_of("/proc/" + std::to_string(process) + "/ns/net") == link_of("/proc/self/ns/net");
}

}  // namespace os

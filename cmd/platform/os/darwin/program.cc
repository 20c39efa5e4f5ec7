#include "cmd/platform/os/program.h"

#include <array>
#include <cstring>
#include <utility>

#include <crt_externs.h>
#include <sys/sysctl.h>
#include <unistd.h>

#include "cmd/platform/os/darwin/process_info.h"
#include "cmd/platform/os/processes.h"
#include "wire/base/text.h"

namespace os {
namespace {

struct Invocation {
  std::vector<std::string> words;
  std::vector<std::string> variables;
};

// KERN_PROCARGS2 has the count of the words, the program's path, zeros, the words, and the variables.
Invocation invocation_of(pid_t process) {
  std::array<int, 3> name = {CTL_KERN, KERN_PROCARGS2, process};
  auto size = static_cast<size_t>(::sysconf(_SC_ARG_MAX));
  std::string bytes(size, '\0');
  unsigned count = 0;
  if (::sysctl(name.data(), name.size(), bytes.data(), &size, nullptr, 0) != 0) return {};
  std::memcpy(&count, bytes.data(), sizeof(count));
  bytes.resize(size);
  bytes.erase(0, bytes.find_first_not_of('\0', bytes.find('\0', sizeof(count))));
  if (bytes.empty()) return {};
  Invocation invocation;
  for (std::string& text : wire::split(bytes, '\0')) {
    const bool is_word = invocation.words.size() < count;
    if (!is_word && text.empty()) break;
    (is_word ? invocation.words : invocation.variables).push_back(std::move(text));
  }
  return invocation;
}

}  // namespace

wire::Result<std::string> program_path() {
  if (std::string path = program_path_of(::getpid()); !path.empty()) return path;
  return wire::Error{wire::ErrorCode::kUnknownServerError,
                     "cannot tell where this program is: was its file removed?"};
}

std::string program_called_as() {
  return *_NSGetArgc() > 0 ? **_NSGetArgv() : "";
}

std::vector<ProgramProcess> other_processes_of_program() {
  const auto own = program_path();
  if (!own.ok()) return {};
  std::vector<ProgramProcess> processes;
  for (const pid_t pid : all_processes()) {
    if (pid == ::getpid() || program_path_of(pid) != *own) continue;
    std::vector<std::string> words = invocation_of(pid).words;
    if (words.empty()) continue;  // it has ended
    words.emplace_back();
    const auto paths = process_info<proc_vnodepathinfo>(pid, PROC_PIDVNODEPATHINFO);
    processes.push_back({.pid = pid,
                         .words = std::move(words),
                         .directory = paths ? paths->pvi_cdir.vip_path : ""});
  }
  return processes;
}

std::map<std::string, std::string, std::less<>> environment_of(pid_t process) {
  std::map<std::string, std::string, std::less<>> variables;
  for (const std::string& entry : invocation_of(process).variables) {
    const std::vector<std::string> pair = wire::split(entry, '=', 2);
    if (pair.size() == 2) variables.emplace(pair[0], pair[1]);
  }
  return variables;
}

// Darwin has no network namespaces.
bool shares_network(pid_t /*process*/) {
  return true;
}

}  // namespace os

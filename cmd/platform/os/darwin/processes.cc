#include "cmd/platform/os/processes.h"

#include <algorithm>
#include <array>
#include <filesystem>

#include <fmt/core.h>
#include <sys/sysctl.h>

#include "cmd/platform/os/darwin/process_info.h"
#include "cmd/platform/os/process_watch.h"

namespace os {
namespace {

// Unlike libproc, this also knows the processes of other users.
std::optional<kinfo_proc> kernel_entry_of(pid_t process) {
  std::array<int, 4> name = {CTL_KERN, KERN_PROC, KERN_PROC_PID, process};
  kinfo_proc entry{};
  size_t size = sizeof(entry);
  if (::sysctl(name.data(), name.size(), &entry, &size, nullptr, 0) != 0 || size == 0)
    return std::nullopt;
  return entry;
}

std::string listener_name(uint16_t port) {
  return fmt::format("listener:[{}]", port);
}

// Empty unless it is a file or a TCP listener.
std::string name_of_descriptor(pid_t process, const proc_fdinfo& descriptor) {
  const auto read = [&](int flavor, auto& info) {
    return ::proc_pidfdinfo(process, descriptor.proc_fd, flavor, &info, sizeof(info)) ==
           sizeof(info);
  };
  if (descriptor.proc_fdtype == PROX_FDTYPE_VNODE) {
    vnode_fdinfowithpath file{};
    return read(PROC_PIDFDVNODEPATHINFO, file) ? file.pvip.vip_path : "";
  }
  socket_fdinfo socket{};
  if (!read(PROC_PIDFDSOCKETINFO, socket) || socket.psi.soi_kind != SOCKINFO_TCP) return {};
  const tcp_sockinfo& tcp = socket.psi.soi_proto.pri_tcp;
  if (tcp.tcpsi_state != TSI_S_LISTEN) return {};
  return listener_name(ntohs(static_cast<uint16_t>(tcp.tcpsi_ini.insi_lport)));
}

}  // namespace

std::vector<pid_t> all_processes() {
  // With room for those that start meanwhile.
  std::vector<pid_t> processes(2 *
                               static_cast<size_t>(std::max(::proc_listallpids(nullptr, 0), 1)));
  const int count =
      ::proc_listallpids(processes.data(), static_cast<int>(processes.size() * sizeof(pid_t)));
  processes.resize(static_cast<size_t>(std::max(count, 0)));
  std::erase(processes, 0);  // the kernel; kill() takes 0 for the caller's group
  return processes;
}

std::optional<pid_t> parent_of(pid_t process) {
  const auto entry = kernel_entry_of(process);
  return entry ? std::optional(entry->kp_eproc.e_ppid) : std::nullopt;
}

std::string program_name_of(pid_t process) {
  return std::filesystem::path(program_path_of(process)).filename();
}

std::vector<std::string> open_files_of(pid_t process) {
  std::vector<std::string> files;
  for (const proc_fdinfo& descriptor : descriptors_of(process))
    files.push_back(name_of_descriptor(process, descriptor));
  std::erase(files, "");
  return files;
}

std::vector<std::string> sockets_listening_on(uint16_t port) {
  return {listener_name(port)};
}

std::optional<std::string> process_start(pid_t process) {
  const auto entry = kernel_entry_of(process);
  if (!entry || entry->kp_proc.p_stat == SZOMB) return std::nullopt;
  const timeval start = entry->kp_proc.p_starttime;
  return fmt::format("{}.{:06}", start.tv_sec, start.tv_usec);
}

}  // namespace os

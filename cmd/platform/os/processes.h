// Other processes of this machine: their parents, programs, files and ports.
//
// Of another user's process, only root sees more than the parent.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include <sys/types.h>

namespace os {

std::vector<pid_t> all_processes();
// Those that this process can wait for, also if they have ended.
std::vector<pid_t> child_processes();
// From now on, a descendant whose parent ends becomes a child of this process.  Not with plain POSIX.
void adopt_orphans();

std::optional<pid_t> parent_of(pid_t process);
// The name of its program's file, without the directory. Empty if that is not known.
std::string program_name_of(pid_t process);
// The paths of its open files, and a name for each socket that listens.
std::vector<std::string> open_files_of(pid_t process);
// The TCP sockets that listen on this port, by the names that open_files_of() gives them.
std::vector<std::string> sockets_listening_on(uint16_t port);

}  // namespace os

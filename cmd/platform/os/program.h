// This program: where its file is, how it was called, and which other processes run it.
#pragma once

#include <map>
#include <string>
#include <vector>

#include <sys/types.h>

#include "wire/base/result.h"

namespace os {

// Its own file, not a link by which it was called.
wire::Result<std::string> program_path();
// The first word of its command line.  Empty if that is not known.
std::string program_called_as();

struct ProgramProcess {
  pid_t pid = 0;
  std::vector<std::string> words;  // its command line, and an empty word for the end of that
  std::string directory;           // in which it works; empty if that is not known
};

// Those in other containers are not seen.
std::vector<ProgramProcess> other_processes_of_program();
// The variables with which a process was started.  None if this user may not read them.
std::map<std::string, std::string, std::less<>> environment_of(pid_t process);
// Whether an address such as localhost:9092 means the same there as here.
bool shares_network(pid_t process);

}  // namespace os

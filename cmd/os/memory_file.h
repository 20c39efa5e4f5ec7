// A file in memory, for a library that takes only paths.
//
// All in this header: odradek-kerberos links none of our libraries.
#pragma once

#include <optional>
#include <string>

#include <sys/mman.h>

namespace os {

// The path of a new, empty file.  It means that file only in this process, and for as long as that runs.
inline std::optional<std::string> create_memory_file(const char* name) {
  const int file = ::memfd_create(name, MFD_CLOEXEC);
  if (file < 0) return std::nullopt;
  return "/proc/self/fd/" + std::to_string(file);
}

}  // namespace os

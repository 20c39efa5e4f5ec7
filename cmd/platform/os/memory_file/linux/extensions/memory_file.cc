#include "cmd/platform/os/memory_file/memory_file.h"

#include <sys/mman.h>

namespace os {

std::optional<std::string> create_memory_file(const char* name) {
  const int file = ::memfd_create(name, MFD_CLOEXEC);
  if (file < 0) return std::nullopt;
  return "/proc/self/fd/" + std::to_string(file);
}

}  // namespace os

#include "cmd/platform/os/memory_file/memory_file.h"

namespace os {

// A shared memory object has no path.
std::optional<std::string> create_memory_file(const char* /*name*/) {
  return std::nullopt;
}

}  // namespace os

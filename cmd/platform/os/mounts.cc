#include "cmd/platform/os/mounts.h"

#include <utility>

#include <sys/stat.h>

#include "cmd/platform/os/text_file.h"

namespace os {

std::string read_mount_table() {
  auto table = read_bytes("/proc/self/mountinfo");
  return table.ok() ? *std::move(table) : std::string();
}

uint64_t mount_namespace_id() {
  struct stat info {};
  return ::stat("/proc/self/ns/mnt", &info) == 0 ? info.st_ino : 0;
}

}  // namespace os

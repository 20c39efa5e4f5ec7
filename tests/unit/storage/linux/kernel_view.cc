#include "tests/unit/storage/kernel_view.h"

#include <filesystem>

#include <fcntl.h>
#include <sys/sendfile.h>
#include <unistd.h>

namespace storage::testing {

std::optional<uint64_t> unwritten_pages(const std::string& path) {
  constexpr long kCachestat = 451;
  const uint64_t whole_file[] = {0, 0};
  struct {
    uint64_t cached, dirty, written_back, evicted, recently_evicted;
  } found = {};
  const int fd = ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
  const bool told = ::syscall(kCachestat, fd, whole_file, &found, 0) == 0;
  ::close(fd);
  if (!told) return std::nullopt;
  return found.dirty + found.written_back;
}

size_t nameless_files(const std::string& root) {
  size_t count = 0;
  for (const auto& entry : std::filesystem::directory_iterator("/proc/self/fd")) {
    std::error_code gone;
    const std::string target = std::filesystem::read_symlink(entry, gone).string();
    if (target.starts_with(root) && target.ends_with(" (deleted)")) ++count;
  }
  return count;
}

ssize_t send_pages(int socket, int file, off_t position, size_t size) {
  return ::sendfile(socket, file, &position, size);
}

}  // namespace storage::testing

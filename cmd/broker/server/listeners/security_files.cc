#include "cmd/broker/server/listeners/security_files.h"

#include <algorithm>
#include <array>
#include <cerrno>
#include <system_error>

#include <fcntl.h>
#include <fmt/core.h>
#include <poll.h>
#include <sys/stat.h>
#include <unistd.h>

#include "cluster/config/config_text.h"
#include "cmd/platform/os/polling.h"
#include "storage/fs/file_calls.h"

namespace server {
namespace {

// A client names the path in a dynamic config, and it may be that of a device or of a log segment.
constexpr size_t kFileBytesMax = size_t{16} << 20;

// The time of the last status change covers permissions, too.
std::string version_of(const std::string& path) {
  struct stat info {};
  if (::stat(path.c_str(), &info) != 0) return {};
  const timespec changed = storage::status_change_time(info);
  return fmt::format("{} {} {}.{}", info.st_ino, info.st_size, changed.tv_sec, changed.tv_nsec);
}

// Returns the system's error, or 0.
int read_all(int file, std::string& bytes) {
  // For a pipe, which a shell makes of <(command).
  constexpr int kWaitMs = 2'000;
  int waits_left = 4;
  std::array<char, 16'384> part{};
  while (bytes.size() <= kFileBytesMax) {
    const ssize_t size = ::read(file, part.data(), part.size());
    if (size == 0) return 0;
    if (size < 0 && errno == EAGAIN) {
      pollfd readable{file, POLLIN, 0};
      if (waits_left-- == 0 || os::poll_stream(readable, kWaitMs) == 0) return ETIMEDOUT;
    } else if (size < 0 && errno != EINTR) {
      return errno;
    }
    if (size > 0) bytes.append(part.data(), static_cast<size_t>(size));
  }
  return EFBIG;
}

}  // namespace

wire::Result<std::string> SecurityFiles::read(const std::string& path) {
  versions_.try_emplace(path, version_of(path));
  // A pipe without a writer is empty then, instead of blocking for ever.
  const int file = ::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK);
  int error = errno;
  std::string bytes;
  if (file >= 0) {
    error = read_all(file, bytes);
    ::close(file);
    if (error == 0) return bytes;
  }
  return cluster::config::invalid_config(
      fmt::format("{} cannot be read: {}", path, std::generic_category().message(error)));
}

bool SecurityFiles::has_changed() const {
  return std::any_of(versions_.begin(), versions_.end(),
                     [](const auto& file) { return version_of(file.first) != file.second; });
}

}  // namespace server

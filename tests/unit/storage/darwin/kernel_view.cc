#include "tests/unit/storage/kernel_view.h"

#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

namespace storage::testing {

std::optional<uint64_t> unwritten_pages(const std::string& /*path*/) {
  return std::nullopt;
}

// Darwin may forget the path of such a file, so those of other folders count, too.
size_t nameless_files(const std::string& /*root*/) {
  size_t count = 0;
  for (int file = STDERR_FILENO + 1, end = ::getdtablesize(); file < end; ++file) {
    struct stat info {};
    if (::fstat(file, &info) == 0 && S_ISREG(info.st_mode) && info.st_nlink == 0) ++count;
  }
  return count;
}

ssize_t send_pages(int socket, int file, off_t position, size_t size) {
  auto sent = static_cast<off_t>(size);
  return ::sendfile(file, socket, position, &sent, nullptr, 0) == 0 ? sent : -1;
}

}  // namespace storage::testing

#include "cmd/platform/os/local_socket.h"

#include <algorithm>
#include <cerrno>
#include <optional>
#include <string>

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include "cmd/platform/os/descriptor.h"
#include "cmd/platform/os/sockets.h"

namespace os {
namespace {

// Not below $TMPDIR, which differs between the shells of a user, and may be too long for an address.
std::string socket_folder() {
  return "/tmp/odradek-sockets-" + std::to_string(::geteuid());
}

// Another user may have made it first.
bool make_private_folder(const std::string& folder) {
  if (::mkdir(folder.c_str(), S_IRWXU) != 0 && errno != EEXIST) return false;
  struct stat info {};
  if (::lstat(folder.c_str(), &info) != 0) return false;
  if (S_ISDIR(info.st_mode) && info.st_uid == ::geteuid() &&
      (info.st_mode & (S_IRWXG | S_IRWXO)) == 0)
    return true;
  errno = EACCES;
  return false;
}

std::optional<sockaddr_un> socket_file_of(std::string_view name) {
  if (!make_private_folder(socket_folder())) return std::nullopt;
  std::string file(name);
  std::ranges::replace(file, '/', '-');
  const std::string path = socket_folder() + "/" + file;
  sockaddr_un address{};
  if (path.size() >= sizeof(address.sun_path)) {
    errno = ENAMETOOLONG;
    return std::nullopt;
  }
  address.sun_family = AF_UNIX;
  std::ranges::copy(path, address.sun_path);
  return address;
}

bool is_abandoned_socket(std::string_view name) {
  const Descriptor probe(open_socket(AF_UNIX, SOCK_STREAM, Blocking::kNo));
  return !connect_local(probe.get(), name) && errno == ECONNREFUSED;
}

}  // namespace

int open_local_socket() {
  return open_socket(AF_UNIX, SOCK_STREAM, Blocking::kYes);
}

bool bind_local(int socket, std::string_view name) {
  const auto address = socket_file_of(name);
  if (!address) return false;
  // Until it listens, another process would take the socket for an abandoned one.
  const Descriptor lock(::open(socket_folder().c_str(), O_RDONLY | O_CLOEXEC));
  if (!lock.is_open() || ::flock(lock.get(), LOCK_EX) != 0) return false;
  if (is_abandoned_socket(name)) ::unlink(address->sun_path);
  return ::bind(socket, reinterpret_cast<const sockaddr*>(&*address), sizeof(*address)) == 0 &&
         ::listen(socket, SOMAXCONN) == 0;
}

bool connect_local(int socket, std::string_view name) {
  const auto address = socket_file_of(name);
  return address &&
         ::connect(socket, reinterpret_cast<const sockaddr*>(&*address), sizeof(*address)) == 0;
}

int accept_local(int listener) {
  return accept_socket(listener, nullptr, nullptr, Blocking::kYes);
}

}  // namespace os

#include "cmd/platform/os/local_socket.h"

#include <algorithm>
#include <cstddef>

#include <sys/socket.h>
#include <sys/un.h>

#include "wire/base/check.h"

namespace os {
namespace {

using AddressCall = int (*)(int, const sockaddr*, socklen_t);

bool call_with_name(AddressCall call, int socket, std::string_view name) {
  sockaddr_un address{};
  CHECK(name.size() < sizeof(address.sun_path));
  address.sun_family = AF_UNIX;
  std::copy(name.begin(), name.end(), address.sun_path + 1);
  const auto size = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + 1 + name.size());
  return call(socket, reinterpret_cast<const sockaddr*>(&address), size) == 0;
}

}  // namespace

int open_local_socket() {
  return ::socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0);
}

bool bind_local(int socket, std::string_view name) {
  return call_with_name(::bind, socket, name);
}

bool connect_local(int socket, std::string_view name) {
  return call_with_name(::connect, socket, name);
}

int accept_local(int listener) {
  return ::accept4(listener, nullptr, nullptr, SOCK_CLOEXEC);
}

}  // namespace os

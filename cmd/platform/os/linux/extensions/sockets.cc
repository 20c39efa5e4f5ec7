#include "cmd/platform/os/sockets.h"

#include <cerrno>

namespace os {
namespace {

int socket_flags(Blocking blocking) {
  return SOCK_CLOEXEC | (blocking == Blocking::kYes ? 0 : SOCK_NONBLOCK);
}

}  // namespace

const bool kCanPollForErrors = true;

int open_socket(int family, int type, Blocking blocking) {
  return ::socket(family, type | socket_flags(blocking), 0);
}

int accept_socket(int listener, sockaddr* peer, socklen_t* size, Blocking blocking) {
  return ::accept4(listener, peer, size, socket_flags(blocking));
}

// SO_SNDTIMEO limits it.
int connect_socket(int socket, const Endpoint& to, wire::DurationMs /*block_ms*/) {
  return ::connect(socket, to.get(), to.size()) == 0 ? 0 : errno;
}

std::vector<IpAddress> addresses_without_lookup(std::string_view /*host*/) {
  return {};
}

}  // namespace os

#include "cmd/platform/os/sockets.h"

#include <cerrno>

#include <fcntl.h>
#include <poll.h>
#include <unistd.h>

#include "cmd/platform/os/dial.h"

namespace os {
namespace {

bool set_blocking(int socket, Blocking blocking) {
  const int flags = ::fcntl(socket, F_GETFL);
  const int wanted = blocking == Blocking::kYes ? flags & ~O_NONBLOCK : flags | O_NONBLOCK;
  return flags >= 0 && (flags == wanted || ::fcntl(socket, F_SETFL, wanted) == 0);
}

int configured_socket(int socket, Blocking blocking) {
  if (socket < 0) return -1;
  if (::fcntl(socket, F_SETFD, FD_CLOEXEC) == 0 && set_blocking(socket, blocking)) return socket;
  const int error = errno;
  ::close(socket);
  errno = error;
  return -1;
}

}  // namespace

// Only epoll reports errors that nobody has asked for.
const bool kCanPollForErrors = false;

int open_socket(int family, int type, Blocking blocking) {
  return configured_socket(::socket(family, type, 0), blocking);
}

int accept_socket(int listener, sockaddr* peer, socklen_t* size, Blocking blocking) {
  return configured_socket(::accept(listener, peer, size), blocking);
}

int connect_socket(int socket, const Endpoint& to, wire::DurationMs block_ms) {
  if (!set_blocking(socket, Blocking::kNo)) return errno;
  const int error = ::connect(socket, to.get(), to.size()) == 0 ? 0 : errno;
  if (block_ms <= 0) return error;
  if (!set_blocking(socket, Blocking::kYes)) return errno;
  if (error != EINPROGRESS) return error;
  pollfd writable{.fd = socket, .events = POLLOUT, .revents = 0};
  const int ready = ::poll(&writable, 1, static_cast<int>(block_ms));
  if (ready < 0) return errno;
  return ready == 0 ? EINPROGRESS : dial_error(socket);
}

// Darwin's resolver starts threads, after which a fork without exec is unsafe.  `odradek up` and
// `odradek run` check the addresses of their nodes before they fork them.
std::vector<IpAddress> addresses_without_lookup(std::string_view host) {
  if (host == "localhost") return {*IpAddress::parse("127.0.0.1"), *IpAddress::parse("::1")};
  const auto address = IpAddress::parse(host);
  // Other spellings may have a scope, which an IpAddress drops.
  if (address && address->text() == host) return {*address};
  return {};
}

}  // namespace os

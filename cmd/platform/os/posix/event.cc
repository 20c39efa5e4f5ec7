#include "cmd/platform/os/event.h"

#include <cerrno>

#include <netinet/in.h>
#include <unistd.h>

#include "cmd/platform/os/sockets.h"

namespace os {
namespace {

// Unlike a pipe it takes one descriptor.  Being connected, it receives nothing from other sockets.
int open_socket_to_itself() {
  const int socket = open_socket(AF_INET, SOCK_DGRAM, Blocking::kNo);
  if (socket < 0) return -1;
  const Endpoint loopback = Endpoint::of({.ip = IpAddress::of_v4(INADDR_LOOPBACK), .port = 0});
  const int error = ::bind(socket, loopback.get(), loopback.size()) == 0
                        ? connect_socket(socket, Endpoint::of(local_address(socket)), 0)
                        : errno;
  if (error == 0) return socket;
  ::close(socket);
  errno = error;
  return -1;
}

}  // namespace

Event::Event() : descriptor_(open_socket_to_itself()) {}

Event::~Event() {
  if (descriptor_ >= 0) ::close(descriptor_);
}

void Event::set() const {
  ::send(descriptor_, "!", 1, 0);
}

}  // namespace os

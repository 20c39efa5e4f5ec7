// An address and a port in the form that the calls on sockets take.
//
// Unlike a SocketAddress it keeps its family and its scope (the "%eth0" of a link-local address).
#pragma once

#include <cstdint>
#include <string>

#include <sys/socket.h>

#include "cmd/platform/os/ip_address.h"

namespace os {

class Endpoint {
 public:
  // REQUIRES: `address` is of AF_INET or AF_INET6, and has `size` bytes.
  Endpoint(const sockaddr* address, socklen_t size);
  static Endpoint of(const SocketAddress& address);

  const sockaddr* get() const { return reinterpret_cast<const sockaddr*>(&storage_); }
  socklen_t size() const { return size_; }
  int family() const { return storage_.ss_family; }

  IpAddress ip() const;
  // The address in numbers, with its scope.
  std::string host() const;
  uint16_t port() const;
  Endpoint with_port(uint16_t port) const;

 private:
  sockaddr_storage storage_{};
  socklen_t size_;
};

}  // namespace os

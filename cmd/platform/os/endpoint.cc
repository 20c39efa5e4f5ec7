#include "cmd/platform/os/endpoint.h"

#include <array>
#include <cstring>

#include <arpa/inet.h>
#include <netdb.h>
#include <netinet/in.h>

#include "wire/base/check.h"

namespace os {

Endpoint::Endpoint(const sockaddr* address, socklen_t size) : size_(size) {
  CHECK(size <= sizeof(storage_));
  std::memcpy(&storage_, address, size);
}

Endpoint Endpoint::of(const SocketAddress& address) {
  const std::string host = address.ip.text();
  if (address.ip.is_v4()) {
    sockaddr_in v4{};
    v4.sin_family = AF_INET;
    v4.sin_port = htons(address.port);
    CHECK(::inet_pton(AF_INET, host.c_str(), &v4.sin_addr) == 1);
    return {reinterpret_cast<const sockaddr*>(&v4), sizeof(v4)};
  }
  sockaddr_in6 v6{};
  v6.sin6_family = AF_INET6;
  v6.sin6_port = htons(address.port);
  CHECK(::inet_pton(AF_INET6, host.c_str(), &v6.sin6_addr) == 1);
  return {reinterpret_cast<const sockaddr*>(&v6), sizeof(v6)};
}

IpAddress Endpoint::ip() const {
  return IpAddress::of(get()).value_or(IpAddress());
}

std::string Endpoint::host() const {
  std::array<char, NI_MAXHOST> text{};
  ::getnameinfo(get(), size_, text.data(), text.size(), nullptr, 0, NI_NUMERICHOST);
  return text.data();
}

uint16_t Endpoint::port() const {
  return ntohs(family() == AF_INET ? reinterpret_cast<const sockaddr_in*>(&storage_)->sin_port
                                   : reinterpret_cast<const sockaddr_in6*>(&storage_)->sin6_port);
}

Endpoint Endpoint::with_port(uint16_t port) const {
  Endpoint other = *this;
  if (family() == AF_INET) {
    reinterpret_cast<sockaddr_in*>(&other.storage_)->sin_port = htons(port);
  } else {
    reinterpret_cast<sockaddr_in6*>(&other.storage_)->sin6_port = htons(port);
  }
  return other;
}

}  // namespace os

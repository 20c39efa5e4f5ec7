#include "cmd/platform/os/resolve.h"

#include <array>
#include <string_view>

#include <netdb.h>

#include "cmd/platform/os/sockets.h"
#include "wire/base/number.h"

namespace os {
namespace {

std::optional<uint16_t> port_number(std::string_view port) {
  return port.empty() ? uint16_t{0} : wire::parse_number<uint16_t>(port);
}

}  // namespace

// Not uv_getaddrinfo(): it needs a loop, rewrites names by IDNA, and has other words for its errors.
Resolution resolve(const std::string& host, const std::string& port) {
  Resolution found;
  if (const auto number = port_number(port)) {
    for (const IpAddress& address : addresses_without_lookup(host))
      found.endpoints.push_back(Endpoint::of({.ip = address, .port = *number}));
    if (!found.endpoints.empty()) return found;
  }
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* list = nullptr;
  found.error = ::getaddrinfo(host.c_str(), port.empty() ? nullptr : port.c_str(), &hints, &list);
  if (found.error != 0) return found;
  for (const addrinfo* entry = list; entry != nullptr; entry = entry->ai_next)
    found.endpoints.emplace_back(entry->ai_addr, entry->ai_addrlen);
  ::freeaddrinfo(list);
  return found;
}

std::string resolve_error_text(int error) {
  return ::gai_strerror(error);
}

bool is_temporary_resolve_error(int error) {
  return error == EAI_AGAIN;
}

std::optional<std::string> host_name_of(const IpAddress& address) {
  const Endpoint endpoint = Endpoint::of({.ip = address, .port = 0});
  std::array<char, NI_MAXHOST> name{};
  const int error = ::getnameinfo(endpoint.get(), endpoint.size(), name.data(), name.size(),
                                  nullptr, 0, NI_NAMEREQD);
  if (error != 0) return std::nullopt;
  return name.data();
}

}  // namespace os

#include "cmd/os/resolve.h"

#include <array>

#include <netdb.h>

namespace os {

// Not uv_getaddrinfo(): it needs a loop, rewrites names by IDNA, and has other words for its errors.
Resolution resolve(const std::string& host, const std::string& port) {
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* list = nullptr;
  Resolution found;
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

// Host names to addresses and back, by the C library's resolver.
//
// A lookup blocks, has no timeout and cannot be cancelled.  Thread-safe.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "cmd/platform/os/endpoint.h"
#include "cmd/platform/os/ip_address.h"

namespace os {

struct Resolution {
  std::vector<Endpoint> endpoints;  // for TCP, in the resolver's order; none after an error
  int error = 0;                    // the resolver's code, which is no errno
};

// Without a port the endpoints have port 0.
Resolution resolve(const std::string& host, const std::string& port = {});

// Of Resolution::error: "Name or service not known".
std::string resolve_error_text(int error);
// Whether the name servers have failed, so that the name may well exist.
bool is_temporary_resolve_error(int error);

// The reverse lookup.  Nothing if the address has no name.
std::optional<std::string> host_name_of(const IpAddress& address);

}  // namespace os

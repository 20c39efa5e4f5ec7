// The name by which other machines know this one.
//
// Apache Kafka takes Java's InetAddress.getLocalHost().getCanonicalHostName().  In a StatefulSet that is
// the pod's full name, the only one that other pods can resolve.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "cmd/platform/os/ip_address.h"
#include "wire/base/result.h"
#include "wire/base/types.h"

namespace server {

// Both functions block, and may be called on any thread.
struct Resolver {
  // The addresses of a name: at least one, or an error.
  std::function<wire::Result<std::vector<os::IpAddress>>(const std::string&)> addresses_of;
  // The name of an address.
  std::function<std::optional<std::string>(const os::IpAddress&)> name_of;
};
// The hosts file and the name servers.
Resolver system_resolver();

// As in Java: the name of the first address of `host_name`, IPv4 before IPv6, if that name resolves to the
// address again.  Otherwise the address itself.
//
// Unlike Java, it returns `host_name` in place of localhost or a loopback address, which would send other
// nodes to themselves.  An error if `host_name` does not resolve.
wire::Result<std::string> find_canonical_name(const std::string& host_name,
                                              const Resolver& resolver);

struct CanonicalNameWait {
  wire::DurationMs quiet_ms = 1'000;  // a longer wait is logged
  wire::DurationMs timeout_ms = 20'000;
};

// Blocks until find_canonical_name() has a result, so call it before an event loop runs.  After an error or
// the timeout, it logs a warning and returns `host_name`.
std::string canonical_name(const std::string& host_name, Resolver resolver = system_resolver(),
                           CanonicalNameWait wait = {});

}  // namespace server

// The steps of dial.h, listen.h and resolve.h that differ from system to system.
#pragma once

#include <string_view>
#include <vector>

#include <sys/socket.h>

#include "cmd/platform/os/endpoint.h"
#include "cmd/platform/os/ip_address.h"
#include "wire/base/types.h"

namespace os {

enum class Blocking : bool { kNo, kYes };

// Programs that are started inherit neither.  A failure is -1 with errno.
int open_socket(int family, int type, Blocking blocking);
int accept_socket(int listener, sockaddr* peer, socklen_t* size, Blocking blocking);

// Returns an errno; EINPROGRESS after `block_ms`.  REQUIRES: the socket has that limit from
// limit_blocking(), or it does not block and `block_ms` is 0.
int connect_socket(int socket, const Endpoint& to, wire::DurationMs block_ms);

// Binds a socket of open_listener().  False with errno: EADDRINUSE also if one of two listeners of a
// port has the wildcard address, and the other one has loopback.
bool bind_listener(int socket, const Endpoint& where);

// The addresses of a host for which resolve() must not ask the resolver.  None for other hosts.
std::vector<IpAddress> addresses_without_lookup(std::string_view host);

// Whether libuv reports the errors of a socket, and nothing else, if it polls for UV_PRIORITIZED.
extern const bool kCanPollForErrors;

}  // namespace os

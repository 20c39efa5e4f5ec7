// TCP sockets that listen, and those that they accept.
//
// None of them blocks, and child processes inherit none.  A failure is -1 with errno.
#pragma once

#include <cstdint>

#include "cmd/platform/os/endpoint.h"
#include "cmd/platform/os/ip_address.h"

namespace os {

// "::", which a listener takes for the addresses of both families.
Endpoint every_address(uint16_t port);

// A socket that is not bound yet.  On a machine without IPv6, `where` changes from "::" to "0.0.0.0".
int open_listener(Endpoint& where);
// The same, bound and listening.
int listen_on(Endpoint where, int backlog);

// The next connection that waits.  `peer` gets the address of its client.
int accept_client(int listener, IpAddress* peer = nullptr);

}  // namespace os

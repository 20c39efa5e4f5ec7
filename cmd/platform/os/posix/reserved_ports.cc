#include "cmd/platform/os/reserved_ports.h"

#include <cerrno>
#include <cstring>
#include <string>
#include <utility>

#include <netinet/in.h>

#include "cmd/platform/os/listen.h"
#include "cmd/platform/os/sockets.h"

namespace os {

// On Darwin a bound TCP socket would keep out a listener of the same address, and would let connects
// time out instead of refusing them.  So this holds the UDP port of that number, which keeps the
// reservations of all processes apart.  Darwin gives out ports in turn, so others rarely get this one.
wire::Result<uint16_t> ReservedPorts::add() {
  constexpr int kAttempts = 100;
  for (int attempt = 0; attempt < kAttempts; ++attempt) {
    Endpoint any = every_address(0);
    const Descriptor probe(open_listener(any));
    if (!probe.is_open() || !bind_listener(probe.get(), any)) break;
    const uint16_t port = local_address(probe.get()).port;
    const Endpoint where = Endpoint::of({.ip = IpAddress::of_v4(INADDR_LOOPBACK), .port = port});
    Descriptor mark(open_socket(AF_INET, SOCK_DGRAM, Blocking::kNo));
    if (!mark.is_open()) break;
    if (::bind(mark.get(), where.get(), where.size()) != 0) continue;
    sockets_.push_back(std::move(mark));
    return port;
  }
  return wire::Error{wire::ErrorCode::kUnknownServerError,
                     std::string("cannot get a free port: ") + std::strerror(errno)};
}

}  // namespace os

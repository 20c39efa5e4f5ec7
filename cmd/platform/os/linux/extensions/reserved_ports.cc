#include "cmd/platform/os/reserved_ports.h"

#include <cerrno>
#include <cstring>
#include <string>
#include <utility>

#include <sys/socket.h>

#include "cmd/platform/os/listen.h"

namespace os {

// Each port has a socket that is bound and does not listen. The system gives such a port to nobody who asks
// for any port, but a listener that names it can bind it, because both set SO_REUSEADDR.
wire::Result<uint16_t> ReservedPorts::add() {
  Endpoint where = every_address(0);
  Descriptor socket(open_listener(where));
  if (!socket.is_open() || ::bind(socket.get(), where.get(), where.size()) != 0) {
    return wire::Error{wire::ErrorCode::kUnknownServerError,
                       std::string("cannot get a free port: ") + std::strerror(errno)};
  }
  return local_address(sockets_.emplace_back(std::move(socket)).get()).port;
}

}  // namespace os

// Free TCP ports that stay free until a listener takes them, and while it is down.
//
// With plain POSIX a port is kept only from other reservations, of any process.  Linux keeps it from
// every program that asks for any port.
#pragma once

#include <cstdint>
#include <vector>

#include "cmd/platform/os/descriptor.h"
#include "wire/base/result.h"

namespace os {

class ReservedPorts {
 public:
  // Another port, which is free on all addresses of both families. It is held until this ends.
  wire::Result<uint16_t> add();

 private:
  std::vector<Descriptor> sockets_;
};

}  // namespace os

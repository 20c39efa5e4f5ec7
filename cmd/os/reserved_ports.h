// Free TCP ports that stay free until a listener takes them, and while it is down.
//
// Each has a socket that is bound and does not listen. The system gives such a port to nobody who asks
// for any port, but a listener that names it can bind it, because both set SO_REUSEADDR.
#pragma once

#include <cstdint>
#include <vector>

#include "cmd/os/descriptor.h"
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

// Ports where a replaced image has a service and this broker has none.  Fixtures wait until they are open.
//
// Each responds with 404 and says why, and closes a connection after a second.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "cmd/platform/http/server.h"

namespace cli {

class IdlePorts {
 public:
  // On all addresses.  It logs `why`, or that the port is taken.
  void open(uint16_t port, const std::string& why);
  // In the image: that of KAFKA_JMX_PORT or JMX_PORT.
  void open_jmx_port();

 private:
  std::vector<std::unique_ptr<http::Server>> servers_;
};

}  // namespace cli

// Ports where others have a service and this broker has none: fixtures wait until they are open, and
// who asks is told that there is nothing.
//
// A thread a port, a request and an answer a connection, a second at most for each.  The ports are those of
// all addresses.  Of one that is taken the log tells.
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "cmd/platform/http/server.h"

namespace cli::shims {

// Redpanda's admin API, schema registry and HTTP proxy: 404 for everything, as the admin API answers "/"
// (Testcontainers for Go waits for that), but for /v1/status/ready, which health checks ask.
http::ServerResponse redpanda_http_answer(const http::ServerRequest& request);

class RedpandaHttpPorts {
 public:
  void open(const std::vector<uint16_t>& ports);

 private:
  std::vector<std::unique_ptr<http::Server>> servers_;
};

}  // namespace cli::shims

// The HTTP port of a node (odradek.http.listener).
//
// The sockets are served on a thread of their own (cmd/platform/http/server.h).  Only the handler runs on the shard,
// so /healthz responds only while the shard works.  Lives on that shard.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "cmd/broker/server/runtime/shard.h"
#include "cmd/platform/http/server.h"
#include "wire/base/reply.h"
#include "wire/base/result.h"

namespace server {

struct HttpOptions {
  std::string host;
  uint16_t port = 0;  // 0: any that is free
  http::ServerOptions limits = {};
  const char* setting = "odradek.http.listener";
  bool has_ipv6_loopback = false;  // as in ListenerOptions; each address has the limits for itself
};

class HttpServer {
 public:
  using Handler = std::function<void(http::ServerRequest&&, wire::Reply<http::ServerResponse>)>;

  // REQUIRES: shard outlives this.
  HttpServer(Shard& shard, HttpOptions options, Handler handler);
  // Closes every connection.  The handler is not called again, and later replies are dropped.
  ~HttpServer() = default;
  HttpServer(const HttpServer&) = delete;
  HttpServer& operator=(const HttpServer&) = delete;

  wire::Status open();
  // REQUIRES: open().
  uint16_t port() const { return port_; }
  const std::string& address() const { return address_; }
  const char* scheme() const { return options_.limits.keys ? "https" : "http"; }

 private:
  wire::Status serve(int socket);

  Shard& shard_;
  const HttpOptions options_;
  const std::shared_ptr<const Handler> handler_;  // requests in the shard's inbox may outlive it
  std::string address_;
  uint16_t port_ = 0;
  std::vector<std::unique_ptr<http::Server>> servers_;  // one for each address
};

}  // namespace server

// Sends requests as http::send() does, but keeps a few connections open for later ones.
//
// Any thread may call.  It blocks.
#pragma once

#include <chrono>
#include <memory>
#include <mutex>
#include <vector>

#include "cmd/platform/http/client.h"
#include "cmd/platform/http/client_socket.h"

namespace http {

class ConnectionPool {
 public:
  explicit ConnectionPool(ClientOptions options) : options_(std::move(options)) {}

  const ClientOptions& options() const { return options_; }

  // If a kept connection ends without a response, the request goes out again on a new one.
  // REQUIRES: the request does no harm if it arrives twice.
  wire::Result<Response> send(const Request& request);

 private:
  struct Idle {
    Url server;
    std::unique_ptr<ClientSocket> socket;
    std::chrono::steady_clock::time_point until;
  };

  // Returns null if there is none to this server.
  std::unique_ptr<ClientSocket> take(const Url& server);
  void keep(const Url& server, std::unique_ptr<ClientSocket> socket);

  const ClientOptions options_;
  std::mutex mutex_;  // guards idle_
  std::vector<Idle> idle_;
};

}  // namespace http

// The connection of the HTTP client: name lookup, connect, TLS, and one deadline for all of it.
//
// Blocks the calling thread.  Errors are those of http::send (client.h).
#pragma once

#include <chrono>
#include <cstddef>
#include <optional>
#include <span>
#include <string_view>

#include "cmd/platform/http/client.h"
#include "cmd/platform/os/endpoint.h"
#include "cmd/platform/tls/tls_stream.h"
#include "wire/base/result.h"

namespace http {

class ClientSocket {
 public:
  // The timeout begins here.  REQUIRES: options outlives this.
  explicit ClientSocket(const ClientOptions& options);
  ~ClientSocket();
  ClientSocket(const ClientSocket&) = delete;
  ClientSocket& operator=(const ClientSocket&) = delete;

  // The timeout begins anew, for another request.
  void restart_timeout();
  // Ends an earlier connection.
  wire::Status connect(const Url& url);
  wire::Result<size_t> write_some(std::string_view bytes);
  // 0: the server has closed the connection.
  wire::Result<size_t> read_some(std::span<char> into);

 private:
  using Time = std::chrono::steady_clock::time_point;

  wire::Status wait(int fd, short events, Time end) const;
  wire::Status connect_to(const os::Endpoint& endpoint);
  wire::Error failure(int error) const;
  void close();

  const ClientOptions& options_;
  Time end_;
  int socket_ = -1;
  std::optional<tls::TlsStream> tls_;
};

}  // namespace http

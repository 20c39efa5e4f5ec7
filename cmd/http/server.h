// An HTTP/1.1 server for GET and HEAD, on a thread of its own.
//
// A connection has one request in progress: the next one is read when the response is written.  A request
// that is malformed, too large or has a body gets its 4xx status, and the connection is closed.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "wire/base/reply.h"
#include "wire/base/result.h"
#include "wire/base/types.h"

namespace http {

inline constexpr std::string_view kPlainText = "text/plain; charset=utf-8";

struct ServerRequest {
  std::string path;    // without the query, not decoded
  std::string host;    // the Host header
  std::string origin;  // the Origin header, which a browser sends for a script
};

struct ServerResponse {
  int status = 200;
  std::string_view content_type = kPlainText;  // must be a constant
  std::vector<std::string> body = {};          // the server's thread joins the pieces
};

// One line of text.
ServerResponse plain_response(int status, std::string text);

struct ServerOptions {
  size_t connections_max = 32;  // odradek.http.max.connections
  // odradek.http.timeout.ms: for a whole request to arrive, and for each progress of a response.
  wire::DurationMs timeout_ms = 15'000;
};

class Server {
 public:
  static constexpr size_t kHeaderBytesMax = size_t{8} << 10;  // the request line and all fields
  static constexpr size_t kTargetBytesMax = size_t{2} << 10;
  static constexpr size_t kFieldsMax = 64;

  // Runs on the server's thread.  The Reply may be called on any thread, also after the server is gone.  If
  // it is dropped, the connection is closed.
  using Handler = std::function<void(ServerRequest, wire::Reply<ServerResponse>)>;

  // Owns `socket` from here on.  REQUIRES: it listens and does not block.
  static wire::Result<std::unique_ptr<Server>> start(int socket, const ServerOptions& options,
                                                     Handler handler);
  // Joins the thread, and closes the socket and every connection.
  ~Server();
  Server(const Server&) = delete;
  Server& operator=(const Server&) = delete;

 private:
  class Loop;
  class Connection;

  explicit Server(std::shared_ptr<Loop> loop);

  const std::shared_ptr<Loop> loop_;
};

}  // namespace http

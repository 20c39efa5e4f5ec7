// An HTTP/1.1 server on a thread of its own, with or without TLS.
//
// A connection has one request in progress: the next one is read when the response is written.  A request
// that is malformed or too large gets its 4xx status, and the connection is closed.  At the limit of connections,
// the one that has been idle longest makes room for a new one.
// Every response forbids browsers to frame it, to cache it and to load from other sites.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "wire/base/callback.h"
#include "wire/base/reply.h"
#include "wire/base/result.h"
#include "wire/base/types.h"

namespace tls {
class TlsContext;
}

namespace http {

class MemoryShare;

inline constexpr std::string_view kPlainText = "text/plain; charset=utf-8";

using Query = std::vector<std::pair<std::string, std::string>>;

// Returns the type of a Content-Type, or of an entry of Accept, in lower case and without parameters.
std::string media_type(std::string_view text);

struct ServerRequest {
  std::string method = "GET";  // also for HEAD; or POST, PUT, DELETE; see has_all_methods
  std::string path;            // without the query, not decoded
  Query query;
  std::string body;
  std::string host;        // the Host header
  std::string origin;      // the Origin header, which a browser sends for a script
  std::string fetch_site;  // Sec-Fetch-Site, which a browser sends for an image, too
  std::string content_type;
  std::string accept;
  std::string authorization;
  std::string user_agent;
  bool has_tls = false;
  // The two ends of the connection.
  std::string peer_ip;
  std::string local_ip;
  size_t response_bytes_max = SIZE_MAX;  // A handler refuses to build a longer list.

  // Sets the path and the query from "/path?a=1&b=x%20y".  A % without two hex digits stands for itself.
  void set_target(std::string_view target);
  // The first of this name in the query.  Null if there is none.
  const std::string* parameter(std::string_view name) const;
};

// Tells the sender of a response whether all of it was written to a connection that its client had not closed.
class Receipt {
 public:
  // `done` runs once, on any thread.
  explicit Receipt(wire::Callback<void(bool is_written)> done) : done_(std::move(done)) {}
  ~Receipt() { done_(is_written_); }
  Receipt(const Receipt&) = delete;
  Receipt& operator=(const Receipt&) = delete;

  void confirm() { is_written_ = true; }

 private:
  wire::Callback<void(bool)> done_;
  bool is_written_ = false;
};

struct ServerResponse {
  int status = 200;
  std::string_view content_type = kPlainText;  // must be a constant
  std::vector<std::string> body = {};          // the server's thread joins the pieces
  std::vector<std::pair<const char*, std::string>> headers = {};
  std::shared_ptr<Receipt> receipt = nullptr;
};

// One line of text.
ServerResponse plain_response(int status, std::string text);

struct ServerOptions {
  size_t connections_max = 32;  // odradek.http.max.connections
  // odradek.http.timeout.ms: for a whole request to arrive, and for each progress of a response.
  wire::DurationMs timeout_ms = 15'000;
  size_t body_bytes_max = size_t{64} << 10;
  bool keeps_alive = true;       // false: a connection is closed after its first response
  bool has_all_methods = false;  // also PATCH and OPTIONS
  // The response to a request that is too large, if it is not a line of text.
  std::optional<ServerResponse> too_large = std::nullopt;
  std::string connections_setting = "odradek.http.max.connections";
  // For TLS: the keys for a new connection, on the server's thread.  With null keys that is closed.
  std::function<std::shared_ptr<const tls::TlsContext>()> keys = nullptr;
  // A large body is read when it has its part of the first share, or gets a 503 after timeout_ms.  A
  // large response to a GET becomes a 503 if the second has no room.  Null means no limit.
  std::shared_ptr<MemoryShare> request_memory = nullptr;
  // A response with a Receipt is not counted, because its sender holds a claim until then.
  std::shared_ptr<MemoryShare> response_memory = nullptr;
  size_t response_bytes_max = SIZE_MAX;  // for ServerRequest
  // Returns the most that a request takes until its response is written.  It is asked with the size of
  // the body alone, and again when it can look at the body.
  size_t (*memory_for_body)(size_t bytes, std::string_view body) =
      [](size_t bytes, std::string_view /*body*/) { return 4 * bytes; };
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

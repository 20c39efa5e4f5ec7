// A blocking HTTP/1.1 client: one request for each connection, with or without TLS.
//
// Never call it on a shard.  The server is not trusted: its response is limited in size and time.
#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "cmd/platform/tls/tls_context.h"
#include "wire/base/result.h"
#include "wire/base/types.h"

namespace http {

struct Url {
  bool has_tls = false;
  std::string host;  // an IPv6 address has no brackets
  std::string port;
  std::string target;  // the path with the query

  // The value of the Host header.
  std::string authority() const;
};

// Nothing if it is no http:// or https:// URL, has a user name, or has a character that no URL has.
std::optional<Url> parse_url(std::string_view text);

struct Request {
  std::string method = "GET";
  Url url = {};
  // Host, Accept and User-Agent have defaults.  Content-Length follows from the body.
  std::vector<std::pair<std::string, std::string>> headers = {};
  std::string body = {};
};

struct Response {
  int status = 0;
  std::string body;
  wire::DurationMs retry_after_ms = 0;  // if the header Retry-After has a number of seconds
};

struct ClientOptions {
  std::shared_ptr<const tls::TlsContext> tls = nullptr;  // required for https
  wire::DurationMs connect_timeout_ms = 5'000;           // for each address of the host
  wire::DurationMs timeout_ms = 20'000;                  // from the name lookup to the last byte
  size_t body_bytes_max = size_t{1} << 20;
  int cancelled = -1;  // a file descriptor that becomes readable when the caller gives up
};

// Returns the response whatever its status, and follows no redirect.  Errors name neither the URL nor a
// header's value:
//
//   NETWORK_EXCEPTION        a retry may work: no connection, timeout, cancelled, response cut short
//   INVALID_CONFIG           a retry will not: certificate refused, no HTTP, response too large
//   OPERATION_NOT_ATTEMPTED  a signal interrupted the wait
wire::Result<Response> send(const Request& request, const ClientOptions& options);

}  // namespace http

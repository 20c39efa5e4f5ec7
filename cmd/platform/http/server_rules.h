// The rules and texts of the HTTP server that need neither Beast nor a socket.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "cmd/platform/http/server.h"
#include "wire/base/limited_log.h"

namespace http {

// What users have written into records must never run as a script, and no other site may embed a response.
inline constexpr std::pair<const char*, const char*> kBrowserRules[] = {
    {"Content-Security-Policy",
     "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; "
     "img-src 'self' data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'"},
    {"X-Content-Type-Options", "nosniff"},
    {"Cross-Origin-Resource-Policy", "same-origin"},
    {"Referrer-Policy", "same-origin"},
    {"Cache-Control", "no-store"},
};

// Smaller bodies and responses claim no memory, so that they never wait behind large ones.  The limit of
// connections bounds them.
inline constexpr size_t kUnclaimedBodyBytesMax = size_t{16} << 10;
inline constexpr size_t kUnclaimedResponseBytesMax = size_t{64} << 10;

// Returns the 503 for a request that has found no memory.  `holders` names what has taken it.
ServerResponse lack_of_memory(std::string_view holders);

// Logs the mistakes of clients that no response can explain to them.  Not thread-safe.
class ClientWarnings {
 public:
  void note_no_http(std::string_view first_bytes, const std::string& peer_ip, uint16_t port);
  void note_slow_body(const ServerRequest& request, wire::DurationMs timeout_ms);

 private:
  wire::log::LineLimit wrong_port_limit_{"Kafka clients on an HTTP port"};
  wire::log::LineLimit slow_body_limit_{"HTTP requests whose body does not end"};
};

}  // namespace http

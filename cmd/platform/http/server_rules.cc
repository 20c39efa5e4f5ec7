#include "cmd/platform/http/server_rules.h"

#include <chrono>
#include <string>

#include <fmt/core.h>

#include "wire/base/log.h"

namespace http {
namespace {

int64_t steady_now_ms() {
  return std::chrono::steady_clock::now().time_since_epoch() / std::chrono::milliseconds(1);
}

// Who has begun a connection with these bytes, if they are a Kafka client's; else null.
const char* kafka_client_in(std::string_view first_bytes) {
  // The size of a first request is below 64 KiB.
  if (first_bytes.starts_with(std::string_view("\0\0", 2))) return "a Kafka client";
  if (first_bytes.starts_with("\x16\x03")) return "a Kafka client with TLS, or an https:// client,";
  return nullptr;
}

}  // namespace

ServerResponse plain_response(int status, std::string text) {
  ServerResponse response{.status = status};
  response.body.push_back(std::move(text) + "\n");
  return response;
}

ServerResponse lack_of_memory(std::string_view holders) {
  ServerResponse response = plain_response(
      503,
      fmt::format(
          "{} take all memory that this broker has for them. Try again, or give it more memory",
          holders));
  response.headers.emplace_back("Retry-After", "1");
  return response;
}

// A Kafka client takes "HTTP" for the size of a response, and reports a timeout or a lack of memory.
void ClientWarnings::note_no_http(std::string_view first_bytes, const std::string& peer_ip,
                                  uint16_t port) {
  const char* const who = kafka_client_in(first_bytes);
  if (who == nullptr || !wrong_port_limit_.admits(peer_ip + who, steady_now_ms())) return;
  wire::log::warn(
      "{} on {} has connected to port {}, which speaks HTTP. bootstrap.servers needs the port "
      "of a Kafka listener, by default 9092",
      who, peer_ip, port);
}

void ClientWarnings::note_slow_body(const ServerRequest& request, wire::DurationMs timeout_ms) {
  if (!slow_body_limit_.admits(request.peer_ip, steady_now_ms())) return;
  wire::log::warn(
      "{} {} from {} has had no effect: its body has not ended within {} ms "
      "(odradek.http.timeout.ms)",
      request.method, wire::log::printable(request.path), request.peer_ip, timeout_ms);
}

}  // namespace http

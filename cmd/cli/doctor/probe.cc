#include "cmd/cli/doctor/probe.h"

#include <algorithm>
#include <cstdlib>
#include <cstring>
#include <set>

#include <errno.h>
#include <fmt/core.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include "cmd/platform/os/dial.h"
#include "cmd/platform/os/network_facts.h"
#include "cmd/platform/os/resolve.h"
#include "wire/api/api_versions.h"
#include "wire/frame.h"

namespace cli::doctor {
namespace {

constexpr wire::DurationMs kConnectMs = 3'000;
constexpr int kAnswerMs = 3'000;
constexpr size_t kSniffedBytes = 16;

std::string printable(std::string_view bytes) {
  std::string text;
  for (const char character : bytes) {
    const auto byte = static_cast<unsigned char>(character);
    text +=
        byte >= 0x20 && byte < 0x7F ? std::string(1, character) : fmt::format("\\x{:02x}", byte);
  }
  return text;
}

// A web server waits for the end of what it takes for a request line.
void ask_for_web_page(const os::Endpoint& endpoint, Attempt& attempt) {
  const auto [socket, error] = os::dial(endpoint, {.block_ms = kConnectMs});
  if (socket < 0) return;
  constexpr std::string_view kRequest = "HEAD / HTTP/1.0\r\n\r\n";
  char answer[kSniffedBytes];
  if (error == 0 && ::send(socket, kRequest.data(), kRequest.size(), MSG_NOSIGNAL) > 0) {
    const ssize_t count = ::recv(socket, answer, sizeof(answer), 0);
    if (count > 0 && sniff({answer, static_cast<size_t>(count)}) == Reply::kHttp) {
      attempt.reply = Reply::kHttp;
    }
  }
  ::close(socket);
}

bool send_api_versions(int socket) {
  wire::Writer writer =
      wire::begin_request_frame(wire::ApiKey::kApiVersions, 0, 1, "odradek-doctor");
  wire::ApiVersionsRequest().encode(writer, 0);
  for (const wire::Bytes& chunk : wire::finish_frame(writer)) {
    if (::send(socket, chunk.data(), chunk.size(), MSG_NOSIGNAL) !=
        static_cast<ssize_t>(chunk.size())) {
      return false;
    }
  }
  return true;
}

// Asks for the versions and looks at the beginning of what comes back.
void listen_to(int socket, Attempt& attempt) {
  if (!send_api_versions(socket)) {
    attempt.reply = Reply::kClosed;
    attempt.detail = std::strerror(errno);
    return;
  }
  std::string bytes;
  while (bytes.size() < kSniffedBytes) {
    pollfd waiting{.fd = socket, .events = POLLIN, .revents = 0};
    if (::poll(&waiting, 1, kAnswerMs) <= 0) break;
    char part[kSniffedBytes];
    const ssize_t count = ::recv(socket, part, sizeof(part), 0);
    if (count <= 0) {
      if (bytes.empty()) {
        attempt.reply = Reply::kClosed;
        attempt.detail = count < 0 ? std::strerror(errno) : "closed";
        return;
      }
      break;
    }
    bytes.append(part, static_cast<size_t>(count));
  }
  attempt.reply = bytes.empty() ? Reply::kSilence : sniff(bytes);
  if (attempt.reply != Reply::kKafka) attempt.detail = printable(bytes);
}

Attempt try_address(const os::Endpoint& endpoint) {
  Attempt attempt{.ip = endpoint.host(), .reply = Reply::kUnreachable, .detail = ""};
  const auto [socket, error] = os::dial(endpoint, {.block_ms = kConnectMs});
  if (error == 0) {
    listen_to(socket, attempt);
    if (attempt.reply == Reply::kSilence) ask_for_web_page(endpoint, attempt);
  } else {
    attempt.reply = error == ECONNREFUSED ? Reply::kRefused : Reply::kUnreachable;
    const bool timed_out = error == EINPROGRESS || error == EAGAIN || error == ETIMEDOUT;
    attempt.detail = timed_out ? "no answer" : std::strerror(error);
  }
  if (socket >= 0) ::close(socket);
  return attempt;
}

}  // namespace

Reply sniff(std::string_view bytes) {
  if (bytes.starts_with("HTTP/")) return Reply::kHttp;
  // A TLS record: alert or handshake, version 3.x.
  if (bytes.size() >= 2 && (bytes[0] == 0x15 || bytes[0] == 0x16) && bytes[1] == 0x03) {
    return Reply::kTls;
  }
  // A frame: its size, the correlation id 1, an error code.
  constexpr std::string_view kCorrelation("\0\0\0\1", 4);
  const bool is_frame = bytes.size() >= 10 && bytes[0] == 0 && bytes.substr(4, 4) == kCorrelation;
  return is_frame ? Reply::kKafka : Reply::kOther;
}

AddressFinding probe(const std::string& host, int32_t port) {
  AddressFinding finding{.host = host, .port = port, .resolve_error = "", .attempts = {}};
  const os::Resolution found = os::resolve(host, std::to_string(port));
  if (found.error != 0) {
    finding.resolve_error = os::resolve_error_text(found.error);
    return finding;
  }
  std::set<std::string> seen;
  for (const os::Endpoint& endpoint : found.endpoints) {
    if (seen.insert(endpoint.host()).second) finding.attempts.push_back(try_address(endpoint));
  }
  return finding;
}

bool runs_in_container() {
  return os::read_network_facts().place != os::Place::kMachine;
}

}  // namespace cli::doctor

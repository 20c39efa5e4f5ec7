// What odradek and odradek-kerberos write to each other, over a pair of sockets: a header and its bytes.
#pragma once

#include <cerrno>
#include <cstdint>
#include <string>
#include <string_view>

#include <sys/socket.h>

namespace kerberos {

enum class Operation : uint32_t {
  kStep,      // the other side's token; the response is the next one
  kWrap,      // signs bytes for the other side
  kUnwrap,    // checks what it has signed
  kPeer,      // whom the other side has proven to be: "anna@EXAMPLE.COM"
  kForget,    // no response
  kLifetime,  // the seconds until the context's ticket expires, in decimal
  kExport,    // the initiator's credential with its tickets and session keys
  kImport,    // takes what another process has exported
};

enum class Outcome : uint32_t {
  kDone,
  kContinues,     // of kStep: another token is needed
  kFailed,        // the bytes say why
  kFailedForNow,  // the same client may succeed with its next try
};

struct Message {
  uint64_t context = 0;  // one exchange; the side that asks has chosen the number
  uint32_t code = 0;     // Operation, or Outcome
  std::string bytes;
};

// Above every token: sasl.server.max.receive.size has half a megabyte.
constexpr size_t kMessageBytesMax = 16 * 1024 * 1024;

namespace internal {

struct Header {
  uint64_t context;
  uint32_t code;
  uint32_t size;
};

inline bool send_all(int socket, const char* bytes, size_t size) {
  while (size > 0) {
    const ssize_t sent = ::send(socket, bytes, size, MSG_NOSIGNAL);
    if (sent < 0 && errno == EINTR) continue;
    if (sent <= 0) return false;
    bytes += sent;
    size -= static_cast<size_t>(sent);
  }
  return true;
}

inline bool receive_all(int socket, char* bytes, size_t size) {
  while (size > 0) {
    const ssize_t received = ::recv(socket, bytes, size, 0);
    if (received < 0 && errno == EINTR) continue;
    if (received <= 0) return false;
    bytes += received;
    size -= static_cast<size_t>(received);
  }
  return true;
}

}  // namespace internal

// False if the other side is gone, or the socket's own limit of time is over.
inline bool send_message(int socket, const Message& message) {
  const internal::Header header{message.context, message.code,
                                static_cast<uint32_t>(message.bytes.size())};
  return internal::send_all(socket, reinterpret_cast<const char*>(&header), sizeof(header)) &&
         internal::send_all(socket, message.bytes.data(), message.bytes.size());
}

inline bool receive_message(int socket, Message& message) {
  internal::Header header{};
  if (!internal::receive_all(socket, reinterpret_cast<char*>(&header), sizeof(header)) ||
      header.size > kMessageBytesMax) {
    return false;
  }
  message.context = header.context;
  message.code = header.code;
  message.bytes.resize(header.size);
  return internal::receive_all(socket, message.bytes.data(), header.size);
}

}  // namespace kerberos

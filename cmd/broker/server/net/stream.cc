#include "cmd/broker/server/net/stream.h"

#include <array>
#include <cerrno>

namespace server {
namespace {

// A connection whose socket is full keeps at most this much, encrypted.
constexpr size_t kEncryptedPieceBytes = 64 << 10;

}  // namespace

ssize_t Stream::encrypt_file(const Outgoing& outgoing) {
  std::array<char, kEncryptedPieceBytes> buffer;
  size_t sent = 0;
  while (sent < outgoing.size()) {
    const ssize_t size = outgoing.read_file(sent, buffer);
    const iovec piece{buffer.data(), static_cast<size_t>(size)};
    const ssize_t taken = size < 0 ? size : tls_->send({&piece, 1});
    if (taken < 0) return sent > 0 && errno == EAGAIN ? static_cast<ssize_t>(sent) : -1;
    sent += static_cast<size_t>(taken);
    if (taken < size) break;
  }
  return static_cast<ssize_t>(sent);
}

}  // namespace server

// The bytes of one connection: its socket, in the clear or with TLS over it.
//
// In the clear it costs a comparison.  With TLS, whoever reads must ask has_more(), too: the socket says
// nothing of what is decrypted already.
#pragma once

#include <memory>
#include <span>
#include <utility>

#include <sys/socket.h>
#include <sys/uio.h>

#include "cmd/broker/server/net/outgoing.h"
#include "cmd/platform/tls/tls_stream.h"

namespace server {

class Stream {
 public:
  // `tls`: null in the clear.  REQUIRES: the socket is open for as long as this is used.
  explicit Stream(int socket, std::unique_ptr<tls::TlsStream> tls = nullptr)
      : socket_(socket), tls_(std::move(tls)) {}
  // Everything from here on is in TLS.
  void begin_tls(std::unique_ptr<tls::TlsStream> tls) { tls_ = std::move(tls); }

  // As readv().
  ssize_t receive(std::span<const iovec> pieces) {
    if (tls_ != nullptr) return tls_->receive(pieces);
    return pieces.size() == 1 ? ::recv(socket_, pieces.front().iov_base, pieces.front().iov_len, 0)
                              : ::readv(socket_, pieces.data(), static_cast<int>(pieces.size()));
  }
  ssize_t send(const Outgoing& outgoing) {
    if (tls_ == nullptr) return outgoing.send(socket_);
    return outgoing.is_file() ? encrypt_file(outgoing) : tls_->send(outgoing.pieces());
  }
  bool has_more() const { return tls_ != nullptr && tls_->has_more(); }
  // Null: in the clear.
  tls::TlsStream* tls() const { return tls_.get(); }

 private:
  // Reads and sends a part of a file in small pieces, so that a slow client holds little memory.
  ssize_t encrypt_file(const Outgoing& outgoing);

  const int socket_;
  std::unique_ptr<tls::TlsStream> tls_;
};

}  // namespace server

// One TLS connection over a socket, with the calls of a socket: what is sent and received through it is
// plain, and the hand-shake happens on the way.
//
// For sockets that block and for those that do not.  Belongs to the thread of its connection.
#pragma once

#include <cstddef>
#include <memory>
#include <span>
#include <string>

#include <sys/types.h>
#include <sys/uio.h>

#include "cmd/platform/tls/tls_context.h"

using SSL = struct ssl_st;

namespace tls {

class TlsStream {
 public:
  enum class Side { kServer, kClient };
  // `server`: the host that a client has dialled.  REQUIRES: the socket outlives this.
  TlsStream(std::shared_ptr<const TlsContext> context, int socket, Side side,
            const std::string& server = {});
  ~TlsStream();
  TlsStream(const TlsStream&) = delete;
  TlsStream& operator=(const TlsStream&) = delete;

  // As readv(), but fills all pieces if there is enough.  -1 with EPROTO: failure() says why.
  ssize_t receive(std::span<const iovec> pieces);
  // As writev().  What it has taken has left for the kernel, too.
  ssize_t send(std::span<const iovec> pieces);
  // The client's part of the hand-shake on a socket that blocks.  Else receive() and send() do it.
  bool shake_hands();

  // The last receive() ended because its pieces were full: there may be more of which the socket says
  // nothing.
  bool has_more() const { return has_more_; }
  bool is_established() const;
  const std::string& failure() const { return failure_; }
  bool has_peer_certificate() const;
  // The distinguished name in the other side's certificate, as Java writes it; "" if it has shown none,
  // or one with alternative names only.
  std::string peer_name() const;
  // Tells the other side that nothing follows.
  void finish();

 private:
  friend struct SocketEnd;

  // Sends what is encrypted.  False: errno says why not all of it.
  bool flush();
  ssize_t result_of(int status);
  bool encrypt(std::span<const iovec>& pieces, size_t& skip, size_t& taken);

  const std::shared_ptr<const TlsContext> context_;
  const int socket_;
  SSL* const ssl_;
  std::string unsent_;  // encrypted
  size_t sent_ = 0;     // of unsent_
  // A byte that was encrypted and not yet said to be sent: so the caller knows that something waits.
  bool holds_byte_ = false;
  bool has_more_ = false;
  std::string failure_;
};

}  // namespace tls

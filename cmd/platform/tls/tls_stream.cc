#include "cmd/platform/tls/tls_stream.h"

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <utility>

#include <arpa/inet.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>
#include <sys/socket.h>

#include "cmd/platform/tls/distinguished_name.h"
#include "cmd/platform/tls/tls_trust.h"
#include "wire/base/check.h"

namespace tls {

// The socket as OpenSSL sees it: reads come from it, writes are gathered, so that several records leave in
// one call, and a lost client raises no signal.
struct SocketEnd {
  static TlsStream& stream_of(BIO* bio) { return *static_cast<TlsStream*>(BIO_get_data(bio)); }

  static int read(BIO* bio, char* into, int size) {
    BIO_clear_retry_flags(bio);
    TlsStream& stream = stream_of(bio);
    // The other side may wait for what the hand-shake has to say.
    if (!stream.unsent_.empty() && !stream.flush() && errno != EAGAIN) return -1;
    ssize_t received = 0;
    do {
      received = ::recv(stream.socket_, into, static_cast<size_t>(size), 0);
    } while (received < 0 && errno == EINTR);
    if (received < 0 && errno == EAGAIN) BIO_set_retry_read(bio);
    return static_cast<int>(received);
  }
  static int write(BIO* bio, const char* from, int size) {
    stream_of(bio).unsent_.append(from, static_cast<size_t>(size));
    return size;
  }
  static long control(BIO* /*bio*/, int command, long /*number*/, void* /*pointer*/) {
    return command == BIO_CTRL_FLUSH ? 1 : 0;
  }

  static BIO_METHOD* method() {
    static BIO_METHOD* const kMethod = [] {
      BIO_METHOD* const made =
          BIO_meth_new(BIO_get_new_index() | BIO_TYPE_SOURCE_SINK, "connection");
      BIO_meth_set_read(made, read);
      BIO_meth_set_write(made, write);
      BIO_meth_set_ctrl(made, control);
      return made;
    }();
    return kMethod;
  }
};

namespace {

constexpr size_t kRecordBytes = 16 * 1024;  // the most that one TLS record has
// Encrypted before it is sent.
constexpr size_t kUnsentMax = 8 * kRecordBytes;

bool is_address(const std::string& host) {
  std::array<unsigned char, sizeof(in6_addr)> bytes{};
  return inet_pton(AF_INET, host.c_str(), bytes.data()) == 1 ||
         inet_pton(AF_INET6, host.c_str(), bytes.data()) == 1;
}

void expect_server(SSL* ssl, std::string server, bool checks_host) {
  // Certificates have neither the dot of an absolute name nor the zone of an address.
  if (server.size() > 1 && server.ends_with('.')) server.pop_back();
  if (const std::string address = server.substr(0, server.find('%')); is_address(address))
    server = address;
  if (server.empty()) return;
  if (!is_address(server)) SSL_set_tlsext_host_name(ssl, server.c_str());
  if (!checks_host) return;
  if (is_address(server)) {
    X509_VERIFY_PARAM_set1_ip_asc(SSL_get0_param(ssl), server.c_str());
  } else {
    SSL_set1_host(ssl, server.c_str());
  }
}

}  // namespace

TlsStream::TlsStream(std::shared_ptr<const TlsContext> context, int socket, Side side,
                     const std::string& server)
    : context_(std::move(context)), socket_(socket), ssl_(SSL_new(context_->get())) {
  CHECK(ssl_ != nullptr);
  BIO* const end = BIO_new(SocketEnd::method());
  BIO_set_data(end, this);
  BIO_set_init(end, 1);
  SSL_set_bio(ssl_, end, end);
  if (side == Side::kServer) {
    SSL_set_accept_state(ssl_);
  } else {
    SSL_set_connect_state(ssl_);
    expect_server(ssl_, server, context_->checks_host());
  }
}

TlsStream::~TlsStream() {
  SSL_free(ssl_);
}

bool TlsStream::is_established() const {
  return SSL_is_init_finished(ssl_) == 1;
}

bool TlsStream::flush() {
  while (sent_ < unsent_.size()) {
    const ssize_t size =
        ::send(socket_, unsent_.data() + sent_, unsent_.size() - sent_, MSG_NOSIGNAL);
    if (size < 0 && errno == EINTR) continue;
    if (size < 0) return false;
    sent_ += static_cast<size_t>(size);
  }
  sent_ = 0;
  // Memory of an idle connection is somebody else's.
  if (unsent_.capacity() > kRecordBytes) {
    std::string().swap(unsent_);
  } else {
    unsent_.clear();
  }
  return true;
}

// What a call of OpenSSL that yielded no bytes means for a caller of receive() or send().
ssize_t TlsStream::result_of(int status) {
  const int system_error = errno;
  switch (SSL_get_error(ssl_, status)) {
    case SSL_ERROR_ZERO_RETURN:
      return 0;
    case SSL_ERROR_WANT_READ:
    case SSL_ERROR_WANT_WRITE:
      errno = EAGAIN;
      return -1;
    case SSL_ERROR_SYSCALL:
      if (ERR_peek_error() == 0) {
        errno = system_error != 0 ? system_error : ECONNRESET;
        return -1;
      }
      break;
    default:
      break;
  }
  const long verified = SSL_get_verify_result(ssl_);
  const int reason = ERR_GET_REASON(ERR_peek_last_error());
  failure_ = openssl_error();
  if (reason == SSL_R_HTTP_REQUEST) {
    failure_ = "it speaks HTTP";
  } else if (reason == SSL_R_WRONG_VERSION_NUMBER && !is_established()) {
    failure_ = "it does not speak TLS";
  } else if (verified != X509_V_OK) {
    failure_ = describe_refusal(verified);
  }
  // OpenSSL says nothing to those who speak in the clear.  Java does, and clients know it.
  const bool speaks_clear = reason == SSL_R_WRONG_VERSION_NUMBER || reason == SSL_R_HTTP_REQUEST;
  if (speaks_clear && SSL_is_server(ssl_) == 1 && !is_established()) {
    constexpr std::string_view kInternalError("\x15\x03\x03\x00\x02\x02\x50", 7);
    unsent_ += kInternalError;
  }
  // The alert that says so to the other side.
  if (!flush()) failure_ += ", and it is gone";
  errno = EPROTO;
  return -1;
}

ssize_t TlsStream::receive(std::span<const iovec> pieces) {
  size_t received = 0;
  has_more_ = false;
  for (const iovec& piece : pieces) {
    size_t filled = 0;
    while (filled < piece.iov_len) {
      ERR_clear_error();
      errno = 0;
      size_t size = 0;
      const int status = SSL_read_ex(ssl_, static_cast<char*>(piece.iov_base) + filled,
                                     piece.iov_len - filled, &size);
      if (status != 1) return received > 0 ? static_cast<ssize_t>(received) : result_of(status);
      filled += size;
      received += size;
    }
  }
  has_more_ = true;
  return static_cast<ssize_t>(received);
}

// Encrypts the next record of the pieces, from behind the first `skip` bytes.
bool TlsStream::encrypt(std::span<const iovec>& pieces, size_t& skip, size_t& taken) {
  std::array<char, kRecordBytes> gathered;
  const char* record = gathered.data();
  size_t filled = 0;
  while (!pieces.empty() && filled < kRecordBytes) {
    const iovec& piece = pieces.front();
    const char* const from = static_cast<const char*>(piece.iov_base) + skip;
    const size_t part = std::min(piece.iov_len - skip, kRecordBytes - filled);
    if (part == kRecordBytes) {
      record = from;
    } else {
      std::memcpy(gathered.data() + filled, from, part);
    }
    filled += part;
    skip += part;
    if (skip < piece.iov_len) break;
    skip = 0;
    pieces = pieces.subspan(1);
  }
  if (filled == 0) return true;
  ERR_clear_error();
  errno = 0;
  size_t written = 0;
  const int status = SSL_write_ex(ssl_, record, filled, &written);
  if (status != 1) {
    result_of(status);
    return false;
  }
  taken += written;
  return true;
}

ssize_t TlsStream::send(std::span<const iovec> pieces) {
  if (!flush()) return -1;
  size_t taken = 0;
  size_t skip = 0;
  if (std::exchange(holds_byte_, false)) {
    taken = skip = 1;
    if (pieces.front().iov_len == 1) {
      skip = 0;
      pieces = pieces.subspan(1);
    }
  }
  while (!pieces.empty()) {
    while (!pieces.empty() && unsent_.size() < kUnsentMax) {
      if (encrypt(pieces, skip, taken)) continue;
      return taken > 0 ? static_cast<ssize_t>(taken) : -1;
    }
    if (flush()) continue;
    if (errno != EAGAIN) return -1;
    holds_byte_ = true;
    if (--taken > 0) return static_cast<ssize_t>(taken);
    errno = EAGAIN;
    return -1;
  }
  return static_cast<ssize_t>(taken);
}

bool TlsStream::shake_hands() {
  ERR_clear_error();
  errno = 0;
  const int status = SSL_do_handshake(ssl_);
  if (status == 1) return flush();
  result_of(status);
  return false;
}

bool TlsStream::has_peer_certificate() const {
  return SSL_get0_peer_certificate(ssl_) != nullptr;
}

std::string TlsStream::peer_name() const {
  const X509* const certificate = SSL_get0_peer_certificate(ssl_);
  return certificate == nullptr ? std::string()
                                : distinguished_name(*X509_get_subject_name(certificate));
}

void TlsStream::finish() {
  if (!is_established() || holds_byte_ || !failure_.empty()) return;
  ERR_clear_error();
  SSL_shutdown(ssl_);
  // Whoever does not take it at once sees the end of the connection.
  if (!flush()) unsent_.clear();
}

}  // namespace tls

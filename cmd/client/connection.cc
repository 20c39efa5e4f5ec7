#include "cmd/client/connection.h"

#include <algorithm>
#include <cerrno>
#include <climits>
#include <cstring>
#include <optional>
#include <string_view>
#include <utility>

#include <fmt/core.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include "cmd/client/errors.h"
#include "cmd/client/session.h"
#include "cmd/client/wait.h"
#include "cmd/platform/os/dial.h"
#include "cmd/platform/os/resolve.h"
#include "cmd/platform/os/socket_io.h"
#include "cmd/platform/security/client_login.h"
#include "cmd/platform/tls/tls_stream.h"
#include "wire/api/api_versions.h"

namespace client {
namespace {

std::span<iovec> without_first_bytes(std::span<iovec> pieces, size_t bytes) {
  for (; !pieces.empty() && pieces.front().iov_len <= bytes; pieces = pieces.subspan(1))
    bytes -= pieces.front().iov_len;
  if (pieces.empty()) return pieces;
  pieces.front() = {static_cast<uint8_t*>(pieces.front().iov_base) + bytes,
                    pieces.front().iov_len - bytes};
  return pieces;
}

constexpr int32_t kAnswerBytesMax = 256 * 1024 * 1024;
// What a request gets beyond the time for which the broker may hold it.
constexpr wire::DurationMs kHeldMarginMs = 5'000;

wire::Error failure(std::string detail) {
  return {wire::ErrorCode::kNetworkException, std::move(detail)};
}

wire::Error tls_failure(const std::string& peer, const std::string& reason) {
  return {kSslAuthenticationFailed, fmt::format("no TLS with {}: {}", peer, reason)};
}

// Whether the call that has failed was only cut short by the end of its slice, or by a signal.
bool is_end_of_slice() {
  return errno == EAGAIN || errno == EINTR;
}

// Waits a slice for a connect that is under way.  Returns its errno, EINPROGRESS if it goes on.
int outcome_of_connect(Caller& caller, int socket) {
  const WaitSlice slice(caller);
  pollfd writable{.fd = socket, .events = POLLOUT, .revents = 0};
  if (::poll(&writable, 1, kWaitSliceMs) <= 0) return EINPROGRESS;
  return os::dial_error(socket);
}

}  // namespace

// A time in which nothing moves on a socket.
class BrokerConnection::SocketWait {
 public:
  // `step`: of the connection's setup.
  SocketWait(Caller& caller, const std::string& peer, std::string_view step,
             wire::DurationMs timeout_ms)
      : caller_(caller), peer_(peer), what_(step), wait_(caller, timeout_ms) {}
  SocketWait(const BrokerConnection& connection, wire::ApiKey key, wire::DurationMs held_ms)
      : caller_(connection.caller_),
        peer_(connection.peer_),
        what_(wire::api_name(key)),
        is_held_(held_ms > 0 && key != wire::ApiKey::kProduce),
        is_rebalance_(key == wire::ApiKey::kJoinGroup || key == wire::ApiKey::kSyncGroup),
        throttled_ms_(
            std::max<wire::DurationMs>(connection.throttled_until_ms_ - caller_.awake_ms(), 0)),
        wait_(caller_,
              throttled_ms_ +
                  std::max(connection.timeout_ms_, held_ms > 0 ? held_ms + kHeldMarginMs : 0),
              key == wire::ApiKey::kApiVersions ? 3'000
              : is_rebalance_                   ? 10'000
                                                : 4'000 + (is_held_ ? held_ms : 0)) {}

  // After a slice.  NETWORK_EXCEPTION if the wait is over.
  wire::Status go_on() {
    const std::string silence = fmt::format("{} has not responded to {} for {} s", peer_, what_,
                                            (wait_.waited_ms() + 500) / 1000);
    const Cancellation cancellation = caller_.cancellation();
    if (cancellation == Cancellation::kImmediate) return failure("cancelled: " + silence);
    if (cancellation == Cancellation::kGraceful && wait_.waited_ms() >= caller_.grace_ms()) {
      if (!is_held_) caller_.shorten_grace();
      return failure("interrupted: " + silence);
    }
    if (wait_.is_over()) return failure(silence);
    if (const wire::DurationMs left_ms = throttled_ms_ - wait_.waited_ms(); left_ms > 0) {
      wait_.tell(fmt::format("{} throttles this client for another {} s, because of a quota", peer_,
                             (left_ms + 999) / 1000));
    } else {
      wait_.tell(is_rebalance_ ? "waiting for the other members of the group to join, at " + peer_
                               : silence + "; still waiting");
    }
    return {};
  }

 private:
  Caller& caller_;
  const std::string& peer_;
  const std::string_view what_;
  const bool is_held_ = false;
  const bool is_rebalance_ = false;
  const wire::DurationMs throttled_ms_ = 0;
  Wait wait_;
};

// An error has only the system's reason.
wire::Result<int> BrokerConnection::connect_socket(const os::Endpoint& endpoint,
                                                   const ConnectOptions& options, Caller& caller,
                                                   wire::DurationMs timeout_ms) {
  const std::string peer = BrokerAddress{endpoint.host(), endpoint.port()}.text();
  SocketWait wait(caller, peer, "a TCP connect", timeout_ms);
  auto [socket, reason] =
      os::dial(endpoint, {.block_ms = kWaitSliceMs,
                          .no_delay = true,
                          .keep_alive = true,
                          .send_buffer_bytes = options.send_buffer_bytes,
                          .receive_buffer_bytes = options.receive_buffer_bytes});
  if (socket < 0) return failure(std::strerror(reason));
  while (reason == EINPROGRESS || reason == EINTR) {
    reason = outcome_of_connect(caller, socket);
    if (reason == EINPROGRESS && !wait.go_on().ok()) reason = ETIMEDOUT;
  }
  if (reason == 0) return socket;
  ::close(socket);
  return failure(std::strerror(reason));
}

wire::Result<std::unique_ptr<BrokerConnection>> BrokerConnection::open(
    const BrokerAddress& address, const ConnectOptions& options, Caller& caller,
    wire::DurationMs setup_ms) {
  const auto dial_once = [&] {
    return dial(address, options, caller, std::min(setup_ms, options.request_timeout_ms));
  };
  const bool logs_in = options.security != nullptr && options.security->login != nullptr;
  auto connection =
      logs_in ? ClientSession::open(dial_once, address.host, *options.security) : dial_once();
  if (connection.ok()) (*connection)->timeout_ms_ = options.request_timeout_ms;
  return connection;
}

wire::Result<std::unique_ptr<BrokerConnection>> BrokerConnection::dial(
    const BrokerAddress& address, const ConnectOptions& options, Caller& caller,
    wire::DurationMs timeout_ms) {
  const os::Resolution found = os::resolve(address.host, std::to_string(address.port));
  if (found.error != 0)
    return failure(fmt::format("{}: {}", address.text(), os::resolve_error_text(found.error)));
  const wire::DurationMs connect_ms = std::min(timeout_ms, options.connect_timeout_ms);
  const auto* const security = options.security.get();
  // What an address did after it had accepted says more than that another refused.
  std::optional<wire::Error> not_ready;
  std::string reason;
  for (const os::Endpoint& endpoint : found.endpoints) {
    const auto socket = connect_socket(endpoint, options, caller, connect_ms);
    if (!socket.ok()) {
      reason = socket.error().detail;
      continue;
    }
    // A proxy accepts connections while its broker is down.  The next address must not wait for it.
    const bool is_last = &endpoint == &found.endpoints.back();
    std::unique_ptr<BrokerConnection> connection(new BrokerConnection(
        caller, *socket, address.text(), options.client_id, is_last ? timeout_ms : connect_ms));
    wire::Status ready;
    if (security != nullptr && security->tls != nullptr)
      ready = connection->start_tls(address.host, *security);
    if (ready.ok()) ready = connection->learn_versions();
    connection->timeout_ms_ = timeout_ms;
    if (ready.ok()) return connection;
    if (!not_ready) not_ready = ready.error();
    if (caller.has_cancelled()) break;
  }
  if (not_ready) return *std::move(not_ready);
  return failure(
      fmt::format("no broker at {} ({}): start one with `odradek dev`, or name another with -b",
                  address.text(), reason));
}

BrokerConnection::BrokerConnection(Caller& caller, int socket, std::string peer,
                                   std::string client_id, wire::DurationMs timeout_ms)
    : caller_(caller),
      socket_(socket),
      peer_(std::move(peer)),
      client_id_(std::move(client_id)),
      timeout_ms_(timeout_ms) {}

BrokerConnection::~BrokerConnection() {
  tls_.reset();
  ::close(socket_);
}

wire::Status BrokerConnection::start_tls(const std::string& host,
                                         const security::ClientSecurity& security) {
  tls_ =
      std::make_unique<tls::TlsStream>(security.tls, socket_, tls::TlsStream::Side::kClient, host);
  SocketWait wait(caller_, peer_, "the TLS handshake", timeout_ms_);
  for (;;) {
    if (const WaitSlice slice(caller_); tls_->shake_hands()) return {};
    if (!is_end_of_slice()) break;
    if (auto waited = wait.go_on(); !waited.ok()) return waited;
  }
  if (errno == EPROTO) return tls_failure(peer_, reason());
  return failure(
      fmt::format("{} closes the connection at TLS's first word: it may speak in the clear "
                  "(security.protocol=PLAINTEXT or SASL_PLAINTEXT)",
                  peer_));
}

wire::Status BrokerConnection::renew_session(wire::ApiKey key) {
  if (session_ == nullptr || key == wire::ApiKey::kSaslHandshake ||
      key == wire::ApiKey::kSaslAuthenticate) {
    return {};
  }
  auto renewed = session_->renew_if_due();
  has_failed_ = has_failed_ || !renewed.ok();
  return renewed;
}

ssize_t BrokerConnection::write_some(std::span<const iovec> pieces) {
  const WaitSlice slice(caller_);
  pieces = pieces.first(std::min<size_t>(pieces.size(), IOV_MAX));
  return tls_ != nullptr ? tls_->send(pieces)
                         : os::send_pieces(socket_, pieces, os::Follows::kNothing);
}

ssize_t BrokerConnection::read_some(uint8_t* into, size_t size) {
  const WaitSlice slice(caller_);
  if (tls_ == nullptr) return ::recv(socket_, into, size, 0);
  const iovec piece{into, size};
  return tls_->receive({&piece, 1});
}

wire::Error BrokerConnection::closed() const {
  // The first request behind ApiVersions, which everybody may send.
  const bool wants_login = next_correlation_id_ == 3;
  return failure(
      fmt::format("{} closed the connection; its log says why{}", peer_,
                  wants_login ? ". Does it want a login (sasl.username, sasl.password)?" : ""));
}

std::string BrokerConnection::reason() const {
  return tls_ != nullptr && errno == EPROTO ? tls_->failure() : std::strerror(errno);
}

wire::Status BrokerConnection::learn_versions() {
  wire::Writer writer = begin(wire::ApiKey::kApiVersions, 0);
  wire::ApiVersionsRequest().encode(writer, 0);
  auto answer = exchange(writer, wire::ApiKey::kApiVersions, 0, 0);
  if (!answer.ok()) return answer.error();
  wire::ApiVersionsResponse response;
  response.decode(*answer, 0);
  if (!answer->ok()) return broken(wire::ApiKey::kApiVersions);
  for (const auto& api : response.api_keys) {
    served_[static_cast<wire::ApiKey>(api.api_key)] = {api.min_version, api.max_version};
  }
  return {};
}

bool BrokerConnection::serves(wire::ApiKey key, int16_t min) const {
  const auto served = served_.find(key);
  const wire::ApiInfo* known = wire::api_info(key);
  return served != served_.end() && known != nullptr &&
         std::min(served->second.max, known->max_version) >=
             std::max({min, served->second.min, known->min_version});
}

wire::Result<int16_t> BrokerConnection::negotiate(wire::ApiKey key, int16_t min,
                                                  int16_t max) const {
  const auto served = served_.find(key);
  if (served == served_.end()) {
    return wire::Error{wire::ErrorCode::kUnsupportedVersion,
                       fmt::format("{} does not serve {}", peer_, wire::api_name(key))};
  }
  if ((key == wire::ApiKey::kProduce && served->second.max < 3) ||
      (key == wire::ApiKey::kFetch && served->second.max < 4) ||
      (key == wire::ApiKey::kListOffsets && served->second.max < 1)) {
    return wire::Error{
        wire::ErrorCode::kUnsupportedVersion,
        fmt::format("{} serves {} only as Kafka before 0.11 did, which this command cannot use",
                    peer_, wire::api_name(key))};
  }
  const int16_t version = std::min(max, served->second.max);
  if (version < std::max(min, served->second.min)) {
    return wire::Error{wire::ErrorCode::kUnsupportedVersion,
                       fmt::format("{} serves {} in versions {} to {} only", peer_,
                                   wire::api_name(key), served->second.min, served->second.max)};
  }
  return version;
}

wire::Writer BrokerConnection::begin(wire::ApiKey key, int16_t version) {
  return wire::begin_request_frame(key, version, next_correlation_id_, client_id_);
}

// Not as a lost connection, which another attempt may mend.
wire::Error BrokerConnection::broken(wire::ApiKey key) const {
  return {wire::ErrorCode::kCorruptMessage,
          fmt::format("{} sent an answer to {} that does not parse", peer_, wire::api_name(key))};
}

void BrokerConnection::on_throttle(wire::DurationMs throttle_ms) {
  if (throttle_ms > 0) throttled_until_ms_ = caller_.awake_ms() + throttle_ms;
}

bool BrokerConnection::is_lost() const {
  return has_failed_ || os::has_peer_closed(socket_);
}

wire::Status BrokerConnection::send_all(const std::vector<wire::Bytes>& chunks, wire::ApiKey key) {
  // In one call: each one wakes the broker.
  std::vector<iovec> pieces;
  for (const wire::Bytes& chunk : chunks) {
    if (!chunk.empty()) pieces.push_back({const_cast<uint8_t*>(chunk.data()), chunk.size()});
  }
  for (std::span<iovec> unsent = pieces; !unsent.empty();) {
    SocketWait wait(*this, key, 0);
    ssize_t written = 0;
    while ((written = write_some(unsent)) <= 0) {
      auto waited = written < 0 && is_end_of_slice()
                        ? wait.go_on()
                        : wire::Status(failure(fmt::format("{} is gone: {}", peer_, reason())));
      if (waited.ok()) continue;
      has_failed_ = true;
      return waited;
    }
    unsent = without_first_bytes(unsent, static_cast<size_t>(written));
  }
  return {};
}

wire::Status BrokerConnection::receive_all(uint8_t* into, size_t size, wire::ApiKey key,
                                           wire::DurationMs held_ms) {
  for (size_t received = 0; received < size;) {
    SocketWait wait(*this, key, held_ms);
    ssize_t part = 0;
    while ((part = read_some(into + received, size - received)) < 0 && is_end_of_slice()) {
      if (auto waited = wait.go_on(); !waited.ok()) {
        has_failed_ = true;
        return waited;
      }
    }
    has_failed_ = part <= 0;
    if (part == 0) return closed();
    // In TLS 1.3 a broker refuses a client's certificate after the client's handshake has ended.
    if (part < 0 && errno == EPROTO && tls_ != nullptr && served_.empty())
      return tls_failure(peer_, reason());
    if (part < 0) return failure(fmt::format("{} gave no answer: {}", peer_, reason()));
    received += static_cast<size_t>(part);
  }
  return {};
}

wire::Result<wire::Reader> BrokerConnection::exchange(wire::Writer& frame, wire::ApiKey key,
                                                      int16_t version, wire::DurationMs held_ms) {
  const int32_t correlation_id = next_correlation_id_++;
  if (auto sent = send_all(wire::finish_frame(frame), key); !sent.ok()) return sent.error();
  uint8_t prefix[4];
  if (auto received = receive_all(prefix, sizeof(prefix), key, held_ms); !received.ok())
    return received.error();
  // An alert of TLS in place of a length.
  if (tls_ == nullptr && prefix[0] == 0x15 && prefix[1] == 0x03) {
    return failure(fmt::format("{} speaks TLS: set security.protocol to SSL or SASL_SSL", peer_));
  }
  if (std::ranges::equal(prefix, std::string_view("HTTP"))) {
    return wire::Error{
        wire::ErrorCode::kCorruptMessage,
        fmt::format("{} speaks HTTP: give the port of a Kafka listener, by default 9092", peer_)};
  }
  wire::Reader prefix_reader(wire::Bytes::unowned(prefix));
  int32_t size = 0;
  prefix_reader.read(size);
  if (size < 4 || size > kAnswerBytesMax) return broken(key);
  if (key == wire::ApiKey::kFetch && !caller_.admits_fetched(static_cast<size_t>(size))) {
    has_failed_ = true;
    return wire::Error{wire::ErrorCode::kThrottlingQuotaExceeded,
                       "there is no memory for more records"};
  }
  std::string body(static_cast<size_t>(size), '\0');
  if (auto received = receive_all(reinterpret_cast<uint8_t*>(body.data()), body.size(), key, 0);
      !received.ok()) {
    return received.error();
  }
  wire::Reader reader(wire::Bytes::adopt(std::move(body)));
  wire::ResponseHeader header;
  if (!wire::read_response_header(reader, key, version, header) ||
      header.correlation_id != correlation_id)
    return broken(key);
  return reader;
}

}  // namespace client

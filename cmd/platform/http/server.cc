#include "cmd/platform/http/server.h"

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstdint>
#include <iterator>
#include <limits>
#include <map>
#include <optional>
#include <stdexcept>
#include <thread>
#include <utility>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/beast/core/buffers_range.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/string_body.hpp>
#include <boost/beast/http/write.hpp>
#include <sys/socket.h>
#include <unistd.h>

#include "cmd/platform/http/growing_body.h"
#include "cmd/platform/http/memory_share.h"
#include "cmd/platform/http/server_rules.h"
#include "cmd/platform/os/ip_address.h"
#include "cmd/platform/os/listen.h"
#include "cmd/platform/os/socket_io.h"
#include "cmd/platform/os/worker_thread.h"
#include "cmd/platform/tls/tls_stream.h"
#include "wire/base/log.h"
#include "wire/base/text.h"

// Asio returns the same error that it writes to its last argument.
// NOLINTBEGIN(bugprone-unused-return-value)
namespace http {
namespace {

namespace asio = boost::asio;
namespace beast = boost::beast;
using beast::http::field;
using beast::http::status;
using beast::http::verb;
using SteadyTime = std::chrono::steady_clock::time_point;
using RequestParser = beast::http::request_parser<GrowingBody>;
using ResponseMessage = beast::http::response<beast::http::string_body>;
using Serializer = beast::http::response_serializer<beast::http::string_body>;
using Socket = asio::ip::tcp::socket;

// Asio's templates are instantiated once for each type of handler.
using Completion = std::function<void(beast::error_code, size_t)>;

constexpr std::chrono::seconds kDescriptorsWait(1);
// A new connection counts as idle if its first request has not begun after this time.
constexpr std::chrono::seconds kFirstRequestWait(1);
constexpr size_t kReadBytesMax = size_t{64} << 10;
constexpr std::string_view kContinue = "HTTP/1.1 100 Continue\r\n\r\n";

std::string text_of(beast::string_view text) {
  return {text.data(), text.size()};
}

// The status for a request that Beast has rejected.  `unparsed` begins where the parser stopped.
status refusal_of(beast::error_code error, const RequestParser& parser, std::string_view unparsed) {
  using Code = beast::http::error;
  if (error == Code::header_limit) {
    const bool in_request_line =
        parser.get().target().empty() && unparsed.find('\n') > Server::kTargetBytesMax;
    return in_request_line ? status::uri_too_long : status::request_header_fields_too_large;
  }
  // Beast has one error for another version and for no version.
  const std::string_view line = unparsed.substr(0, unparsed.find('\r'));
  if (error == Code::bad_version && line.find(" HTTP/") != std::string_view::npos &&
      line.find(" HTTP/1.1") == std::string_view::npos) {
    return status::http_version_not_supported;
  }
  return status::bad_request;
}

// The status for a valid request that this server does not serve.
std::optional<status> refusal_of(const RequestParser& parser, const ServerOptions& options) {
  const auto& request = parser.get();
  if (request.target().size() > Server::kTargetBytesMax) return status::uri_too_long;
  const auto fields = static_cast<size_t>(std::distance(request.begin(), request.end()));
  if (fields > Server::kFieldsMax) return status::request_header_fields_too_large;
  if (!request.target().starts_with('/')) return status::bad_request;
  const verb method = request.method();
  const bool reads = method == verb::get || method == verb::head;
  const bool writes = method == verb::post || method == verb::put || method == verb::delete_;
  const bool is_further = method == verb::patch || method == verb::options;
  // No path takes this method.  A 405 would have to list the methods of the path.
  if (!reads && !writes && !(is_further && options.has_all_methods)) return status::not_implemented;
  // A proxy may take another part for the body, and pass the rest as a request that it has not seen.
  if (request.count(field::transfer_encoding) > 0 &&
      (!beast::iequals(request[field::transfer_encoding], "chunked") || request.version() < 11 ||
       request.count(field::transfer_encoding) + request.count(field::content_length) > 1))
    return status::bad_request;
  // With two, a proxy and the check of the name may each look at another one.
  for (const field name : {field::host, field::origin, field::content_type, field::authorization}) {
    if (request.count(name) > 1) return status::bad_request;
  }
  return std::nullopt;
}

ServerRequest request_of(const RequestParser& parser, const ServerOptions& options) {
  const auto& header = parser.get();
  ServerRequest request;
  request.response_bytes_max = options.response_bytes_max;
  if (header.method() != verb::head) request.method = text_of(header.method_string());
  request.set_target(text_of(header.target()));
  request.host = text_of(header[field::host]);
  request.origin = text_of(header[field::origin]);
  request.fetch_site = text_of(header["Sec-Fetch-Site"]);
  request.content_type = text_of(header[field::content_type]);
  request.accept = text_of(header[field::accept]);
  request.authorization = text_of(header[field::authorization]);
  request.user_agent = text_of(header[field::user_agent]);
  return request;
}

ResponseMessage message_of(ServerResponse response, bool keeps_alive) {
  ResponseMessage message;
  message.result(static_cast<unsigned>(response.status));
  message.set(field::content_type, {response.content_type.data(), response.content_type.size()});
  message.body() =
      response.body.size() == 1 ? std::move(response.body.front()) : wire::join(response.body, "");
  if (message.result() != status::no_content) message.content_length(message.body().size());
  for (const auto& [name, value] : response.headers) message.set(name, value);
  for (const auto& [name, value] : kBrowserRules) message.set(name, value);
  if (message.result() == status::unauthorized)
    message.set(field::www_authenticate, "Basic realm=\"odradek\", charset=\"UTF-8\"");
  message.keep_alive(keeps_alive);
  return message;
}

}  // namespace

// Everything but start(), stop() and respond() runs on the server's thread.
class Server::Loop : public std::enable_shared_from_this<Loop> {
 public:
  Loop(const ServerOptions& options, Handler handler)
      : options_(options), handler_(std::move(handler)) {}

  // Throws if Asio gets no file descriptor, or there is no thread.
  void start(int& socket) {
    // The family may be wrong: Asio uses it only for calls that are not made here.
    listener_.assign(asio::ip::tcp::v6(), socket);
    socket = -1;
    wait_for_clients();
    thread_ = std::thread([this] {
      os::name_this_thread("http");
      context_.run();
    });
  }
  void stop();
  void respond(uint64_t connection, std::optional<ServerResponse> response);

 private:
  friend class Connection;

  void wait_for_clients();
  void accept();
  void serve(int descriptor);
  bool close_longest_idle();

  const ServerOptions options_;
  const Handler handler_;
  asio::io_context context_{1};
  asio::ip::tcp::acceptor listener_{context_};
  asio::steady_timer pause_{context_};
  // A Reply has only the id: no other thread may own a socket of context_.
  std::map<uint64_t, std::shared_ptr<Connection>> connections_;
  uint64_t last_id_ = 0;
  ClientWarnings warnings_;
  std::thread thread_;
};

class Server::Connection : public std::enable_shared_from_this<Connection> {
 public:
  Connection(Loop& loop, uint64_t id, Socket socket, std::shared_ptr<const tls::TlsContext> keys)
      : loop_(loop), id_(id), socket_(std::move(socket)), timer_(loop.context_) {
    // One read takes all of a small request: a close with unread bytes resets the connection.
    received_.reserve(kHeaderBytesMax);
    if (keys != nullptr)
      tls_.emplace(std::move(keys), socket_.native_handle(), tls::TlsStream::Side::kServer);
  }

  void read() {
    parser_.emplace();
    parser_->header_limit(kHeaderBytesMax);
    parser_->body_limit(std::numeric_limits<uint64_t>::max());  // on_parsed() has the limit
    // Once for the whole request: a byte now and then does not keep the connection.
    arm_timeout();
    parsed_bytes_ = 0;
    parse();
  }

  void write(ServerResponse response) {
    serializer_.reset();
    std::shared_ptr<Receipt> receipt = std::move(response.receipt);
    message_ = message_of(std::move(response), keeps_alive_);
    if (parser_->get().method() == verb::head) {
      message_.body().clear();
    } else if (receipt == nullptr && !claim_for_response()) {
      message_ = message_of(lack_of_memory("responses that clients have not read"), keeps_alive_);
    } else if (receipt != nullptr && !os::has_peer_closed(socket_.native_handle())) {
      receipt_ = std::move(receipt);
    }
    serializer_.emplace(message_);
    write_more();
  }

  void close() {
    if (tls_ && socket_.is_open()) tls_->finish();
    beast::error_code ignored;
    socket_.close(ignored);
    deadline_.reset();
    timer_.cancel();
    receipt_.reset();
    claim_.reset();
    loop_.connections_.erase(id_);
  }

  // In the future while a request is in progress.
  SteadyTime idle_since() const { return idle_since_; }
  bool has_unread_bytes() const {
    beast::error_code ignored;
    return socket_.available(ignored) > 0;
  }

 private:
  Completion then(void (Connection::*step)(beast::error_code)) {
    return [self = shared_from_this(), step](beast::error_code error, size_t) {
      if (self->socket_.is_open()) (self.get()->*step)(error);
    };
  }

  // A deadline only moves on, so a timer that runs is left alone.  That saves two system calls a request.
  void arm_timeout() {
    deadline_ =
        std::chrono::steady_clock::now() + std::chrono::milliseconds(loop_.options_.timeout_ms);
    if (!is_timer_running_) start_timer(*deadline_);
  }

  void start_timer(SteadyTime deadline) {
    is_timer_running_ = true;
    timer_.expires_at(deadline);
    timer_.async_wait([self = shared_from_this()](beast::error_code error) {
      self->is_timer_running_ = false;
      if (error || !self->deadline_) return;
      if (*self->deadline_ <= std::chrono::steady_clock::now()) return self->time_out();
      self->start_timer(*self->deadline_);
    });
  }

  void time_out() {
    if (std::exchange(after_claim_, nullptr) != nullptr) {
      claim_.reset();
      keeps_alive_ = false;
      return write(lack_of_memory("other large requests"));
    }
    const bool awaits_body = !serializer_ && parser_->is_header_done() && !parser_->is_done();
    if (awaits_body) loop_.warnings_.note_slow_body(request_, loop_.options_.timeout_ms);
    close();
  }

  // Not Beast's own loop: its limit does not count the lines that an earlier read has brought.
  void parse() {
    using Code = beast::http::error;
    beast::error_code error;
    if (received_.size() > 0) {
      idle_since_ = SteadyTime::max();
      const size_t used = parser_->put(received_.cdata(), error);
      received_.consume(used);
      parsed_bytes_ += used;
    }
    if (error && error != Code::need_more) return on_parsed(error);
    const bool is_whole = parser_->is_header_done();
    if (parsed_bytes_ + (is_whole ? 0 : received_.size()) > kHeaderBytesMax)
      return on_parsed(Code::header_limit);
    if (is_whole) return on_parsed({});
    read_more(&Connection::parse);
  }

  // TlsStream uses the socket itself.  It may have bytes of which the socket says nothing, so it is asked first.
  void decrypt_more(void (Connection::*step)()) {
    const auto space = received_.prepare(kHeaderBytesMax);
    const iovec piece{space.data(), space.size()};
    const ssize_t size = tls_->receive({&piece, 1});
    if (size == 0 || (size < 0 && errno != EAGAIN)) return close();
    const auto go_on = [self = shared_from_this(), step, size](beast::error_code error = {}) {
      if (!self->socket_.is_open()) return;
      if (error) return self->close();
      size > 0 ? (self.get()->*step)() : self->decrypt_more(step);
    };
    if (size < 0) return socket_.async_wait(Socket::wait_read, go_on);
    received_.commit(static_cast<size_t>(size));
    asio::post(loop_.context_, go_on);
  }

  void encrypt_more() {
    beast::error_code error;
    std::vector<iovec> pieces;
    serializer_->next(error, [&pieces](beast::error_code& /*error*/, const auto& buffers) {
      for (const asio::const_buffer buffer : beast::buffers_range_ref(buffers)) {
        if (buffer.size() > 0) pieces.push_back({const_cast<void*>(buffer.data()), buffer.size()});
      }
    });
    const ssize_t size = tls_->send(pieces);
    if (error || (size < 0 && errno != EAGAIN)) return close();
    if (size >= 0) serializer_->consume(static_cast<size_t>(size));
    socket_.async_wait(Socket::wait_write, [written = then(&Connection::on_written)](
                                               beast::error_code failure) { written(failure, 0); });
  }

  // Only a connection that is in the middle of a large body gets a large buffer.
  size_t bytes_to_read() const {
    const uint64_t left =
        parser_->is_header_done() ? parser_->content_length_remaining().value_or(0) : 0;
    return std::clamp<uint64_t>(left, kHeaderBytesMax, kReadBytesMax);
  }

  void read_more(void (Connection::*step)()) {
    if (tls_) return decrypt_more(step);
    socket_.async_read_some(
        received_.prepare(bytes_to_read()),
        Completion([self = shared_from_this(), step](beast::error_code failure, size_t size) {
          if (!self->socket_.is_open()) return;
          if (failure) return self->close();
          self->received_.commit(size);
          (self.get()->*step)();
        }));
  }

  void on_parsed(beast::error_code error) {
    if (error) {
      const std::string_view unparsed(static_cast<const char*>(received_.cdata().data()),
                                      received_.size());
      if (parsed_bytes_ == 0)
        loop_.warnings_.note_no_http(unparsed, peer_ip_,
                                     os::local_address(socket_.native_handle()).port);
      return refuse(refusal_of(error, *parser_, unparsed));
    }
    if (const auto refusal = refusal_of(*parser_, loop_.options_)) return refuse(*refusal);
    keeps_alive_ = loop_.options_.keeps_alive && parser_->keep_alive();
    if (parser_->content_length().value_or(0) > loop_.options_.body_bytes_max)
      return refuse(status::payload_too_large);
    parser_->body_limit(loop_.options_.body_bytes_max);  // for chunks
    // Before the body: Beast adds the trailer of chunks to the header, and that must have no effect.
    request_ = request_of(*parser_, loop_.options_);
    request_.peer_ip = peer_ip_;
    request_.local_ip = local_ip_;
    request_.has_tls = tls_.has_value();
    const size_t size = parser_->content_length().value_or(0);
    needs_claim(size) ? claim_for_body(size, &Connection::begin_body) : begin_body();
  }

  bool needs_claim(size_t body_bytes) const {
    return !claim_ && body_bytes > kUnclaimedBodyBytesMax && loop_.options_.request_memory;
  }

  // Nothing is read meanwhile, so the body waits in the client's socket.
  void claim_for_body(size_t body_bytes, void (Connection::*step)()) {
    const Completion granted = then(&Connection::on_claim_granted);
    claim_.emplace(loop_.options_.request_memory, loop_.options_.memory_for_body(body_bytes, {}),
                   [&context = loop_.context_, granted] {
                     asio::post(context, [granted] { granted({}, 0); });
                   });
    if (claim_->was_granted_at_once()) return (this->*step)();
    after_claim_ = step;
    arm_timeout();
  }

  void on_claim_granted(beast::error_code /*error*/) {
    if (after_claim_ == nullptr) return;
    arm_timeout();
    (this->*std::exchange(after_claim_, nullptr))();
  }

  // Only a GET can be refused after its work.  The claim of another request covers its response.
  bool claim_for_response() {
    if (claim_ || parser_->get().method() != verb::get || !loop_.options_.response_memory ||
        message_.body().size() <= kUnclaimedResponseBytesMax)
      return true;
    claim_.emplace(loop_.options_.response_memory, message_.body().size(), [] {});
    if (!claim_->was_granted_at_once()) claim_.reset();
    return claim_.has_value();
  }

  void begin_body() {
    if (!parser_->is_done() && beast::iequals(parser_->get()[field::expect], "100-continue")) {
      // If it does not fit in the socket, the client sends its body after a while all the same.
      const iovec piece{const_cast<char*>(kContinue.data()), kContinue.size()};
      if (!tls_) {
        ::send(socket_.native_handle(), kContinue.data(), kContinue.size(), MSG_NOSIGNAL);
      } else if (tls_->send({&piece, 1}) != std::ssize(kContinue)) {
        return close();  // nothing else can follow a part of it
      }
    }
    read_body();
  }

  void read_body() {
    using Code = beast::http::error;
    // Boost 1.74 asserts that it has this much of an empty body.
    constexpr std::string_view kNoChunks = "0\r\n\r\n";
    if (parser_->chunked() && parser_->get().body().empty() && received_.size() < kNoChunks.size())
      return read_more(&Connection::read_body);
    beast::error_code error;
    while (!error && !parser_->is_done() && received_.size() > 0)
      received_.consume(parser_->put(received_.cdata(), error));
    if (error && error != Code::need_more)
      return refuse(error == Code::body_limit ? status::payload_too_large : status::bad_request);
    if (parser_->is_done()) return call_handler();
    // The rest is the header of a chunk, or the trailer.  Only newer releases of Beast limit those themselves.
    if (received_.size() > kHeaderBytesMax) return refuse(status::bad_request);
    // Chunks do not announce their sum.
    if (needs_claim(parser_->get().body().size()))
      return claim_for_body(loop_.options_.body_bytes_max, &Connection::read_body);
    read_more(&Connection::read_body);
  }

  void call_handler() {
    request_.body = std::move(parser_->get().body());
    if (claim_) claim_->resize(loop_.options_.memory_for_body(request_.body.size(), request_.body));
    // The connection keeps its place until the handler responds, which bounds the handler's queue.
    deadline_.reset();
    loop_.handler_(std::move(request_),
                   wire::Reply<ServerResponse>([weak = loop_.weak_from_this(),
                                                id = id_](std::optional<ServerResponse> response) {
                     if (const auto loop = weak.lock()) loop->respond(id, std::move(response));
                   }));
  }

  // A close with unread bytes would reset the connection before the client reads its 413.  The client
  // or the timeout ends this.
  void skip_body() {
    idle_since_ = std::chrono::steady_clock::now();
    received_.clear();
    read_more(&Connection::skip_body);
  }

  void refuse(status code) {
    keeps_alive_ = false;
    if (code == status::payload_too_large && loop_.options_.too_large)
      return write(*loop_.options_.too_large);
    write(plain_response(static_cast<int>(code), text_of(beast::http::obsolete_reason(code))));
  }

  void write_more() {
    arm_timeout();
    if (tls_) return encrypt_more();
    beast::http::async_write_some(socket_, *serializer_, then(&Connection::on_written));
  }

  void on_written(beast::error_code error) {
    if (error) return close();
    if (!serializer_->is_done()) return write_more();
    if (receipt_ != nullptr) std::exchange(receipt_, nullptr)->confirm();
    claim_.reset();
    std::string().swap(parser_->get().body());  // A refused request has left a part of it.
    if (parser_->is_header_done() && !parser_->is_done()) {
      socket_.shutdown(Socket::shutdown_send, error);
      return skip_body();
    }
    if (!keeps_alive_) return close();
    serializer_.reset();
    std::string().swap(message_.body());  // a page of metrics may have megabytes
    if (received_.capacity() > 2 * kHeaderBytesMax) received_.shrink_to_fit();
    idle_since_ = std::chrono::steady_clock::now();
    read();
  }

  Loop& loop_;
  const uint64_t id_;
  Socket socket_;
  const std::string peer_ip_ = os::peer_address(socket_.native_handle()).ip.text();
  const std::string local_ip_ = os::local_address(socket_.native_handle()).ip.text();
  std::optional<tls::TlsStream> tls_;
  asio::steady_timer timer_;
  bool is_timer_running_ = false;
  std::optional<SteadyTime> deadline_;
  beast::flat_buffer received_{kHeaderBytesMax + kReadBytesMax};
  std::optional<RequestParser> parser_;
  size_t parsed_bytes_ = 0;  // of this request
  ServerRequest request_;
  SteadyTime idle_since_ = std::chrono::steady_clock::now() + kFirstRequestWait;
  bool keeps_alive_ = false;
  ResponseMessage message_;
  std::optional<Serializer> serializer_;
  std::shared_ptr<Receipt> receipt_;             // of that message
  std::optional<MemoryShare::Claim> claim_;      // of the request in progress
  void (Connection::*after_claim_)() = nullptr;  // It is set while that claim waits.
};

void Server::Loop::stop() {
  context_.stop();
  thread_.join();
  // Here, because a Reply on another thread may keep this object a little longer.
  beast::error_code ignored;
  listener_.close(ignored);
  for (const auto& [id, connection] : std::exchange(connections_, {})) connection->close();
}

void Server::Loop::respond(uint64_t connection, std::optional<ServerResponse> response) {
  asio::post(context_, [this, connection, response = std::move(response)]() mutable {
    const auto found = connections_.find(connection);
    if (found == connections_.end()) return;
    const std::shared_ptr<Connection> kept = found->second;
    response ? kept->write(*std::move(response)) : kept->close();
  });
}

void Server::Loop::wait_for_clients() {
  listener_.async_wait(asio::socket_base::wait_read, [this](beast::error_code error) {
    if (error != asio::error::operation_aborted) accept();
  });
}

// Not Asio's accept: child processes would inherit its sockets.
void Server::Loop::accept() {
  const int descriptor = os::accept_client(listener_.native_handle());
  if (descriptor >= 0) {
    serve(descriptor);
  } else if (errno == EMFILE || errno == ENFILE) {
    wire::log::warn(
        "clients of listener HTTP have to wait: this process has no file descriptor left (raise "
        "`ulimit -n`)");
    pause_.expires_after(kDescriptorsWait);
    pause_.async_wait([this](beast::error_code) { wait_for_clients(); });
    return;
  }
  wait_for_clients();
}

// Clients expect that of a connection that they keep, and open another one (RFC 9112, 9.5).
bool Server::Loop::close_longest_idle() {
  std::shared_ptr<Connection> longest;
  SteadyTime since = std::chrono::steady_clock::now();
  for (const auto& [id, connection] : connections_) {
    if (connection->idle_since() > since || connection->has_unread_bytes()) continue;
    longest = connection;
    since = connection->idle_since();
  }
  if (longest != nullptr) longest->close();
  return longest != nullptr;
}

void Server::Loop::serve(int descriptor) {
  Socket socket(context_);
  beast::error_code error;
  socket.assign(asio::ip::tcp::v6(), descriptor, error);
  if (error) {
    wire::log::warn("a connection of listener HTTP is closed: {}", error.message());
    ::close(descriptor);
    return;
  }
  auto keys = options_.keys ? options_.keys() : nullptr;
  if (options_.keys) socket.non_blocking(true, error);
  if (options_.keys && (error || keys == nullptr)) return;
  if (connections_.size() >= options_.connections_max && !close_longest_idle()) {
    if (options_.keys) return;  // a response would need a hand-shake
    // Without a wait: the response fits in the buffer of a new socket.
    const ResponseMessage message = message_of(
        plain_response(503, "too many connections: " + options_.connections_setting), false);
    socket.non_blocking(true, error);
    if (!error) beast::http::write(socket, message, error);
    return;
  }
  const auto connection =
      std::make_shared<Connection>(*this, ++last_id_, std::move(socket), std::move(keys));
  connections_.emplace(last_id_, connection);
  connection->read();
}

wire::Result<std::unique_ptr<Server>> Server::start(int socket, const ServerOptions& options,
                                                    Handler handler) {
  try {
    auto loop = std::make_shared<Loop>(options, std::move(handler));
    loop->start(socket);
    return std::unique_ptr<Server>(new Server(std::move(loop)));
  } catch (const std::runtime_error& error) {
    if (socket >= 0) ::close(socket);
    return wire::Error{wire::ErrorCode::kUnknownServerError,
                       std::string("the HTTP server cannot start: ") + error.what()};
  }
}

Server::Server(std::shared_ptr<Loop> loop) : loop_(std::move(loop)) {}

Server::~Server() {
  loop_->stop();
}

}  // namespace http
// NOLINTEND(bugprone-unused-return-value)

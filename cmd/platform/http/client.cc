#include "cmd/platform/http/client.h"

#include <algorithm>
#include <stdexcept>
#include <utility>

#include <boost/beast/core/buffers_prefix.hpp>
#include <boost/beast/core/buffers_to_string.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/read.hpp>
#include <boost/beast/http/string_body.hpp>
#include <boost/beast/http/write.hpp>
#include <fmt/core.h>

#include "cmd/platform/http/client_pool.h"
#include "cmd/platform/http/client_socket.h"
#include "wire/base/number.h"

namespace http {
namespace {

namespace beast = boost::beast;
using beast::http::field;
using RequestMessage = beast::http::request<beast::http::string_body>;
using ResponseParser = beast::http::response_parser<beast::http::string_body>;

constexpr size_t kHeaderBytesMax = size_t{64} << 10;
// Beast throws if one field has 64 KiB.
constexpr size_t kFieldBytesMax = size_t{60} << 10;
constexpr size_t kWriteBytes = size_t{64} << 10;

wire::Error invalid(std::string why) {
  return {wire::ErrorCode::kInvalidConfig, std::move(why)};
}

// A ClientSocket as Beast's SyncStream.
class Stream {
 public:
  // `bytes_max` also bounds what Beast's limits leave out: interim responses and chunk headers.
  Stream(ClientSocket& socket, size_t bytes_max) : socket_(socket), bytes_max_(bytes_max) {}

  template <typename Buffers>
  size_t write_some(const Buffers& buffers, beast::error_code& error) {
    const std::string bytes = beast::buffers_to_string(beast::buffers_prefix(kWriteBytes, buffers));
    return size_of(socket_.write_some(bytes), error);
  }
  template <typename Buffers>
  size_t read_some(const Buffers& buffers, beast::error_code& error) {
    const boost::asio::mutable_buffer into = beast::buffers_front(buffers);
    const size_t size =
        size_of(socket_.read_some({static_cast<char*>(into.data()), into.size()}), error);
    if (!error && size == 0) error = boost::asio::error::eof;
    received_ += size;
    if (received_ <= bytes_max_) return size;
    error = beast::http::error::body_limit;
    return 0;
  }
  // The concept requires these throwing forms.  Nothing calls them.
  template <typename Buffers>
  size_t write_some(const Buffers& buffers);
  template <typename Buffers>
  size_t read_some(const Buffers& buffers);

  const std::optional<wire::Error>& failure() const { return failure_; }
  size_t received() const { return received_; }

 private:
  size_t size_of(const wire::Result<size_t>& result, beast::error_code& error) {
    error = {};
    if (result.ok()) return *result;
    failure_ = result.error();
    error = boost::asio::error::connection_aborted;
    return 0;
  }

  ClientSocket& socket_;
  const size_t bytes_max_;
  size_t received_ = 0;
  std::optional<wire::Error> failure_;
};

bool is_word(std::string_view text) {
  return !text.empty() && text.size() <= kFieldBytesMax &&
         std::all_of(text.begin(), text.end(), [](char c) { return c > ' ' && c < '\x7f'; });
}

// Beast writes what it is given: a line break in a value would begin another header.
bool is_header(std::string_view name, std::string_view value) {
  return is_word(name) && name.find(':') == std::string_view::npos &&
         name.size() + value.size() <= kFieldBytesMax &&
         std::none_of(value.begin(), value.end(),
                      [](char c) { return c == '\r' || c == '\n' || c == '\0'; });
}

wire::Result<RequestMessage> message_of(const Request& request, const ClientOptions& options) {
  if (request.url.has_tls && options.tls == nullptr)
    return invalid("an https URL needs TLS settings");
  if (!is_word(request.method) || !is_word(request.url.target) || !is_word(request.url.host))
    return invalid("the URL is too long, or has a blank or a control character");
  RequestMessage message;
  message.method_string(request.method);
  message.target(request.url.target);
  message.set(field::host, request.url.authority());
  message.set(field::accept, "*/*");
  message.set(field::user_agent, "odradek");
  for (const auto& [name, value] : request.headers) {
    if (!is_header(name, value))
      return invalid("a header of the request is too long, or has a line break");
    message.set(name, value);
  }
  message.set(field::accept_encoding, "identity");
  message.body() = request.body;
  message.prepare_payload();
  return message;
}

wire::Error failure_of(const Stream& stream, beast::error_code error,
                       const ClientOptions& options) {
  using Code = beast::http::error;
  if (stream.failure()) return *stream.failure();
  if (error == Code::end_of_stream || error == Code::partial_message) {
    return {wire::ErrorCode::kNetworkException,
            "it closed the connection before the end of its response"};
  }
  if (error == Code::body_limit)
    return invalid(fmt::format("its response has more than {} bytes", options.body_bytes_max));
  if (error == Code::header_limit || error == Code::buffer_overflow)
    return invalid(fmt::format("its response has a header of more than {} bytes", kHeaderBytesMax));
  if (error == Code::bad_version) return invalid("it does not speak HTTP/1.1");
  return invalid("its response is not valid HTTP: " + error.message());
}

wire::Status check_encoding(const ResponseParser::value_type& message) {
  const auto is_other_than = [&](field name, const char* expected) {
    return message.count(name) > 0 && !beast::iequals(message[name], expected);
  };
  if (is_other_than(field::transfer_encoding, "chunked"))
    return invalid("its response has an unknown Transfer-Encoding");
  if (is_other_than(field::content_encoding, "identity"))
    return invalid("its response is compressed, which the request did not ask for");
  return {};
}

wire::DurationMs retry_after_ms(const ResponseParser::value_type& message) {
  const auto text = message[field::retry_after];
  return wire::DurationMs{wire::parse_number<uint32_t>({text.data(), text.size()}).value_or(0)} *
         1000;
}

struct Exchange {
  wire::Result<Response> response;
  bool is_reusable = false;  // the connection is ready for another request
  bool has_received = true;
};

Exchange read_response(Stream& stream, const RequestMessage& request,
                       const ClientOptions& options) {
  beast::flat_buffer buffer(kHeaderBytesMax);
  while (true) {
    ResponseParser parser;
    parser.header_limit(kHeaderBytesMax);
    parser.body_limit(options.body_bytes_max);
    parser.skip(request.method() == beast::http::verb::head);
    beast::error_code error;
    // The header on its own: in one read with the body, Boost 1.74 loses the error of body_limit.
    beast::http::read_header(stream, buffer, parser, error);
    if (error) return {failure_of(stream, error, options), false, stream.received() > 0};
    const auto status = static_cast<int>(parser.get().result_int());
    if (status / 100 == 1) continue;  // an interim response, such as 103 Early Hints
    if (auto checked = check_encoding(parser.get()); !checked.ok()) return {checked.error()};
    if (!parser.is_done()) beast::http::read(stream, buffer, parser, error);
    if (error) return {failure_of(stream, error, options)};
    return {Response{.status = status,
                     .body = std::move(parser.get().body()),
                     .retry_after_ms = retry_after_ms(parser.get())},
            parser.keep_alive() && buffer.size() == 0};
  }
}

Exchange exchange_on(ClientSocket& socket, const RequestMessage& message,
                     const ClientOptions& options) {
  // Twice the body leaves room for the framing of small chunks.
  const size_t body_bytes = std::min(options.body_bytes_max, size_t{1} << 40);
  Stream stream(socket, 2 * (kHeaderBytesMax + body_bytes));
  beast::error_code error;
  beast::http::write(stream, message, error);
  if (error) return {failure_of(stream, error, options), false, false};
  try {
    return read_response(stream, message, options);
  } catch (const std::length_error&) {
    // Beast's own limit for one field.
    return {failure_of(stream, beast::http::error::header_limit, options)};
  }
}

Exchange connect_and_exchange(ClientSocket& socket, const Url& url, const RequestMessage& message,
                              const ClientOptions& options) {
  if (auto connected = socket.connect(url); !connected.ok()) return {connected.error()};
  return exchange_on(socket, message, options);
}

}  // namespace

wire::Result<Response> send(const Request& request, const ClientOptions& options) {
  auto message = message_of(request, options);
  if (!message.ok()) return message.error();
  message->keep_alive(false);
  ClientSocket socket(options);
  return connect_and_exchange(socket, request.url, *message, options).response;
}

wire::Result<Response> ConnectionPool::send(const Request& request) {
  const auto message = message_of(request, options_);
  if (!message.ok()) return message.error();
  std::unique_ptr<ClientSocket> socket = take(request.url);
  std::optional<Exchange> done;
  if (socket == nullptr) {
    socket = std::make_unique<ClientSocket>(options_);
  } else {
    done = exchange_on(*socket, *message, options_);
    // The server may have closed the idle connection.  Both attempts share one timeout.
    if (!done->has_received &&
        done->response.error().code != wire::ErrorCode::kOperationNotAttempted)
      done.reset();
  }
  if (!done) done = connect_and_exchange(*socket, request.url, *message, options_);
  if (done->is_reusable) keep(request.url, std::move(socket));
  return std::move(done->response);
}

}  // namespace http

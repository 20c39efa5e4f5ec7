// Against a server on the loopback interface that sends what the test says.  TLS: remote_keys_test.cc.
#include "cmd/platform/http/client.h"

#include <functional>
#include <thread>

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/socket.h>
#include <unistd.h>

#include "cmd/platform/os/event.h"
#include "cmd/platform/os/sockets.h"
#include "tests/unit/cmd/platform/os/loopback.h"

namespace http {
namespace {

using ::testing::EndsWith;
using ::testing::HasSubstr;
using ::testing::Not;
using ::testing::StartsWith;
using wire::ErrorCode;

std::string parts(const char* url) {
  const auto parsed = parse_url(url);
  if (!parsed) return "refused";
  return (parsed->has_tls ? "tls " : "clear ") + parsed->host + " " + parsed->port + " " +
         parsed->target + " " + parsed->authority();
}

TEST(HttpUrl, HasHostPortAndTarget) {
  EXPECT_EQ(parts("https://example.com/keys?v=2"), "tls example.com 443 /keys?v=2 example.com");
  EXPECT_EQ(parts("HTTP://example.com:8080"), "clear example.com 8080 / example.com:8080");
  EXPECT_EQ(parts("https://[::1]:8443/a#b"), "tls ::1 8443 /a [::1]:8443");
  EXPECT_EQ(parts("http://example.com?v=2"), "clear example.com 80 /?v=2 example.com");
}

TEST(HttpUrl, RefusesWhatCouldMeanSomethingElse) {
  for (const char* const url :
       {"", "example.com", "ftp://example.com/", "https://", "https:///keys", "https://:443/",
        "https://anna:secret@example.com/", "https://example.com:0/", "https://example.com:70000/",
        "https://example.com:x/", "https://[::1/", "https://[::1]x/", "https://example.com/a b",
        "https://example.com/\r\nHost:x"}) {
    EXPECT_EQ(parts(url), "refused") << url;
  }
}

class HttpClientTest : public testing::Test {
 protected:
  HttpClientTest() {
    const uint16_t port = os::bind_to_loopback(listener_);
    request_.url = {.has_tls = false,
                    .host = "127.0.0.1",
                    .port = std::to_string(port),
                    .target = "/token?v=2"};
  }
  ~HttpClientTest() override { ::close(listener_); }

  // The server reads the request into received_, calls `respond` with its socket, and closes it.
  wire::Result<Response> exchange(const std::function<void(int)>& respond) {
    EXPECT_EQ(::listen(listener_, 1), 0);
    received_.clear();
    std::thread server([&] {
      const int socket = ::accept(listener_, nullptr, nullptr);
      const std::string end = "\r\n\r\n" + request_.body;
      std::string piece(65536, '\0');
      for (ssize_t size = 1; size > 0 && !received_.ends_with(end);) {
        size = ::recv(socket, piece.data(), piece.size(), 0);
        if (size > 0) received_.append(piece, 0, static_cast<size_t>(size));
      }
      respond(socket);
      ::close(socket);
    });
    auto response = send(request_, options_);
    server.join();
    return response;
  }
  static bool write(int socket, std::string_view text) {
    return ::send(socket, text.data(), text.size(), MSG_NOSIGNAL) > 0;
  }
  static void wait_for_close(int socket) {
    char byte = 0;
    EXPECT_LE(::recv(socket, &byte, 1, 0), 0);
  }
  // "STATUS BODY", or "ERROR_NAME: detail".
  static std::string text_of(const wire::Result<Response>& response) {
    if (response.ok()) return std::to_string(response->status) + " " + response->body;
    return std::string(wire::error_name(response.error().code)) + ": " + response.error().detail;
  }
  std::string outcome(std::string_view text) {
    return text_of(exchange([&](int socket) { write(socket, text); }));
  }
  // The server repeats `rest` for as long as the client reads.
  std::string outcome(std::string_view first, std::string_view rest) {
    return text_of(exchange([&](int socket) {
      for (bool is_read = write(socket, first); is_read;) is_read = write(socket, rest);
    }));
  }

  const int listener_ = os::open_socket(AF_INET, SOCK_STREAM, os::Blocking::kYes);
  Request request_;
  ClientOptions options_;
  std::string received_;
};

TEST_F(HttpClientTest, SendsMethodHeadersAndBody) {
  request_.method = "POST";
  request_.headers = {{"Authorization", "Basic YTpi"}, {"accept", "application/json"}};
  request_.body = std::string(300'000, 'x');
  EXPECT_EQ(outcome("HTTP/1.1 400 Bad Request\r\nContent-Length: 3\r\n\r\nwhy"), "400 why");
  const std::string header = received_.substr(0, received_.find("\r\n\r\n") + 2);
  EXPECT_THAT(header, StartsWith("POST /token?v=2 HTTP/1.1\r\n"));
  EXPECT_THAT(header, HasSubstr("Host: 127.0.0.1:" + request_.url.port + "\r\n"));
  EXPECT_THAT(header, HasSubstr("Authorization: Basic YTpi\r\n"));
  EXPECT_THAT(header, HasSubstr("Content-Length: 300000\r\n"));
  EXPECT_THAT(header, HasSubstr("application/json"));
  EXPECT_THAT(header, Not(HasSubstr("*/*")));
  EXPECT_EQ(received_.size(), header.size() + 2 + request_.body.size());
}

TEST_F(HttpClientTest, ReadsTheSecondsOfRetryAfter) {
  const auto retry_after_ms = [this](const std::string& value) {
    const std::string text = "HTTP/1.0 429 Too Many\r\nRetry-After: " + value + "\r\n\r\n";
    return exchange([&](int socket) { write(socket, text); }).value().retry_after_ms;
  };
  EXPECT_EQ(retry_after_ms("7"), 7'000);
  for (const char* const other : {"Fri, 01 Jan 2027 00:00:00 GMT", "-1", "7s", "99999999999"})
    EXPECT_EQ(retry_after_ms(other), 0) << other;
}

TEST_F(HttpClientTest, ReadsEachFormOfResponse) {
  EXPECT_EQ(outcome("HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\nkeys and more"), "200 keys");
  EXPECT_EQ(outcome("HTTP/1.1 200 \r\ncontent-length:0\r\n\r\n"), "200 ");
  EXPECT_EQ(outcome("HTTP/1.0 200 OK\r\n\r\nkeys"), "200 keys");
  EXPECT_EQ(outcome("HTTP/1.1 200 OK\r\nTransfer-Encoding: Chunked\r\n\r\n"
                    "3;x=y\r\nkey\r\n1\r\ns\r\n0\r\nTrailer: x\r\n\r\n"),
            "200 keys");
  EXPECT_EQ(outcome("HTTP/1.1 103 Early Hints\r\nLink: x\r\n\r\nHTTP/1.1 200 OK\r\n\r\nkeys"),
            "200 keys");
  EXPECT_EQ(outcome("HTTP/1.1 302 Found\r\nLocation: /\r\n\r\n"), "302 ");
  request_.method = "HEAD";
  EXPECT_EQ(outcome("HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\n"), "200 ");
}

TEST_F(HttpClientTest, RefusesAMalformedResponse) {
  EXPECT_EQ(outcome("SSH-2.0-OpenSSH\r\n"), "INVALID_CONFIG: it does not speak HTTP/1.1");
  for (const char* const rest :
       {"Content-Length: -1\r\n\r\n", "Content-Length: 1\r\nContent-Length: 2\r\n\r\nab",
        "Content-Encoding: gzip\r\n\r\n", "Transfer-Encoding: gzip, chunked\r\n\r\n",
        "Transfer-Encoding: chunked\r\n\r\n-1\r\n",
        "Transfer-Encoding: chunked\r\n\r\n1\r\nkeys\r\n0\r\n\r\n"}) {
    EXPECT_THAT(outcome(std::string("HTTP/1.1 200 OK\r\n") + rest), StartsWith("INVALID_CONFIG"))
        << rest;
  }
}

TEST_F(HttpClientTest, MayRetryIfTheServerIsAwayOrStopsEarly) {
  EXPECT_EQ(text_of(send(request_, options_)), "NETWORK_EXCEPTION: Connection refused");
  for (const char* const text :
       {"", "HTTP/1.1 20", "HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nkeys",
        "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n1\r\nk\r\n"}) {
    EXPECT_THAT(outcome(text), StartsWith("NETWORK_EXCEPTION: it closed the connection")) << text;
  }
}

TEST_F(HttpClientTest, LimitsTheResponse) {
  options_.body_bytes_max = 4;
  const std::string ok = "HTTP/1.1 200 OK\r\n";
  const std::string chunked = ok + "Transfer-Encoding: chunked\r\n\r\n";
  const auto too_large = EndsWith("more than 4 bytes");
  EXPECT_EQ(outcome(ok + "Content-Length: 4\r\n\r\nkeys"), "200 keys");
  EXPECT_THAT(outcome(ok + "Content-Length: 5\r\n\r\nkeys!"), too_large);
  EXPECT_THAT(outcome(ok + "\r\n", "x"), too_large);
  EXPECT_THAT(outcome(chunked, "1\r\nx\r\n"), too_large);
  EXPECT_THAT(outcome(ok + "X: ", std::string(1000, 'x')), HasSubstr("has a header of more than"));
  EXPECT_THAT(outcome(ok, "X: y\r\n"), StartsWith("INVALID_CONFIG"));
  EXPECT_THAT(outcome(chunked + "1;", std::string(1000, 'x')), StartsWith("INVALID_CONFIG"));
  const std::string interim = "HTTP/1.1 100 Continue\r\n\r\n";
  EXPECT_THAT(outcome(interim, interim), StartsWith("INVALID_CONFIG"));
}

TEST_F(HttpClientTest, EndsAtItsTimeout) {
  options_.timeout_ms = 50;
  EXPECT_EQ(::listen(listener_, 1), 0);  // the kernel accepts, and nobody responds
  EXPECT_EQ(text_of(send(request_, options_)), "NETWORK_EXCEPTION: Connection timed out");
}

TEST_F(HttpClientTest, EndsWhenItIsCancelled) {
  const os::Event cancelled;
  options_.cancelled = cancelled.descriptor();
  const auto response = exchange([&](int socket) {
    cancelled.set();
    wait_for_close(socket);
  });
  EXPECT_EQ(text_of(response), "NETWORK_EXCEPTION: Operation canceled");
}

TEST_F(HttpClientTest, RefusesARequestThatItCannotSendSafely) {
  request_.headers = {{"Authorization", "secret\r\nHost: other"}};
  const auto response = send(request_, options_);
  ASSERT_FALSE(response.ok());
  EXPECT_EQ(response.error().code, ErrorCode::kInvalidConfig);
  EXPECT_THAT(response.error().detail, Not(HasSubstr("secret")));
  request_.headers = {{"Authorization", std::string(70'000, 'x')}};
  EXPECT_THAT(text_of(send(request_, options_)), HasSubstr("too long"));
  request_.headers.clear();
  request_.url.has_tls = true;
  EXPECT_THAT(text_of(send(request_, options_)), HasSubstr("needs TLS settings"));
}

}  // namespace
}  // namespace http

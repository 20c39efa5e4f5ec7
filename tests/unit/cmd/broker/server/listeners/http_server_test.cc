// The HTTP port over real loopback sockets, with the loop turned by the test; and the whole of a
// broker's metrics.
#include "cmd/broker/server/listeners/http_server.h"

#include <atomic>
#include <chrono>
#include <functional>

#include <gmock/gmock.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include "cmd/client/client.h"
#include "cmd/platform/http/memory_share.h"
#include "tests/unit/cmd/broker/server/node/broker_thread.h"
#include "tests/unit/cmd/broker/server/runtime/run_until.h"
#include "tests/unit/cmd/client/test_caller.h"
#include "tests/unit/cmd/platform/os/loopback.h"
#include "wire/api/metadata.h"

namespace server {
namespace {

using testing::EndsWith;
using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;

int connect_to_http(uint16_t port) {
  const int socket = ::socket(AF_INET, SOCK_STREAM, 0);
  EXPECT_TRUE(os::connect_to_loopback(socket, port));
  return socket;
}

class HttpServerTest : public testing::Test {
 protected:
  static constexpr wire::DurationMs kNeverMs = 3'600'000;

  void start(size_t connections_max = 32, wire::DurationMs timeout_ms = kNeverMs) {
    start_with({.connections_max = connections_max, .timeout_ms = timeout_ms});
  }
  void start_with(const http::ServerOptions& limits) {
    server_.emplace(
        shard_, HttpOptions{.host = "127.0.0.1", .port = 0, .limits = limits},
        [this](const http::ServerRequest& request, wire::Reply<http::ServerResponse> reply) {
          EXPECT_TRUE(shard_.on_own_thread());
          requests_.push_back(request);
          if (request.path == "/later") return later_.push_back(std::move(reply));
          reply(http::plain_response(200, request.path));
        });
    ASSERT_TRUE(server_->open().ok());
  }
  ~HttpServerTest() override {
    for (const int socket : sockets_) ::close(socket);
    server_.reset();
    shard_.run_once(false);
  }

  int client() {
    sockets_.push_back(connect_to_http(server_->port()));
    return sockets_.back();
  }
  static void send(int socket, std::string_view bytes) {
    EXPECT_EQ(::send(socket, bytes.data(), bytes.size(), MSG_NOSIGNAL),
              static_cast<ssize_t>(bytes.size()));
  }
  // What comes until it ends with `end`, or the server closes ("|" is added), or says nothing more.
  std::string receive(int socket, std::string_view end = "|") {
    std::string text;
    const auto deadline = std::chrono::steady_clock::now() + kLongest;
    while (!text.ends_with(end) && std::chrono::steady_clock::now() < deadline) {
      shard_.run_once(false);
      pollfd wanted{socket, POLLIN, 0};
      if (::poll(&wanted, 1, 1) <= 0) continue;
      char piece[65536];
      const ssize_t got = ::recv(socket, piece, sizeof(piece), MSG_DONTWAIT);
      if (got <= 0) return text + "|";
      text.append(piece, static_cast<size_t>(got));
    }
    return text;
  }
  void wait_for_later() {
    ASSERT_TRUE(run_until(shard_, [this] { return !later_.empty(); }));
  }
  // The status of the response, after which the server must close the connection.
  std::string refusal_of(const std::string& bytes) {
    const int socket = client();
    send(socket, bytes);
    const std::string response = receive(socket);
    EXPECT_THAT(response, EndsWith("|")) << bytes;
    return response.size() < 12 ? response : response.substr(9, 3);
  }

  static constexpr std::chrono::milliseconds kLongest{kPatienceOfTestMs};

  Shard shard_;
  std::vector<http::ServerRequest> requests_;
  std::optional<HttpServer> server_;
  std::vector<wire::Reply<http::ServerResponse>> later_;
  std::vector<int> sockets_;
};

TEST_F(HttpServerTest, AnswersOneRequestAfterTheOtherOnAConnection) {
  start();
  const int socket = client();
  send(socket, "GET /a HTTP/1.1\r\n\r\nGET /b HTTP/1.1\r\nConnection: close\r\n\r\n");
  const std::string answers = receive(socket);
  EXPECT_THAT(answers, StartsWith("HTTP/1.1 200 OK\r\n"));
  EXPECT_THAT(answers, HasSubstr("\r\n\r\n/a\nHTTP/1.1 200 OK\r\n"));
  EXPECT_THAT(answers, EndsWith("\r\n\r\n/b\n|"));
}

std::string large_post(const std::string& path) {
  return "POST " + path + " HTTP/1.1\r\nContent-Length: 20000\r\n\r\n" + std::string(20'000, 'x');
}

TEST_F(HttpServerTest, ALargeBodyWaitsForMemoryAndASmallOnePassesIt) {
  const auto memory = std::make_shared<http::MemoryShare>(1);
  start_with({.timeout_ms = kNeverMs, .request_memory = memory});
  send(client(), large_post("/later"));
  wait_for_later();
  EXPECT_EQ(memory->used_bytes(), 80'000U);
  const int large = client();
  send(large, large_post("/large"));
  const int chunked = client();
  const std::string chunk = "4e20\r\n" + std::string(20'000, 'x') + "\r\n";
  send(chunked, "POST /chunked HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n" + chunk + chunk +
                    "0\r\n\r\n");
  const int small = client();
  send(small, "POST /small HTTP/1.1\r\nContent-Length: 1\r\n\r\nx");
  EXPECT_THAT(receive(small, "/small\n"), StartsWith("HTTP/1.1 200"));
  EXPECT_EQ(requests_.size(), 2U);

  later_.front()(http::plain_response(200, "done"));
  EXPECT_THAT(receive(large, "/large\n"), StartsWith("HTTP/1.1 200"));
  EXPECT_THAT(receive(chunked, "/chunked\n"), StartsWith("HTTP/1.1 200"));
  server_.reset();
  EXPECT_EQ(memory->used_bytes(), 0U);
}

TEST_F(HttpServerTest, ABodyThatGetsNoMemoryInTimeIsRefused) {
  const auto memory = std::make_shared<http::MemoryShare>(1);
  const http::MemoryShare::Claim all(memory, 1, [] {});
  start_with({.timeout_ms = 500, .request_memory = memory});
  EXPECT_EQ(refusal_of(large_post("/large")), "503");
  EXPECT_TRUE(requests_.empty());
}

TEST_F(HttpServerTest, ABodyThatExceedsTheShareHoldsUpNoSmallerOne) {
  const auto memory = std::make_shared<http::MemoryShare>(200'000);
  const http::MemoryShare::Claim huge(memory, 1'000'000, [] {});
  EXPECT_FALSE(http::MemoryShare::Claim(memory, 1'000'000, [] {}).was_granted_at_once());
  start_with({.timeout_ms = kNeverMs, .request_memory = memory});
  const int socket = client();
  send(socket, large_post("/large"));
  EXPECT_THAT(receive(socket, "/large\n"), StartsWith("HTTP/1.1 200"));
}

TEST(MemoryShare, ALargeClaimThatTurnsOutSmallEndsItsTurn) {
  const auto memory = std::make_shared<http::MemoryShare>(1'000);
  http::MemoryShare::Claim first(memory, 900, [] {});
  bool is_granted = false;
  const http::MemoryShare::Claim second(memory, 900, [&is_granted] { is_granted = true; });
  first.resize(600);
  EXPECT_FALSE(is_granted);
  first.resize(100);
  EXPECT_TRUE(is_granted);
  EXPECT_EQ(memory->used_bytes(), 1'000U);
}

TEST_F(HttpServerTest, ALargeResponseWithoutMemoryIsRefusedUnlessItsSenderCountsIt) {
  const auto memory = std::make_shared<http::MemoryShare>(1);
  std::optional<http::MemoryShare::Claim> all(std::in_place, memory, 1, [] {});
  start_with({.timeout_ms = kNeverMs, .response_memory = memory});
  const int socket = client();
  const auto confirmations = std::make_shared<std::atomic<int>>();
  const auto get_large = [&](std::shared_ptr<http::Receipt> receipt, std::string_view end) {
    send(socket, "GET /later HTTP/1.1\r\n\r\n");
    wait_for_later();
    http::ServerResponse response = http::plain_response(200, std::string(100'000, 'x'));
    response.receipt = std::move(receipt);
    std::exchange(later_, {}).front()(std::move(response));
    return receive(socket, end);
  };
  EXPECT_THAT(get_large(nullptr, "more memory\n"), StartsWith("HTTP/1.1 503"));
  auto receipt = std::make_shared<http::Receipt>(
      [confirmations](bool is_written) { *confirmations += is_written ? 1 : 0; });
  EXPECT_THAT(get_large(std::move(receipt), "x\n"), StartsWith("HTTP/1.1 200"));
  all.reset();
  EXPECT_THAT(get_large(nullptr, "x\n"), StartsWith("HTTP/1.1 200"));
  send(socket, "GET /next HTTP/1.1\r\n\r\n");
  receive(socket, "/next\n");
  EXPECT_EQ(*confirmations, 1);
}

TEST_F(HttpServerTest, WithoutKeepAliveClosesAfterOneResponse) {
  start_with({.timeout_ms = kNeverMs, .keeps_alive = false});
  const int socket = client();
  send(socket, "GET /a HTTP/1.1\r\n\r\n");
  const std::string answer = receive(socket);
  EXPECT_THAT(answer, HasSubstr("Connection: close\r\n"));
  EXPECT_THAT(answer, EndsWith("\r\n\r\n/a\n|"));
}

TEST_F(HttpServerTest, AnswersHeadWithoutABody) {
  start();
  const int socket = client();
  send(socket, "HEAD /a HTTP/1.0\r\n\r\n");
  const std::string answer = receive(socket);
  EXPECT_THAT(answer, HasSubstr("Content-Length: 3\r\n"));
  EXPECT_THAT(answer, EndsWith("\r\n\r\n|"));
}

TEST_F(HttpServerTest, ReadsNothingMoreWhileAnAnswerIsAwaited) {
  start();
  const int socket = client();
  send(socket, "GET /later HTTP/1.1\r\n\r\nGET /b HTTP/1.1\r\n\r\n");
  wait_for_later();
  ASSERT_EQ(later_.size(), 1u);
  shard_.run_once(false);
  EXPECT_EQ(requests_.size(), 1u);
  later_.front()(http::plain_response(200, "now"));
  const std::string answers = receive(socket, "/b\n");
  EXPECT_THAT(answers, HasSubstr("\r\n\r\nnow\nHTTP/1.1 200 OK\r\n"));
}

TEST_F(HttpServerTest, ClosesWhenNoAnswerIsGiven) {
  start();
  const int socket = client();
  send(socket, "GET /later HTTP/1.1\r\n\r\n");
  wait_for_later();
  later_.clear();
  EXPECT_EQ(receive(socket), "|");
}

TEST_F(HttpServerTest, RefusesAndCloses) {
  start();
  const int socket = client();
  send(socket, "PATCH /metrics HTTP/1.1\r\nContent-Length: 5\r\n\r\nhello");
  const std::string answer = receive(socket);
  EXPECT_THAT(answer, StartsWith("HTTP/1.1 501 "));
  EXPECT_THAT(answer, HasSubstr("Connection: close\r\n"));
  EXPECT_THAT(answer, Not(HasSubstr("Allow:")));
  EXPECT_THAT(answer, EndsWith("|"));
}

TEST_F(HttpServerTest, GivesTheHandlerMethodQueryAndBody) {
  start();
  const int socket = client();
  const std::string request =
      "POST /a?b=%2f+c&d HTTP/1.1\r\nContent-Length: 5\r\n\r\nhello"
      "DELETE /b HTTP/1.1\r\nConnection: close\r\n\r\n";
  for (const char byte : request) send(socket, {&byte, 1});
  EXPECT_THAT(receive(socket), EndsWith("/b\n|"));
  ASSERT_EQ(requests_.size(), 2u);
  EXPECT_EQ(requests_[0].query, (http::Query{{"b", "/ c"}, {"d", ""}}));
  EXPECT_EQ(requests_[0].body, "hello");
  EXPECT_EQ(requests_[1].method, "DELETE");
  EXPECT_EQ(requests_[1].body, "");
}

TEST_F(HttpServerTest, RefusesABodyThatIsTooLarge) {
  start();
  EXPECT_EQ(refusal_of("POST / HTTP/1.1\r\nContent-Length: 65537\r\n\r\n"), "413");
  EXPECT_EQ(refusal_of("POST / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n1\r\na\r\n10000\r\n"),
            "413");
  EXPECT_EQ(requests_.size(), 0u);
}

TEST_F(HttpServerTest, ReadsChunksAndTheBodyOfAGet) {
  start();
  const int socket = client();
  const std::string chunked = "POST /a HTTP/1.1\r\nTransfer-Encoding: Chunked\r\n\r\n";
  const std::string requests =
      chunked + "2;x=y\r\nhe\r\n3\r\nllo\r\n0\r\nHost: late\r\n\r\n" + chunked + "0\r\n\r\n" +
      "GET /b HTTP/1.1\r\nContent-Length: 24\r\n\r\nGET /hidden HTTP/1.1\r\n\r\n";
  for (const char byte : requests) send(socket, {&byte, 1});
  send(socket,
       chunked + "10000\r\n" + std::string(65536, 'x') + "\r\n0\r\n\r\nGET /c HTTP/1.0\r\n\r\n");
  EXPECT_THAT(receive(socket), EndsWith("/c\n|"));
  ASSERT_EQ(requests_.size(), 5u);
  EXPECT_EQ(requests_[0].body, "hello");
  EXPECT_EQ(requests_[0].host, "");
  EXPECT_EQ(requests_[1].body, "");
  EXPECT_THAT(requests_[2].body, StartsWith("GET /hidden"));
  EXPECT_EQ(requests_[3].body.size(), 65536u);
}

TEST_F(HttpServerTest, RefusesChunksThatAreMalformedOrAmbiguous) {
  start();
  const std::string head = "POST / HTTP/1.1\r\nTransfer-Encoding: ";
  for (const char* rest :
       {"chunked\r\nContent-Length: 5\r\n\r\n", "gzip, chunked\r\n\r\n",
        "chunked\r\nTransfer-Encoding: gzip\r\n\r\n", "chunked\r\n\r\n1\r\nab\r\n"})
    EXPECT_EQ(refusal_of(head + rest + "0\r\n\r\n"), "400") << rest;
  EXPECT_EQ(refusal_of("POST / HTTP/1.0\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n"), "400");
  for (const char* endless : {"chunked\r\n\r\n1;", "chunked\r\n\r\n0\r\nX: "})
    EXPECT_EQ(refusal_of(head + endless + std::string(40'000, 'x')), "400") << endless;
  EXPECT_EQ(requests_.size(), 0u);
}

TEST_F(HttpServerTest, RefusesAConnectionWhileAllAreBusy) {
  start(1);
  const int first = client();
  send(first, "GET /later HTTP/1.1\r\n\r\n");
  wait_for_later();
  EXPECT_THAT(receive(client()), StartsWith("HTTP/1.1 503 "));
  later_.front()(http::plain_response(200, "now"));
  send(first, "GET /b HTTP/1.1\r\n\r\n");
  EXPECT_THAT(receive(first, "/b\n"), EndsWith("/b\n"));
}

TEST_F(HttpServerTest, TheLongestIdleConnectionMakesRoom) {
  start(2);
  const auto served = [this](int socket) {
    send(socket, "GET /a HTTP/1.1\r\n\r\n");
    EXPECT_THAT(receive(socket, "/a\n"), EndsWith("/a\n"));
    return socket;
  };
  const int first = served(client());
  const int second = served(client());
  served(first);
  served(client());
  EXPECT_EQ(receive(second), "|");
  served(first);
}

TEST_F(HttpServerTest, ClosesWhoSendsNoWholeRequestInTime) {
  start(32, 100);
  const int socket = client();
  pollfd closed{socket, POLLIN, 0};
  // A byte now and then does not help.
  for (int i = 0; i < 2'000 && ::poll(&closed, 1, 5) == 0; ++i)
    ::send(socket, "G", 1, MSG_NOSIGNAL);
  EXPECT_NE(closed.revents, 0);
  EXPECT_EQ(receive(socket), "|");
}

TEST_F(HttpServerTest, ClosesWhoDoesNotReadTheResponse) {
  start(1, 100);
  // The request has the same real timeout, which a client on a busy machine can miss.
  ASSERT_TRUE(eventually([&] {
    constexpr std::string_view kRequest = "GET /later HTTP/1.1\r\n\r\n";
    pollfd closed{client(), POLLIN, 0};
    ::send(closed.fd, kRequest.data(), kRequest.size(), MSG_NOSIGNAL);
    EXPECT_TRUE(run_until(shard_, [&] { return !later_.empty() || ::poll(&closed, 1, 0) > 0; }));
    return !later_.empty();
  }));
  later_.front()({.body = {std::string(size_t{32} << 20, 'x')}});
  // Its place is free again.
  EXPECT_TRUE(eventually([&] {
    const int socket = connect_to_http(server_->port());
    ::send(socket, "GET / HTTP/1.0\r\n\r\n", 18, MSG_NOSIGNAL);
    const std::string response = receive(socket);
    ::close(socket);
    return response.starts_with("HTTP/1.1 200 ");
  }));
}

TEST_F(HttpServerTest, WritesALargeResponseOfManyPieces) {
  start();
  const int socket = client();
  send(socket, "GET /later HTTP/1.0\r\n\r\n");
  wait_for_later();
  later_.front()({.body = std::vector<std::string>(100, std::string(80'000, 'x'))});
  const std::string response = receive(socket);
  EXPECT_NE(response.find("Content-Length: 8000000\r\n"), std::string::npos);
  EXPECT_EQ(response.size() - response.find("\r\n\r\n"), 4 + 8'000'000u + 1);
}

TEST_F(HttpServerTest, GivesTheHandlerPathHostAndOrigin) {
  start();
  const int socket = client();
  const std::string request =
      "GET /a?verbose=1 HTTP/1.0\r\nhost: broker:9644\r\nOrigin: null\r\nContent-Length: 0\r\n"
      "Connection: Keep-Alive\r\n\r\nGET /b HTTP/1.1\r\nconnection: TE , close\r\n\r\n";
  for (const char byte : request) send(socket, {&byte, 1});
  EXPECT_THAT(receive(socket), EndsWith("/b\n|"));
  ASSERT_EQ(requests_.size(), 2u);
  EXPECT_EQ(requests_[0].path, "/a");
  EXPECT_EQ(requests_[0].host, "broker:9644");
  EXPECT_EQ(requests_[0].origin, "null");
}

TEST_F(HttpServerTest, RefusesWhatIsNoRequest) {
  start();
  for (const char* line :
       {"", "GET", "GET /", "GET /  ", "G\x01T / HTTP/1.1", "GET metrics HTTP/1.1",
        "GET http://a/ HTTP/1.1", "GET /\x7f HTTP/1.1", "GET / HTTPS/1.1", "GET / a HTTP/1.1"}) {
    // Beast looks at the version when it has 8 bytes of it.
    EXPECT_EQ(refusal_of(std::string(line) + "\r\nHost: broker\r\n\r\n"), "400") << line;
  }
  EXPECT_EQ(refusal_of("PRI * HTTP/2.0\r\n\r\n"), "505");
  EXPECT_EQ(requests_.size(), 0u);
}

TEST_F(HttpServerTest, RefusesFieldsThatHideARequest) {
  start();
  for (const char* field :
       {"no colon", " Folded: line", "Name : value", "Content-Length: 5x", "content-length: 0, 5",
        "Transfer-Encoding: chunked", "Transfer-Encoding: gzip", "Host: a\r\nHost: b"}) {
    EXPECT_EQ(refusal_of(std::string("GET / HTTP/1.1\r\n") + field +
                         "\r\n\r\nGET /hidden HTTP/1.1\r\n\r\n"),
              "400")
        << field;
  }
  EXPECT_EQ(requests_.size(), 0u);
}

TEST_F(HttpServerTest, LimitsTheHeader) {
  start();
  const std::string target(http::Server::kTargetBytesMax, 'a');
  EXPECT_EQ(refusal_of("GET /" + target + " HTTP/1.1\r\n\r\n"), "414");
  EXPECT_EQ(refusal_of("GET /" + std::string(http::Server::kHeaderBytesMax, 'a')), "414");
  const std::string field = "X: " + std::string(1000, 'x') + "\r\n";
  std::string header = "GET / HTTP/1.1\r\n";
  while (header.size() <= http::Server::kHeaderBytesMax) header += field;
  EXPECT_EQ(refusal_of(header + "\r\n"), "431");
  EXPECT_EQ(refusal_of(header + header.substr(16)), "431");
  std::string fields = "GET / HTTP/1.1\r\n";
  for (size_t i = 0; i <= http::Server::kFieldsMax; ++i) fields += "X: y\r\n";
  EXPECT_EQ(refusal_of(fields + "\r\n"), "431");
}

TEST_F(HttpServerTest, LimitsAHeaderThatComesInPiecesAndNeverEnds) {
  start();
  const int socket = client();
  send(socket, "GET / HTTP/1.1\r\nX");
  // Each piece ends inside the next line, so that the parser takes the line before it.
  const std::string piece = ": " + std::string(1000, 'x') + "\r\nX";
  pollfd refused{socket, POLLIN, 0};
  for (size_t sent = 0; sent <= http::Server::kHeaderBytesMax; sent += piece.size()) {
    EXPECT_EQ(::poll(&refused, 1, 2), 0);
    send(socket, piece);
  }
  EXPECT_THAT(receive(socket), StartsWith("HTTP/1.1 431 "));
}

TEST_F(HttpServerTest, CountsTheHeaderOfEachRequestOnItsOwn) {
  start();
  const int socket = client();
  const std::string request = "GET /a HTTP/1.1\r\nX: " + std::string(5000, 'x') + "\r\n\r\n";
  send(socket, request + request + request + "GET /b HTTP/1.0\r\n\r\n");
  EXPECT_THAT(receive(socket), EndsWith("/b\n|"));
  EXPECT_EQ(requests_.size(), 4u);
}

TEST_F(HttpServerTest, DropsRequestsAndRepliesWhenItIsClosed) {
  start(2);
  const int waiting = client();
  send(waiting, "GET /later HTTP/1.1\r\n\r\n");
  wait_for_later();
  const int queued = client();
  send(queued, "GET /a HTTP/1.1\r\n\r\n");
  // The shard stands still; the server's thread does not.
  pollfd refused{client(), POLLIN, 0};
  ASSERT_EQ(::poll(&refused, 1, kPatienceOfTestMs), 1);
  server_.reset();
  later_.front()(http::plain_response(200, "too late"));
  EXPECT_EQ(receive(waiting), "|");
  EXPECT_EQ(receive(queued), "|");
  EXPECT_EQ(requests_.size(), 1u);
}

// --- A whole broker.

const cluster::config::Properties kAnyHttpPort{{"odradek.http.listener", "127.0.0.1:0"}};

std::string failure_with(const std::string& listener) {
  return BrokerThread(cluster::config::Properties{{"odradek.http.listener", listener}}).failure();
}

std::string http_get(uint16_t port, const std::string& path) {
  const int socket = connect_to_http(port);
  const std::string request = "GET " + path + " HTTP/1.0\r\n\r\n";
  ::send(socket, request.data(), request.size(), MSG_NOSIGNAL);
  std::string answer;
  char piece[65536];
  ssize_t got = 0;
  while ((got = ::recv(socket, piece, sizeof(piece), 0)) > 0)
    answer.append(piece, static_cast<size_t>(got));
  ::close(socket);
  return answer;
}

TEST(Http, IsNotThereUnlessToldSo) {
  BrokerThread broker;
  ASSERT_EQ(broker.failure(), "");
  EXPECT_EQ(broker.http_port(), 0);
}

TEST(Http, CountsWhatClientsDo) {
  BrokerThread broker(kAnyHttpPort);
  ASSERT_EQ(broker.failure(), "");
  EXPECT_THAT(http_get(broker.http_port(), "/healthz"), EndsWith("\r\n\r\nok\n"));
  EXPECT_THAT(http_get(broker.http_port(), "/readyz"), StartsWith("HTTP/1.1 200 "));
  EXPECT_THAT(http_get(broker.http_port(), "/nothing"), StartsWith("HTTP/1.1 404 "));

  auto client = client::connect_for_test(broker.bootstrap());
  ASSERT_TRUE(client.ok()) << client.error().detail;
  wire::MetadataRequest request;
  request.topics->emplace_back().name = "tweets";
  ASSERT_TRUE((*client)->any().call<wire::MetadataResponse>(request, 9).ok());
  request.topics->front().name = "no/name";
  ASSERT_TRUE((*client)->any().call<wire::MetadataResponse>(request, 9).ok());

  const std::string page = http_get(broker.http_port(), "/metrics");
  EXPECT_THAT(page, HasSubstr("Content-Type: text/plain; version=0.0.4"));
  for (const char* sample :
       {"kafka_network_requestmetrics_requests_total{request=\"Metadata\",version=\"9\"} 2\n",
        "kafka_network_requestmetrics_errors_total{request=\"Metadata\",error=\"INVALID_TOPIC_"
        "EXCEPTION\"} 1\n",
        "kafka_network_requestmetrics_totaltimems_count{request=\"Metadata\"} ",
        "kafka_server_socket_server_metrics_connections{listener=\"PLAINTEXT\"} ",
        "kafka_server_brokertopicmetrics_messagesin_total{topic=\"tweets\"} 0\n",
        "kafka_server_brokertopicmetrics_messagesin_total 0\n",
        "kafka_log_log_logendoffset{topic=\"tweets\",partition=\"0\"} 0\n",
        "kafka_server_replicamanager_underreplicatedpartitions 0\n",
        "kafka_controller_kafkacontroller_offlinepartitionscount 0\n",
        "kafka_controller_kafkacontroller_activecontrollercount 1\n",
        "kafka_coordinator_group_groupmetadatamanager_numgroups 0\n",
        "odradek_metrics_omitted_series 0\n"}) {
    EXPECT_THAT(page, HasSubstr(sample));
  }
}

TEST(Http, LeavesOutTheSeriesThatAreTooMany) {
  BrokerThread broker({{"odradek.http.listener", "127.0.0.1:0"},
                       {"odradek.http.metrics.max.series", "12"},
                       {"odradek.create.topics", "tweets:3"}});
  ASSERT_EQ(broker.failure(), "");
  const std::string page = http_get(broker.http_port(), "/metrics");
  EXPECT_THAT(page, HasSubstr("kafka_log_log_size{topic=\"tweets\",partition=\"1\"}"));
  EXPECT_THAT(page, Not(HasSubstr("kafka_log_log_size{topic=\"tweets\",partition=\"2\"}")));
  EXPECT_THAT(page, HasSubstr("kafka_server_replicamanager_leadercount 3\n"));
  EXPECT_THAT(page, HasSubstr("odradek_metrics_omitted_series 13\n"));
}

TEST(Http, ClosesBeforeTheLogsAreFreed) {
  BrokerThread broker(kAnyHttpPort);
  ASSERT_EQ(broker.failure(), "");
  // The node is still there when it has stopped: it may wait for the quorum.
  broker.stop([](const Node& node) { EXPECT_EQ(sockets_of(node).http(), nullptr); });
}

TEST(Http, SaysWhatIsWrongWithItsAddress) {
  EXPECT_THAT(failure_with("9644"), HasSubstr("odradek.http.listener takes HOST:PORT"));
  BrokerThread first(kAnyHttpPort);
  const std::string taken = "127.0.0.1:" + std::to_string(first.http_port());
  EXPECT_THAT(failure_with(taken), HasSubstr("in use by another program"));
}

}  // namespace
}  // namespace server

// With a server for keys on the loopback interface, which has the certificate of the other tests.
#include "cmd/platform/security/oauth/remote_keys.h"

#include <atomic>
#include <thread>

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/socket.h>
#include <unistd.h>

#include "cmd/platform/os/sockets.h"
#include "cmd/platform/os/text_file.h"
#include "cmd/platform/tls/tls_stream.h"
#include "tests/unit/cmd/eventually.h"
#include "tests/unit/cmd/platform/os/loopback.h"
#include "tests/unit/cmd/platform/os/portable_calls.h"
#include "tests/unit/source_folder.h"

namespace security {
namespace {

using ::testing::HasSubstr;

std::string key_file_path(const std::string& name) {
  return source_folder() + "/tests/unit/cmd/platform/tls/stores/" + name;
}

std::string keys_named(const std::string& id) {
  return R"({"keys":[{"kty":"EC","kid":")" + id +
         R"(","crv":"P-256","x":"f5fGu6jmH0VMK7sm8kmCb4V-QGfpHwnrsMC9oKVWYfY",)"
         R"("y":"yy2Nz3gtlDCW3dAOktFtJ71DX-Jp2whyaFmpjy3k-1Y"}]})";
}

class RemoteKeysTest : public testing::Test {
 protected:
  RemoteKeysTest() {
    tls::TlsSettings settings;
    settings.key_store = {
        .location = key_file_path("broker.jks"), .type = {}, .password = "secret1", .pem = {}};
    settings.key_password = "secret2";
    server_ = *tls::TlsContext::for_server(settings, os::read_bytes);
    const uint16_t port = os::bind_to_loopback(listener_);
    EXPECT_EQ(::listen(listener_, 8), 0);
    port_ = std::to_string(port);
    thread_ = std::thread([this] { serve(); });
  }
  ~RemoteKeysTest() override {
    stopped_.set();
    thread_.join();
    ::close(listener_);
  }

  void serve() {
    for (int socket = 0; (socket = os::accept_until(stopped_, listener_)) >= 0; ::close(socket)) {
      tls::TlsStream stream(server_, socket, tls::TlsStream::Side::kServer);
      std::string request;
      char bytes[1024];
      while (request.find("\r\n\r\n") == std::string::npos) {
        const iovec piece{bytes, 1};
        if (stream.receive({&piece, 1}) <= 0) break;
        request += bytes[0];
      }
      if (request.empty()) continue;
      const std::lock_guard lock(mutex_);
      const iovec piece{response_.data(), response_.size()};
      stream.send({&piece, 1});
      stream.finish();
      ++served_;
    }
  }
  void respond(const std::string& text) {
    const std::lock_guard lock(mutex_);
    response_ = text;
  }
  void respond_with(const std::string& body) { respond("HTTP/1.1 200 OK\r\n\r\n" + body); }

  std::unique_ptr<RemoteKeys> make(const std::string& host = "localhost",
                                   const std::string& authority = "ca.pem") {
    tls::TlsSettings settings;
    settings.trust_store = {
        .location = key_file_path(authority), .type = {}, .password = "secret1", .pem = {}};
    return std::make_unique<RemoteKeys>(
        http::Url{.has_tls = true, .host = host, .port = port_, .target = "/keys"},
        *tls::TlsContext::for_client(settings, os::read_bytes),
        KeySchedule::Options{.refresh_ms = 3'600'000, .backoff_ms = 1, .backoff_max_ms = 10});
  }

  std::shared_ptr<const tls::TlsContext> server_;
  const int listener_ = os::open_socket(AF_INET, SOCK_STREAM, os::Blocking::kYes);
  std::string port_;
  std::mutex mutex_;
  std::string response_;
  std::atomic<int> served_ = 0;
  os::Event stopped_;
  std::thread thread_;
};

TEST_F(RemoteKeysTest, AreThereOnceTheyAreOpen) {
  respond_with(keys_named("first"));
  const auto keys = make();
  const auto opened = keys->open();
  ASSERT_TRUE(opened.ok()) << opened.error().detail;
  EXPECT_TRUE(keys->newest()->may_know("first"));
  EXPECT_FALSE(keys->newest()->may_know("second"));
}

TEST_F(RemoteKeysTest, AreFetchedForAnUnknownKeyAndStayWhileTheServerIsWrong) {
  respond_with(keys_named("first"));
  const auto keys = make();
  ASSERT_TRUE(keys->open().ok());
  respond("HTTP/1.1 503 Service Unavailable\r\n\r\n");
  keys->ask_for("second");
  EXPECT_TRUE(eventually([&] { return served_ > 3; }));
  EXPECT_TRUE(keys->newest()->may_know("first"));
  respond_with(keys_named("second"));
  EXPECT_TRUE(eventually([&] { return keys->newest()->may_know("second"); }));
  EXPECT_FALSE(keys->newest()->may_know("first"));
}

TEST_F(RemoteKeysTest, AreRefusedFromAServerThatIsNotTheirs) {
  respond_with(keys_named("first"));
  EXPECT_THAT(make("127.0.0.1", "client.pem")->open().error().detail, HasSubstr("authority"));
  respond_with("{}");
  EXPECT_THAT(make()->open().error().detail, HasSubstr("JWKS"));
}

TEST_F(RemoteKeysTest, ComeOnlyWithStatus200) {
  respond("HTTP/1.1 302 Found\r\nLocation: /\r\n\r\n" + keys_named("first"));
  EXPECT_THAT(make()->open().error().detail, HasSubstr("redirects (status 302)"));
  respond("HTTP/1.1 404 Not Found\r\n\r\n" + keys_named("first"));
  EXPECT_EQ(make()->open().error(),
            (wire::Error{wire::ErrorCode::kInvalidConfig, "it responds with status 404"}));
  respond("HTTP/1.1 429 Too Many Requests\r\n\r\n");
  EXPECT_EQ(make()->open().error().code, wire::ErrorCode::kNetworkException);
}

}  // namespace
}  // namespace security

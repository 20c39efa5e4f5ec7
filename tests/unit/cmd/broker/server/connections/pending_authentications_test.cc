// Clients of a listener with TLS, over real loopback sockets, while others do not come to the end of their hand-shake.
#include <cerrno>
#include <functional>

#include <fcntl.h>
#include <gtest/gtest.h>
#include <sys/socket.h>
#include <unistd.h>

#include "cmd/broker/server/connections/client_connections.h"
#include "cmd/broker/server/connections/listener.h"
#include "cmd/platform/os/sockets.h"
#include "cmd/platform/os/text_file.h"
#include "cmd/platform/security/listener_security.h"
#include "cmd/platform/tls/tls_stream.h"
#include "tests/unit/cmd/broker/server/runtime/manual_shard_clock.h"
#include "tests/unit/cmd/broker/server/runtime/run_until.h"
#include "tests/unit/cmd/platform/os/loopback.h"
#include "tests/unit/source_folder.h"

namespace server {
namespace {

std::string path_of(const char* name) {
  return source_folder() + "/tests/unit/cmd/platform/tls/stores/" + name;
}

class PendingAuthenticationsTest : public testing::Test {
 protected:
  ~PendingAuthenticationsTest() override {
    for (const int socket : sockets_) ::close(socket);
  }

  void start(ConnectionLimits limits) {
    tls::TlsSettings settings;
    settings.key_store.location = path_of("broker.jks");
    settings.key_store.password = "secret1";
    settings.key_password = "secret2";
    auto tls = tls::TlsContext::for_server(settings, os::read_bytes);
    ASSERT_TRUE(tls.ok()) << tls.error().detail;
    auto security = std::make_shared<security::ListenerSecurity>();
    security->tls = *tls;
    connections_.emplace(shard_, services_, std::move(limits));
    auto listener = Listener::open(shard_, {.host = "127.0.0.1", .security = std::move(security)});
    ASSERT_TRUE(listener.ok()) << listener.error().detail;
    listener_ = std::move(*listener);
    ASSERT_TRUE(listener_->accept_from(*connections_).ok());
  }
  int connect() {
    const int socket = os::open_socket(AF_INET, SOCK_STREAM, os::Blocking::kYes);
    EXPECT_TRUE(os::connect_to_loopback(socket, listener_->port()));
    sockets_.push_back(socket);
    return socket;
  }
  // A client that sends the beginning of a hand-shake, and no more.
  void begin_hand_shake() {
    constexpr std::string_view kBeginning("\x16\x03\x01\x02\x00\x01", 6);
    EXPECT_EQ(::send(connect(), kBeginning.data(), kBeginning.size(), 0), 6);
  }
  // A turn takes 1 ms, because timers begin the hand-shakes.  The clock stops well before the timeout of
  // logins, which would close every connection.
  bool advance_until(const std::function<bool()>& holds) {
    return run_until(shard_, [&] {
      if (clock_.monotonic_ms() < 5'000) clock_.advance(1);
      return holds();
    });
  }
  // Whether a client comes to the end of it.
  bool shake_hands() {
    tls::TlsSettings settings;
    settings.trust_store.location = path_of("ca.pem");
    const auto tls = tls::TlsContext::for_client(settings, os::read_bytes);
    EXPECT_TRUE(tls.ok());
    const int socket = connect();
    // On the shard's thread, so that the client keeps pace with the clock.
    EXPECT_EQ(::fcntl(socket, F_SETFL, O_NONBLOCK), 0);
    tls::TlsStream stream(*tls, socket, tls::TlsStream::Side::kClient, "localhost");
    bool is_done = false;
    EXPECT_TRUE(advance_until([&] {
      is_done = stream.shake_hands();
      return is_done || errno != EAGAIN;
    }));
    return is_done;
  }

  ManualShardClock clock_;
  Shard shard_{&clock_};
  api::Services services_;
  std::optional<ClientConnections> connections_;
  std::unique_ptr<Listener> listener_;
  std::vector<int> sockets_;
};

TEST_F(PendingAuthenticationsTest, UnfinishedOnesMakeRoomForOthers) {
  start({.authentications_max = 2, .authentication_when_short_ms_max = 20});
  for (int i = 0; i < 4; ++i) begin_hand_shake();
  ASSERT_TRUE(advance_until([&] { return connections_->count() == 4; }));
  EXPECT_TRUE(shake_hands());
  EXPECT_TRUE(advance_until([&] { return connections_->refused() >= 1; }));
}

TEST_F(PendingAuthenticationsTest, UnfinishedOnesMayTakeTheirTimeWhenNobodyWaits) {
  start({.authentications_max = 2, .authentication_when_short_ms_max = 0});
  begin_hand_shake();
  EXPECT_TRUE(shake_hands());
  EXPECT_EQ(connections_->refused(), 0U);
}

TEST_F(PendingAuthenticationsTest, ThoseWhoWaitAndLeaveAreForgotten) {
  start({.authentications_max = 1, .authentication_when_short_ms_max = 60'000});
  begin_hand_shake();
  begin_hand_shake();
  ASSERT_TRUE(advance_until([&] { return connections_->count() == 2; }));
  for (const int socket : sockets_) {
    const linger reset{.l_onoff = 1, .l_linger = 0};
    setsockopt(socket, SOL_SOCKET, SO_LINGER, &reset, sizeof(reset));
    ::close(socket);
  }
  sockets_.clear();
  EXPECT_TRUE(advance_until([&] { return connections_->count() == 0; }));
}

}  // namespace
}  // namespace server

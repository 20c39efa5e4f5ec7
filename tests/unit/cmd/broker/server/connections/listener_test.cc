#include "cmd/broker/server/connections/listener.h"

#include <arpa/inet.h>
#include <gtest/gtest.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include "cmd/broker/server/runtime/shard.h"
#include "tests/unit/cmd/broker/server/connections/accepted_with.h"
#include "tests/unit/cmd/broker/server/net/socket_client.h"
#include "tests/unit/cmd/eventually.h"

namespace server {
namespace {

std::string keep_alive_of(int socket) {
  int is_on = 0;
  socklen_t size = sizeof(is_on);
  EXPECT_EQ(getsockopt(socket, SOL_SOCKET, SO_KEEPALIVE, &is_on, &size), 0);
  return is_on != 0 ? "on" : "off";
}

TEST(ListenerTest, AcceptedSocketsHaveKeepAlive) {
  EXPECT_EQ(accepted_with({.host = "127.0.0.1"}, keep_alive_of), "on");
}

// As the HTTP server accepts its clients.
TEST(ListenerTest, SocketsThatAnotherLoopAcceptsHaveKeepAlive) {
  Shard shard;
  const auto listener = Listener::open(shard, {.host = "127.0.0.1"});
  ASSERT_TRUE(listener.ok());
  int listening = -1;
  const auto keep = [&](int socket) {
    listening = socket;
    return wire::Status();
  };
  ASSERT_TRUE((*listener)->listen_elsewhere(keep).ok());
  const SocketClient client(shard, (*listener)->port());
  pollfd readable{.fd = listening, .events = POLLIN, .revents = 0};
  ASSERT_EQ(::poll(&readable, 1, kPatienceOfTestMs), 1);
  const int accepted = ::accept(listening, nullptr, nullptr);
  EXPECT_EQ(keep_alive_of(accepted), "on");
  ::close(accepted);
  ::close(listening);
}

TEST(ListenerTest, CongestionControlThatIsNotThereIsRefusedByName) {
  Shard shard;
  const auto listener = Listener::open(shard, {.host = {}, .congestion_control = "westward"});
  ASSERT_FALSE(listener.ok());
  EXPECT_NE(listener.error().detail.find("odradek.tcp.congestion.control: \"westward\""),
            std::string::npos);
}

}  // namespace
}  // namespace server

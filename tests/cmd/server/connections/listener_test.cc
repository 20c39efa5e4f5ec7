#include "cmd/server/connections/listener.h"

#include <arpa/inet.h>
#include <gtest/gtest.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <unistd.h>

#include "cmd/server/runtime/shard.h"
#include "tests/cmd/eventually.h"
#include "tests/cmd/server/net/socket_client.h"

namespace server {
namespace {

std::string congestion_control_of(int socket) {
  char name[16] = {};
  socklen_t size = sizeof(name);
  EXPECT_EQ(getsockopt(socket, IPPROTO_TCP, TCP_CONGESTION, name, &size), 0);
  return name;
}

// Users other than root may choose only from net.ipv4.tcp_allowed_congestion_control.
std::string cubic_if_allowed() {
  const int socket = ::socket(AF_INET, SOCK_STREAM, 0);
  std::string name = "cubic";
  if (setsockopt(socket, IPPROTO_TCP, TCP_CONGESTION, name.data(),
                 static_cast<socklen_t>(name.size())) != 0)
    name = congestion_control_of(socket);
  ::close(socket);
  return name;
}

std::string keep_alive_of(int socket) {
  int is_on = 0;
  socklen_t size = sizeof(is_on);
  EXPECT_EQ(getsockopt(socket, SOL_SOCKET, SO_KEEPALIVE, &is_on, &size), 0);
  return is_on != 0 ? "on" : "off";
}

// Connects from this machine, and says what the accepted socket uses.
std::string accepted_with(ListenerOptions options,
                          std::string (*option_of)(int) = congestion_control_of) {
  Shard shard;
  auto listener = Listener::open(shard, std::move(options));
  EXPECT_TRUE(listener.ok());
  if (!listener.ok()) return {};
  std::string found;
  EXPECT_TRUE((*listener)
                  ->accept_to([&](int socket) {
                    found = option_of(socket);
                    ::close(socket);
                    shard.stop();
                  })
                  .ok());
  const int client = ::socket(AF_INET, SOCK_STREAM, 0);
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htons((*listener)->port());
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  EXPECT_EQ(::connect(client, reinterpret_cast<const sockaddr*>(&address), sizeof(address)), 0);
  shard.run();
  ::close(client);
  return found;
}

TEST(ListenerTest, AClientOnThisMachineGetsCubicWhereverTheListenerIsBound) {
  const std::string expected = cubic_if_allowed();
  EXPECT_EQ(accepted_with({.host = "127.0.0.1"}), expected);
  EXPECT_EQ(accepted_with({}), expected);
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

TEST(ListenerTest, CongestionControlCanBeSaid) {
  EXPECT_EQ(accepted_with({.host = {}, .congestion_control = "reno"}),
            "reno");  // every Linux has it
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

#include <string>

#include <gtest/gtest.h>
#include <netinet/tcp.h>

#include "tests/unit/cmd/broker/server/connections/accepted_with.h"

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

TEST(ListenerTest, AClientOnThisMachineGetsCubicWhereverTheListenerIsBound) {
  const std::string expected = cubic_if_allowed();
  EXPECT_EQ(accepted_with({.host = "127.0.0.1"}, congestion_control_of), expected);
  EXPECT_EQ(accepted_with({}, congestion_control_of), expected);
}

TEST(ListenerTest, CongestionControlCanBeSaid) {
  EXPECT_EQ(accepted_with({.host = {}, .congestion_control = "reno"}, congestion_control_of),
            "reno");  // every Linux has it
}

}  // namespace
}  // namespace server

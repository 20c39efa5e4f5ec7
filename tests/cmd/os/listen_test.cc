#include "cmd/os/listen.h"

#include <cerrno>
#include <set>

#include <fcntl.h>
#include <gtest/gtest.h>

#include "tests/cmd/os/loopback.h"

namespace os {
namespace {

TEST(Listen, AcceptsWithoutBlockingAndNamesThePeer) {
  const ClosedAtEnd listener(listen_on(loopback_at(0), 1));
  EXPECT_EQ(accept_client(listener.fd), -1);
  const ClosedAtEnd client(dial(endpoint_of(listener.fd), {}).socket);
  ASSERT_TRUE(becomes_ready(listener.fd, POLLIN));
  IpAddress peer;
  const ClosedAtEnd server(accept_client(listener.fd, &peer));
  EXPECT_EQ(peer.text(), "127.0.0.1");
  EXPECT_NE(::fcntl(server.fd, F_GETFL) & O_NONBLOCK, 0);
  EXPECT_EQ(::fcntl(server.fd, F_GETFD), FD_CLOEXEC);
}

TEST(Listen, FailsOnAPortThatIsTaken) {
  const ClosedAtEnd listener(listen_on(loopback_at(0), 1));
  const int second = listen_on(endpoint_of(listener.fd), 1);
  EXPECT_EQ(errno, EADDRINUSE);
  EXPECT_EQ(second, -1);
}

TEST(Listen, FreePortsDiffer) {
  const std::vector<uint16_t> ports = free_loopback_ports(5);
  EXPECT_EQ(std::set<uint16_t>(ports.begin(), ports.end()).size(), 5U);
}

}  // namespace
}  // namespace os

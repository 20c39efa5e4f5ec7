#include "cmd/platform/os/listen.h"

#include <cerrno>
#include <set>

#include <fcntl.h>
#include <gtest/gtest.h>

#include "cmd/platform/os/reserved_ports.h"
#include "tests/unit/cmd/platform/os/loopback.h"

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

TEST(Listen, ReservedPortsDiffer) {
  ReservedPorts reserved;
  std::set<uint16_t> ports;
  // Among so many that were only free a moment ago, two would be the same.
  for (int i = 0; i < 500; ++i) ports.insert(*reserved.add());
  EXPECT_EQ(ports.size(), 500U);
}

TEST(Listen, TakesAReservedPortAgainAndAgain) {
  ReservedPorts reserved;
  const uint16_t port = *reserved.add();
  for (int start = 0; start < 2; ++start) {
    EXPECT_EQ(dial(loopback_at(port), {.block_ms = kPatienceOfTestMs}).error, ECONNREFUSED);
    EXPECT_GE(ClosedAtEnd(listen_on(loopback_at(port), 1)).fd, 0);
  }
}

TEST(Listen, FailsOnLoopbackIfAnotherListensOnAllAddresses) {
  const ClosedAtEnd other(listen_on(every_address(0), 1));
  EXPECT_EQ(listen_on(loopback_at(local_address(other.fd).port), 1), -1);
}

}  // namespace
}  // namespace os

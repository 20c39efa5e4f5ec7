#include <gtest/gtest.h>

#include "cmd/platform/os/socket_io.h"
#include "tests/unit/cmd/platform/os/loopback.h"

namespace os {
namespace {

TEST(SocketIo, RefusesAnUnknownCongestionControl) {
  const LoopbackConnection ends;
  EXPECT_TRUE(set_congestion_control(ends.server.fd, "reno"));
  EXPECT_FALSE(set_congestion_control(ends.server.fd, "no-such"));
}

TEST(Dial, SetsTheSizesOfItsBuffers) {
  const ClosedAtEnd listener(listen_on(loopback_at(0), 1));
  const ClosedAtEnd client(
      dial(endpoint_of(listener.fd), {.send_buffer_bytes = 20'000, .receive_buffer_bytes = 30'000})
          .socket);
  // Linux doubles them.
  EXPECT_EQ(option_of(client.fd, SOL_SOCKET, SO_SNDBUF), 40'000);
  EXPECT_EQ(option_of(client.fd, SOL_SOCKET, SO_RCVBUF), 60'000);
}

// Linux does not answer while the backlog is full.
TEST(Dial, BlocksNoLongerThanItMay) {
  const ClosedAtEnd listener(listen_on(loopback_at(0), 0));
  const ClosedAtEnd first(dial(endpoint_of(listener.fd), {}).socket);
  ASSERT_TRUE(becomes_ready(listener.fd, POLLIN));
  const Dialed second = dial(endpoint_of(listener.fd), {.block_ms = 1});
  const ClosedAtEnd client(second.socket);
  EXPECT_TRUE(second.is_under_way());
}

}  // namespace
}  // namespace os

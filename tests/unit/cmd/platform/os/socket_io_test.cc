#include "cmd/platform/os/socket_io.h"

#include <array>
#include <cerrno>
#include <string>

#include <gtest/gtest.h>
#include <sys/socket.h>

#include "tests/unit/cmd/platform/os/loopback.h"
#include "tests/unit/cmd/platform/os/portable_calls.h"

namespace os {
namespace {

TEST(SocketIo, SendsPiecesAndThenAPartOfAFile) {
  const ClosedAtEnd file(open_nameless_file());
  ASSERT_EQ(::write(file.fd, "0123456789", 10), 10);
  const LoopbackConnection ends;
  std::string head = "head";
  const std::array<iovec, 2> pieces{{{head.data(), 4}, {head.data(), 1}}};
  ASSERT_EQ(send_pieces(ends.server.fd, pieces, Follows::kMore), 5);
  ASSERT_EQ(send_file(ends.server.fd, file.fd, 2, 3), 3);
  std::string received(8, '\0');
  EXPECT_EQ(::recv(ends.client.fd, received.data(), received.size(), MSG_WAITALL), 8);
  EXPECT_EQ(received, "headh234");
  EXPECT_EQ(send_file(ends.server.fd, file.fd, 10, 3), 0);
}

TEST(SocketIo, LimitsHowLongACallBlocks) {
  const LoopbackConnection ends;
  limit_blocking(ends.client.fd, 1);
  char byte = 0;
  const ssize_t size = ::recv(ends.client.fd, &byte, 1, 0);
  EXPECT_EQ(errno, EAGAIN);
  EXPECT_EQ(size, -1);
}

TEST(SocketIo, ANewConnectionHasNothingUnacknowledged) {
  const LoopbackConnection ends;
  EXPECT_EQ(unacknowledged_bytes(ends.server.fd), 0);
  EXPECT_EQ(unacknowledged_bytes(-1), std::nullopt);
}

TEST(SocketIo, TellsAClosedPeerFromUnreadBytes) {
  const LoopbackConnection ends;
  EXPECT_FALSE(has_peer_closed(ends.client.fd));
  ASSERT_EQ(::send(ends.server.fd, "a", 1, MSG_NOSIGNAL), 1);
  ASSERT_TRUE(becomes_ready(ends.client.fd, POLLIN));
  EXPECT_FALSE(has_peer_closed(ends.client.fd));
  char byte = 0;
  ASSERT_EQ(::recv(ends.client.fd, &byte, 1, 0), 1);
  ::shutdown(ends.server.fd, SHUT_WR);
  ASSERT_TRUE(becomes_ready(ends.client.fd, POLLIN));
  EXPECT_TRUE(has_peer_closed(ends.client.fd));
}

}  // namespace
}  // namespace os

#include "cmd/platform/os/dial.h"

#include <cerrno>

#include <fcntl.h>
#include <gtest/gtest.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include "cmd/platform/os/reserved_ports.h"
#include "tests/unit/cmd/platform/os/loopback.h"

namespace os {
namespace {

int outcome_of(const Dialed& dialed) {
  if (!dialed.is_under_way()) return dialed.error;
  return becomes_ready(dialed.socket, POLLOUT) ? dial_error(dialed.socket) : ETIMEDOUT;
}

TEST(Dial, ConnectsWithoutBlocking) {
  const ClosedAtEnd listener(listen_on(loopback_at(0), 1));
  const Dialed dialed = dial(endpoint_of(listener.fd), {});
  const ClosedAtEnd client(dialed.socket);
  EXPECT_EQ(outcome_of(dialed), 0);
  EXPECT_EQ(peer_address(client.fd), local_address(listener.fd));
  EXPECT_NE(::fcntl(client.fd, F_GETFL) & O_NONBLOCK, 0);
  EXPECT_EQ(::fcntl(client.fd, F_GETFD), FD_CLOEXEC);
  EXPECT_EQ(option_of(client.fd, IPPROTO_TCP, TCP_NODELAY), 0);
}

TEST(Dial, SetsItsOptions) {
  const ClosedAtEnd listener(listen_on(loopback_at(0), 1));
  const Dialed dialed = dial(endpoint_of(listener.fd),
                             {.block_ms = kPatienceOfTestMs, .no_delay = true, .keep_alive = true});
  const ClosedAtEnd client(dialed.socket);
  EXPECT_EQ(dialed.error, 0);
  EXPECT_EQ(::fcntl(client.fd, F_GETFL) & O_NONBLOCK, 0);
  EXPECT_GT(option_of(client.fd, IPPROTO_TCP, TCP_NODELAY), 0);
  EXPECT_GT(option_of(client.fd, SOL_SOCKET, SO_KEEPALIVE), 0);
}

TEST(Dial, IsRefusedWhereNobodyListens) {
  ReservedPorts reserved;
  const Endpoint where = loopback_at(*reserved.add());
  const Dialed blocking = dial(where, {.block_ms = kPatienceOfTestMs});
  EXPECT_EQ(blocking.error, ECONNREFUSED);
  EXPECT_EQ(blocking.socket, -1);
  const Dialed dialed = dial(where, {});
  const ClosedAtEnd client(dialed.socket);
  EXPECT_EQ(outcome_of(dialed), ECONNREFUSED);
}

}  // namespace
}  // namespace os

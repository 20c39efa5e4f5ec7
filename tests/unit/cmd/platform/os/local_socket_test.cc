#include "cmd/platform/os/local_socket.h"

#include <string>

#include <gtest/gtest.h>

#include "cmd/platform/os/system_random.h"
#include "tests/unit/cmd/platform/os/loopback.h"

namespace os {
namespace {

TEST(LocalSocket, IsReachedByANameThatOnlyOneCanHave) {
  const std::string name = "odradek/test/" + std::to_string(SystemRandom().next());
  const ClosedAtEnd listener(open_local_socket());
  const ClosedAtEnd client(open_local_socket());
  EXPECT_FALSE(connect_local(client.fd, name));
  ASSERT_TRUE(bind_local(listener.fd, name));
  EXPECT_FALSE(bind_local(client.fd, name));
  ASSERT_EQ(::listen(listener.fd, 8), 0);
  ASSERT_TRUE(connect_local(client.fd, name));
  const ClosedAtEnd server(accept_local(listener.fd));
  EXPECT_TRUE(is_same_user(server.fd));
  EXPECT_FALSE(is_same_user(-1));
}

TEST(LocalSocket, ANameIsFreeOnceItsSocketIsClosed) {
  const std::string name = "odradek/test/" + std::to_string(SystemRandom().next());
  for (int start = 0; start < 2; ++start)
    EXPECT_TRUE(bind_local(ClosedAtEnd(open_local_socket()).fd, name));
}

}  // namespace
}  // namespace os

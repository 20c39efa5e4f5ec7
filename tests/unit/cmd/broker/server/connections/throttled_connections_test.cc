#include "cmd/broker/server/connections/throttled_connections.h"

#include <array>
#include <optional>

#include <gtest/gtest.h>
#include <sys/socket.h>
#include <unistd.h>

#include "tests/unit/cluster/manual_timers.h"

namespace server {
namespace {

class ThrottledConnectionsTest : public ::testing::Test {
 protected:
  // Turns one end of a connection away; the other end is the client's.
  int turn_away(wire::DurationMs wait_ms) {
    std::array<int, 2> ends{};
    EXPECT_EQ(::socketpair(AF_UNIX, SOCK_STREAM, 0, ends.data()), 0);
    throttled_->take(ends[0], wait_ms);
    return ends[1];
  }
  static bool is_closed(int client) {
    char byte;
    return ::recv(client, &byte, 1, MSG_DONTWAIT) == 0;
  }

  wire::ManualClock clock_;
  cluster::ManualTimers timers_{clock_};
  std::optional<ThrottledConnections> throttled_{timers_};
};

TEST_F(ThrottledConnectionsTest, WaitBeforeTheyAreClosed) {
  const int client = turn_away(500);
  timers_.advance(499);
  EXPECT_FALSE(is_closed(client));
  timers_.advance(1);
  EXPECT_TRUE(is_closed(client));
  EXPECT_EQ(throttled_->waiting(), 0u);
  ::close(client);
}

TEST_F(ThrottledConnectionsTest, AreOnlySoMany) {
  std::vector<int> clients;
  for (size_t i = 0; i < ThrottledConnections::kWaitingMax; ++i) clients.push_back(turn_away(500));
  EXPECT_FALSE(is_closed(clients.back()));
  clients.push_back(turn_away(500));
  EXPECT_TRUE(is_closed(clients.back()));
  throttled_.reset();
  EXPECT_TRUE(is_closed(clients.front()));
  EXPECT_EQ(timers_.pending(), 0u);
  for (const int client : clients) ::close(client);
}

}  // namespace
}  // namespace server

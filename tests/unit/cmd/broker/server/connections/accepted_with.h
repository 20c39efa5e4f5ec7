// The options of the sockets that a listener accepts.
#pragma once

#include <string>
#include <utility>

#include <gtest/gtest.h>
#include <sys/socket.h>
#include <unistd.h>

#include "cmd/broker/server/connections/listener.h"
#include "cmd/broker/server/runtime/shard.h"
#include "tests/unit/cmd/platform/os/loopback.h"

namespace server {

// Connects from this machine, and says what the accepted socket uses.
inline std::string accepted_with(ListenerOptions options, std::string (*option_of)(int)) {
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
  EXPECT_TRUE(os::connect_to_loopback(client, (*listener)->port()));
  shard.run();
  ::close(client);
  return found;
}

}  // namespace server

#include "cmd/platform/os/processes.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/unit/cmd/platform/os/loopback.h"

namespace os {
namespace {

TEST(Processes, KnowThisOneWithItsParentAndListener) {
  EXPECT_THAT(all_processes(), testing::Contains(::getpid()));
  EXPECT_EQ(parent_of(::getpid()), ::getppid());
  const ClosedAtEnd listener(listen_on(loopback_at(0), 1));
  const auto sockets = sockets_listening_on(local_address(listener.fd).port);
  EXPECT_THAT(open_files_of(::getpid()), testing::Contains(testing::AnyOfArray(sockets)));
}

}  // namespace
}  // namespace os

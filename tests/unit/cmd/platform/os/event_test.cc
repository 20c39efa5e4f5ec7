#include "cmd/platform/os/event.h"

#include <gtest/gtest.h>

#include "tests/unit/cmd/platform/os/loopback.h"

namespace os {
namespace {

TEST(Event, IsReadableFromTheTimeItIsSet) {
  const Event event;
  EXPECT_FALSE(becomes_ready(event.descriptor(), POLLIN, 0));
  event.set();
  EXPECT_TRUE(becomes_ready(event.descriptor(), POLLIN));
  EXPECT_TRUE(becomes_ready(event.descriptor(), POLLIN, 0));
}

}  // namespace
}  // namespace os

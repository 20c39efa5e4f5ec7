#include "cmd/platform/os/process_limits.h"

#include <algorithm>

#include <gtest/gtest.h>

namespace os {
namespace {

// The brokers of all tests get the descriptors that `serve` would.  On macOS a shell gives only 256.
class RaisedDescriptorLimit : public testing::Environment {
  void SetUp() override { raise_descriptor_limit(); }
};
[[maybe_unused]] const auto* const kRaisedLimit =
    testing::AddGlobalTestEnvironment(new RaisedDescriptorLimit);

TEST(ProcessLimits, DescriptorsAreRaisedToAFiniteLimit) {
  rlimit limit{};
  ASSERT_EQ(::getrlimit(RLIMIT_NOFILE, &limit), 0);
  EXPECT_EQ(limit.rlim_cur, std::min(limit.rlim_max, descriptor_cap()));
  EXPECT_NE(limit.rlim_cur, RLIM_INFINITY);
}

}  // namespace
}  // namespace os

#include "cmd/broker/api/security/repeated_refusals.h"

#include <gtest/gtest.h>

namespace api {
namespace {

TEST(RepeatedRefusals, RetriesAreCountedAndLoggedOnceAMinute) {
  RepeatedRefusals refusals;
  EXPECT_EQ(refusals.note("wrong password", 0), "");
  EXPECT_EQ(refusals.note("wrong password", 1'000), std::nullopt);
  EXPECT_EQ(refusals.note("unknown user", 2'000), "");
  EXPECT_EQ(refusals.note("wrong password", 59'999), std::nullopt);
  EXPECT_EQ(refusals.note("wrong password", 60'000), " (2 more since it was logged)");
}

TEST(RepeatedRefusals, BeyondItsLimitNothingIsHidden) {
  RepeatedRefusals refusals;
  for (size_t i = 0; i < RepeatedRefusals::kRememberedMax; ++i) refusals.note(std::to_string(i), 0);
  for (int i = 0; i < 2; ++i) EXPECT_EQ(refusals.note("another", 1), "");
  EXPECT_EQ(refusals.note("another", 60'000), "");
  EXPECT_EQ(refusals.note("another", 60'001), std::nullopt);
}

}  // namespace
}  // namespace api

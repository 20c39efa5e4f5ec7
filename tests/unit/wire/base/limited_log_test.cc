#include "wire/base/limited_log.h"

#include <string>

#include <gtest/gtest.h>

namespace wire::log {
namespace {

TEST(LineLimit, AdmitsASubjectOnceAMinute) {
  LineLimit limit("tests");
  EXPECT_TRUE(limit.admits("a", 5));
  EXPECT_TRUE(limit.admits("b", 6));
  EXPECT_FALSE(limit.admits("a", 4 + LineLimit::kPeriodMs));
  EXPECT_TRUE(limit.admits("a", 5 + LineLimit::kPeriodMs));
}

TEST(LineLimit, AdmitsFewOfManySubjects) {
  LineLimit limit("tests");
  size_t admitted = 0;
  for (int i = 0; i < 1000; ++i) admitted += limit.admits(std::to_string(i), i) ? 1U : 0U;
  EXPECT_EQ(admitted, LineLimit::kLinesMax);
  EXPECT_TRUE(limit.admits("999", LineLimit::kPeriodMs));
}

}  // namespace
}  // namespace wire::log

#include "wire/base/spelling.h"

#include <gtest/gtest.h>

namespace wire {
namespace {

TEST(EditDistance, CountsInsertionsDeletionsChangesAndSwaps) {
  EXPECT_EQ(edit_distance("", ""), 0U);
  EXPECT_EQ(edit_distance("", "list"), 4U);
  EXPECT_EQ(edit_distance("list", ""), 4U);
  EXPECT_EQ(edit_distance("kitten", "sitting"), 3U);
  EXPECT_EQ(edit_distance("lits", "list"), 1U);
  EXPECT_EQ(edit_distance("ilts", "list"), 2U);
}

TEST(Nearest, TakesTheClosestAndNoneThatIsFarOff) {
  EXPECT_EQ(nearest("lits", {"list", "describe"}), "list");
  EXPECT_EQ(nearest("desc", {"list", "describe"}), "describe");
  EXPECT_EQ(nearest("xyz", {"list", "describe"}), std::nullopt);
}

}  // namespace
}  // namespace wire

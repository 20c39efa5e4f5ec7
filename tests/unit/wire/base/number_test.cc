#include "wire/base/number.h"

#include <cstdint>
#include <string_view>

#include <gtest/gtest.h>

namespace wire {
namespace {

TEST(Number, TheWholeTextMustBeTheNumber) {
  EXPECT_EQ(parse_number<int32_t>("-12"), -12);
  EXPECT_EQ(parse_number<uint8_t>("fF", 16), 255);
  for (const char* text : {"", "-", "+1", " 1", "1 ", "1.0", "0x1", "2147483648"})
    EXPECT_EQ(parse_number<int32_t>(text), std::nullopt) << text;
  EXPECT_EQ(parse_number<uint16_t>("-1"), std::nullopt);
}

TEST(Number, TakingOneLeavesWhatFollows) {
  std::string_view text = "30ms";
  EXPECT_EQ(leading_number<int>(text), 30);
  EXPECT_EQ(take_number<int>(text), 30);
  EXPECT_EQ(text, "ms");
  text = "256ms";
  EXPECT_EQ(take_number<uint8_t>(text), std::nullopt);
  EXPECT_EQ(text, "256ms");
}

}  // namespace
}  // namespace wire

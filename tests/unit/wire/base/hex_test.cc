#include "wire/base/hex.h"

#include <gtest/gtest.h>

namespace wire {
namespace {

TEST(Hex, ReadsBothCases) {
  EXPECT_EQ(decode_hex("00fFa0"), std::string("\x00\xff\xa0", 3));
  EXPECT_EQ(decode_hex(""), "");
}

TEST(Hex, RefusesWhatIsNoPairOfDigits) {
  for (const char* text : {"a", "abc", "0x", "0x41", "+1", "-0", " 1", "1 ", "zz"}) {
    EXPECT_EQ(decode_hex(text), std::nullopt) << text;
  }
}

}  // namespace
}  // namespace wire

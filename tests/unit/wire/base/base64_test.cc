#include "wire/base/base64.h"

#include <gtest/gtest.h>

namespace wire {
namespace {

TEST(Base64, OnlyTheStandardFormIsPadded) {
  EXPECT_EQ(encode_base64("\xfb\xff"), "+/8=");
  EXPECT_EQ(encode_base64("\xfb\xff", Base64::kUrl), "-_8");
  EXPECT_EQ(decode_base64("+/8="), "\xfb\xff");
  EXPECT_EQ(decode_base64("+/8"), std::nullopt);
  EXPECT_EQ(decode_base64("-_8="), std::nullopt);
  EXPECT_EQ(decode_base64(""), "");
}

TEST(Base64, TheUrlFormMayHavePaddingAndStandardDigits) {
  for (const char* text : {"-_8", "-_8=", "+/8"}) {
    EXPECT_EQ(decode_base64(text, Base64::kUrl), "\xfb\xff") << text;
  }
}

TEST(Base64, RefusesWhitespaceAndMisplacedPadding) {
  for (const char* text : {"YW Jj   ", "YWJj\r\n\r\n", "YQ..", "YQ==YQ==", "Y===", "Y"}) {
    EXPECT_EQ(decode_base64(text), std::nullopt) << text;
    EXPECT_EQ(decode_base64(text, Base64::kUrl), std::nullopt) << text;
  }
}

}  // namespace
}  // namespace wire

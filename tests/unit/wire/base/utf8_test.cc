#include "wire/base/utf8.h"

#include <gtest/gtest.h>

namespace wire {
namespace {

std::string decoded(std::string_view bytes) {
  return decode_utf8(bytes, 100);
}

TEST(Utf8, KeepsWhatIsValid) {
  for (const char* text : {"", "a", "Verwandlung \u00e4\u20ac\U0001F577"}) {
    EXPECT_EQ(decoded(text), text);
  }
}

// As Java 17's new String(bytes, UTF_8) answers.
TEST(Utf8, ReplacesTheRestAsJavaDoes) {
  EXPECT_EQ(decoded("\xFC"
                    "berwachung"),
            "\uFFFD"
            "berwachung");
  EXPECT_EQ(decoded("\xC3("), "\uFFFD(");
  EXPECT_EQ(decoded("\xE2\x82"), "\uFFFD");
  EXPECT_EQ(decoded("\xE2\x82(\xF0\x9F\x98"), "\uFFFD(\uFFFD");
  EXPECT_EQ(decoded("\xED\xA0\x80"), "\uFFFD");                        // a surrogate
  EXPECT_EQ(decoded("\xC0\x80"), "\uFFFD\uFFFD");                      // too long a form
  EXPECT_EQ(decoded("\xF4\x90\x80\x80"), "\uFFFD\uFFFD\uFFFD\uFFFD");  // no code point
}

TEST(Utf8, ReadsEveryCodePointThatItWrites) {
  for (uint32_t code = 0; code <= 0x10FFFF; code += code < 0x11000 ? 1 : 0xFF) {
    std::string text;
    append_utf8(text, code);
    const bool is_surrogate = code >= 0xD800 && code < 0xE000;
    const Utf8Character character = first_character(text);
    ASSERT_EQ(character.is_valid, !is_surrogate) << code;
    ASSERT_EQ(character.code, is_surrogate ? kReplacement : code);
    ASSERT_EQ(character.size, text.size()) << code;
  }
  EXPECT_EQ(first_character("\xF4\x8F\xBF\xBF").code, 0x10FFFFU);
}

TEST(Utf8, FindsTheValidPrefix) {
  // Overlong, a surrogate, beyond U+10FFFF, cut short.
  for (const char* text :
       {"\xc0\x80", "\xe0\x80\x80", "\xed\xa0\x80", "\xf4\x90\x80\x80", "\xe2\x82"}) {
    EXPECT_EQ(utf8_prefix(text), 0U);
    EXPECT_FALSE(is_utf8(text));
  }
  EXPECT_EQ(utf8_prefix("a\xf0\x9f\x98\x80\xff"), 5U);
  EXPECT_TRUE(is_utf8(""));
  EXPECT_TRUE(is_utf8("a\uFFFD"));
}

TEST(Utf8, TakesOneByteOfWhatIsNotValid) {
  std::string_view text = "\xE2\x82\xC3\xA4";
  EXPECT_FALSE(take_utf8(text).has_value());
  EXPECT_FALSE(take_utf8(text).has_value());
  EXPECT_EQ(take_utf8(text), 0xE4U);
  EXPECT_TRUE(text.empty());
}

TEST(Utf8, CountsCharactersAndUnitsOfUtf16) {
  EXPECT_EQ(count_characters("a\u00e4\u20ac\U0001F577"), 4U);
  EXPECT_EQ(utf16_length("a\u00e4\u20ac\U0001F577"), 5U);
  EXPECT_EQ(surrogate_pair(0x1F577), (std::array<uint32_t, 2>{0xD83D, 0xDD77}));
}

TEST(Utf8, CutsBetweenCharacters) {
  EXPECT_EQ(decode_utf8("a\xFF\xFF", 6), "a\uFFFD");
}

TEST(Utf8, KnowsAsciiWhereverAByteStands) {
  for (size_t size = 0; size < 20; ++size) {
    std::string text(size, 'a');
    EXPECT_TRUE(is_ascii(text));
    for (char& c : text) {
      c = '\x80';
      EXPECT_FALSE(is_ascii(text));
      c = 'a';
    }
  }
}

}  // namespace
}  // namespace wire

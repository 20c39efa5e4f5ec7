#include "wire/base/text.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace wire {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

TEST(Text, FoldsTheCaseOfAsciiOnly) {
  EXPECT_EQ(to_lower("SASL_Ssl Ä"), "sasl_ssl Ä");
  EXPECT_EQ(to_upper("sasl_Ssl ä"), "SASL_SSL ä");
  EXPECT_TRUE(equals_ignore_case("Stable", "STABLE"));
  EXPECT_FALSE(equals_ignore_case("Stable", "Stables"));
}

TEST(Text, TrimsWhitespaceOrTheGivenCharacters) {
  EXPECT_EQ(trim(" \t\va b\r\n"), "a b");
  EXPECT_EQ(trim_start(" \ta "), "a ");
  EXPECT_EQ(trim("'\" a'b\"", "'\""), " a'b");
  EXPECT_EQ(trim("   ", " "), "");
  EXPECT_EQ(trim({}, " "), "");
}

TEST(Text, JavaTrimRemovesControlCharactersToo) {
  EXPECT_EQ(java_trim("\x01 ä\x1f"), "ä");
  EXPECT_EQ(trim("\x01 a\x1f"), "\x01 a\x1f");
}

TEST(Text, SplitKeepsEmptyFields) {
  EXPECT_THAT(split(",a,,b,", ','), ElementsAre("", "a", "", "b", ""));
  EXPECT_THAT(split("a, b,c, ", ", "), ElementsAre("a", "b,c", ""));
  EXPECT_THAT(split("a:b:c:d", ':', 3), ElementsAre("a", "b", "c:d"));
}

TEST(Text, AnEmptyTextHasOneFieldAlsoIfItsViewIsNull) {
  EXPECT_THAT(split("", ','), ElementsAre(""));
  EXPECT_THAT(split(std::string_view(), ','), ElementsAre(""));
}

TEST(Text, SplitWordsSkipsRunsOfSeparators) {
  EXPECT_THAT(split_words(" a \tb\t", " \t"), ElementsAre("a", "b"));
  EXPECT_THAT(split_words("", " "), IsEmpty());
}

TEST(Text, JoinKeepsEmptyParts) {
  EXPECT_EQ(join(std::vector<std::string>{"", "a", ""}, ", "), ", a, ");
  EXPECT_EQ(join(std::vector<int32_t>{1, -2}), "1,-2");
}

}  // namespace
}  // namespace wire

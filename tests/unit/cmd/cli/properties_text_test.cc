#include "cmd/cli/properties_text.h"

#include <gmock/gmock.h>

namespace cli {
namespace {

using testing::Eq;

TEST(FormatProperties, AreReadAsTheyWere) {
  const cluster::config::Properties properties = {
      {"listeners", "PLAINTEXT://:9092"},
      {"log.dirs", "C:\\kafka\\logs"},
      {"odradek.create.topics", "a:1:1\nb:2:1\r\tc"},
      {"of blanks", "  two before, one behind "},
      {"#no comment", "form\ffeed"},
      {"a=b:c", "x=y:z"},
      {"nothing", ""},
      {"Z\xC3\xBCrich", "\xEF\xBB\xBF \xF0\x9F\x98\x80"},
      {"nul", std::string("a\0b", 3)},
  };
  const auto read = cluster::config::parse_properties(format_properties(properties));
  ASSERT_TRUE(read.ok());
  EXPECT_EQ(*read, properties);
}

// Apache Kafka reads the file, too, and as ISO-8859-1.
TEST(FormatProperties, AreAscii) {
  EXPECT_EQ(format_properties({{"a", "Z\xC3\xBCrich \xF0\x9F\x98\x80"}}),
            "a=Z\\u00fcrich \\ud83d\\ude00\n");
}

TEST(FormatProperties, IsALineEach) {
  EXPECT_THAT(format_properties({{"a", "1"}, {"b", " \\"}}), Eq("a=1\nb=\\ \\\\\n"));
}

}  // namespace
}  // namespace cli

#include "cmd/cli/admin/offsets_file.h"

#include <gmock/gmock.h>

namespace cli {
namespace {

using testing::HasSubstr;

std::string offset_rows_read(std::string_view text) {
  const auto file = parse_offsets_file(text);
  if (!file.ok()) return file.error().detail;
  std::string rows;
  for (const OffsetsFileRow& row : file->rows) {
    rows += (row.group ? *row.group + "/" : "") + row.partition.to_string() +
            (row.offset ? "@" + std::to_string(*row.offset) : "") + " ";
  }
  return rows;
}

TEST(OffsetsFile, IsReadInItsUsualForms) {
  for (const char* text :
       {"a,0,40\nb,1,5", "a,0,40,\r\nb,1,5,,\r\n,,,\r\n", "a;0;40,00\rb;1;5.0\r",
        "a\t0\t40\n b \t 1  5\n", "\"a\", \"0\", \"40\"\n\n# b follows\n#c,0,1\nb, 1, +5\n",
        ",a,0,40\n,b,1,5\xC2\xA0\n", "sep=;\nOffset;Topic;Partition\n40;a;0\n5;b;1\n",
        "TOPIC  PARTITION  NEW OFFSET\na  0  40\nb  1  5\n"}) {
    EXPECT_EQ(offset_rows_read(text), "a-0@40 b-1@5 ") << text;
  }
  EXPECT_EQ(offset_rows_read("\"x, \"\"y\"\"\",a,0,40,\n#z,a,0,5\n"), "x, \"y\"/a-0@40 #z/a-0@5 ");
  EXPECT_EQ(offset_rows_read("\"my group\"  \"a\"\t0 40\n"), "my group/a-0@40 ");
  EXPECT_EQ(offset_rows_read("\t\"x\ty\"\t,\t\"a\",0,\"40\"\t\n"), "x\ty/a-0@40 ");
  EXPECT_EQ(offset_rows_read("a 0\n"), "a-0 ");
}

TEST(OffsetsFile, SaysWhatItDoesNotRead) {
  const auto file =
      parse_offsets_file("Offsets of Monday\ntopic,partition,offset,note\na,0,40,ok\n");
  ASSERT_TRUE(file.ok()) << file.error().detail;
  EXPECT_THAT(file->warnings,
              testing::UnorderedElementsAre(HasSubstr("Monday"), HasSubstr("note")));
}

TEST(OffsetsFile, DropsNoRow) {
  for (const char* second : {"b,x,5", "b,1,1.000", "b,1,1.2E+07", "b,1,\"1,234\"", "b,1,5,note",
                             "b,1,1,234", "b,4294967296,5", "b,-1,5", "\"b,1,5", "a,0,41", "b"}) {
    EXPECT_THAT(offset_rows_read(std::string("a,0,40\n") + second + "\nc,0,1\n"),
                testing::AnyOf(HasSubstr("line 2:"), HasSubstr("lines 1 and 2")))
        << second;
  }
  EXPECT_THAT(offset_rows_read("b,x,5\na,0,40\n"), HasSubstr("line 1:"));
  EXPECT_THAT(offset_rows_read("topic,partition,offset\n"), HasSubstr("no row"));
}

TEST(ParseResetFile, ReadsBothFormsOfKafkasExport) {
  const auto plain = parse_reset_file("\"tweets\",0,5\ntweets,1,6\n", "g");
  ASSERT_TRUE(plain.ok());
  EXPECT_THAT(*plain, testing::ElementsAre(testing::Pair(client::TopicPartition{"tweets", 0}, 5),
                                           testing::Pair(client::TopicPartition{"tweets", 1}, 6)));
  const auto with_groups = parse_reset_file("g,tweets,0,5\nh,tweets,1,6\r\n", "g");
  ASSERT_TRUE(with_groups.ok());
  EXPECT_THAT(*with_groups,
              testing::ElementsAre(testing::Pair(client::TopicPartition{"tweets", 0}, 5)));
  EXPECT_FALSE(parse_reset_file("tweets,zero,5\n", "g").ok());
}

TEST(ParseResetFile, NeedsOffsetsOfTheGroup) {
  EXPECT_FALSE(parse_reset_file("tweets,0,\n", "g").ok());
  EXPECT_FALSE(parse_reset_file("h,tweets,0,5\n", "g").ok());
  EXPECT_TRUE(parse_reset_file("h,tweets,0,5\n", "g", {"g", "h"}).ok());
}

}  // namespace
}  // namespace cli

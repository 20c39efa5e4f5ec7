#include "cmd/dataset/manifest.h"

#include <gmock/gmock.h>

namespace dataset {
namespace {

TEST(DataManifest, ReadsWhatItWrites) {
  const auto first =
      parse_manifest(R"({"topics": {"a": {"partitions": 2, "key": "id", "partitioner": "crc32",
      "configs": {"retention.ms": -1}, "groups": {"g": {"0": 7, "1": "end"}}}}})");
  const TopicEntry topic = parse_manifest(*manifest_text(*first))->topics.at("a");
  EXPECT_EQ(topic.key_field, "id");
  EXPECT_EQ(topic.partitioner, client::Partitioner::kCrc32);
  EXPECT_EQ(topic.configs.at("retention.ms"), "-1");
  EXPECT_TRUE(topic.groups.at("g") == (GroupPositions{{0, 7}, {1, kEndPosition}}));
}

TEST(DataManifest, IsWrittenInTheNewestFormatUnlessItStatesFormat1) {
  EXPECT_EQ(parse_manifest(*manifest_text({}))->stated_format, kFormatVersion);
  EXPECT_EQ(parse_manifest(*manifest_text(*parse_manifest(R"({"format": 1})")))->stated_format, 1);
}

TEST(DataManifest, SaysWhatIsWrong) {
  for (const auto& [text, why] : std::map<std::string, std::string>{
           {R"({"format": 4, "new": 1})", "newer Odradek"},
           {R"({"topics": {"a": {"partitioner": "java"}}})", "\"crc32\" for librdkafka"},
           {"{\n,}", "line 2"},
           {R"({"topics": {"a": {"partitons": 3}}})", "\"partitons\" is none of"},
           {R"({"topics": {"a": {"partitions": 0}}})", "from 1 to"},
           {R"({"topics": {"a": {"header": false}}})", "\"columns\" names them"},
           {R"({"topics": {"a": {"key": "id", "key_separator": "|"}}})", "Keep one"},
           {R"({"topics": {"../a": {}}})", "cannot be a topic"},
           {R"({"topics": {"_schemas": {}}})", "internal topic"},
           {R"({"topics": {"a": {"groups": {"g": {"0": 1}}}}})", "must include"},
           {R"({"schemas": [{"subject": "s", "version": 1, "file": "../s"}]})", "in schemas/"}})
    EXPECT_THAT(parse_manifest(text).error().detail, testing::HasSubstr(why));
}

}  // namespace
}  // namespace dataset

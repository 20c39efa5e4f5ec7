#include "cmd/shims/kafka/offsets_formatter.h"

#include <optional>
#include <string_view>

#include <gmock/gmock.h>

namespace cli::shims {
namespace {

using namespace std::string_view_literals;

constexpr auto kOffsetKey = "\0\1\0\1g\0\1t\0\0\0\2"sv;
// Version 3: offset 7, leader epoch 5, metadata "m", committed at 9.
constexpr auto kOffsetValue = "\0\3\0\0\0\0\0\0\0\7\0\0\0\5\0\1m\0\0\0\0\0\0\0\x09"sv;

std::string offset_text(std::string_view key, std::optional<std::string_view> value,
                        OffsetsLayout layout) {
  wire::RecordView record;
  record.key = key;
  record.value = value;
  std::string text;
  const auto appended = append_offset_record(record, layout, text);
  return appended.ok() ? text : appended.error().detail;
}

TEST(OffsetsFormatter, PrintsJsonAsKafka4) {
  const std::string key = R"({"key":{"type":1,"data":{"group":"g","topic":"t","partition":2}},)";
  EXPECT_EQ(offset_text(kOffsetKey, kOffsetValue, OffsetsLayout::kJson),
            key + R"("value":{"version":3,"data":{"offset":7,"leaderEpoch":5,"metadata":"m",)"
                  R"("commitTimestamp":9}}})");
  EXPECT_EQ(offset_text(kOffsetKey, std::nullopt, OffsetsLayout::kJson), key + R"("value":null})");
}

TEST(OffsetsFormatter, PrintsLinesAsKafka3) {
  EXPECT_EQ(offset_text(kOffsetKey, kOffsetValue, OffsetsLayout::kLegacy),
            "[g,t,2]::OffsetAndMetadata(offset=7, leaderEpoch=Optional[5], metadata=m, "
            "commitTimestamp=9, expireTimestamp=None)\n");
  EXPECT_EQ(offset_text(kOffsetKey, std::nullopt, OffsetsLayout::kLegacy), "[g,t,2]::NULL\n");
}

TEST(OffsetsFormatter, SkipsOtherRecordsAndRefusesDamagedOnes) {
  EXPECT_EQ(offset_text("\0\2\0\1g"sv, "x", OffsetsLayout::kJson), "");
  EXPECT_THAT(offset_text(kOffsetKey, kOffsetValue.substr(0, 5), OffsetsLayout::kJson),
              testing::HasSubstr("Could not read record"));
}

}  // namespace
}  // namespace cli::shims

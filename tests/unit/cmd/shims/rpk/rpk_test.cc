#include <gmock/gmock.h>
#include <unistd.h>

#include "cmd/cli/records/unpack.h"
#include "cmd/shims/rpk/rpk_format.h"
#include "cmd/shims/rpk/rpk_input.h"
#include "cmd/shims/rpk/rpk_offsets.h"

namespace cli::shims {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

// What a layout makes of one record.
std::string printed(const std::string& layout) {
  auto format = RpkFormat::parse(layout);
  if (!format.ok()) return "refused: " + format.error().detail;
  wire::RecordView record;
  record.offset = 7;
  record.timestamp = 1'622'505'600'123;
  record.key = "key";
  record.value = std::string_view("\x2A\0\0\0x", 5);
  record.headers = {{"a", "1"}, {"b", "2"}};
  const client::TopicPartition partition{"tweets", 2};
  std::string text;
  format->append({partition, record}, text);
  return text;
}

TEST(RpkFormat, HasFieldsWithModifiers) {
  EXPECT_EQ(printed("%t %p %o %k %K %V %H %i\\n"), "tweets 2 7 key 3 5 2 1\n");
  EXPECT_EQ(printed("%k{hex} %k{base64} %K{big16}%%%{"), std::string("6b6579 a2V5 \0\3%{", 16));
  EXPECT_EQ(printed("%v{unpack[is$]}"), "42x");
  EXPECT_EQ(printed("%h{ %k=%v }"), " a=1  b=2 ");
  EXPECT_EQ(printed("%d %d{strftime[%F]} %d{go[2006-01-02T15:04:05.000Z07:00]}"),
            "1622505600123 2021-06-01 2021-06-01T00:00:00.123Z");
}

TEST(RpkFormat, SaysWhatIsWrong) {
  EXPECT_THAT(printed("%q"), HasSubstr("%q"));
  EXPECT_THAT(printed("%k{octal}"), HasSubstr("%k{octal}"));
  EXPECT_THAT(printed("%K{big63}"), HasSubstr("big63"));
  EXPECT_THAT(printed("%v{hex"), HasSubstr("missing closing brace"));
  EXPECT_THAT(printed("\\q"), HasSubstr("\\q"));
  EXPECT_THAT(printed(""), HasSubstr("empty"));
}

// What is read of an input: "topic/partition/key=value" of each record, or why it stopped.
std::vector<std::string> records_in(const std::string& layout, const std::string& text) {
  int ends[2];
  EXPECT_EQ(::pipe(ends), 0);
  EXPECT_EQ(::write(ends[1], text.data(), text.size()), static_cast<ssize_t>(text.size()));
  ::close(ends[1]);
  std::vector<std::string> records;
  auto input = RpkInput::create(layout, ends[0]);
  if (!input.ok()) records.push_back(input.error().detail);
  while (input.ok()) {
    const auto read = input->next();
    if (!read.ok()) records.push_back(read.error().detail);
    if (!read.ok() || !*read) break;
    const client::OutgoingRecord& record = (*read)->record;
    std::string row = record.key.value_or("-") + "=" + record.value.value_or("-");
    for (const auto& [key, value] : record.headers) row += " " + key + ":" + value.value_or("-");
    records.push_back((*read)->topic + row);
  }
  ::close(ends[0]);
  return records;
}

TEST(RpkInput, ReadsUpToDelimiters) {
  EXPECT_THAT(records_in("%k %v\\n", "anna 12\nbert 7\n"), ElementsAre("anna=12", "bert=7"));
  EXPECT_THAT(records_in("%v\\n", "one\r\ntwo"), ElementsAre("-=one\r", "-=two"));
  EXPECT_THAT(records_in("%t,%k{hex},%v{base64};", "t,6b,dg==;"), ElementsAre("tk=v"));
  EXPECT_THAT(records_in("%k %v{json}\\n", "a { \"b c\": [1, 2] }\n"),
              ElementsAre("a={\"b c\":[1,2]}"));
}

TEST(RpkInput, ReadsBySizes) {
  EXPECT_THAT(records_in("%K{3}%V{big16}%k%v", std::string("\0\2keyhi\0\1foox", 13)),
              ElementsAre("key=hi", "foo=x"));
  EXPECT_THAT(records_in("%V %H %v%h{%K{1}%k%V{1}%v}\\n", "2 2 hia1b2\n"),
              ElementsAre("-=hi a:1 b:2"));
}

TEST(RpkInput, TellsBeforeItWaits) {
  int ends[2];
  ASSERT_EQ(::pipe(ends), 0);
  const auto write = [&](std::string_view text) {
    EXPECT_EQ(::write(ends[1], text.data(), text.size()), static_cast<ssize_t>(text.size()));
  };
  write("one\ntwo\nth");
  auto input = RpkInput::create("%v\n", ends[0]);
  ASSERT_TRUE(input.ok());
  int waits = 0;
  input->before_waiting([&] {
    ++waits;
    write("ree\n");
  });
  EXPECT_EQ((*input->next())->record.value, "one");
  EXPECT_EQ((*input->next())->record.value, "two");
  EXPECT_EQ(waits, 0);
  EXPECT_EQ((*input->next())->record.value, "three");
  EXPECT_EQ(waits, 1);
  ::close(ends[0]);
  ::close(ends[1]);
}

TEST(RpkInput, RefusesWhatDoesNotMatch) {
  EXPECT_THAT(records_in("%K{3}%k:%v\\n", "key;x\n"),
              ElementsAre(HasSubstr("exact text mismatch")));
  EXPECT_THAT(records_in("%k;%v\\n", "no delimiter\n"),
              ElementsAre(HasSubstr("ends in the middle")));
  EXPECT_THAT(records_in("%V{big64}%v", std::string(8, '\x7F')),
              ElementsAre(HasSubstr("no record may have")));
  EXPECT_THAT(records_in("%p{3}", "x"), ElementsAre(HasSubstr("reads nothing")));
  EXPECT_THAT(records_in("%v{re#x#}", "x"), ElementsAre(HasSubstr("regular expressions")));
}

constexpr wire::TimestampMs kNow = 1'700'000'000'000;
using Bound = OffsetBound::Kind;

TEST(RpkOffsets, AreWhatRedpandasToolTakes) {
  const auto range = [](const std::string& text) { return parse_offset_range(text, kNow).value(); };
  EXPECT_EQ(range("start"), (OffsetRange{{Bound::kStart, 0}, {}}));
  EXPECT_EQ(range(":end"), (OffsetRange{{Bound::kStart, 0}, OffsetBound{Bound::kEnd, 0}}));
  EXPECT_EQ(range("-3"), (OffsetRange{{Bound::kEnd, -3}, {}}));
  EXPECT_EQ(range("+3"), (OffsetRange{{Bound::kStart, 3}, {}}));
  EXPECT_EQ(range("47:"), (OffsetRange{{Bound::kOffset, 47}, {}}));
  EXPECT_EQ(range(":47"), (OffsetRange{{Bound::kStart, 0}, OffsetBound{Bound::kOffset, 47}}));
  EXPECT_EQ(range("47-95"), (OffsetRange{{Bound::kOffset, 47}, OffsetBound{Bound::kOffset, 95}}));
  EXPECT_EQ(range("47:end"), (OffsetRange{{Bound::kOffset, 47}, OffsetBound{Bound::kEnd, 0}}));
}

TEST(RpkOffsets, MayBeTimes) {
  const auto range = [](const std::string& text) { return parse_offset_range(text, kNow).value(); };
  constexpr wire::TimestampMs kJune = 1'622'505'600'000;
  EXPECT_EQ(range("@1622505600"), (OffsetRange{{Bound::kTime, kJune}, {}}));
  EXPECT_EQ(range("@2021-06-01:1h"),
            (OffsetRange{{Bound::kTime, kJune}, OffsetBound{Bound::kTime, kJune + 3'600'000}}));
  EXPECT_EQ(range("@2021-06-01T00:00:00Z:end"),
            (OffsetRange{{Bound::kTime, kJune}, OffsetBound{Bound::kEnd, 0}}));
  EXPECT_EQ(range("@-1h30m:-1m"), (OffsetRange{{Bound::kTime, kNow - 5'400'000},
                                               OffsetBound{Bound::kTime, kNow - 60'000}}));
  EXPECT_EQ(range("@:1622505600"),
            (OffsetRange{{Bound::kStart, 0}, OffsetBound{Bound::kTime, kJune}}));
}

TEST(RpkOffsets, RefuseTheRest) {
  for (const char* text : {"", "middle", "5:3", "@end", "@soon", "1:2:3", ":", "--3"}) {
    EXPECT_FALSE(parse_offset_range(text, kNow).ok()) << text;
  }
}

TEST(RpkOffsets, RefuseAZoneAsRedpandasToolDoesAndSayWhy) {
  EXPECT_THAT(parse_offset_range("@2020-11-01T00:00:00+05:30", kNow).error().detail,
              testing::HasSubstr("it must be in UTC"));
}

TEST(Unpack, ReadsNumbersOfEitherOrder) {
  const std::string_view bytes("\xFF\xFE\x01\x02", 4);
  std::string text;
  EXPECT_TRUE(unpack("h h", bytes, ByteOrder::kBigEndian, text).ok());
  EXPECT_EQ(text, "-2 258");
  text.clear();
  EXPECT_TRUE(unpack("<H>Bc$", bytes, ByteOrder::kBigEndian, text).ok());
  EXPECT_EQ(text, "652791\x02");
  EXPECT_FALSE(unpack("q", bytes, ByteOrder::kBigEndian, text).ok());
  EXPECT_FALSE(unpack("b$", bytes, ByteOrder::kBigEndian, text).ok());
  EXPECT_EQ(find_invalid_letter("iZ"), 'Z');
}

}  // namespace
}  // namespace cli::shims

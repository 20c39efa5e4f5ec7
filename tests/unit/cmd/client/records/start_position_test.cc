#include <gmock/gmock.h>

#include "cmd/client/client.h"
#include "cmd/client/duration.h"
#include "cmd/client/records/reader.h"

namespace client {
namespace {

using StartKind = StartPosition::Kind;

void expect_start(const std::string& text, StartKind kind, int64_t value) {
  const auto start = parse_start(text);
  ASSERT_TRUE(start) << text;
  EXPECT_EQ(start->kind, kind) << text;
  EXPECT_EQ(start->value, value) << text;
}

TEST(StartPosition, HasTheWordsOfAllTools) {
  expect_start("start", StartKind::kEarliest, 0);
  expect_start("beginning", StartKind::kEarliest, 0);
  expect_start("earliest", StartKind::kEarliest, 0);
  expect_start("end", StartKind::kLatest, 0);
  expect_start("latest", StartKind::kLatest, 0);
  expect_start("42", StartKind::kOffset, 42);
  expect_start("-10", StartKind::kFromEnd, 10);
  expect_start("@1700000000000", StartKind::kTimestamp, 1700000000000);
  expect_start("s@1700000000000", StartKind::kTimestamp, 1700000000000);
  expect_start("@1970-01-02", StartKind::kTimestamp, 86'400'000);
}

TEST(StartPosition, RefusesTheRest) {
  for (const char* text : {"", "middle", "4x", "@", "@yesterday", "-", "@2026-01-31-12",
                           "@2026-01-31T12:00-30", "@2026-01-31T12:00-01:00pm"}) {
    EXPECT_FALSE(parse_start(text)) << text;
  }
}

TEST(ParseTime, ReadsDatesAndZones) {
  EXPECT_EQ(parse_time("1970-01-01T00:00:01"), 1000);
  EXPECT_EQ(parse_time("1970-01-01T00:00:01.250Z"), 1250);
  EXPECT_EQ(parse_time("1970-01-01T00:00:01.250999Z"), 1250);
  EXPECT_EQ(parse_time("1970-01-01T00:00:01.5"), 1500);
  EXPECT_EQ(parse_time("1970-01-01T01:30+01:00"), 30 * 60'000);
  EXPECT_EQ(parse_time("1970-01-01T00:00-0030"), 30 * 60'000);
  EXPECT_EQ(parse_time("1970-01-01T01:00:01+01:00[Europe/Paris]"), 1000);
  EXPECT_EQ(parse_time("1970-01-01T00:00:01+00:00Z"), 1000);
  EXPECT_EQ(parse_time("1969-12-31T23:59:59.999Z"), 0);
  EXPECT_EQ(parse_time("soon"), std::nullopt);
  EXPECT_EQ(parse_time("1970-01-01Tnoon"), std::nullopt);
  EXPECT_EQ(parse_time("1970-1-2 0:01"), 86'460'000);
  for (const char* text :
       {"infinite-future", "1970-01-01T01:00[Europe/Paris]", "31-01-26", "2026-01-31-12"})
    EXPECT_EQ(parse_time(text), std::nullopt) << text;
  EXPECT_EQ(parse_time("2026-13-01"), std::nullopt);
  EXPECT_EQ(parse_time("2026-02-29"), std::nullopt);
  EXPECT_EQ(parse_time("2026-02-28T12:60"), std::nullopt);
}

TEST(ParseDuration, ReadsUnits) {
  EXPECT_EQ(parse_duration("30s"), 30'000);
  EXPECT_EQ(parse_duration("500ms"), 500);
  EXPECT_EQ(parse_duration("2m"), 120'000);
  EXPECT_EQ(parse_duration("1h"), 3'600'000);
  EXPECT_EQ(parse_duration("8d"), 691'200'000);
  EXPECT_EQ(parse_duration("1h30m"), 5'400'000);
  EXPECT_EQ(parse_duration("7"), 7'000);
  EXPECT_EQ(parse_duration("1.5"), 1'500);
  EXPECT_EQ(parse_duration("1d12h"), 129'600'000);
  EXPECT_EQ(parse_duration("1.5d"), 129'600'000);
  EXPECT_EQ(parse_duration("0.1d1m0.5s"), 8'700'500);
  for (const char* text : {"", "s", "-1s", "1w", "inf", "500us", "99999999999999999s", "d", "-1d",
                           "1d-1h", "1d12", "1d1d", "1dinf", "1days", "99999999999999999d"}) {
    EXPECT_EQ(parse_duration(text), std::nullopt) << text;
  }
}

}  // namespace
}  // namespace client

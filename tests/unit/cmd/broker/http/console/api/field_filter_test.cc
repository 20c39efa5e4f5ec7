#include "cmd/broker/http/console/api/field_filter.h"

#include <gtest/gtest.h>

namespace console {
namespace {

TEST(ConsoleFieldFilter, FollowsThePathFromTheRoot) {
  const FieldFilter filter("customer.city", "Bonn");
  EXPECT_TRUE(filter.matches(R"( {"customer": {"city": "B\u006fnn"}})"));
  EXPECT_TRUE(filter.matches(R"({"customer.city": "Bonn"})"));
  EXPECT_FALSE(filter.matches(R"({"customer": {"city": "Bonn-Beuel", "born": "Bonn"}})"));
  EXPECT_FALSE(filter.matches(R"({"old": {"customer": {"city": "Bonn"}}})"));
  EXPECT_FALSE(filter.matches(R"({"customer": {"city": "Bonn"})"));
}

TEST(ConsoleFieldFilter, LooksIntoAllElementsOrIntoOne) {
  constexpr std::string_view kOrder = R"({"items": [{"id": 1}, {"id": 2}], "tags": ["a", "b"]})";
  EXPECT_TRUE(FieldFilter("items.id", "2").matches(kOrder));
  EXPECT_TRUE(FieldFilter("items.1.id", "2").matches(kOrder));
  EXPECT_FALSE(FieldFilter("items.0.id", "2").matches(kOrder));
  EXPECT_FALSE(FieldFilter("items.2.id", "2").matches(kOrder));
  EXPECT_TRUE(FieldFilter("tags", "b").matches(kOrder));
}

TEST(ConsoleFieldFilter, TakesTheSpellingsOfOtherTools) {
  constexpr std::string_view kOrder =
      R"({"items": [{"id": 1}, {"id": 2}], "a[0]": 2, "$": {"b": 2}})";
  for (const char* path : {"items[1].id", "$.items[*].id", ".items[].id", "$['items'][1][\"id\"]",
                           "/items/1/id", "a[0]", "$.b"}) {
    EXPECT_TRUE(FieldFilter(path, "2").matches(kOrder)) << path;
  }
  for (const char* path : {"items[0].id", "$.id", "items[", "[", "$.", "."})
    EXPECT_FALSE(FieldFilter(path, "2").matches(kOrder)) << path;
}

TEST(ConsoleFieldFilter, ComparesNumbersByValueWithAllDigits) {
  EXPECT_TRUE(FieldFilter("n", "1.5").matches(R"({"n": 1.50})"));
  EXPECT_TRUE(FieldFilter("n", "7").matches(R"({"n": "7"})"));
  EXPECT_FALSE(FieldFilter("n", R"("7")").matches(R"({"n": 7})"));
  EXPECT_FALSE(FieldFilter("n", "9007199254740993").matches(R"({"n": 9007199254740992})"));
}

TEST(ConsoleFieldFilter, TellsNullFromAMissingField) {
  EXPECT_TRUE(FieldFilter("n", "null").matches(R"({"n": null})"));
  EXPECT_FALSE(FieldFilter("n", "null").matches("{}"));
  EXPECT_TRUE(FieldFilter("n", std::nullopt).matches(R"({"n": null})"));
  EXPECT_FALSE(FieldFilter("n", std::nullopt).matches("{}"));
}

}  // namespace
}  // namespace console

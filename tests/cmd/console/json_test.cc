#include "cmd/console/json.h"

#include <gtest/gtest.h>

namespace console {
namespace {

TEST(ConsoleJson, WritesNestedValuesAndClosesThem) {
  JsonWriter json;
  json.object().field("a", 1).field("b", true).field("c", "x").known("d", -1).known("e", "");
  json.array("f").object().end().value(0.5);
  EXPECT_EQ(json.take(), R"({"a":1,"b":true,"c":"x","d":null,"e":null,"f":[{},0.5]})");
}

TEST(ConsoleJson, EscapesTextAndReplacesWhatIsNotUtf8) {
  EXPECT_EQ(JsonWriter().value("\"\\\n\xc3\xbc\xc3").take(), "\"\\\"\\\\\\u000a\xc3\xbc\\ufffd\"");
}

}  // namespace
}  // namespace console

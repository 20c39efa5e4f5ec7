#include <string>

#include <gtest/gtest.h>

#include "wire/json/tree/json.h"

namespace wire {
namespace {

std::string text_of_tree(const Result<Json>& tree) {
  return tree ? json_text(*tree) : "refused";
}

// Only the library reads a text with a comment.
TEST(JsonTree, IsTheSameWithAndWithoutTheLibrary) {
  std::string long_list = "[0";
  std::string wide_object = R"({"m7":"first")";
  for (int at = 0; at < 2'000; ++at) {
    long_list += ",[" + std::to_string(at) + "]";
    wide_object += ",\"m" + std::to_string(at) + "\":{}";
  }
  for (const std::string& text : std::initializer_list<std::string>{
           R"( {"a" : [1, -2.50, true, false, null, {}, []], "" : "b" } )",
           R"({"a":1,"b":{"c":2,"c":[3]},"a":"last"})", R"({"\u00e4\"":"\ud83d\ude00\\\n\u0000"})",
           R"(["\ud83d"])", "[\"\xFF\"]", "[-0,-0.0,1e2,1E+2]", "[1e999]",
           "[123456789012345678901234567890]", "[" + std::string(400, '9') + "]", "7", "[1] x",
           "[1,]", "", long_list + "]", wide_object + "}",
           std::string(300, '[') + std::string(300, ']'),
           std::string(301, '[') + std::string(301, ']')}) {
    EXPECT_EQ(text_of_tree(Json::parse(text)),
              text_of_tree(Json::parse("/**/" + text, Json::Comments::kSkip)))
        << text.substr(0, 80);
  }
  EXPECT_TRUE((*Json::parse(wide_object + "}"))["m7"].is_object());
  EXPECT_EQ(text_of_tree(Json::parse(R"({"a":1,"b":2,"a":3})")), R"({"a":3,"b":2})");
}

}  // namespace
}  // namespace wire

// What a user is told whose file has its keys where the reader does not look for them.
#include <string>

#include <gmock/gmock.h>

#include "cmd/dataset/files/record_file.h"
#include "tests/unit/cmd/dataset/files/bytes_in_pieces.h"

namespace dataset {
namespace {

std::string error_of_first_json_record(std::string_view text, const char* key = "") {
  RecordFile file("t.json", bytes_in_pieces(text, SIZE_MAX), {FileFormat::kJson, key});
  const auto first = file.next();
  return first ? "" : first.error().detail;
}

TEST(KeyErrors, NameAKeyBeforeTheJson) {
  const auto names_key = testing::HasSubstr("begin with a key");
  for (const char* text : {"1|{}", "anna:{}", "a-7\t{}"})
    EXPECT_THAT(error_of_first_json_record(text), names_key);
  for (const char* text : {"{a:{}}", "title\n{}", "[a,{}]", "a:"})
    EXPECT_THAT(error_of_first_json_record(text), testing::Not(names_key));
}

TEST(KeyErrors, NameThePathOfAMissingField) {
  for (const char* text : {R"({"user":{"di":1}})", R"({"user":1})", R"({"id":1})"})
    EXPECT_THAT(error_of_first_json_record(text, "user.id"),
                testing::HasSubstr("\"user.id\" is missing"));
}

}  // namespace
}  // namespace dataset

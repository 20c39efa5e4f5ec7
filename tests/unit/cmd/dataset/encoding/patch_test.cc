#include "cmd/dataset/encoding/patch.h"

#include <random>
#include <string>

#include <gmock/gmock.h>

namespace dataset {
namespace {

TEST(Patch, TurnsItsBaseIntoAnyTarget) {
  std::mt19937 random(1);
  const auto text = [&random] {
    std::string letters(random() % 40, 'a');
    for (char& letter : letters) letter = static_cast<char>('a' + random() % 3);
    return letters;
  };
  for (int round = 0; round < 2'000; ++round) {
    const std::string base = text();
    const std::string target = text();
    ASSERT_EQ(*apply_patch(base, Fit::kFits, make_patch(base, Fit::kFits, target)), target) << base;
  }
}

TEST(Patch, KeepsNoCopyOfTextsThatOnlyMove) {
  const std::string patch = make_patch("\1anna@example.com\2Hauptstrasse 7", Fit::kFits,
                                       "\3Hauptstrasse 7\4anna@example.com");
  EXPECT_LE(patch.size(), 12U);
}

TEST(Patch, IsTheSameForAnyTextOfOneSize) {
  EXPECT_EQ(make_patch(R"({"born":"1984-03-27"})", Fit::kFits, R"({"born": "1984-03-27"})"),
            make_patch(R"({"born":"2001-12-05"})", Fit::kFits, R"({"born": "2001-12-05"})"));
}

TEST(Patch, IsVoidForAnotherSizeOrFit) {
  const std::string patch = make_patch("pizza", Fit::kFits, " pizza");
  EXPECT_EQ(*apply_patch("pizza!", Fit::kFits, patch), std::nullopt);
  EXPECT_EQ(*apply_patch("pizza", Fit::kMisfit, patch), std::nullopt);
}

TEST(Patch, IsRefusedIfItReachesBeyondItself) {
  using namespace std::string_literals;
  const std::string header = make_patch("pizza", Fit::kFits, "");
  for (const std::string& steps : {"\5ab"s, "\0\6\0"s, "\0\1\1"s, "\0\1"s})
    EXPECT_FALSE(apply_patch("pizza", Fit::kFits, header + steps).ok());
  EXPECT_FALSE(apply_patch("pizza", Fit::kFits, "\x80").ok());
}

}  // namespace
}  // namespace dataset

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
    ASSERT_EQ(*apply_patch(base, make_patch(base, target)), target) << base;
  }
}

TEST(Patch, KeepsNoCopyOfTextsThatOnlyMove) {
  const std::string patch =
      make_patch("\1anna@example.com\2Hauptstrasse 7", "\3Hauptstrasse 7\4anna@example.com");
  EXPECT_LE(patch.size(), 12U);
}

TEST(Patch, IsVoidForAnotherBase) {
  EXPECT_EQ(*apply_patch("pizza!", make_patch("pizza.", " pizza.")), std::nullopt);
}

TEST(Patch, IsRefusedIfItReachesBeyondItself) {
  using namespace std::string_literals;
  const std::string checksum = make_patch("pizza", "");
  for (const std::string& steps : {"\5ab"s, "\0\6\0"s, "\0\1\1"s, "\0\1"s})
    EXPECT_FALSE(apply_patch("pizza", checksum + steps).ok());
  EXPECT_FALSE(apply_patch("pizza", "ab").ok());
}

}  // namespace
}  // namespace dataset

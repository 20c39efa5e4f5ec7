#include "cmd/dataset/encoding/encoding_memo.h"

#include <string>

#include <gmock/gmock.h>

namespace dataset {
namespace {

class EncodingMemoTest : public testing::Test {
 protected:
  EncodingMemoTest() { memo_.begin_first_reading(); }

  void expect_encoded(const std::string& input) {
    const auto encoded = memo_.encoded(input, [&] {
      ++encodings_;
      return wire::Result<std::string>(input + "!");
    });
    EXPECT_TRUE(*encoded == input + "!");
  }

  EncodingMemo memo_;
  int encodings_ = 0;
};

TEST_F(EncodingMemoTest, EncodesOnceUntilTheInputDiffers) {
  for (const char* input : {"a", "", "b", "c"}) expect_encoded(input);
  memo_.begin_second_reading();
  for (const char* input : {"a", ""}) expect_encoded(input);
  EXPECT_EQ(encodings_, 4);
  for (const char* input : {"changed", "c"}) expect_encoded(input);
  EXPECT_EQ(encodings_, 6);
}

TEST_F(EncodingMemoTest, EncodesAgainWhatLiesBeyondItsLimit) {
  const std::string inputs[] = {"a", std::string(EncodingMemo::kBytesMax, 'x'), "b"};
  for (const std::string& input : inputs) expect_encoded(input);
  memo_.begin_second_reading();
  for (const std::string& input : inputs) expect_encoded(input);
  EXPECT_EQ(encodings_, 5);
}

}  // namespace
}  // namespace dataset

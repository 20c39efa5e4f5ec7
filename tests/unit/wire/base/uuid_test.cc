#include "wire/base/uuid.h"

#include <gtest/gtest.h>

namespace wire {
namespace {

TEST(Uuid, ReadsEverySpellingThatKafkaReads) {
  for (const char* text :
       {"UdsE8ZG9bKftO1QBaUnnFg", "UdsE8ZG9bKftO1QBaUnnFn", "UdsE8ZG9bKftO1QBaUnnFg=="}) {
    const auto id = Uuid::parse(text);
    ASSERT_TRUE(id.has_value()) << text;
    EXPECT_EQ(id->to_string(), "UdsE8ZG9bKftO1QBaUnnFg");
  }
}

TEST(Uuid, RefusesOtherLengthsAndAlphabets) {
  for (const char* text :
       {"", "UdsE8ZG9bKftO1QBaUnnF", "UdsE8ZG9bKftO1QBaUnnFgA", "UdsE8ZG9bKftO1QBaUnnFg=",
        "UdsE8ZG9bKftO1QBaUnn==", "+dsE8ZG9bKftO1QBaUnnFg", "/dsE8ZG9bKftO1QBaUnnFg"}) {
    EXPECT_FALSE(Uuid::parse(text).has_value()) << text;
  }
}

}  // namespace
}  // namespace wire

#include "cmd/shims/kafka/java_date.h"

#include <ctime>

#include <gtest/gtest.h>

namespace cli::shims {
namespace {

std::string date_text(const std::string& pattern) {
  std::tm local = {};
  local.tm_year = 2026 - 1900;
  local.tm_mon = 2;
  local.tm_mday = 4;
  local.tm_hour = 5;
  local.tm_min = 6;
  local.tm_sec = 7;
  local.tm_isdst = -1;
  const auto date = JavaDate::create(pattern);
  return date.ok() ? date->text(std::mktime(&local) * 1000 + 89) : date.error().detail;
}

TEST(JavaDate, WritesNumbersAsWideAsTheirLetters) {
  EXPECT_EQ(date_text("yyyy-MM-dd HH:mm:ss:SSS"), "2026-03-04 05:06:07:089");
  EXPECT_EQ(date_text("d.M.yy H'h' ''"), "4.3.26 5h '");
}

TEST(JavaDate, RefusesWhatItCannotWrite) {
  EXPECT_EQ(date_text("EEE d"), "--date-format: EEE is not among the numbers y M d H m s S");
  EXPECT_EQ(date_text("MMM"), "--date-format: MMM is not among the numbers y M d H m s S");
  EXPECT_EQ(date_text("d 'of"), "Unterminated quote in --date-format");
}

}  // namespace
}  // namespace cli::shims

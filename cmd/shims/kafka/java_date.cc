#include "cmd/shims/kafka/java_date.h"

#include <algorithm>
#include <cctype>
#include <ctime>

#include <fmt/core.h>

#include "cmd/cli/surface.h"

namespace cli::shims {

wire::Result<JavaDate> JavaDate::create(const std::string& pattern) {
  constexpr std::string_view kNumbers = "yMdHmsS";
  JavaDate date;
  for (size_t at = 0; at < pattern.size();) {
    const char letter = pattern[at];
    if (letter == '\'') {
      const size_t end = pattern.find('\'', at + 1);
      if (end == std::string::npos) return client::wrong("Unterminated quote in --date-format");
      // Two quotes are one.
      date.parts_.push_back(
          {.literal = end == at + 1 ? "'" : pattern.substr(at + 1, end - at - 1)});
      at = end + 1;
      continue;
    }
    const size_t end = std::min(pattern.find_first_not_of(letter, at), pattern.size());
    const size_t width = end - at;
    if (std::isalpha(static_cast<unsigned char>(letter)) == 0) {
      date.parts_.push_back({.literal = pattern.substr(at, width)});
    } else if (kNumbers.find(letter) == std::string_view::npos || (letter == 'M' && width > 2)) {
      return client::wrong(fmt::format("--date-format: {} is not among the numbers y M d H m s S",
                                       pattern.substr(at, width)));
    } else {
      date.parts_.push_back({.letter = letter, .width = width, .literal = {}});
    }
    at = end;
  }
  return date;
}

std::string JavaDate::text(wire::TimestampMs time_ms) const {
  const auto seconds = static_cast<std::time_t>(time_ms / 1000);
  std::tm local = {};
  ::localtime_r(&seconds, &local);
  std::string text;
  for (const Part& part : parts_) {
    int number = 0;
    switch (part.letter) {
      case 'y':
        number = local.tm_year + 1900;
        if (part.width == 2) number %= 100;
        break;
      case 'M':
        number = local.tm_mon + 1;
        break;
      case 'd':
        number = local.tm_mday;
        break;
      case 'H':
        number = local.tm_hour;
        break;
      case 'm':
        number = local.tm_min;
        break;
      case 's':
        number = local.tm_sec;
        break;
      case 'S':
        number = static_cast<int>(time_ms % 1000);
        break;
      default:
        text += part.literal;
        continue;
    }
    text += fmt::format("{:0{}}", number, part.width);
  }
  return text;
}

}  // namespace cli::shims

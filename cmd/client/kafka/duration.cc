#include "cmd/client/kafka/duration.h"

#include <charconv>
#include <string_view>

namespace client {

std::optional<wire::DurationMs> parse_duration(const std::string& text) {
  int64_t number = 0;
  const char* const end = text.data() + text.size();
  const auto parsed = std::from_chars(text.data(), end, number);
  constexpr int64_t kMost = int64_t{1} << 40;
  if (parsed.ec != std::errc() || number < 0 || number > kMost) return std::nullopt;
  const std::string_view unit(parsed.ptr, static_cast<size_t>(end - parsed.ptr));
  if (unit == "ms") return number;
  if (unit.empty() || unit == "s") return number * 1000;
  if (unit == "m") return number * 60'000;
  if (unit == "h") return number * 3'600'000;
  if (unit == "d" && number <= kMost / 24) return number * 86'400'000;
  return std::nullopt;
}

}  // namespace client

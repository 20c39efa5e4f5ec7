#include "cluster/config/iso_duration.h"

#include <string>

#include <re2/re2.h>

#include "cluster/config/config_text.h"
#include "wire/base/number.h"

namespace cluster::config {

std::optional<int64_t> iso_duration_ms(std::string_view text) {
  static const re2::RE2 kPattern(
      R"((?i)([-+]?)P(?:([-+]?\d+)D)?)"
      R"((T(?:([-+]?\d+)H)?(?:([-+]?\d+)M)?(?:([-+]?\d+)(?:[.,](\d{0,9}))?S)?)?)");
  constexpr int64_t kUnitMs[] = {24 * kHourMs, kHourMs, kMinuteMs, 1'000};
  std::string sign;
  std::string time;
  std::string numbers[4];
  std::string fraction;
  if (!re2::RE2::FullMatch(std::string(text), kPattern, &sign, &numbers[0], &time, &numbers[1],
                           &numbers[2], &numbers[3], &fraction) ||
      time.size() == 1 || (time.empty() && numbers[0].empty())) {
    return std::nullopt;
  }
  fraction.resize(3, '0');
  int64_t total = wire::parse_number<int64_t>(fraction).value_or(0);
  if (numbers[3].starts_with('-')) total = -total;
  for (size_t unit = 0; unit < 4; ++unit) {
    const std::string& number = numbers[unit];
    if (number.empty()) continue;
    auto value = wire::leading_number<int64_t>(
        std::string_view(number).substr(number.starts_with('+') ? 1 : 0));
    if (!value || __builtin_mul_overflow(*value, kUnitMs[unit], &*value) ||
        __builtin_add_overflow(total, *value, &total)) {
      return std::nullopt;
    }
  }
  if (sign == "-" && __builtin_mul_overflow(total, -1, &total)) return std::nullopt;
  return total;
}

std::optional<int64_t> offset_reset_duration_ms(std::string_view text) {
  constexpr std::string_view kPrefix = "by_duration:";
  if (!text.starts_with(kPrefix)) return std::nullopt;
  const auto duration_ms = iso_duration_ms(text.substr(kPrefix.size()));
  return duration_ms >= 0 ? duration_ms : std::nullopt;
}

}  // namespace cluster::config

#include "cmd/client/duration.h"

#include <cstdint>

#include <absl/time/time.h>

namespace client {

std::optional<wire::DurationMs> parse_duration(const std::string& text) {
  const size_t unit = text.find_first_not_of("0123456789.");
  absl::Duration duration;
  if (unit != std::string::npos && text[unit] == 'd') {
    // Abseil has no days.  The zero stands for an empty rest, and makes a sign in the rest an error.
    absl::Duration rest;
    if (!absl::ParseDuration(text.substr(0, unit) + "h", &duration) ||
        !absl::ParseDuration("0s" + text.substr(unit + 1), &rest))
      return std::nullopt;
    duration = 24 * duration + rest;
  } else if (!absl::ParseDuration(unit == std::string::npos ? text + "s" : text, &duration)) {
    return std::nullopt;
  }
  // The limit leaves room to add the duration to a time.
  if (duration < absl::ZeroDuration() || duration > absl::Hours(int64_t{1} << 40) ||
      duration % absl::Milliseconds(1) != absl::ZeroDuration())
    return std::nullopt;
  return absl::ToInt64Milliseconds(duration);
}

}  // namespace client

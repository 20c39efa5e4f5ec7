// Durations of ISO 8601, as Java's Duration.parse() reads them.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

namespace cluster::config {

// Of "PnDTnHnMn.nS"; it may be negative.  Nothing for another text, or beyond the range of the result.
std::optional<int64_t> iso_duration_ms(std::string_view text);

// Of "by_duration:" and a duration that is not negative, as auto.offset.reset has it.
std::optional<int64_t> offset_reset_duration_ms(std::string_view text);

}  // namespace cluster::config

// The durations of share.auto.offset.reset, as Java's Duration.parse() reads them.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

namespace cluster::config {

// Of "by_duration:PnDTnHnMn.nS".  Nothing for another text, and for a duration that is negative or
// beyond the range of the result.
std::optional<int64_t> offset_reset_duration_ms(std::string_view text);

}  // namespace cluster::config

// Which known name a misspelt one stands for.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace wire {

// Levenshtein's distance, where two neighbours that have changed places count once.
size_t edit_distance(std::string_view a, std::string_view b);

// The candidate that is closest to what was typed; none if all are far off.  One that begins with it is close.
std::optional<std::string> nearest(std::string_view typed,
                                   const std::vector<std::string>& candidates);

}  // namespace wire

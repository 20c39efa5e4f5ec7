#include "wire/base/spelling.h"

#include <algorithm>
#include <numeric>
#include <utility>

namespace wire {

size_t edit_distance(std::string_view a, std::string_view b) {
  // The last three rows of the table.
  std::vector<size_t> two_above(b.size() + 1);
  std::vector<size_t> above(b.size() + 1);
  std::vector<size_t> row(b.size() + 1);
  std::iota(row.begin(), row.end(), size_t{0});
  for (size_t i = 1; i <= a.size(); ++i) {
    std::swap(two_above, above);
    std::swap(above, row);
    row[0] = i;
    for (size_t j = 1; j <= b.size(); ++j) {
      const size_t change = a[i - 1] == b[j - 1] ? 0 : 1;
      row[j] = std::min({above[j] + 1, row[j - 1] + 1, above[j - 1] + change});
      if (i > 1 && j > 1 && a[i - 1] == b[j - 2] && a[i - 2] == b[j - 1])
        row[j] = std::min(row[j], two_above[j - 2] + 1);
    }
  }
  return row[b.size()];
}

std::optional<std::string> nearest(std::string_view typed,
                                   const std::vector<std::string>& candidates) {
  constexpr size_t kLargestSlip = 3;
  std::optional<std::string> found;
  size_t best = std::min(kLargestSlip, typed.size() / 2) + 1;
  for (const std::string& candidate : candidates) {
    // The distance is at least the difference in length, and a client may send a very long name.
    if (typed.size() > candidate.size() + kLargestSlip) continue;
    const bool begins = typed.size() >= 3 && candidate.starts_with(typed);
    const size_t distance = begins ? 1 : edit_distance(typed, candidate);
    if (distance < best) {
      best = distance;
      found = candidate;
    }
  }
  return found;
}

}  // namespace wire

#include "cmd/platform/http/router.h"

#include <algorithm>
#include <cstdint>

#include "wire/base/number.h"
#include "wire/base/percent_encoding.h"
#include "wire/base/text.h"

namespace http {

Segments literal_segments(std::string_view path) {
  if (path.starts_with('/')) path.remove_prefix(1);
  return wire::split(path, '/');
}

Segments decoded_segments(std::string_view path) {
  Segments segments;
  for (const std::string_view segment : wire::split_words(path, "/"))
    segments.push_back(wire::percent_decoded(segment));
  return segments;
}

std::optional<Segments> match_path(std::string_view pattern, std::span<const std::string> path) {
  Segments arguments;
  for (const std::string_view part : wire::split_words(pattern, "/")) {
    if (part == "...") {
      arguments.push_back(wire::join(Segments(path.begin(), path.end()), "/"));
      return arguments;
    }
    if (path.empty()) return std::nullopt;
    const std::string& segment = path.front();
    if (part.starts_with('*') || (part == "#" && wire::parse_number<int32_t>(segment) >= 0)) {
      arguments.push_back(segment);
    } else if (part == "#" || part != segment) {
      return std::nullopt;
    }
    path = path.subspan(1);
  }
  if (!path.empty()) return std::nullopt;
  return arguments;
}

std::string NoRoute::allow() const {
  std::vector<std::string> names;
  for (const std::string_view method : methods) {
    if (std::ranges::count(names, method) > 0) continue;
    names.emplace_back(method);
    if (method == "GET") names.emplace_back("HEAD");
  }
  return wire::join(names, ", ");
}

}  // namespace http

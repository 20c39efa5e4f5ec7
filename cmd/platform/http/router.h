// Finds the route of a request in a table, for every HTTP port.
//
// The pattern of a route is a path whose segments may be placeholders:
//
//   *     any segment; a name may follow, as in *subject
//   #     a number from 0 to 2^31-1
//   ...   as the last one: the remaining segments, which may be none
//
// Each API words its own 404 and 405.
#pragma once

#include <optional>
#include <ranges>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "wire/base/result.h"

namespace http {

using Segments = std::vector<std::string>;

// The segments as they were sent, so "/a/" and "/%61" are other paths than "/a".
Segments literal_segments(std::string_view path);
// The segments as Java's servers see them: percent-decoded, and without the empty ones.
Segments decoded_segments(std::string_view path);

// Returns the text of each placeholder, or nothing if the path does not match.
std::optional<Segments> match_path(std::string_view pattern, std::span<const std::string> path);

// A table whose rows need more than this has a struct of its own, with `method` and `pattern`.
template <typename Handler>
struct Route {
  std::string_view method;
  std::string_view pattern;
  Handler handler;
};

template <typename Row>
struct Match {
  const Row* route;
  Segments arguments;  // one for each placeholder
};

struct NoRoute {
  // The methods that the path takes, in the order of the table. None means 404, and any 405.
  std::vector<std::string_view> methods;

  // Returns the value of the header Allow, which a response with 405 must have.
  std::string allow() const;
};

// Takes the first row that matches.
template <typename Table, typename Row = std::ranges::range_value_t<Table>>
wire::Result<Match<Row>, NoRoute> find_route(const Table& table, std::string_view method,
                                             std::span<const std::string> path) {
  NoRoute missed;
  for (const Row& row : table) {
    auto arguments = match_path(row.pattern, path);
    if (!arguments) continue;
    if (row.method == method) return Match<Row>{&row, *std::move(arguments)};
    missed.methods.push_back(row.method);
  }
  return missed;
}

}  // namespace http

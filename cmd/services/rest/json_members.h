// Finds the members of a JSON object in place: a body with records is too large for a tree.
#pragma once

#include <initializer_list>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "cmd/services/rest/problem.h"
#include "wire/json/json_scan.h"

namespace rest {

// Takes the first JSON value off `text`, with the blanks behind it.
Result<std::string_view> take_json(std::string_view& text);
// Also visits the items of the first `levels`, so that read_members() need not pass over them again.
Result<std::string_view> take_json(std::string_view& text, size_t levels,
                                   wire::VisitJsonItem visit);

struct WantedMember {
  std::string_view name;
  std::string_view* json;  // stays as it is if the member is missing or null
};
// Refuses any other member.  `what` is for messages, such as "a record".  REQUIRES: valid JSON.
Result<> read_members(std::string_view object, std::string_view what,
                      std::initializer_list<WantedMember> wanted,
                      std::span<const std::string_view> found = {});

// These two return nothing for an empty text.  A number may be in quotes.
Result<std::optional<int32_t>> read_count(std::string_view name, std::string_view json);
Result<std::optional<std::string>> read_text(std::string_view name, std::string_view json);

}  // namespace rest

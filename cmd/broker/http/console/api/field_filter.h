// Selects JSON values by one of their fields.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "wire/json/tree/json.h"

namespace console {

class FieldFilter {
 public:
  // `path` has names with dots between them, such as "customer.city".  In an array, a number names one
  // element, and any other name is looked up in all elements.  Without `value` the field only has to exist.
  // The spellings of JSONPath, jq and JSON Pointer work, too: "$.items[0].id", ".items[].id", "/items/0/id".
  FieldFilter(std::string path, std::optional<std::string> value);

  // False also if the text is not JSON, or exceeds the limits of wire::Json.
  bool matches(std::string_view json) const;

 private:
  bool has_match_below(const wire::Json& parent, std::string_view path) const;
  bool has_value(const wire::Json& field) const;

  std::string path_;
  std::string dotted_path_;  // It is tried second, because a name may have brackets itself.
  std::optional<std::string> value_;
  std::optional<wire::Json> parsed_value_;  // if the value is JSON
};

}  // namespace console

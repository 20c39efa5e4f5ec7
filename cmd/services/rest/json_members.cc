#include "cmd/services/rest/json_members.h"

#include <algorithm>
#include <vector>

#include <fmt/core.h>

#include "wire/base/number.h"
#include "wire/base/text.h"
#include "wire/base/utf8.h"
#include "wire/json/json_scan.h"

namespace rest {

Result<std::string_view> take_json(std::string_view& text) {
  return take_json(text, 0, [](size_t /*level*/, std::string_view /*item*/) {});
}

Result<std::string_view> take_json(std::string_view& text, size_t levels,
                                   wire::VisitJsonItem visit) {
  text = wire::trim_start(text);
  const wire::JsonScan scan = wire::scan_json(text, levels, visit);
  if (scan.state == wire::JsonScan::State::kIncomplete)
    return Problem{Code::kBadRequest, "the JSON of the body ends too early"};
  if (scan.state == wire::JsonScan::State::kInvalid) {
    return Problem{Code::kBadRequest, fmt::format("the body is no JSON: expected {} at byte {}",
                                                  scan.expected, scan.size)};
  }
  const std::string_view json = text.substr(0, scan.size);
  if (!wire::is_utf8(json)) return Problem{Code::kBadRequest, "the body is not UTF-8"};
  text = wire::trim_start(text.substr(scan.size));
  return json;
}

Result<> read_members(std::string_view object, std::string_view what,
                      std::initializer_list<WantedMember> wanted,
                      std::span<const std::string_view> found) {
  if (!object.starts_with('{'))
    return Problem{Code::kBadRequest, fmt::format("{} must be a JSON object", what)};
  wire::JsonItems items = found.empty() ? wire::JsonItems(object) : wire::JsonItems(found);
  std::optional<std::string> buffer;
  for (std::string_view quoted = items.next(); !quoted.empty(); quoted = items.next()) {
    const std::string_view name = wire::json_member_name(quoted, buffer);
    const std::string_view json = items.next();
    const auto* const member = std::ranges::find(wanted, name, &WantedMember::name);
    if (member == wanted.end()) {
      std::vector<std::string> names;
      for (const WantedMember& each : wanted) names.emplace_back(each.name);
      return Problem{Code::kUnprocessable,
                     fmt::format("{} has the member \"{}\", but takes only {}", what,
                                 wire::decode_utf8(name, 100), wire::join(names, ", "))};
    }
    if (json != "null") *member->json = json;
  }
  return {};
}

Result<std::optional<int32_t>> read_count(std::string_view name, std::string_view json) {
  const auto number = wire::parse_number<int32_t>(wire::trim(json, "\""));
  if (json.empty() || number >= 0) return number;
  return Problem{Code::kBadRequest, fmt::format("{} must be a whole number, 0 or more", name)};
}

Result<std::optional<std::string>> read_text(std::string_view name, std::string_view json) {
  std::optional<std::string> text;
  if (json.empty() || (json.starts_with('"') && wire::read_json_bytes(json, text))) return text;
  return Problem{Code::kBadRequest, fmt::format("{} must be a JSON string", name)};
}

}  // namespace rest

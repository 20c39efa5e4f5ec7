#include "cmd/broker/http/console/api/field_filter.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "wire/base/number.h"
#include "wire/base/text.h"

namespace console {
namespace {

// Whole numbers are compared by their digits, because they may have more than a long double holds.
bool is_same_number(const wire::Json& a, const wire::Json& b) {
  const auto is_whole = [](const wire::Json& number) {
    return number.text().find_first_of(".eE") == std::string::npos;
  };
  return is_whole(a) && is_whole(b) ? a.text() == b.text() : a.real() == b.real();
}

// Turns "$.items[0]['id']" and "/items/0/id" into "items.0.id".  [*] and [] stand for any element.
std::string dotted_path(std::string_view path) {
  if (path.starts_with('/')) return wire::join(wire::split(path.substr(1), '/'), ".");
  if (path.starts_with("$.") || path.starts_with("$[")) path.remove_prefix(1);
  std::vector<std::string> names;
  while (!path.empty()) {
    const bool has_brackets = path.front() == '[';
    if (has_brackets || path.front() == '.') path.remove_prefix(1);
    std::string_view name = path.substr(0, path.find_first_of(has_brackets ? "]" : ".["));
    path.remove_prefix(std::min(path.size(), name.size() + (has_brackets ? 1 : 0)));
    if (name.empty() || name == "*") continue;
    const bool has_quotes = name.size() > 1 && name.front() == name.back() &&
                            (name.front() == '"' || name.front() == '\'');
    names.emplace_back(has_quotes ? name.substr(1, name.size() - 2) : name);
  }
  return wire::join(names, ".");
}

}  // namespace

FieldFilter::FieldFilter(std::string path, std::optional<std::string> value)
    : path_(std::move(path)), dotted_path_(dotted_path(path_)), value_(std::move(value)) {
  if (!value_) return;
  if (auto parsed = wire::Json::parse(*value_); parsed.ok()) parsed_value_ = *std::move(parsed);
}

bool FieldFilter::matches(std::string_view json) const {
  const std::string_view start = wire::trim_start(json);
  if (!start.starts_with('{') && !start.starts_with('[')) return false;
  const auto root = wire::Json::parse(json);
  return root.ok() && (has_match_below(*root, path_) ||
                       (dotted_path_ != path_ && has_match_below(*root, dotted_path_)));
}

bool FieldFilter::has_match_below(const wire::Json& parent, std::string_view path) const {
  const auto matches_child = [&](const wire::Json& child, std::string_view name) {
    if (path == name) return has_value(child);
    return path.starts_with(name) && path[name.size()] == '.' &&
           has_match_below(child, path.substr(name.size() + 1));
  };
  const auto& children = parent.items();
  // The path is not split, because a name may have dots, as that of a type in an Avro union does.
  if (parent.is_object()) {
    return std::ranges::any_of(
        children, [&](const wire::Json& member) { return matches_child(member, member.name()); });
  }
  const std::string_view name = path.substr(0, path.find('.'));
  if (const auto index = wire::parse_number<size_t>(name))
    return *index < children.size() && matches_child(children[*index], name);
  return std::ranges::any_of(
      children, [&](const wire::Json& element) { return has_match_below(element, path); });
}

bool FieldFilter::has_value(const wire::Json& field) const {
  if (!value_) return true;
  // Protobuf's JSON has numbers of 64 bits in quotes, so 7 also finds "7".
  if (field.is_string() && field.text() == *value_) return true;
  if (parsed_value_ && parsed_value_->kind() == field.kind()) {
    if (field.is_number()) return is_same_number(field, *parsed_value_);
    if (field.is_string()) return field.text() == parsed_value_->text();
    if (field.items().size() == parsed_value_->items().size() &&
        comparable_text(field) == comparable_text(*parsed_value_))
      return true;
  }
  return field.is_array() && std::ranges::any_of(field.items(), [&](const wire::Json& element) {
           return has_value(element);
         });
}

}  // namespace console

// Whether a value is valid by a JSON Schema.
#include <algorithm>
#include <cmath>
#include <limits>
#include <set>

#include <fmt/core.h>

#include "cmd/schema/json_schema/java_rules.h"
#include "cmd/schema/json_schema/nodes.h"

namespace schema::json_schema {
namespace {

bool has_type(const Json& value, const Node& node) {
  switch (value.kind()) {
    case Json::Kind::kNull:
      return node.kind == Kind::kNull;
    case Json::Kind::kBoolean:
      return node.kind == Kind::kBoolean;
    case Json::Kind::kNumber:
      return node.kind == Kind::kNumber &&
             (!node.is_integer || value.integer() || std::trunc(value.real()) == value.real());
    case Json::Kind::kString:
      return node.kind == Kind::kString;
    case Json::Kind::kArray:
      return node.kind == Kind::kArray;
    case Json::Kind::kObject:
      break;
  }
  return node.kind == Kind::kObject;
}

class Validator {
 public:
  explicit Validator(const PatternCache& cache) : cache_(cache) {}

  bool passes(const Node& root, const Json& value) {
    return check(root, value) && steps_ <= kStepsMax && unknown_.empty();
  }

  wire::Status run(const Node& root, const Json& value) {
    if (passes(root, value)) return {};
    if (steps_ > kStepsMax) return invalid("the value is too large or too deep for its schema");
    if (!unknown_.empty()) return invalid(unknown_);
    std::string path;
    for (auto name = path_.rbegin(); name != path_.rend(); ++name) (path += '/') += *name;
    const Json& demand = (*broken_)[keyword_];
    return invalid(fmt::format("{}{} breaks \"{}\"{}", path.empty() ? "" : path + ": ",
                               excerpt(*wrong_), keyword_,
                               demand.is_null() ? "" : ": " + excerpt(demand)));
  }

  wire::Status run_as_java(const Node& root, const Json& value) {
    is_java_ = true;
    return run(root, value);
  }

 private:
  static constexpr size_t kStepsMax = 10 * wire::kJsonValuesMax;
  static constexpr size_t kDepthMax = 3 * wire::kJsonDepthMax;
  static constexpr size_t kBytesPerStep = 16;

  // Most problems are those of a branch that is not taken, so their text is made at the end.
  bool fail(const Node& node, std::string_view keyword, const Json& value) {
    broken_ = &node;
    keyword_ = keyword;
    wrong_ = &value;
    path_.clear();
    return false;
  }

  bool check(const Node& node, const Json& value) {
    steps_ += depth_ == kDepthMax ? kStepsMax : 1 + value.text().size() / kBytesPerStep;
    if (steps_ > kStepsMax) return false;
    ++depth_;
    const bool is_valid =
        node.kind < Kind::kAnything ? check_typed(node, value) : check_untyped(node, value);
    --depth_;
    return is_valid;
  }

  bool check_inside(const Node& node, const Json& value, std::string name) {
    if (check(node, value)) return true;
    path_.push_back(std::move(name));
    return false;
  }

  std::string comparable(const Json& value) {
    std::string text = steps_ > kStepsMax ? "" : comparable_text(value);
    steps_ += 1 + text.size() / kBytesPerStep;
    return text;
  }

  bool is_listed(const std::vector<Json>& list, const Json& value) {
    if (value.is_string()) {
      steps_ += list.size() * (1 + value.text().size() / kBytesPerStep);
      return steps_ <= kStepsMax && std::ranges::any_of(list, [&value](const Json& each) {
               return each.is_string() && each.text() == value.text();
             });
    }
    const std::string text = comparable(value);
    return std::ranges::any_of(list, [&](const Json& each) { return comparable(each) == text; });
  }

  bool check_untyped(const Node& node, const Json& value) {
    const auto allows = [&](const Node* part) { return part == nullptr || check(*part, value); };
    bool is_valid = node.kind == Kind::kAnything;
    if (node.kind == Kind::kAllOf || node.kind == Kind::kReference)
      return std::ranges::all_of(node.parts, allows);
    if (node.kind == Kind::kCondition) return allows(node.parts[allows(node.parts[0]) ? 1 : 2]);
    if (node.kind == Kind::kAnyOf) is_valid = std::ranges::any_of(node.parts, allows);
    if (node.kind == Kind::kOneOf) is_valid = std::ranges::count_if(node.parts, allows) == 1;
    if (node.kind == Kind::kNot) is_valid = !allows(node.parts.front());
    if (node.kind == Kind::kConst) is_valid = comparable(value) == comparable(node["const"]);
    if (node.kind == Kind::kEnum) is_valid = is_listed(node["enum"].items(), value);
    if (is_valid) return true;
    const bool is_list_of_types = node.kind == Kind::kAnyOf && node["anyOf"].is_null();
    return fail(node, is_list_of_types ? "type" : name_of(node.kind), value);
  }

  bool check_typed(const Node& node, const Json& value) {
    if (!has_type(value, node)) return !node.is_typed || fail(node, "type", value);
    if (is_java_ && !passes_in_java(node, value))
      return fail(node, value.is_string() ? "format" : "type", value);
    if (node.kind == Kind::kString) return !node.has_limits || check_string(node, value);
    if (node.kind == Kind::kNumber) return !node.has_limits || check_number(node, value);
    if (node.kind == Kind::kObject) return check_object(node, value);
    return node.kind != Kind::kArray || check_array(node, value);
  }

  bool check_range(const Node& node, const Json& value, long double size, std::string_view lower,
                   std::string_view upper) {
    if (!node.has_limits) return true;
    if (node[lower].is_number() && size < node[lower].real()) return fail(node, lower, value);
    return !node[upper].is_number() || size <= node[upper].real() || fail(node, upper, value);
  }

  bool matches(const std::string& pattern, std::string_view text) {
    constexpr size_t kStepsOfPattern = 200;
    auto known = patterns_.find(pattern);
    const bool is_new = known == patterns_.end();
    if (is_new) known = patterns_.emplace(pattern, cache_.compiled(pattern)).first;
    const Pattern& compiled = known->second;
    steps_ += (is_new ? kStepsOfPattern : pattern.size() / kBytesPerStep) + compiled.cost_of(text);
    if (steps_ > kStepsMax) return false;
    const auto is_found = compiled.is_found_in(text);
    if (!is_found) {
      unknown_ = fmt::format("the pattern {} cannot be evaluated", pattern);
    }
    return is_found.value_or(false);
  }

  bool check_string(const Node& node, const Json& value) {
    const auto length =
        std::ranges::count_if(value.text(), [](char c) { return (c & 0xC0) != 0x80; });
    if (!check_range(node, value, static_cast<long double>(length), "minLength", "maxLength"))
      return false;
    return !node["pattern"].is_string() || matches(node["pattern"].text(), value.text()) ||
           fail(node, "pattern", value);
  }

  bool check_number(const Node& node, const Json& value) {
    const long double number = value.real();
    if (!check_range(node, value, number, "minimum", "maximum")) return false;
    // In draft 4 these are flags of the minimum and the maximum.
    const Json& lower = node[node["exclusiveMinimum"].is_true() ? "minimum" : "exclusiveMinimum"];
    const Json& upper = node[node["exclusiveMaximum"].is_true() ? "maximum" : "exclusiveMaximum"];
    if (lower.is_number() && number <= lower.real()) return fail(node, "exclusiveMinimum", value);
    if (upper.is_number() && number >= upper.real()) return fail(node, "exclusiveMaximum", value);
    return !node["multipleOf"].is_number() || is_multiple(number, node["multipleOf"].real()) ||
           fail(node, "multipleOf", value);
  }

  bool check_property(const Node& node, const Json& member) {
    const std::string& name = member.name();
    if (node.members->names != nullptr && !check(*node.members->names, Json::string(name)))
      return fail(node, "propertyNames", member);
    const auto listed = node.members->properties.find(name);
    bool is_covered = listed != node.members->properties.end();
    if (is_covered && !check(*listed->second, member)) return false;
    for (const auto& [pattern, schema] : node.members->patterns) {
      if (!matches(pattern->name(), name)) continue;
      is_covered = true;
      if (!check(*schema, member)) return false;
    }
    // "unevaluatedProperties" beside other subschemas would need their properties, too.
    const bool may_be_evaluated =
        !is_covered && node.source->find("additionalProperties") == nullptr &&
        std::ranges::any_of(std::array{"allOf", "anyOf", "oneOf", "if", "$ref"},
                            [&node](const char* keyword) { return !node[keyword].is_null(); });
    if (is_covered || may_be_evaluated) return true;
    if (!node.additional.is_allowed) return fail(node, "additionalProperties", member);
    return node.additional.schema == nullptr || check(*node.additional.schema, member);
  }

  bool check_object(const Node& node, const Json& value) {
    const auto has_all = [&](const Json& names) {
      steps_ += names.items().size();
      return std::ranges::all_of(
          names.items(), [&](const Json& name) { return value.find(name.text()) != nullptr; });
    };
    if (!has_all(node["required"])) return fail(node, "required", value);
    steps_ += value.items().size();
    for (const Json& member : value.items()) {
      if (!check_property(node, member)) {
        path_.push_back(member.name());
        return false;
      }
      const auto names = node.members->dependent_names.find(member.name());
      if (names != node.members->dependent_names.end() && !has_all(*names->second))
        return fail(node, "dependencies", value);
      const auto schema = node.members->dependent_schemas.find(member.name());
      if (schema != node.members->dependent_schemas.end() && !check(*schema->second, value))
        return false;
    }
    return check_range(node, value, static_cast<long double>(value.items().size()), "minProperties",
                       "maxProperties");
  }

  bool check_array(const Node& node, const Json& value) {
    const std::vector<Json>& items = value.items();
    const bool has_positions = node["items"].is_array() || !node.parts.empty();
    const Node* const others = has_positions ? node.additional.schema : node.items;
    if (has_positions && !node.additional.is_allowed && items.size() > node.parts.size())
      return fail(node, "additionalItems", value);
    steps_ += items.size();
    std::set<std::string> seen;
    for (size_t at = 0; at < items.size(); ++at) {
      const Node* const schema = at < node.parts.size() ? node.parts[at] : others;
      if (schema != nullptr && !check_inside(*schema, items[at], std::to_string(at))) return false;
      if (node.has_limits && node["uniqueItems"].is_true() &&
          !seen.insert(comparable(items[at])).second)
        return fail(node, "uniqueItems", value);
    }
    if (node.contains != nullptr) {
      const auto count = static_cast<long double>(std::ranges::count_if(
          items, [&](const Json& item) { return check(*node.contains, item); }));
      if (count == 0 && node["minContains"].is_null()) return fail(node, "contains", value);
      if (!check_range(node, value, count, "minContains", "maxContains")) return false;
    }
    return check_range(node, value, static_cast<long double>(items.size()), "minItems", "maxItems");
  }

  const PatternCache& cache_;
  size_t steps_ = 0;
  size_t depth_ = 0;
  std::map<std::string_view, Pattern> patterns_;
  std::string unknown_;  // why there is no verdict
  bool is_java_ = false;
  // The last problem.
  const Node* broken_ = nullptr;
  std::string_view keyword_;
  const Json* wrong_ = nullptr;
  std::vector<std::string> path_;  // from the inside
};

}  // namespace

wire::Status validate(const Node& root, const Json& value, const PatternCache& patterns) {
  return Validator(patterns).run(root, value);
}

bool is_allowed(const Node& root, const Json& value, const PatternCache& patterns) {
  return Validator(patterns).passes(root, value);
}

bool is_multiple(long double value, long double of) {
  // On Apple's processors a long double is a double.
  constexpr long double kRounding =
      std::max(1e-17L, 4 * std::numeric_limits<long double>::epsilon());
  const long double times = value / of;
  return value == of || std::abs(times - std::round(times)) <= std::abs(times) * kRounding;
}

wire::Status validate_as_java(const Node& root, const Json& value, const PatternCache& patterns) {
  return Validator(patterns).run_as_java(root, value);
}

}  // namespace schema::json_schema

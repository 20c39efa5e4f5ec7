#include "cmd/schema/json_schema/java_rules.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include <fmt/core.h>
#include <re2/re2.h>

#include "absl/container/inlined_vector.h"
#include "absl/time/civil_time.h"
#include "wire/base/number.h"
#include "wire/base/utf8.h"
#include "wire/json/jackson.h"

namespace schema::json_schema {
namespace {

// Returns null for a format that is not checked.
const re2::RE2* pattern_of_format(std::string_view format) {
  static const auto* const kPatterns = [] {
    const std::string date = R"(\d{4}-(0[1-9]|1[0-2])-(0[1-9]|[12]\d|3[01]))";
    const std::string time = R"(([01]\d|2[0-3]):[0-5]\d:[0-5]\d(\.\d{1,9})?(Z|[+-]\d\d:\d\d))";
    const std::string byte = R"((25[0-5]|2[0-4]\d|1?\d?\d))";
    auto* const patterns = new std::map<std::string_view, re2::RE2>();
    patterns->emplace("date", date);
    patterns->emplace("time", time);
    patterns->emplace("date-time", date + "T" + time);
    patterns->emplace("email", R"(([^\s@]+|".*")@([^\s@.]+\.)+[^\s@.]+)");
    patterns->emplace("ipv4", fmt::format(R"(({0}\.){{3}}{0})", byte));
    patterns->emplace("ipv6", R"([[:xdigit:]]*:[[:xdigit:]]*:[[:xdigit:]:.]*(%.+)?)");
    patterns->emplace("uri", R"([[:alpha:]][[:alnum:]+.-]*:[^\s"<>\\^`{|}]+)");
    return patterns;
  }();
  const auto found = kPatterns->find(format);
  return found == kPatterns->end() ? nullptr : &found->second;
}

// Returns String.hashCode() as HashMap spreads it.
uint32_t java_hash(std::string_view text) {
  uint32_t hash = 0;
  while (!text.empty()) {
    const uint32_t code = wire::take_utf8(text).value_or(wire::kReplacement);
    if (code <= 0xFFFF) {
      hash = 31 * hash + code;
    } else {
      for (const uint32_t unit : wire::surrogate_pair(code)) hash = 31 * hash + unit;
    }
  }
  return hash ^ (hash >> 16);
}

// Returns what BigDecimal prints for the text of a Java double: 1.0E7 is 1.0E+7, and 1.0E-4 is 0.00010.
std::string big_decimal_text(const std::string& number) {
  constexpr int kPlainExponentMin = -6;
  const size_t mark = number.find('E');
  if (mark == std::string::npos) return number;
  const int exponent = wire::parse_number<int>(number.substr(mark + 1)).value_or(0);
  const size_t point = number.find('.');
  const auto fraction = static_cast<int>(mark - point - 1);
  if (exponent < kPlainExponentMin || exponent > fraction)
    return fmt::format("{}E{:+}", number.substr(0, mark), exponent);
  std::string digits = number.substr(0, mark).erase(point, 1);
  if (exponent < 0)
    return digits.insert(point - 1, "0." + std::string(static_cast<size_t>(-exponent - 1), '0'));
  return exponent == fraction ? digits : digits.insert(point + static_cast<size_t>(exponent), ".");
}

class Completion {
 public:
  explicit Completion(const PatternCache& patterns) : patterns_(patterns) {}

  wire::Result<std::string> run(const Node& root, const Json& value) {
    if (value.is_number()) return value.text();
    is_of_everit_ = !root.is_since_2019;
    write({&root}, value);
    if (steps_ > kStepsMax) return invalid("the value is too large or too deep for its schema");
    return std::move(text_);
  }

 private:
  using Nodes = absl::InlinedVector<const Node*, 4>;
  struct Member {
    std::string_view name;
    const Json* value = nullptr;
    uint32_t hash = 0;
    bool is_default = false;
  };

  static constexpr size_t kStepsMax = 10 * wire::kJsonValuesMax;

  // Of several branches, the one that the value takes gives its defaults.
  void add_parts(Nodes& nodes, const Json& value) {
    const auto takes = [&](const Node* part) {
      return validate_as_java(*part, value, patterns_).ok();
    };
    for (size_t at = 0; at < nodes.size() && steps_ <= kStepsMax; ++at) {
      const Node& node = *nodes[at];
      const bool has_branches = node.kind == Kind::kAnyOf || node.kind == Kind::kOneOf;
      if (!node.is_combination() && node.kind != Kind::kReference) continue;
      for (const Node* const part : node.parts) {
        steps_ += 1 + nodes.size() / 16;
        if (has_branches && !takes(part)) continue;
        if (std::ranges::count(nodes, part) == 0) nodes.push_back(part);
        if (has_branches) break;
      }
    }
  }

  void write(Nodes nodes, const Json& value) {
    if (value.is_array() || value.is_object()) {
      add_parts(nodes, value);
      steps_ += nodes.size() * value.items().size();
      if (steps_ > kStepsMax) return;
      return value.is_array() ? write_array(nodes, value) : write_object(nodes, value);
    }
    if (value.is_string()) return write_string(value.text());
    if (value.is_null()) return void(text_ += "null");
    text_ += is_of_everit_ ? big_decimal_text(value.text()) : value.text();
  }

  void write_string(std::string_view text) {
    if (wire::is_ascii(text)) return wire::append_quoted(text, text_);
    std::string quoted;
    wire::append_quoted(text, quoted);
    text_ += *wire::jackson_text(quoted);
  }

  void write_array(const Nodes& nodes, const Json& array) {
    Nodes inner;
    for (const Node* const node : nodes) {
      if (node->items != nullptr) inner.push_back(node->items);
    }
    text_ += '[';
    for (const Json& item : array.items()) {
      if (&item != array.items().data()) text_ += ',';
      write(inner, item);
    }
    text_ += ']';
  }

  std::vector<Member> members_of(const Nodes& nodes, const Json& object) {
    std::vector<Member> members;
    members.reserve(object.items().size());
    for (const Json& each : object.items())
      members.push_back({each.name(), &each, java_hash(each.name())});
    for (const Node* const node : nodes) {
      if (node->members == nullptr) continue;
      steps_ += node->members->properties.size();
      for (const auto& [name, property] : node->members->properties) {
        const Json* const fallback = property->source->find("default");
        if (fallback == nullptr || object.find(name) != nullptr) continue;
        steps_ += members.size() / 16;
        if (std::ranges::count(members, name, &Member::name) == 0)
          members.push_back({name, fallback, java_hash(name), true});
      }
    }
    if (!is_of_everit_) return members;
    // The table of a HashMap doubles when it is three quarters full.
    size_t buckets = 16;
    while (4 * members.size() > 3 * buckets) buckets *= 2;
    std::ranges::stable_sort(members, {},
                             [buckets](const Member& each) { return each.hash % buckets; });
    return members;
  }

  void write_object(const Nodes& nodes, const Json& object) {
    text_ += '{';
    const std::vector<Member> members = members_of(nodes, object);
    for (const Member& member : members) {
      if (&member != members.data()) text_ += ',';
      write_string(member.name);
      text_ += ':';
      if (member.is_default) {
        text_ += json_text(*member.value);
        if (text_.size() > kDecodedBytesMax) steps_ += kStepsMax;
        if (steps_ > kStepsMax) return;
        continue;
      }
      Nodes inner;
      for (const Node* const node : nodes) {
        if (node->members == nullptr) continue;
        const auto listed = node->members->properties.find(member.name);
        const Node* const schema =
            listed != node->members->properties.end() ? listed->second : node->additional.schema;
        if (schema != nullptr) inner.push_back(schema);
      }
      write(std::move(inner), *member.value);
    }
    text_ += '}';
  }

  bool is_of_everit_ = true;
  std::string text_;
  const PatternCache& patterns_;
  size_t steps_ = 0;
};

}  // namespace

bool passes_in_java(const Node& node, const Json& value) {
  if (node.is_since_2019) return true;
  const std::string& text = value.text();
  if (value.is_number()) return !node.is_integer || text.find('.') == std::string::npos;
  const std::string& format = node["format"].text();
  const re2::RE2* const pattern = value.is_string() ? pattern_of_format(format) : nullptr;
  if (pattern == nullptr) return true;
  // Only a date alone must be in the calendar.
  absl::CivilDay day;
  return re2::RE2::FullMatch(text, *pattern) &&
         (format != "date" || absl::ParseCivilTime(text, &day));
}

wire::Result<std::string> completed_text(const Node& root, const Json& value,
                                         const PatternCache& patterns) {
  return Completion(patterns).run(root, value);
}

}  // namespace schema::json_schema

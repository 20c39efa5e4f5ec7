// JSON as Avro's binary data.
#include <algorithm>
#include <cmath>
#include <cstdlib>

#include <fmt/core.h>

#include "absl/strings/numbers.h"
#include "cmd/schema/avro/binary_writer.h"
#include "cmd/schema/avro/decimal.h"
#include "cmd/schema/avro/times.h"
#include "cmd/schema/avro/types.h"
#include "cmd/schema/varint.h"

namespace schema::avro {
namespace {

// Nothing if a character is above U+00FF.
std::optional<std::string> bytes_of_text(std::string_view text) {
  std::string bytes;
  for (size_t at = 0; at < text.size(); ++at) {
    const auto lead = static_cast<uint8_t>(text[at]);
    if (lead > 0xC3) return std::nullopt;
    bytes += static_cast<char>(lead < 0x80 ? lead : lead << 6 | (text[++at] & 0x3F));
  }
  return bytes;
}

// Whether Avro's own JSON has this string for a decimal of the type.  REQUIRES: ASCII, and scale_of(type).
bool is_decimal_in_bytes(const std::string& text, const Node& type) {
  const auto number = decimal_text(text, *scale_of(type));
  return number && decimal_bytes(*number, type) == text;
}

// As people and programs write a number: not "09" or "9.".
bool is_json_number(const std::string& text) {
  if (text.find_first_not_of("0123456789+-.eE") != std::string::npos) return false;
  return Json::parse(text).ok();
}

// From 2.0, 1e3, "12", or a date or time.
std::optional<int64_t> converted_integer(const Node& type, const Json& json) {
  const std::string_view logical_type = logical_type_of(type);
  if (json.is_string() && !time_example(logical_type).empty()) {
    // "20250131" is not a count of days, but Debezium's types also take their numbers in quotes.
    const auto time = time_number(json.text(), logical_type);
    if (time || type.source->find("logicalType") != nullptr) return time;
  }
  const auto digits = is_json_number(json.text()) ? unscaled_text(json.text(), 0) : std::nullopt;
  int64_t number = 0;
  return digits && absl::SimpleAtoi(*digits, &number) ? std::optional(number) : std::nullopt;
}

bool is_nullable(const Node& type) {
  return type.kind == Kind::kUnion && std::ranges::count(type.parts, Kind::kNull, &Node::kind) > 0;
}

bool is_optional_type(const Node& type) {
  return type.parts.size() == 2 && is_nullable(type);
}

std::string mismatch_text(const Node& type, const Json& json) {
  const Json& source = *type.source;
  std::string wanted = type.label();
  if (const auto scale = scale_of(type)) {
    wanted = fmt::format(
        "decimal of precision {} and scale {}{}", excerpt(source["precision"]), *scale,
        json.is_string() ? ". Write it as a number, not as the bytes of Avro's own JSON" : "");
  } else if (const auto example = time_example(source["logicalType"].text()); !example.empty()) {
    wanted += fmt::format(R"(, and no {} such as "{}")", source["logicalType"].text(), example);
  }
  return fmt::format("{} is no {}", excerpt(json), wanted);
}

class Encoder {
 public:
  wire::Result<Encoded> run(const Node& root, const Json& json) {
    const bool fits = value(root, json, 0);
    if (steps_ > kStepsMax) return invalid("the value is too large or too deep for its schema");
    if (fits && root.kind == Kind::kBytes) erase_varint(data_);
    if (fits) return Encoded{std::move(data_), has_doubtful_decimal_};
    std::string path;
    for (auto name = path_.rbegin(); name != path_.rend(); ++name) (path += '/') += *name;
    const std::string why = rule_ != nullptr ? rule_ : mismatch_text(*wanted_, *wrong_);
    return invalid(path.empty() ? why : path + ": " + why);
  }

  // These four are the ScalarRules.
  std::optional<bool> boolean(const Json& json) const {
    const bool is_word = json.text() == "true" || json.text() == "false";
    if (!json.is_boolean() && !(converts_ && is_word)) return std::nullopt;
    return json.text() == "true";
  }

  std::optional<int64_t> integer(const Node& type, const Json& json) const {
    auto number = json.integer();
    if (!number && converts_) number = converted_integer(type, json);
    if (number && type.kind == Kind::kInt && !std::in_range<int32_t>(*number)) return std::nullopt;
    return number;
  }

  template <typename Real>
  std::optional<Real> real(const Json& json) const {
    const std::string& text = json.text();
    const bool is_number = json.is_number() || (converts_ && is_json_number(text));
    if (!is_number && text != "NaN" && text != "Infinity" && text != "-Infinity")
      return std::nullopt;
    const auto value = static_cast<Real>(std::strtod(text.c_str(), nullptr));
    if (is_number && !std::isfinite(value)) return std::nullopt;
    return value;
  }

  std::optional<std::string> bytes(const Node& type, const Json& json) {
    // Only a default has the bytes of a decimal: "12.34" of a user is a number.
    if (scale_of(type) && (json.is_number() || (json.is_string() && !is_default_)))
      return decimal(type, json);
    return json.is_string() ? bytes_of_text(json.text()) : std::nullopt;
  }

 private:
  // Unions try their branches, and defaults have defaults.
  static constexpr size_t kStepsMax = 10 * wire::kJsonValuesMax;

  // Most problems are those of a branch that is not taken, so their text is made at the end.
  bool mismatch(const Node& type, const Json& json) {
    wanted_ = &type;
    wrong_ = &json;
    rule_ = nullptr;
    path_.clear();
    return false;
  }
  bool refuse(std::string_view field, const char* rule) {
    rule_ = rule;
    path_ = {field};
    return false;
  }

  std::optional<std::string> decimal(const Node& type, const Json& json) {
    const std::string& text = json.text();
    if (!converts_ && text.find_first_of("eE") != std::string::npos) return std::nullopt;
    auto bytes = decimal_bytes(text, type);
    if (!bytes || !json.is_string() || !is_decimal_in_bytes(text, type)) return bytes;
    if (!is_json_number(text)) return std::nullopt;
    has_doubtful_decimal_ = true;
    return bytes;
  }

  bool record(const Node& type, const Json& json, size_t depth) {
    if (!json.is_object()) return mismatch(type, json);
    steps_ += json.items().size();
    for (const Json& member : json.items()) {
      if (!type.positions.contains(member.name()))
        return refuse(member.name(), "the schema has no such field");
    }
    for (const Field& field : type.fields) {
      const Json* given = json.find(field.name);
      const bool was_default = std::exchange(is_default_, is_default_ || given == nullptr);
      if (given == nullptr) given = field.default_value;
      if (given == nullptr && converts_ && is_nullable(*field.type)) given = &null_;
      const bool fits = given != nullptr && value(*field.type, *given, depth + 1);
      is_default_ = was_default;
      if (given == nullptr) return refuse(field.name, "this field is missing, and has no default");
      if (fits) continue;
      path_.push_back(field.name);
      return false;
    }
    return true;
  }

  bool block(const Node& type, const Json& json, size_t depth) {
    if (!is_block_of(type, json)) return mismatch(type, json);
    return append_block(type, json, data_, [&](const Node& item_type, const Json& item) {
      return value(item_type, item, depth + 1);
    });
  }

  // A number takes the branch that rounds it least, and a default the first.
  int rounding_of(Kind kind) const {
    if (is_default_) return 0;
    return kind == Kind::kFloat ? 2 : int{kind == Kind::kDouble};
  }

  // A branch that takes the value as it is comes before one that converts it.
  bool union_value(const Node& type, const Json& json, size_t depth) {
    if (!converts_ || is_optional_type(type)) return branch(type, json, depth);
    const size_t size = data_.size();
    converts_ = false;
    const bool fits = branch(type, json, depth);
    converts_ = true;
    if (fits) return true;
    data_.resize(size);
    return branch(type, json, depth);
  }

  bool branch(const Node& type, const Json& json, size_t depth) {
    const size_t size = data_.size();
    const auto fits = [&](size_t index, const Json& inner) {
      data_.resize(size);
      append_varint(static_cast<int64_t>(index), data_);
      return value(*type.parts[index], inner, depth + 1);
    };
    // As the decoder prints it, an optional value stands for itself.  Avro's own JSON names its branch.
    const bool is_optional = is_optional_type(type);
    const auto fits_by_name = [&] {
      if (!json.is_object() || json.items().size() != 1) return false;
      const Json& named = json.items().front();
      steps_ += type.parts.size();
      auto found = std::ranges::find(type.parts, named.name(), &Node::label);
      // kcat leaves the namespace out.
      const auto has_short_name = [&named](const Node* part) {
        return part->is_named() && part->name.name == named.name();
      };
      if (found == type.parts.end() && converts_ &&
          std::ranges::count_if(type.parts, has_short_name) == 1)
        found = std::ranges::find_if(type.parts, has_short_name);
      return found != type.parts.end() &&
             fits(static_cast<size_t>(found - type.parts.begin()), named);
    };
    if (!is_optional && fits_by_name()) return true;
    size_t tried = 0;
    for (int rounding = 0; rounding <= 2 && steps_ <= kStepsMax; ++rounding) {
      for (size_t index = 0; index < type.parts.size(); ++index) {
        const Kind kind = type.parts[index]->kind;
        if ((kind == Kind::kNull) != json.is_null() || rounding != rounding_of(kind)) continue;
        if (fits(index, json)) return true;
        ++tried;
      }
    }
    if (is_optional && fits_by_name()) return true;
    // The problem within the only branch says more.
    return tried != 1 && mismatch(type, json);
  }

  bool value(const Node& type, const Json& json, size_t depth) {
    constexpr size_t kBytesPerStep = 64;
    steps_ += 1 + json.text().size() / kBytesPerStep;
    if (depth > 2 * wire::kJsonDepthMax || data_.size() > kDecodedBytesMax) steps_ += kStepsMax;
    if (steps_ > kStepsMax) return false;
    if (type.kind == Kind::kRecord) return record(type, json, depth);
    if (type.kind == Kind::kUnion) return union_value(type, json, depth);
    if (!type.parts.empty()) return block(type, json, depth);
    return append_scalar(type, json, *this, data_) || mismatch(type, json);
  }

  std::string data_;
  size_t steps_ = 0;
  bool is_default_ = false;  // the value comes from the schema
  bool converts_ = true;     // a value may have another JSON type than the decoder prints
  bool has_doubtful_decimal_ = false;
  const Json null_ = {};
  // The last problem: a rule, or else a value and the type that it does not have.
  const char* rule_ = nullptr;
  const Json* wrong_ = nullptr;
  const Node* wanted_ = nullptr;
  std::vector<std::string_view> path_;  // from the inside
};

}  // namespace

wire::Result<Encoded> encode(const Node& root, const Json& value) {
  return Encoder().run(root, value);
}

}  // namespace schema::avro

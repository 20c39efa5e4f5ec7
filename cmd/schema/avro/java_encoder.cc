// The JSON encoding of Avro's specification as binary data, by the rules of the library for Java.
//
// Unlike encoder.cc it guesses nothing: a union names its branch, and a default is not used.
#include <algorithm>
#include <cmath>
#include <cstdlib>
#include <functional>
#include <limits>
#include <span>
#include <utility>

#include <fmt/core.h>

#include "cmd/schema/avro/binary_writer.h"
#include "cmd/schema/avro/decimal.h"
#include "cmd/schema/avro/types.h"
#include "cmd/schema/varint.h"
#include "wire/base/text.h"
#include "wire/base/utf8.h"

namespace schema::avro {
namespace {

// As Java's getBytes(ISO_8859_1), this writes a question mark for a character above U+00FF.
std::string latin1_bytes(std::string_view text) {
  std::string bytes;
  while (!text.empty()) {
    const uint32_t code = wire::take_utf8(text).value_or('?');
    bytes += code <= 0xFF ? static_cast<char>(code) : '?';
  }
  return bytes;
}

template <typename Real>
Real nearest_real(const std::string& number) {
  return static_cast<Real>(std::strtod(number.c_str(), nullptr));
}

// Java also takes 2.0 and 1e3, which it reads as a Real.
template <typename Whole, typename Real>
std::optional<int64_t> whole_in(const Json& json) {
  if (!json.is_number()) return std::nullopt;
  if (const auto number = json.integer())
    return std::in_range<Whole>(*number) ? number : std::nullopt;
  if (json.text().find_first_of(".eE") == std::string::npos) return std::nullopt;
  const Real real = nearest_real<Real>(json.text());
  const auto lowest = static_cast<Real>(std::numeric_limits<Whole>::min());
  if (real != std::trunc(real) || real < lowest || real >= -lowest) return std::nullopt;
  return static_cast<int64_t>(real);
}

// Java stores any bytes as a decimal.  But "12.34" is then 2,112,956,137.48, which nobody means.
bool has_too_many_digits(const Node& type, std::string_view bytes) {
  const auto precision = (*type.source)["precision"].integer();
  const auto digits = precision && scale_of(type) ? decimal_text(bytes, 0) : std::nullopt;
  return digits && std::ssize(wire::trim(*digits, "-")) > *precision;
}

struct JavaScalars {
  static std::optional<bool> boolean(const Json& json) {
    return json.is_boolean() ? std::optional(json.is_true()) : std::nullopt;
  }

  static std::optional<int64_t> integer(const Node& type, const Json& json) {
    return type.kind == Kind::kInt ? whole_in<int32_t, float>(json)
                                   : whole_in<int64_t, double>(json);
  }

  template <typename Real>
  static std::optional<Real> real(const Json& json) {
    const std::string& text = json.text();
    if (json.is_number()) return nearest_real<Real>(text);
    if (text == "NaN") return std::numeric_limits<Real>::quiet_NaN();
    if (text == "Infinity" || text == "INF") return std::numeric_limits<Real>::infinity();
    if (text == "-Infinity" || text == "-INF") return -std::numeric_limits<Real>::infinity();
    return std::nullopt;
  }

  static std::optional<std::string> bytes(const Node& type, const Json& json) {
    std::string bytes = latin1_bytes(json.text());
    if (!json.is_string() || has_too_many_digits(type, bytes)) return std::nullopt;
    return bytes;
  }
};

const Json* member_for(const Field& field, const Json& record) {
  if (const Json* const member = record.find(field.name)) return member;
  for (const Json& alias : (*field.source)["aliases"].items()) {
    if (const Json* const member = record.find(alias.text())) return member;
  }
  return nullptr;
}

bool contains_object(const Json& json) {
  return json.is_object() || std::ranges::any_of(json.items(), contains_object);
}

class JavaEncoder {
 public:
  wire::Result<std::string> run(const Node& root, const Json& json) {
    if (!value(root, json)) return invalid(problem_);
    if (root.kind == Kind::kBytes) erase_varint(data_);
    return std::move(data_);
  }

 private:
  std::string with_path(std::string_view why) const {
    std::string text;
    for (const std::string_view name : path_) (text += '/') += name;
    return text.append(text.empty() ? "" : ": ").append(why);
  }
  bool refuse(std::string_view why) {
    problem_ = with_path(why);
    return false;
  }
  // Java looks at the end of a record or a union only when it reads on.  So it takes a further member at
  // the end of the data, such as any further field of the outermost record.
  void refuse_at_next_read(std::string_view why) {
    if (problem_.empty()) problem_ = with_path(why);
  }
  bool reads_on() const { return problem_.empty(); }

  bool mismatch(const Node& type, const Json& json) {
    const std::string shown = excerpt(json);
    if (!scale_of(type)) return refuse(fmt::format("{} is no {}", shown, type.label()));
    return refuse(
        fmt::format("{} is no decimal of precision {}. Avro's JSON has the bytes of the unscaled "
                    "number, such as "
                    R"("\u0004\u00d2" for 1234)",
                    shown, excerpt((*type.source)["precision"])));
  }

  bool record(const Node& type, const Json& json) {
    if (!json.is_object()) return mismatch(type, json);
    size_t read_members = 0;  // Java has passed so many when it has the last field.
    for (const Field& field : type.fields) {
      const Json* const member = member_for(field, json);
      path_.push_back(field.name);
      if (member == nullptr)
        return refuse("this field is missing. Avro's JSON has each field, even one with a default");
      if (!value(*field.type, *member)) return false;
      path_.pop_back();
      read_members = std::max(read_members, static_cast<size_t>(member - json.items().data()) + 1);
    }
    // It skips further members behind the last field, but only up to the end of an object.
    const auto skipped = std::span(json.items()).subspan(read_members);
    if (read_members > type.fields.size() || std::ranges::any_of(skipped, contains_object))
      refuse_at_next_read(fmt::format("it has a field that {} lacks", type.label()));
    return true;
  }

  bool block(const Node& type, const Json& json) {
    if (!is_block_of(type, json)) return mismatch(type, json);
    return append_block(type, json, data_, std::bind_front(&JavaEncoder::value, this)) &&
           reads_on();
  }

  bool branch(const Node& type, const Json& json) {
    const bool is_named = json.is_object() && !json.items().empty();
    const Json& inner = is_named ? json.items().front() : json;
    const std::string_view label = is_named ? std::string_view(inner.name()) : "null";
    const auto found = std::ranges::find(type.parts, label, &Node::label);
    if (found == type.parts.end() || (!is_named && !json.is_null())) {
      std::vector<std::string> forms;
      for (const Node* const part : type.parts) {
        forms.push_back(part->kind == Kind::kNull ? "null"
                                                  : fmt::format(R"({{"{}": ...}})", part->label()));
      }
      return refuse(fmt::format("{} names no branch of its union. Write {:.500}", excerpt(json),
                                wire::join(forms, " or ")));
    }
    append_varint(found - type.parts.begin(), data_);
    if (!value(**found, inner)) return false;
    if (json.items().size() > 1) refuse_at_next_read("the object of a union has only one member");
    return true;
  }

  // Each level is one of the JSON, whose depth and size are limited.
  bool value(const Node& type, const Json& json) {
    if (!reads_on()) return false;
    if (type.kind == Kind::kRecord) return record(type, json);
    if (type.kind == Kind::kUnion) return branch(type, json);
    if (!type.parts.empty()) return block(type, json);
    return append_scalar(type, json, JavaScalars(), data_) || mismatch(type, json);
  }

  std::string data_;
  std::vector<std::string_view> path_;
  std::string problem_;
};

}  // namespace

wire::Result<std::string> encode_as_java(const Node& root, const Json& value) {
  return JavaEncoder().run(root, value);
}

}  // namespace schema::avro

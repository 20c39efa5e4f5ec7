// Writes Avro's binary data.  The encoders differ only in the JSON that they take for a value.
#pragma once

#include <bit>
#include <concepts>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>

#include "cmd/schema/avro/types.h"
#include "cmd/schema/varint.h"

namespace schema::avro {

// Each function returns nothing if the JSON is no value of the type.
template <typename Rules>
concept ScalarRules = requires(Rules rules, const Node& type, const Json& json) {
  { rules.boolean(json) } -> std::same_as<std::optional<bool>>;
  { rules.integer(type, json) } -> std::same_as<std::optional<int64_t>>;
  { rules.template real<double>(json) } -> std::same_as<std::optional<double>>;
  { rules.bytes(type, json) } -> std::same_as<std::optional<std::string>>;
};

inline void append_sized(std::string_view bytes, std::string& data) {
  append_varint(std::ssize(bytes), data);
  data += bytes;
}

template <std::floating_point Real>
bool append_real(std::optional<Real> number, std::string& data) {
  if (!number) return false;
  using Bits = std::conditional_t<sizeof(Real) == sizeof(uint32_t), uint32_t, uint64_t>;
  const auto bits = std::bit_cast<Bits>(*number);
  for (size_t at = 0; at < sizeof(Bits); ++at) data += static_cast<char>(bits >> (8 * at));
  return true;
}

// Returns whether the JSON fits the type, which is no record, array, map or union.
bool append_scalar(const Node& type, const Json& json, ScalarRules auto&& rules,
                   std::string& data) {
  switch (type.kind) {
    case Kind::kBoolean: {
      const auto truth = rules.boolean(json);
      if (truth) data += *truth ? '\1' : '\0';
      return truth.has_value();
    }
    case Kind::kInt:
    case Kind::kLong: {
      const auto number = rules.integer(type, json);
      if (number) append_varint(*number, data);
      return number.has_value();
    }
    case Kind::kFloat:
      return append_real(rules.template real<float>(json), data);
    case Kind::kDouble:
      return append_real(rules.template real<double>(json), data);
    case Kind::kString:
      if (json.is_string()) append_sized(json.text(), data);
      return json.is_string();
    case Kind::kBytes: {
      const auto bytes = rules.bytes(type, json);
      if (bytes) append_sized(*bytes, data);
      return bytes.has_value();
    }
    case Kind::kFixed: {
      const auto bytes = rules.bytes(type, json);
      if (!bytes || bytes->size() != type.size) return false;
      data += *bytes;
      return true;
    }
    case Kind::kEnum: {
      const auto symbol = type.positions.find(json.text());
      if (!json.is_string() || symbol == type.positions.end()) return false;
      append_varint(static_cast<int64_t>(symbol->second), data);
      return true;
    }
    default:
      return json.is_null();
  }
}

// Whether the JSON has the form of this array or map.
inline bool is_block_of(const Node& type, const Json& json) {
  return type.kind == Kind::kMap ? json.is_object() : json.is_array();
}

// Writes all items in one block, and stops when `append_item` fails.  REQUIRES: is_block_of(type, json).
bool append_block(const Node& type, const Json& json, std::string& data,
                  std::predicate<const Node&, const Json&> auto append_item) {
  if (!json.items().empty()) append_varint(std::ssize(json.items()), data);
  for (const Json& item : json.items()) {
    if (type.kind == Kind::kMap) append_sized(item.name(), data);
    if (!append_item(*type.parts.front(), item)) return false;
  }
  data += '\0';
  return true;
}

}  // namespace schema::avro

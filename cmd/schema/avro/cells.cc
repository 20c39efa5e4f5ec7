#include "cmd/schema/avro/cells.h"

#include <algorithm>

#include "cmd/schema/avro/decimal.h"
#include "wire/base/utf8.h"

namespace schema::avro {
namespace {

bool has_branch(const Node& type, bool (*is_wanted)(const Node&)) {
  if (type.kind != Kind::kUnion) return is_wanted(type);
  return std::ranges::any_of(type.parts, [&](const Node* part) { return is_wanted(*part); });
}

bool is_null_type(const Node& type) {
  return type.kind == Kind::kNull;
}

bool is_bytes_type(const Node& type) {
  return (type.kind == Kind::kBytes || type.kind == Kind::kFixed) && !scale_of(type);
}

bool is_text_type(const Node& type) {
  return type.kind == Kind::kString || is_bytes_type(type);
}

// 20250131 is not a count of days.
bool is_word_type(const Node& type) {
  return type.kind == Kind::kEnum || (*type.source)["logicalType"].text() == "date";
}

// Returns the other branch of a union with null, or else the type itself.
const Node& without_null(const Node& type) {
  if (type.kind != Kind::kUnion || type.parts.size() != 2) return type;
  if (is_null_type(*type.parts.front())) return *type.parts.back();
  return is_null_type(*type.parts.back()) ? *type.parts.front() : type;
}

// Avro's JSON has a character up to U+00FF for each byte.
std::string json_of_bytes(std::string_view bytes) {
  std::string text;
  for (const char byte : bytes) wire::append_utf8(text, static_cast<uint8_t>(byte));
  return cell_as_string(text);
}

}  // namespace

std::string json_of_cell(const Node& type, Cell cell) {
  const bool is_text = has_branch(type, is_text_type);
  const std::string_view text = cell.value_or("");
  if (!cell || (text.empty() && !is_text)) {
    if (has_branch(type, is_null_type)) return "null";
    return is_text ? cell_as_string("") : "";
  }
  const Node& only = without_null(type);
  if (const auto bytes = is_bytes_type(only) ? bytes_in_cell(text) : std::nullopt)
    return json_of_bytes(*bytes);
  if (only.kind == Kind::kBoolean) return cell_as_boolean(text);
  if (only.kind == Kind::kArray) {
    return cell_as_array(
        text, [&only](std::string_view item) { return json_of_cell(*only.parts.front(), item); });
  }
  return is_text || has_branch(type, is_word_type) ? cell_as_string(text) : cell_as_literal(text);
}

}  // namespace schema::avro

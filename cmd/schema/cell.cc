#include "cmd/schema/cell.h"

#include <algorithm>

#include "wire/base/hex.h"
#include "wire/base/text.h"
#include "wire/json/json_scan.h"
#include "wire/json/tree/json.h"

namespace schema {
namespace {

// Returns the size of the first item in an array of PostgreSQL, or npos if a quote or brace is open.
size_t array_item_size(std::string_view items) {
  bool is_quoted = false;
  int depth = 0;
  size_t at = 0;
  for (; at < items.size() && (is_quoted || depth > 0 || items[at] != ','); ++at) {
    const char c = items[at];
    if (c == '\\') ++at;
    if (c == '"') is_quoted = !is_quoted;
    if (!is_quoted) depth += int{c == '{'} - int{c == '}'};
  }
  return is_quoted || depth != 0 || at > items.size() ? std::string_view::npos : at;
}

std::string unquoted_array_item(std::string_view item) {
  if (item.size() < 2 || !item.starts_with('"') || !item.ends_with('"')) return std::string(item);
  std::string text;
  for (size_t at = 1; at + 1 < item.size(); ++at) {
    if (item[at] == '\\') ++at;
    text += item[at];
  }
  return text;
}

}  // namespace

std::string cell_as_string(std::string_view cell) {
  std::string json;
  wire::append_quoted(cell, json);
  return json;
}

std::string cell_as_literal(std::string_view cell) {
  // Python writes True, and spreadsheets write TRUE.
  for (const char* const word : {"true", "false"}) {
    if (wire::equals_ignore_case(cell, word)) return word;
  }
  // A number is complete only with a character behind it.
  const std::string text = std::string(wire::trim(cell)) + '\n';
  const wire::JsonScan scan = wire::scan_json(text);
  if (text.starts_with('"') || scan.state != wire::JsonScan::State::kComplete ||
      scan.size + 1 != text.size())
    return cell_as_string(cell);
  std::string json;
  wire::append_compact(text, json);
  return json;
}

std::string cell_as_boolean(std::string_view cell) {
  if (cell == "t" || cell == "1") return "true";
  return cell == "f" || cell == "0" ? "false" : cell_as_literal(cell);
}

std::string cell_as_array(std::string_view cell,
                          absl::FunctionRef<std::string(std::string_view)> read_item) {
  // An object of JSON has a colon behind its first name, and an array of PostgreSQL never has.
  std::string literal = cell_as_literal(cell);
  if (!cell.starts_with('{') || !cell.ends_with('}') || literal.starts_with("{\"")) return literal;
  std::string json = "[";
  for (std::string_view items = cell.substr(1, cell.size() - 2); !items.empty();) {
    const size_t size = array_item_size(items);
    if (size == std::string_view::npos) return literal;
    const std::string_view item = wire::trim(items.substr(0, size));
    const std::string text = unquoted_array_item(item);
    const std::string read = item == "NULL" ? "" : read_item(text);
    if (json.size() > 1) json += ',';
    json += read.empty() ? "null" : read;
    items.remove_prefix(std::min(size + 1, items.size()));
  }
  return json + ']';
}

std::optional<std::string> bytes_in_cell(std::string_view cell) {
  if (!cell.starts_with("\\x")) return std::nullopt;
  return wire::decode_hex(cell.substr(2));
}

}  // namespace schema

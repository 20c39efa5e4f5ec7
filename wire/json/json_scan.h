// Reads JSON text in place.  A tree would round long numbers, and cost allocations for each record.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"

namespace wire {

struct JsonScan {
  enum class State : uint8_t { kComplete, kIncomplete, kInvalid };

  State state = State::kComplete;
  size_t size = 0;            // of the value, or of the text before the fault
  size_t depth = 0;           // of its deepest array or object
  bool has_blanks = false;    // between its tokens
  const char* expected = "";  // at the fault
};

constexpr bool is_json_blank(char c) {
  return c == ' ' || c == '\n' || c == '\t' || c == '\r';
}

// Checks the value at the start of `text` by RFC 8259, but not its UTF-8.  A number that ends with
// the text is incomplete.
JsonScan scan_json(std::string_view text);
// Also finds what JsonItems would give for a complete object, which saves a second pass over it.
// `items` is left empty for any other value, and for an object with more members than a record has.
JsonScan scan_json(std::string_view text, std::vector<std::string_view>& items);

// An item is an element, a name or a value.  Those of the outermost array or object are at level 1.
using VisitJsonItem = absl::FunctionRef<void(size_t level, std::string_view item)>;
inline constexpr size_t kJsonLevelsVisitedMax = 3;
// Also visits each item of the first `levels` when it ends, and so after the items within it.
JsonScan scan_json(std::string_view text, size_t levels, VisitJsonItem visit);

// The elements of an array, or the names and values of an object in turn, each as JSON text.
class JsonItems {
 public:
  // REQUIRES: a complete array or object, which outlives this.
  explicit JsonItems(std::string_view json) : rest_(json.substr(1, json.size() - 2)) {}
  // Those that scan_json() has found.
  explicit JsonItems(std::span<const std::string_view> found) : found_(found) {}

  // Empty at the end.
  std::string_view next();

 private:
  std::string_view rest_;
  std::span<const std::string_view> found_;
};

// Without the blanks between its tokens.  REQUIRES: a complete value.
void append_compact(std::string_view json, std::string& to);
// The text of a string, nothing for null, and the compact JSON of any other value.  False if a
// string has half of a surrogate pair.  REQUIRES: a complete value.
bool read_json_bytes(std::string_view json, std::optional<std::string>& into);
// The text of a member's name.  It lies in `quoted`, or in `buffer` if the name has escapes.
std::string_view json_member_name(std::string_view quoted, std::optional<std::string>& buffer);
// The JSON of a member; empty if there is none.  REQUIRES: a complete value.
std::string_view find_json_member(std::string_view json, std::string_view name);

}  // namespace wire

#include "wire/json/json_scan.h"

#include <algorithm>
#include <array>
#include <bit>
#include <cstring>
#include <utility>

#include "wire/base/check.h"
#include "wire/base/number.h"
#include "wire/base/text.h"
#include "wire/base/utf8.h"

namespace wire {
namespace {

constexpr std::string_view kEscapeLetters = "\"\\/bfnrt";
constexpr std::string_view kEscapedCharacters = "\"\\/\b\f\n\r\t";
constexpr size_t kUnitDigits = 4;
constexpr size_t kFoundItemsMax = 64;

// The first quote, backslash or control character from `at` on, or the end.  Most of a file of
// records is inside strings, so this tests 16 bytes at once.
[[gnu::always_inline]] inline size_t find_special(std::string_view text, size_t at) {
  using Block [[gnu::vector_size(16)]] = uint8_t;
  static_assert(std::endian::native == std::endian::little);
  for (Block block = {}; at + sizeof(block) <= text.size(); at += sizeof(block)) {
    std::memcpy(&block, text.data() + at, sizeof(block));
    const auto [low, high] =
        std::bit_cast<std::array<uint64_t, 2>>((block < ' ') | (block == '"') | (block == '\\'));
    if ((low | high) == 0) continue;
    const int bit = low != 0 ? std::countr_zero(low) : 64 + std::countr_zero(high);
    return at + static_cast<size_t>(bit) / 8;
  }
  while (at < text.size() && text[at] != '"' && text[at] != '\\' &&
         static_cast<uint8_t>(text[at]) >= ' ')
    ++at;
  return at;
}

// Each step returns false at a fault, and leaves the position there.
class JsonScanner {
 public:
  JsonScanner(std::string_view text, size_t levels, VisitJsonItem visit)
      : text_(text), levels_(levels), visit_(visit) {
    CHECK(levels <= kJsonLevelsVisitedMax);
  }

  JsonScan scan() {
    bool is_valid = descend() && ascend();
    while (is_valid && !closers_.empty()) is_valid = descend() && ascend();
    if (!is_valid)
      scan_.state = at_ == text_.size() ? JsonScan::State::kIncomplete : JsonScan::State::kInvalid;
    scan_.size = at_;
    return scan_;
  }

 private:
  char peek() const { return at_ < text_.size() ? text_[at_] : '\0'; }
  bool take(char c) {
    if (peek() != c) return false;
    ++at_;
    return true;
  }
  bool take_any(std::string_view characters) {
    return characters.find(peek()) != std::string_view::npos && take(peek());
  }
  bool fault(const char* expected) {
    scan_.expected = expected;
    return false;
  }
  void skip_blanks() {
    for (; is_json_blank(peek()); ++at_) scan_.has_blanks = true;
  }

  void begin_item() {
    skip_blanks();
    if (closers_.size() <= levels_) item_begins_[closers_.size()] = at_;
  }
  void end_item() {
    const size_t level = closers_.size();
    if (level > levels_) return;
    visit_(level, text_.substr(item_begins_[level], at_ - item_begins_[level]));
  }

  // Opens arrays and objects, up to the first value that has no items.
  bool descend() {
    for (;;) {
      begin_item();
      const bool is_object = take('{');
      if (!is_object && !take('[')) return scalar();
      const char closer = is_object ? '}' : ']';
      scan_.depth = std::max(scan_.depth, closers_.size() + 1);
      skip_blanks();
      if (take(closer)) return true;
      closers_ += closer;
      if (is_object && !name()) return false;
    }
  }

  // Closes arrays and objects, up to the next value.
  bool ascend() {
    for (; !closers_.empty(); closers_.pop_back()) {
      const bool is_object = closers_.back() == '}';
      end_item();
      skip_blanks();
      if (take(',')) return !is_object || name();
      if (!take(closers_.back())) return fault(is_object ? "a comma or }" : "a comma or ]");
    }
    return true;
  }

  bool name() {
    begin_item();
    if (!take('"')) return fault("a name in double quotes");
    if (!rest_of_string()) return false;
    end_item();
    skip_blanks();
    return take(':') || fault("a colon");
  }

  bool scalar() {
    if (take('"')) return rest_of_string();
    if (peek() <= '9') return number();
    for (const std::string_view word : {"true", "false", "null"}) {
      if (peek() != word.front()) continue;
      if (word.starts_with(text_.substr(at_, word.size())) &&
          std::ranges::all_of(word, [this](char c) { return take(c); }))
        return true;
      return fault("a value");
    }
    return number();
  }

  bool rest_of_string() {
    for (;;) {
      at_ = find_special(text_, at_);
      if (take('"')) return true;
      if (!take('\\')) return fault("a closing quote");
      if (take_any(kEscapeLetters)) continue;
      if (!take('u')) return fault("an escape, or a second backslash");
      for (size_t i = 0; i < kUnitDigits; ++i) {
        if (!take_any("0123456789abcdefABCDEF")) return fault("a hexadecimal digit");
      }
    }
  }

  bool digits() {
    const size_t begin = at_;
    while (peek() >= '0' && peek() <= '9') ++at_;
    return at_ > begin;
  }

  bool number() {
    take('-');
    if (!take('0') && !digits()) return fault("a value");
    if (take('.') && !digits()) return fault("a digit");
    if (take('e') || take('E')) {
      take_any("+-");
      if (!digits()) return fault("a digit");
    }
    const char next = peek();
    return is_json_blank(next) || next == ',' || next == ']' || next == '}' ||
           fault("the end of the number");
  }

  const std::string_view text_;
  const size_t levels_;
  const VisitJsonItem visit_;
  size_t at_ = 0;
  std::array<size_t, kJsonLevelsVisitedMax + 1> item_begins_ = {};  // by their level
  std::string closers_;
  JsonScan scan_;
};

size_t closing_quote(std::string_view json, size_t opening) {
  size_t at = find_special(json, opening + 1);
  while (json[at] != '"') at = find_special(json, at + 2);  // behind an escape
  return at;
}

// Takes an escape such as \u00e9 off the text.
uint32_t take_utf16_unit(std::string_view& text) {
  const uint32_t unit = parse_number<uint32_t>(text.substr(2, kUnitDigits), 16).value_or(0);
  text.remove_prefix(2 + kUnitDigits);
  return unit;
}

bool append_unescaped(std::string_view text, std::string& to) {
  for (size_t at = text.find('\\'); at != std::string_view::npos; at = text.find('\\')) {
    to += text.substr(0, at);
    text.remove_prefix(at);
    if (text[1] != 'u') {
      to += kEscapedCharacters[kEscapeLetters.find(text[1])];
      text.remove_prefix(2);
      continue;
    }
    uint32_t code = take_utf16_unit(text);
    if (code >= 0xD800 && code < 0xE000) {
      const uint32_t low = text.starts_with("\\u") ? take_utf16_unit(text) : 0;
      if (code >= 0xDC00 || low < 0xDC00 || low >= 0xE000) return false;
      code = 0x10000 + ((code - 0xD800) << 10) + (low - 0xDC00);
    }
    append_utf8(to, code);
  }
  to += text;
  return true;
}

bool separates_items(char c) {
  return c == ',' || c == ':' || is_json_blank(c);
}

}  // namespace

JsonScan scan_json(std::string_view text) {
  return scan_json(text, 0, [](size_t /*level*/, std::string_view /*item*/) {});
}

JsonScan scan_json(std::string_view text, std::vector<std::string_view>& items) {
  items.clear();
  const bool is_object = trim_start(text).starts_with('{');
  const JsonScan scan =
      scan_json(text, is_object ? 1 : 0, [&items](size_t /*level*/, std::string_view item) {
        if (items.size() <= kFoundItemsMax) items.push_back(item);
      });
  if (items.size() > kFoundItemsMax) items.clear();
  return scan;
}

JsonScan scan_json(std::string_view text, size_t levels, VisitJsonItem visit) {
  return JsonScanner(text, levels, visit).scan();
}

std::string_view JsonItems::next() {
  if (!found_.empty()) return std::exchange(found_, found_.subspan(1)).front();
  while (!rest_.empty() && separates_items(rest_.front())) rest_.remove_prefix(1);
  size_t at = 0;
  for (size_t depth = 0; at < rest_.size() && (depth > 0 || !separates_items(rest_[at])); ++at) {
    const char c = rest_[at];
    if (c == '"') at = closing_quote(rest_, at);
    if (c == '[' || c == '{') ++depth;
    if (c == ']' || c == '}') --depth;
  }
  const std::string_view item = rest_.substr(0, at);
  rest_.remove_prefix(at);
  return item;
}

void append_compact(std::string_view json, std::string& to) {
  size_t begin = 0;
  for (size_t at = 0; at < json.size(); ++at) {
    if (json[at] == '"') at = closing_quote(json, at);
    if (!is_json_blank(json[at])) continue;
    to += json.substr(begin, at - begin);
    begin = at + 1;
  }
  to += json.substr(begin);
}

bool read_json_bytes(std::string_view json, std::optional<std::string>& into) {
  if (json == "null") {
    into.reset();
    return true;
  }
  into = "";  // keeps the memory of the last record
  if (json.starts_with('"')) return append_unescaped(json.substr(1, json.size() - 2), *into);
  append_compact(json, *into);
  return true;
}

std::string_view json_member_name(std::string_view quoted, std::optional<std::string>& buffer) {
  const std::string_view inner = quoted.substr(1, quoted.size() - 2);
  if (inner.find('\\') == std::string_view::npos) return inner;
  return read_json_bytes(quoted, buffer) ? *buffer : quoted;
}

std::string_view find_json_member(std::string_view json, std::string_view name) {
  if (!json.starts_with('{')) return {};
  JsonItems items(json);
  std::optional<std::string> text;
  for (std::string_view each = items.next(); !each.empty(); each = items.next()) {
    const std::string_view value = items.next();
    if (json_member_name(each, text) == name) return value;
  }
  return {};
}

}  // namespace wire

#include "cmd/cli/properties_text.h"

#include <cstdint>
#include <string_view>

#include <fmt/core.h>

#include "wire/base/utf8.h"

namespace cli {
namespace {

// As the units of UTF-16 that Java's escapes stand for.
void append_unicode(std::string& out, uint32_t code) {
  if (code <= 0xFFFF) {
    out += fmt::format("\\u{:04x}", code);
    return;
  }
  for (const uint32_t unit : wire::surrogate_pair(code)) append_unicode(out, unit);
}

// What a reader would take for an end, a separator or an escape; and what is not ASCII, which Java would read as
// ISO-8859-1.
void append_escaped(std::string& out, std::string_view text, bool is_key) {
  const std::string_view whole = text;
  while (!text.empty()) {
    const bool is_first = text.size() == whole.size();
    const char c = text.front();
    const uint32_t code = wire::take_utf8(text).value_or(static_cast<uint8_t>(c));
    switch (c) {
      case '\n':
        out += "\\n";
        break;
      case '\r':
        out += "\\r";
        break;
      case '\t':
        out += "\\t";
        break;
      case '\f':
        out += "\\f";
        break;
      default: {
        if (code == 0 || code > 0x7F) {
          append_unicode(out, code);
          break;
        }
        const bool separates = is_key && std::string_view("=: ").find(c) != std::string_view::npos;
        const bool begins_comment = is_key && is_first && (c == '#' || c == '!');
        // Blanks at the beginning would not belong to the value.
        if (c == '\\' || separates || begins_comment || (c == ' ' && is_first)) out.push_back('\\');
        out.push_back(c);
      }
    }
  }
}

}  // namespace

std::string format_properties(const cluster::config::Properties& properties) {
  std::string text;
  for (const auto& [key, value] : properties) {
    append_escaped(text, key, true);
    text.push_back('=');
    append_escaped(text, value, false);
    text.push_back('\n');
  }
  return text;
}

}  // namespace cli

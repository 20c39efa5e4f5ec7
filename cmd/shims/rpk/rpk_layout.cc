#include "cmd/shims/rpk/rpk_layout.h"

#include <algorithm>
#include <optional>

#include <fmt/core.h>

#include "cmd/cli/surface.h"
#include "wire/base/number.h"

namespace cli::shims {
namespace {

// Takes an escape off the text, whose backslash is gone.
wire::Result<char> take_escape(std::string_view& text) {
  if (text.empty()) return client::wrong("a backslash at the end escapes nothing");
  const char letter = text.front();
  text.remove_prefix(1);
  constexpr std::string_view kLetters = "tnr\\";
  if (const size_t at = kLetters.find(letter); at != std::string_view::npos) return "\t\n\r\\"[at];
  const auto byte = wire::parse_number<uint8_t>(text.substr(0, 2), 16);
  if (letter != 'x' || text.size() < 2 || !byte) {
    return client::wrong(
        fmt::format("unknown escape \\{}: there are \\t \\n \\r \\\\ \\xNN", letter));
  }
  text.remove_prefix(2);
  return static_cast<char>(*byte);
}

// The end of what is wrapped at the beginning of the text: [..], {{..}}, ##..##.
std::optional<size_t> wrapped_end(std::string_view text, size_t& width) {
  if (text.empty()) return std::nullopt;
  width = std::min(text.find_first_not_of(text.front()), text.size());
  constexpr std::string_view kOpeners = "{[(";
  const size_t opener = kOpeners.find(text.front());
  const char closer = opener == std::string_view::npos ? text.front() : "}])"[opener];
  const size_t end = text.find(std::string(width, closer), width);
  if (end == std::string_view::npos) return std::nullopt;
  return end;
}

// The length of a modifier up to the brace that closes it.
std::optional<size_t> modifier_length(char field, std::string_view text) {
  if (field == 'h') {
    int depth = 1;
    for (size_t i = 0; i < text.size(); ++i) {
      const bool escaped = i > 0 && text[i - 1] == '%';
      if (text[i] == '{' && !escaped) ++depth;
      if (text[i] == '}' && !escaped && --depth == 0) return i;
    }
    return std::nullopt;
  }
  for (const std::string_view name : {"re", "unpack", "strftime", "go"}) {
    if (!text.starts_with(name)) continue;
    size_t width = 0;
    const auto end = wrapped_end(text.substr(name.size()), width);
    if (!end) return std::nullopt;
    const size_t length = name.size() + *end + width;
    if (length >= text.size() || text[length] != '}') return std::nullopt;
    return length;
  }
  const size_t end = text.find('}');
  if (end == std::string_view::npos) return std::nullopt;
  return end;
}

}  // namespace

wire::Result<std::vector<LayoutPart>> parse_layout(std::string_view layout) {
  if (layout.empty()) return client::wrong("invalid empty format");
  std::vector<LayoutPart> parts;
  const auto add_text = [&](char character) {
    if (parts.empty() || parts.back().field != '\0') parts.emplace_back();
    parts.back().text += character;
  };
  while (!layout.empty()) {
    const char character = layout.front();
    layout.remove_prefix(1);
    if (character == '\\') {
      const auto escaped = take_escape(layout);
      if (!escaped.ok()) return escaped.error();
      add_text(*escaped);
      continue;
    }
    if (character != '%') {
      add_text(character);
      continue;
    }
    if (layout.empty()) return client::wrong("a percent sign at the end names no field: %% is one");
    const char field = layout.front();
    layout.remove_prefix(1);
    if (field == '%' || field == '{' || field == '}') {
      add_text(field);
      continue;
    }
    LayoutPart part{.field = field, .text = "", .braces = layout.starts_with('{')};
    if (part.braces) {
      layout.remove_prefix(1);
      const auto length = modifier_length(field, layout);
      if (!length)
        return client::wrong(fmt::format("missing closing brace of %{}{{{}", field, layout));
      part.text = layout.substr(0, *length);
      layout.remove_prefix(*length + 1);
    }
    parts.push_back(std::move(part));
  }
  return parts;
}

wire::Result<std::string> wrapped_text(std::string_view modifier, std::string_view name) {
  const std::string_view wrapped = modifier.substr(name.size());
  size_t width = 0;
  const auto end = wrapped_end(wrapped, width);
  if (!end) return client::wrong(fmt::format("{} takes its text in brackets: {}[...]", name, name));
  return std::string(wrapped.substr(width, *end - width));
}

wire::Result<NumberLayout> parse_number_layout(std::string_view text) {
  using Kind = NumberLayout::Kind;
  if (text.empty() || text == "ascii" || text == "number") return NumberLayout();
  if (text == "bool") return NumberLayout{Kind::kBool, 0};
  if (text == "byte" || text == "big8" || text == "little8") return NumberLayout{Kind::kBig, 1};
  constexpr std::pair<std::string_view, Kind> kKinds[] = {
      {"hex", Kind::kHex}, {"big", Kind::kBig}, {"little", Kind::kLittle}};
  for (const auto& [name, kind] : kKinds) {
    if (!text.starts_with(name)) continue;
    const std::string_view bits = text.substr(name.size());
    constexpr size_t kWidths[] = {64, 32, 16, 8, 4};
    for (const size_t width : kWidths) {
      if (bits != std::to_string(width) || (kind != Kind::kHex && width < 16)) continue;
      return NumberLayout{kind, width / (kind == Kind::kHex ? 4 : 8)};
    }
  }
  return client::wrong(
      fmt::format("unknown number layout \"{}\": there are ascii, hex64 to hex4, big64 to "
                  "big8, little64 to little8, byte and bool",
                  text));
}

}  // namespace cli::shims

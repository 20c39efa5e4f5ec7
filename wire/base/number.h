// Reads integers from text.  All three take digits with an optional minus: no plus, no blank, and no
// prefix such as 0x.  They return nothing for a number that its type cannot hold.
#pragma once

#include <charconv>
#include <concepts>
#include <cstddef>
#include <optional>
#include <string_view>

namespace wire {

// Takes the number off the beginning of the text.  The text stays as it is if there is none.
template <std::integral Number>
std::optional<Number> take_number(std::string_view& text, int base = 10) {
  Number number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number, base);
  if (error != std::errc()) return std::nullopt;
  text.remove_prefix(static_cast<size_t>(end - text.data()));
  return number;
}

// The whole text is the number.
template <std::integral Number>
std::optional<Number> parse_number(std::string_view text, int base = 10) {
  const std::optional<Number> number = take_number<Number>(text, base);
  return text.empty() ? number : std::nullopt;
}

// Ignores what follows the number.
template <std::integral Number>
std::optional<Number> leading_number(std::string_view text) {
  return take_number<Number>(text);
}

}  // namespace wire

// The layouts of rpk's -f: text with %-fields, which may have modifiers in braces: "%k %v{hex}\n".
//
// One layout describes how a record is printed (rpk_format.h) and how it is read (rpk_input.h).
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "wire/base/result.h"

namespace cli::shims {

struct LayoutPart {
  char field = '\0';  // 0: text
  std::string text;   // without its escapes; of a field: what is in its braces
  bool braces = false;
};

// \t \n \r \\ \xNN, %% %{ %} are text.  INVALID_REQUEST says what is wrong.
wire::Result<std::vector<LayoutPart>> parse_layout(std::string_view layout);

// "name[text]" of a modifier, in brackets, braces or any repeated character: the text; nothing if it is not so.
wire::Result<std::string> wrapped_text(std::string_view modifier, std::string_view name);

// How a number is written: ascii, hex64 ... hex4, big64 ... big8, little64 ... little8, byte, bool.
struct NumberLayout {
  enum class Kind : uint8_t { kAscii, kHex, kBig, kLittle, kBool };
  Kind kind = Kind::kAscii;
  size_t width = 0;  // characters or bytes
};
wire::Result<NumberLayout> parse_number_layout(std::string_view text);

}  // namespace cli::shims

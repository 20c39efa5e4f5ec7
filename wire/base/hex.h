// Reads bytes that are written as two hex digits each.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace wire {

// Returns nothing for an odd number of digits, and for any other character.
// Debian 12's Abseil has only a form that checks nothing, and newer ones deprecate it.
std::optional<std::string> decode_hex(std::string_view text);

}  // namespace wire

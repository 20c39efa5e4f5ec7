// Text as Java's String changes it, where the result is part of a principal.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace security {

enum class LetterCase : uint8_t { kUnchanged, kLower, kUpper };

// String.toLowerCase() and toUpperCase() of Locale.ENGLISH, in UTF-8.  Other bytes stay.
std::string to_case(std::string_view text, LetterCase letter_case);

}  // namespace security

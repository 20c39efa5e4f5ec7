// JSON as Java's library Jackson writes it after reading it, with its default settings.
//
// Programs in Java hash these bytes to choose a partition, so every byte counts:
//
//   blanks    none
//   strings   only quotes, backslashes, control characters and those above U+FFFF are escaped
//   numbers   whole ones keep their digits, and all others are doubles: 1.50 is 1.5, and 1e7 is 1.0E7
//   objects   a repeated name keeps its first position and its last value
#pragma once

#include <string>
#include <string_view>

#include "wire/base/result.h"

namespace wire {

// Fails for a value beyond Jackson's limits.  REQUIRES: one complete value in UTF-8.
Result<std::string> jackson_text(std::string_view json);
// The same for any bytes.  Jackson skips a byte order mark, and ignores what follows the first value.
Result<std::string> read_as_jackson(std::string_view bytes);

// These return what Java's toString() does.  REQUIRES: the value is finite.
std::string java_real(double value);
std::string java_real(float value);

}  // namespace wire

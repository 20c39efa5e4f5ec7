// The logical type decimal: a big-endian number in two's complement, with `scale` digits behind the point.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "cmd/schema/avro/types.h"

namespace schema::avro {

// Nothing if the type is no decimal.
std::optional<size_t> scale_of(const Node& type);
// Nothing for no bytes, or more than any database has.
std::optional<std::string> decimal_text(std::string_view bytes, size_t scale);
// The number times 10^scale, such as "-1500" for "-1.5e1" and 2.  Nothing if that is no whole number.
std::optional<std::string> unscaled_text(std::string_view number, size_t scale);
// Returns the shortest bytes of such a whole number, or nothing if it has more digits than any database.
std::optional<std::string> unscaled_bytes(std::string_view unscaled);
// Nothing if the number has more digits than the type: it is never rounded.  REQUIRES: scale_of(type).
std::optional<std::string> decimal_bytes(std::string_view number, const Node& type);

}  // namespace schema::avro

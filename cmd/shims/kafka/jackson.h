// JSON as Jackson reads it, which Kafka's tools do: its words for a text that is none.  It skips what follows the first
// value, and the first of two fields of one name; here a warning says so.
#pragma once

#include <string>
#include <string_view>

#include <nlohmann/json_fwd.hpp>

#include "wire/base/result.h"

namespace cli::shims {

// The error has Jackson's message, which ends with the line and the column.  Discarded for a text of blanks alone.
wire::Result<nlohmann::ordered_json> parse_as_jackson(std::string_view text);

}  // namespace cli::shims

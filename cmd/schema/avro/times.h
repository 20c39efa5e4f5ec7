// The logical types of dates and times, as the text of RFC 3339.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "cmd/schema/avro/types.h"

namespace schema::avro {

// Returns the attribute "logicalType", or the one that matches a time of Debezium's, which has none.
std::string_view logical_type_of(const Node& type);
// Such as "2025-01-31" for "date".  Empty if the logical type is none of a date or a time.
std::string_view time_example(std::string_view logical_type);
// The number that Avro stores.  Nothing if the text has other parts than the type, or is more precise.
std::optional<int64_t> time_number(const std::string& text, std::string_view logical_type);
// The reverse.  Returns nothing for another logical type, or a number beyond its day or the year 9999.
std::optional<std::string> time_text(int64_t number, std::string_view logical_type);

}  // namespace schema::avro

// confluent.type.Decimal as a number of JSON.  The message has the bytes of Avro's decimal, its
// precision and its scale.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "cmd/schema/protobuf/layout.h"

namespace schema::protobuf {

bool is_decimal(const Layout& layout, const pb::Descriptor& type);
struct DecimalFields {
  std::string value;
  size_t precision = 0;
  size_t scale = 0;
};
// Returns the fields that Java's DecimalUtils sets, or nothing if the text is no number.
std::optional<DecimalFields> decimal_fields(std::string_view number);
// Returns the JSON of a message of this type, with a number in place of each decimal.
std::string with_decimals_as_numbers(const Layout& layout, const pb::Descriptor& type,
                                     std::string json);

}  // namespace schema::protobuf

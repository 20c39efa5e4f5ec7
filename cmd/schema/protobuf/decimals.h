// confluent.type.Decimal as a number of JSON.  The message has the bytes of Avro's decimal, its
// precision and its scale.
#pragma once

#include <string>
#include <string_view>

#include "cmd/schema/protobuf/layout.h"

namespace schema::protobuf {

bool is_decimal(const Layout& layout, const pb::Descriptor& type);
// Sets the fields as Java's DecimalUtils does.  Returns false if the text is no number.
// REQUIRES: the message is a decimal.
bool read_decimal(pb::Message& decimal, std::string_view number);
// Returns the JSON of a message of this type, with a number in place of each decimal.
std::string with_decimals_as_numbers(const Layout& layout, const pb::Descriptor& type,
                                     std::string json);

}  // namespace schema::protobuf

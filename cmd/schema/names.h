// The names by which the text of a schema refers to others, and by which others refer to it.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "cmd/schema/schema.h"

namespace schema {

struct SchemaNames {
  // These are the full names of Avro's types, the outermost first, or each "$id" of a JSON Schema.
  std::vector<std::string> defined;
  // These are Avro's other types, the addresses in "$ref", or Protobuf's imports that are not built in.
  std::vector<std::string> needed;
};

// Finds nothing in a text that is malformed.  parse() says what is wrong with it.
SchemaNames names_in(Type type, std::string_view text);

}  // namespace schema

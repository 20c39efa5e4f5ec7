// What Confluent's tools in Java do with a value beyond the rules of the drafts.
//
// Up to draft 7 they use the library Everit.  It checks formats, and does not take 1.0 for an integer.  The
// value then has passed through Java's HashMap, which orders its members, and has got its defaults.
#pragma once

#include <string>

#include "cmd/schema/json_schema/nodes.h"

namespace schema::json_schema {

// Whether Everit takes a value that has the node's type.
bool passes_in_java(const Node& node, const Json& value);
// As validate(), with that check.
wire::Status validate_as_java(const Node& root, const Json& value, const PatternCache& patterns);

// Returns the value's text with the defaults of missing properties.
// REQUIRES: the value is valid, and its numbers are Jackson's.
wire::Result<std::string> completed_text(const Node& root, const Json& value,
                                         const PatternCache& patterns);

}  // namespace schema::json_schema

// Rewrites the JSON that Protobuf's library for Java takes into the JSON that json_reader.h takes.
//
// Java reads each scalar through its text.  So a string field takes 7 and true, and any scalar may stand
// alone in an array.  It is stricter than our reader about blanks and about an Any.
#pragma once

#include <string>
#include <string_view>

#include "cmd/schema/protobuf/layout.h"

namespace schema::protobuf {

// Leaves it to the reader to refuse what both refuse.  REQUIRES: `json` is one complete value in UTF-8.
wire::Result<std::string> from_java_json(const Layout& layout, const pb::Descriptor& type,
                                         std::string_view json);

}  // namespace schema::protobuf

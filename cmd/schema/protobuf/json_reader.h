// Protobuf's JSON as the bytes of a message.  The parser of libprotobuf 3.21 is not used for this: it goes on behind an error,
// and a small value can take it minutes and gigabytes.
#pragma once

#include <string>

#include "cmd/schema/protobuf/layout.h"
#include "wire/json/tree/json.h"

namespace schema::protobuf {

using wire::Json;

// INVALID_REQUEST has the path of the first value that does not fit.
wire::Result<std::string> serialize_json(const Layout& layout, const pb::Descriptor& type,
                                         const Json& value);

}  // namespace schema::protobuf

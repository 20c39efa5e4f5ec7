// Protobuf's JSON as a message.  The parser of libprotobuf 3.21 is not used for this: it goes on behind an error,
// and a small value can take it minutes and gigabytes.
#pragma once

#include <string>

#include <google/protobuf/descriptor.h>
#include <google/protobuf/message.h>

#include "cmd/schema/json.h"

namespace schema::protobuf {

// INVALID_REQUEST has the path of the first value that does not fit.
wire::Result<std::string> serialize_json(const google::protobuf::Descriptor& type,
                                         const Json& value,
                                         google::protobuf::MessageFactory& factory);

}  // namespace schema::protobuf

// Walks over a message before libprotobuf builds it.  Two bytes of data become an object with room for all
// fields of its type, and one byte becomes the name of a constant.
#pragma once

#include <string_view>

#include <google/protobuf/descriptor.h>

#include "cmd/schema/json.h"
#include "wire/base/result.h"

namespace schema::protobuf {

// Fails if the data is malformed or too deep, has a group or an extension, or if its objects and its JSON would need too much memory.
wire::Status check_cost(const google::protobuf::Descriptor& type, std::string_view data);
// Fails if the library's parser of JSON would need too much memory.
wire::Status check_cost(const google::protobuf::Descriptor& type, const Json& value);

}  // namespace schema::protobuf

// Protobuf's binary data as JSON.  The printer of libprotobuf 3.21 is not used for this: within an Any it loses
// keys of maps and default values, and it searches an enum for each constant.
#pragma once

#include <string>
#include <string_view>

#include <google/protobuf/descriptor.h>
#include <google/protobuf/message.h>

#include "wire/base/result.h"

namespace schema::protobuf {

// Fields have the names of the schema.  REQUIRES: check_cost() has passed.
wire::Result<std::string> print_json(const google::protobuf::Descriptor& type,
                                     std::string_view data,
                                     google::protobuf::MessageFactory& factory);

}  // namespace schema::protobuf

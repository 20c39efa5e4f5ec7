// Protobuf's binary data as JSON.  The printer of libprotobuf 3.21 is not used for this: within an Any it loses
// keys of maps and default values, and it searches an enum for each constant.
#pragma once

#include <string>
#include <string_view>

#include "cmd/schema/protobuf/layout.h"
#include "wire/base/result.h"

namespace schema::protobuf {

enum class Dialect : bool {
  // Fields have the names of the schema.  Those without presence are shown even if they are zero or empty.
  kPlain,
  // As Confluent's tools in Java print it: with JSON names, the defaults of proto2, and 1.0 for a real 1.
  kJava,
};

// REQUIRES: check_cost() has passed.
wire::Result<std::string> print_json(const Layout& layout, const pb::Descriptor& type,
                                     std::string_view data, Dialect dialect);

}  // namespace schema::protobuf

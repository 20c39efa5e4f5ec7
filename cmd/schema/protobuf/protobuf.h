// Protobuf, proto2 and proto3: the text of a .proto file, or its FileDescriptorProto in base64.
#pragma once

#include "cmd/schema/schema.h"

namespace schema::protobuf {

// Schema::decode(), with Confluent's decimals as numbers.  REQUIRES: the schema is Protobuf's.
wire::Result<std::string> decode_readable(const Schema& schema, std::string_view data);
wire::Result<SchemaPtr> parse(std::string_view text, const std::vector<Import>& imports,
                              Origin origin);

}  // namespace schema::protobuf

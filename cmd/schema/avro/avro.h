// Avro, as Apache Avro's library for Java reads, prints and compares it.
#pragma once

#include "cmd/schema/schema.h"

namespace schema::avro {

wire::Result<SchemaPtr> parse(std::string_view text, const std::vector<Import>& imports,
                              Origin origin);

}  // namespace schema::avro

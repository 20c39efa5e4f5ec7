// Avro, as Apache Avro's library for Java reads, prints and compares it.
#pragma once

#include "cmd/schema/schema.h"

namespace schema::avro {

wire::Result<SchemaPtr> parse(std::string_view text, const std::vector<Import>& imports,
                              Origin origin);
// Schema::decode(), with dates and times as text.  REQUIRES: the schema is Avro's.
wire::Result<std::string> decode_readable(const Schema& schema, std::string_view data);

struct Encoded {
  std::string data;
  // A string was taken for the digits of a decimal.  In Avro's own JSON it would be the bytes of another one.
  bool has_doubtful_decimal = false;
};
// Schema::encode(), for a caller that can warn.  REQUIRES: the schema is Avro's.
wire::Result<Encoded> encode_json(const Schema& schema, std::string_view json);
// Schema::decode(), with the JSON of Avro's library for C.  An error for a schema of another type.
wire::Result<std::string> decode_as_avro_c(const Schema& schema, std::string_view data);

}  // namespace schema::avro

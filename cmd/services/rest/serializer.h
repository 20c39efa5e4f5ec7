// Turns the JSON of a key or a value into the bytes that Confluent's proxy would write.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "cmd/services/rest/call.h"
#include "cmd/services/rest/media_types.h"
#include "cmd/services/rest/schema_cache.h"

namespace rest {

class Serializer {
 public:
  // REQUIRES: the format has no schema.
  explicit Serializer(Format format) : format_(format) {}
  // Blocks, to ask the registry.
  static Result<Serializer> of_schema(const Call& call, const SchemaChoice& choice);

  Format format() const { return format_; }
  // Null for a format without a schema.
  const ChosenSchema* schema() const { return schema_.get(); }

  // Nothing for null or an empty text.  REQUIRES: valid JSON, or empty.
  Result<std::optional<std::string>> serialize(std::string_view json) const;

 private:
  Result<std::optional<std::string>> encode(std::string_view json) const;

  Format format_;
  ChosenPtr schema_;
};

}  // namespace rest

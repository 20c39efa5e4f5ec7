// Any request or response as a tree, decoded and encoded by the table of the schemas
// (wire/field_table.h).  It is slower than the generated structs, and needs no code for each API.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "wire/api_key_values.h"
#include "wire/base/bytes.h"
#include "wire/base/uuid.h"
#include "wire/field_table.h"
#include "wire/writer.h"

namespace api::tree {

// A message with more values is not decoded.  Each takes about 80 bytes.
inline constexpr size_t kValuesMax = 500'000;

enum class Side : uint8_t { kRequest, kResponse };

// A message, a field, or an element of an array.
struct Value {
  const wire::FieldInfo* field = nullptr;  // of an element: that of its array
  bool is_array = false;
  bool is_null = false;
  int64_t number = 0;      // also a bool, an error code, and the bits of a double
  wire::Bytes bytes = {};  // also a string and a uuid.  Records may be a part of a file.
  // The elements of an array, or the fields that a struct has in this version.  Tagged fields come
  // last, and only if they were sent.
  std::vector<Value> items = {};

  std::string_view name() const { return field->name; }
  bool is_struct() const { return !is_array && field->kind == wire::FieldKind::kStruct; }
  // A field of this struct; null if it has none of that name.
  const Value* find(std::string_view field_name) const;
  Value* find(std::string_view field_name);
  // REQUIRES: it is a uuid.
  wire::Uuid uuid() const;
};

// REQUIRES of all: the API exists, and has the version.
const wire::FieldInfo& schema_of(wire::ApiKey key, Side side);
std::span<const wire::FieldInfo> members_of(const wire::FieldInfo& field);
// A struct of `field`, or an element of it, with the schema's defaults.
Value make_struct(const wire::FieldInfo& field, int16_t version);

// False if the message is damaged or too large.  A request comes without its header, a response
// with it.  Bytes in the tree are slices of the input.
bool decode_request(wire::ApiKey key, int16_t version, const wire::Bytes& body, Value& into);
bool decode_response(wire::ApiKey key, int16_t version, std::span<const wire::Bytes> chunks,
                     Value& into);
// Writes the body.
void encode(wire::ApiKey key, int16_t version, const Value& message, wire::Writer& out);

}  // namespace api::tree

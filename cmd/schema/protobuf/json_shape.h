// Which JSON a Protobuf message has: the well-known types have their own.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include <google/protobuf/descriptor.h>

namespace schema::protobuf {

enum class Shape : uint8_t { kFields, kAny, kValue, kFirstField, kText };

inline Shape shape_of(const google::protobuf::Descriptor& type) {
  if (type.file()->package() != "google.protobuf") return Shape::kFields;
  const std::string_view name = type.name();
  if (name == "Any") return Shape::kAny;
  if (name == "Value") return Shape::kValue;
  if (name == "Timestamp" || name == "Duration" || name == "FieldMask") return Shape::kText;
  const bool is_wrapper = type.file()->name() == "google/protobuf/wrappers.proto";
  return is_wrapper || name == "Struct" || name == "ListValue" ? Shape::kFirstField
                                                               : Shape::kFields;
}

// The type that the URL in an Any names; null if the schema has none.
inline const google::protobuf::Descriptor* packed_type(const google::protobuf::Descriptor& any,
                                                       std::string_view url) {
  return any.file()->pool()->FindMessageTypeByName(std::string(url.substr(url.rfind('/') + 1)));
}

}  // namespace schema::protobuf

// The messages of a model as libprotobuf needs them to parse and build records.
//
// The library gets only what decides about the bytes: numbers, types, labels and packing, under made-up names.
// So its rules for names and options, which differ between its releases, never make a record unreadable.
// A Layout does not change, and any thread may use it.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include <google/protobuf/dynamic_message.h>

#include "cmd/schema/protobuf/library.h"
#include "cmd/schema/protobuf/model.h"

namespace schema::protobuf {

// Which JSON a message has: the well-known types have their own.
enum class Shape : uint8_t {
  kFields,
  kAny,
  kValue,
  kFirstField,
  kTimestamp,
  kDuration,
  kFieldMask
};

inline bool is_text(Shape shape) {
  return shape == Shape::kTimestamp || shape == Shape::kDuration || shape == Shape::kFieldMask;
}

// In the JSON of an Any whose type the schema lacks, this member has the message in base64.
inline constexpr std::string_view kAnyBytesMember = "@bytes";

class Layout {
 public:
  // REQUIRES: `model` outlives the result.
  static wire::Result<std::unique_ptr<const Layout>> build(const Model& model);

  const Model& model() const { return model_; }
  pb::MessageFactory& factory() const { return factory_; }

  // Null if it is no message of the schema or its imports.
  const pb::Descriptor* descriptor_of(const NamedType* message) const;
  // The same for the type that the URL in an Any names.
  const pb::Descriptor* packed_type(std::string_view url) const;
  // Null if the schema does not import google.protobuf.Any.
  const pb::Descriptor* any_type() const { return any_type_; }

  // For the entry of a map, the message that has the map.
  const NamedType& type_of(const pb::Descriptor& message) const {
    return *sources_.at(&message).type;
  }
  Shape shape_of(const pb::Descriptor& message) const { return sources_.at(&message).shape; }
  // Finds a field by its own name, or else by its JSON name.  Returns null if there is none.
  const pb::FieldDescriptor* find_field(const pb::Descriptor& message, std::string_view name) const;
  const Field& field_of(const pb::FieldDescriptor& field) const;
  std::string full_name_of(const pb::FieldDescriptor& field) const;
  // REQUIRES: the type of the field is an enum.
  const FieldIndex& constants_of(const pb::FieldDescriptor& field) const;
  // Whether its type is google.protobuf.NullValue.
  bool is_null(const pb::FieldDescriptor& field) const;

 private:
  class Builder;

  struct Source {
    const NamedType* type = nullptr;
    const Fields* fields = nullptr;
    Shape shape = Shape::kFields;
  };

  explicit Layout(const Model& model) : model_(model) {}

  const Model& model_;
  pb::DescriptorPool pool_;
  mutable pb::DynamicMessageFactory factory_;  // it has its own lock
  wire::HashMap<const NamedType*, const pb::Descriptor*> descriptors_;
  wire::HashMap<const pb::Descriptor*, Source> sources_;
  std::map<const NamedType*, FieldIndex> constants_;
  std::deque<std::string> json_names_;  // which the keys of fields_by_name_ point to
  wire::HashMap<std::pair<const pb::Descriptor*, std::string_view>, const pb::FieldDescriptor*>
      fields_by_name_;
  const pb::Descriptor* any_type_ = nullptr;
};

}  // namespace schema::protobuf

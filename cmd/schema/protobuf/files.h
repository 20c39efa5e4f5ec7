// A .proto file with those that it imports, as libprotobuf's parser leaves them.
//
// A registry takes more than protoc does, such as an option that nobody defines.  So only data needs a
// DescriptorPool; the texts and the rules work on these.
#pragma once

#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <google/protobuf/descriptor.h>
#include <google/protobuf/descriptor.pb.h>

#include "absl/container/flat_hash_map.h"
#include "cmd/schema/schema.h"

namespace schema::protobuf {

namespace pb = google::protobuf;
using FileProto = pb::FileDescriptorProto;
using MessageProto = pb::DescriptorProto;
using FieldProto = pb::FieldDescriptorProto;

// A message, or else an enum.
struct NamedType {
  std::string name;  // with its package, without a leading dot
  const MessageProto* message = nullptr;
  const FileProto* file = nullptr;

  bool is_map_entry() const { return message != nullptr && message->options().map_entry(); }
};

class Files {
 public:
  // The name of the schema's own file.
  static constexpr char kMainName[] = "default";

  wire::Status read(std::string_view text, const std::vector<Import>& imports, Origin origin);

  const FileProto& main() const { return files_.back(); }
  // By the rules of C++.  `scope` is the package or the message in which the name stands.
  const NamedType* find(std::string_view name, std::string_view scope) const;

  // The JSON of the types in google.protobuf relies on their fields.
  bool has_imitation() const { return has_imitation_; }
  // The library's dynamic messages fail a check on such a field.
  bool has_weak_field() const { return has_weak_field_; }

  size_t type_count() const { return types_.size(); }

  struct Linked {
    std::unique_ptr<pb::DescriptorPool> pool;
    const pb::FileDescriptor* main = nullptr;
    // Any thread may use it. It prepares each type once.
    std::unique_ptr<pb::MessageFactory> factory = nullptr;
  };
  // Fails where protoc would.
  wire::Result<Linked> link() const;

 private:
  wire::Status add(const std::string& name, std::string_view text);
  void add_dependencies(const FileProto& file);
  void index(const FileProto& file, const MessageProto& message, const std::string& scope);
  void index(const FileProto& file);
  wire::Status check(const MessageProto& message, const std::string& scope, Origin origin) const;

  std::deque<FileProto> files_;  // each behind those that it imports
  absl::flat_hash_map<std::string, const FileProto*> by_name_;
  absl::flat_hash_map<std::string, NamedType> types_;
  std::string repeated_name_;
  bool has_imitation_ = false;
  bool has_weak_field_ = false;
};

// The syntax is empty if the text names none.
wire::Result<FileProto> parse_text(std::string_view text);
// A file that needs no reference: google/protobuf/*, google/type/* and confluent/*.
std::optional<FileProto> built_in_file(const std::string& name);

inline std::string in_scope(std::string_view scope, std::string_view name) {
  return scope.empty() ? std::string(name) : std::string(scope) + "." + std::string(name);
}
// As it is written: "optional", "required", "repeated", or empty.
std::string_view label_of(const FieldProto& field, const FileProto& file);
// Not the oneof that the parser makes up for an optional field of proto3.
inline bool is_in_oneof(const FieldProto& field) {
  return field.has_oneof_index() && !field.proto3_optional();
}

// `file` is files.main(), or the same after a trip through the pool.
std::string print(const FileProto& file, const Files& files, Form form);
std::vector<std::string> compare(const Files& reader, const Files& writer);
// The data begins with the indexes of its message.
wire::Result<std::string> decode(const Files::Linked& schema, std::string_view data);
wire::Result<std::string> encode(const Files::Linked& schema, std::string_view json,
                                 std::string_view message);

}  // namespace schema::protobuf

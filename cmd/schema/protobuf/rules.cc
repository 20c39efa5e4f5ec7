// Whether one .proto file reads the messages of another one.  Fields are known by their numbers.
#include <algorithm>
#include <map>
#include <set>

#include <fmt/core.h>

#include "cmd/schema/comparison.h"
#include "cmd/schema/protobuf/files.h"

namespace schema::protobuf {
namespace {

// Types within one are read as each other.
enum class Encoding : uint8_t {
  kVarint,
  kZigzag,
  kFixed32,
  kFixed64,
  kFloat,
  kDouble,
  kBytes,
  kMessage,
  kMap,
};

struct FieldType {
  Encoding encoding = Encoding::kMessage;
  std::string name;
  const NamedType* named = nullptr;
};

Encoding encoding_of(FieldProto::Type type) {
  switch (type) {
    case FieldProto::TYPE_SINT32:
    case FieldProto::TYPE_SINT64:
      return Encoding::kZigzag;
    case FieldProto::TYPE_FIXED32:
    case FieldProto::TYPE_SFIXED32:
      return Encoding::kFixed32;
    case FieldProto::TYPE_FIXED64:
    case FieldProto::TYPE_SFIXED64:
      return Encoding::kFixed64;
    case FieldProto::TYPE_FLOAT:
      return Encoding::kFloat;
    case FieldProto::TYPE_DOUBLE:
      return Encoding::kDouble;
    case FieldProto::TYPE_STRING:
    case FieldProto::TYPE_BYTES:
      return Encoding::kBytes;
    default:
      return Encoding::kVarint;
  }
}

FieldType field_type(const FieldProto& field, const NamedType& holder, const Files& files) {
  if (!field.has_type_name()) {
    return {encoding_of(field.type()), std::string(pb::FieldDescriptor::TypeName(
                                           static_cast<pb::FieldDescriptor::Type>(field.type())))};
  }
  const NamedType* const named = files.find(field.type_name(), holder.name);
  if (named == nullptr) return {Encoding::kMessage, field.type_name()};
  if (named->is_map_entry()) return {Encoding::kMap, "a map", named};
  return {named->message == nullptr ? Encoding::kVarint : Encoding::kMessage, named->name, named};
}

// An imported message may move to another package.
std::string_view local_name(const FieldType& type) {
  const size_t package = type.named == nullptr ? 0 : type.named->file->package().size();
  return std::string_view(type.name).substr(package == 0 ? 0 : package + 1);
}

std::map<int32_t, const FieldProto*> fields_by_number(const MessageProto& message) {
  std::map<int32_t, const FieldProto*> fields;
  for (const FieldProto& field : message.field()) fields[field.number()] = &field;
  return fields;
}

// Empty if it is in none.
std::string oneof_of(const FieldProto& field, const MessageProto& message) {
  return is_in_oneof(field) ? message.oneof_decl(field.oneof_index()).name() : "";
}

class Rules {
 public:
  Rules(const Files& reader, const Files& writer) : reader_(reader), writer_(writer) {}

  std::vector<std::string> run() {
    const std::string& package = writer_.main().package();
    if (reader_.main().package() == package) {
      compare_nested(writer_.main().message_type(), package);
    } else {
      walk_.report(fmt::format(
          "the package is \"{}\" in the reader, and \"{}\" in the writer (PACKAGE_CHANGED)",
          reader_.main().package(), package));
    }
    return walk_.take_problems();
  }

 private:
  void compare_nested(const pb::RepeatedPtrField<MessageProto>& written, const std::string& scope) {
    for (const MessageProto& message : written) {
      if (message.options().map_entry()) continue;
      const std::string name = in_scope(scope, message.name());
      walk_.at(message.name(), [&] {
        const NamedType* const read = reader_.find(name, "");
        // A record names its message by the position in this file.
        if (read == nullptr || read->message == nullptr || read->file != &reader_.main())
          return walk_.report("only the writer has this message (MESSAGE_REMOVED)");
        compare_messages(*read, {name, &message, &writer_.main()});
        compare_nested(message.nested_type(), name);
      });
    }
  }

  void compare_messages(const NamedType& reader, const NamedType& writer) {
    walk_.once(reader.message, writer.message, [&] {
      const auto read = fields_by_number(*reader.message);
      const auto written = fields_by_number(*writer.message);
      for (const auto& [number, field] : read) {
        const auto old = written.find(number);
        walk_.at(field->name(), [&, field = field] {
          if (old != written.end()) return compare_fields(*field, reader, *old->second, writer);
          if (field->label() == FieldProto::LABEL_REQUIRED)
            walk_.report("only the reader has this required field (REQUIRED_FIELD_ADDED)");
        });
      }
      for (const auto& [number, field] : written) {
        if (read.contains(number) || field->label() != FieldProto::LABEL_REQUIRED) continue;
        walk_.at(field->name(), [&] {
          walk_.report("only the writer has this required field (REQUIRED_FIELD_REMOVED)");
        });
      }
      compare_oneofs(*reader.message, *writer.message);
    });
  }

  void compare_fields(const FieldProto& read, const NamedType& reader, const FieldProto& written,
                      const NamedType& writer) {
    const FieldType read_type = field_type(read, reader, reader_);
    const FieldType written_type = field_type(written, writer, writer_);
    if (read_type.encoding != written_type.encoding ||
        (read_type.encoding == Encoding::kMessage &&
         local_name(read_type) != local_name(written_type))) {
      return walk_.report(fmt::format("field {}: {} cannot be read as {} (FIELD_TYPE_CHANGED)",
                                      read.number(), written_type.name, read_type.name));
    }
    const std::string_view read_label = label_of(read, *reader.file);
    const std::string_view written_label = label_of(written, *writer.file);
    if (read_type.encoding < Encoding::kBytes && !read_label.empty() && !written_label.empty() &&
        read_label != written_label) {
      walk_.report(fmt::format("{} numbers cannot be read as {} (FIELD_NUMERIC_LABEL_CHANGED)",
                               written_label, read_label));
    }
    if (read_type.encoding < Encoding::kMessage || read_type.named == nullptr ||
        written_type.named == nullptr)
      return;
    // The others are compared where they are defined.
    if (read_type.encoding == Encoding::kMap || written_type.named->file != &writer_.main() ||
        read_type.name != written_type.name)
      compare_messages(*read_type.named, *written_type.named);
  }

  void compare_oneofs(const MessageProto& reader, const MessageProto& writer) {
    const auto written = fields_by_number(writer);
    // For each oneof of the reader: the oneofs and the single fields that its members come from.
    std::map<std::string, std::set<std::string>> origins;
    std::set<std::pair<std::string, int32_t>> members;
    for (const FieldProto& field : reader.field()) {
      if (!is_in_oneof(field)) continue;
      const std::string name = oneof_of(field, reader);
      members.emplace(name, field.number());
      std::set<std::string>& from = origins[name];
      const auto old = written.find(field.number());
      if (old == written.end()) continue;
      from.insert(is_in_oneof(*old->second) ? oneof_of(*old->second, writer) : old->second->name());
    }
    for (const auto& [name, from] : origins) {
      if (from.size() <= 1) continue;
      walk_.at(name, [&] {
        walk_.report(
            "this oneof joins fields that the writer may set together "
            "(MULTIPLE_FIELDS_MOVED_TO_ONEOF)");
      });
    }
    for (const FieldProto& field : writer.field()) {
      const std::string name = oneof_of(field, writer);
      if (!origins.contains(name) || members.contains({name, field.number()})) continue;
      walk_.at(name, [&] {
        walk_.report(fmt::format("only the writer has {} in this oneof (ONEOF_FIELD_REMOVED)",
                                 field.name()));
      });
    }
  }

  const Files& reader_;
  const Files& writer_;
  Comparison walk_;
};

}  // namespace

std::vector<std::string> compare(const Files& reader, const Files& writer) {
  return Rules(reader, writer).run();
}

}  // namespace schema::protobuf

#include "cmd/schema/protobuf/layout.h"

#include <algorithm>
#include <set>
#include <vector>

#include <fmt/core.h>

#include "cmd/schema/protobuf/wire_format.h"
#include "cmd/schema/schema.h"

namespace schema::protobuf {
namespace {

// The library recurses from each message to those of its fields.
constexpr size_t kTypesMax = 4'000;

// A type that only has the name of a well-known one may have any fields.
Shape shape_of_type(const NamedType& type) {
  if (!type.file->is_built_in || type.file->full_name != "google.protobuf") return Shape::kFields;
  if (type.name == "Any") return Shape::kAny;
  if (type.name == "Value") return Shape::kValue;
  if (type.name == "Timestamp") return Shape::kTimestamp;
  if (type.name == "Duration") return Shape::kDuration;
  if (type.name == "FieldMask") return Shape::kFieldMask;
  const bool is_wrapper = type.file->path == "google/protobuf/wrappers.proto";
  return is_wrapper || type.name == "Struct" || type.name == "ListValue" ? Shape::kFirstField
                                                                         : Shape::kFields;
}

size_t count_types(const Scope& scope) {
  size_t count = scope.types.size();
  for (const NamedType& type : scope.types) {
    count += count_types(type);
    for (const Field& field : type.fields) count += field.entry.empty() ? 0U : 1U;
  }
  return count;
}

void collect_messages(const Scope& scope, std::vector<const NamedType*>& to) {
  for (const NamedType& type : scope.types) {
    if (!type.is_enum) to.push_back(&type);
    collect_messages(type, to);
  }
}

}  // namespace

// Each file of the model becomes one with all its messages at the top.  Each enum gets a file of its own.
class Layout::Builder {
 public:
  explicit Builder(Layout& layout) : layout_(layout) {}

  const std::string& error() const { return error_.text(); }

  void add_file(const File& file) {
    if (names_.contains(&file)) return;
    FileProto proto;
    proto.set_name(name_for(file));
    if (file.is_proto3()) proto.set_syntax(file.syntax);
    // An Any may have a type that no field has.
    for (const ImportStatement& statement : file.imports) {
      if (statement.linked != nullptr) add_file(*statement.linked);
    }
    for (const File* const used : file.used_files) {
      add_file(*used);
      proto.add_dependency(name_for(*used));
    }
    std::vector<const NamedType*> messages;
    collect_messages(file, messages);
    used_enums_.clear();
    for (const NamedType* const message : messages)
      write_message(*message, *proto.add_message_type());
    for (const std::string& name : used_enums_) proto.add_dependency(name);
    const pb::FileDescriptor* const built = layout_.pool_.BuildFileCollectingErrors(proto, &error_);
    for (size_t at = 0; built != nullptr && at < messages.size(); ++at)
      remember(*messages[at], *built->message_type(static_cast<int>(at)));
  }

 private:
  std::string name_for(const Scope& part) {
    return fmt::format("T{}", names_.try_emplace(&part, names_.size()).first->second);
  }

  void remember(const NamedType& message, const pb::Descriptor& built) {
    layout_.descriptors_[&message] = &built;
    layout_.sources_[&built] = {&message, &message.fields, shape_of_type(message)};
    for (int at = 0; at < built.field_count(); ++at) {
      if (const Fields* const entry = layout_.field_of(*built.field(at)).map_entry()) {
        layout_.sources_[built.field(at)->message_type()] = {&message, entry};
        remember_names(*built.field(at)->message_type());
      }
    }
    remember_names(built);
  }

  void remember_names(const pb::Descriptor& built) {
    for (int at = 0; at < built.field_count(); ++at) {
      const Field& field = layout_.field_of(*built.field(at));
      // The schema's names come first, because decoded records have them.
      layout_.fields_by_name_[{&built, field.name}] = built.field(at);
      const std::string& json_name = layout_.json_names_.emplace_back(json_name_of(field));
      layout_.fields_by_name_.try_emplace({&built, json_name}, built.field(at));
    }
  }

  // The fields of proto3 need an open enum.  Such an enum begins with zero, and so does that of a map's value.
  std::string enum_for(const NamedType& type, bool is_open) {
    const std::string name = name_for(type) + (is_open ? "Open" : "Closed");
    used_enums_.insert(name);
    if (layout_.pool_.FindFileByName(name) != nullptr) return "." + name;
    const FieldIndex& index = layout_.constants_.try_emplace(&type, type.fields).first->second;
    FileProto file;
    file.set_name(name);
    if (is_open) file.set_syntax("proto3");
    EnumProto& proto = *file.add_enum_type();
    proto.set_name(name);
    const auto add = [&](int32_t number) {
      auto& value = *proto.add_value();
      value.set_name(fmt::format("{}V{}", name, proto.value_size()));
      value.set_number(number);
    };
    if (is_open) add(0);
    for (const Field& constant : type.fields) {
      if (index.find(constant.number) == &constant && !(is_open && constant.number == 0))
        add(constant.number);
    }
    // A failure is in error_.
    (void)layout_.pool_.BuildFileCollectingErrors(file, &error_);
    return "." + name;
  }

  void write_field(const Field& field, const File& file, bool is_in_map, FieldProto& proto) {
    proto.set_name(is_in_map ? field.name : fmt::format("f{}", field.number));
    proto.set_number(field.number);
    proto.set_label(is_in_map ? FieldProto::LABEL_OPTIONAL : descriptor_label(field, file));
    proto.set_type(static_cast<FieldProto::Type>(field.kind));
    if (const NamedType* const type = field.type.linked; field.kind == FieldKind::kEnum) {
      const bool is_open = file.is_proto3() || type->fields.empty() ||
                           (is_in_map && type->fields.front().number != 0);
      proto.set_type_name(enum_for(*type, is_open));
    } else if (type != nullptr) {
      proto.set_type_name("." + name_for(*type));
    }
    const Option* const packed = find_option(field.options, "packed");
    if (packed != nullptr && wire_type_of(field.kind) != WireType::kSized &&
        accepts(field, WireType::kSized))
      proto.mutable_options()->set_packed(packed->text == "true");
  }

  void write_message(const NamedType& message, MessageProto& proto) {
    const File& file = *message.file;
    proto.set_name(name_for(message));
    int32_t last_oneof = Field::kNoOneof;
    for (const Field& field : message.fields) {
      FieldProto& written = *proto.add_field();
      write_field(field, file, false, written);
      // An optional field of proto3 is a oneof with one member.
      if (field.is_in_oneof() || (file.is_proto3() && field.label == Label::kOptional)) {
        if (!field.is_in_oneof() || field.oneof != last_oneof)
          proto.add_oneof_decl()->set_name("o" + written.name());
        written.set_oneof_index(proto.oneof_decl_size() - 1);
      }
      last_oneof = field.oneof;
      const Fields* const parts = field.map_entry();
      if (parts == nullptr) continue;
      MessageProto& entry = *proto.add_nested_type();
      entry.set_name(map_entry_name(written.name()));
      entry.mutable_options()->set_map_entry(can_be_map_key(parts->front().kind));
      for (const Field& part : *parts) write_field(part, file, true, *entry.add_field());
      written.set_type_name("." + in_scope(proto.name(), entry.name()));
    }
  }

  Layout& layout_;
  FirstLinkError error_;
  wire::HashMap<const Scope*, size_t> names_;
  std::set<std::string> used_enums_;  // by the file that is being written
};

wire::Result<std::unique_ptr<const Layout>> Layout::build(const Model& model) {
  if (!model.record_problem().empty()) return invalid(model.record_problem());
  size_t types = 0;
  for (const File& file : model.files()) types += count_types(file);
  if (types > kTypesMax)
    return invalid(fmt::format("the schema has more than {} types", kTypesMax));
  std::unique_ptr<Layout> layout(new Layout(model));
  Builder builder(*layout);
  for (const File& file : model.files()) builder.add_file(file);
  if (!builder.error().empty())
    return invalid("libprotobuf refuses the schema: " + builder.error());
  layout->any_type_ = layout->descriptor_of(model.built_in().find_type("google.protobuf.Any"));
  return std::unique_ptr<const Layout>(std::move(layout));
}

const pb::Descriptor* Layout::descriptor_of(const NamedType* message) const {
  const auto found = descriptors_.find(message);
  return found == descriptors_.end() ? nullptr : found->second;
}

const pb::Descriptor* Layout::packed_type(std::string_view url) const {
  return descriptor_of(model_.find_type(url.substr(url.rfind('/') + 1)));
}

const pb::FieldDescriptor* Layout::find_field(const pb::Descriptor& message,
                                              std::string_view name) const {
  const auto found = fields_by_name_.find(std::pair(&message, name));
  return found == fields_by_name_.end() ? nullptr : found->second;
}

const Field& Layout::field_of(const pb::FieldDescriptor& field) const {
  return (*sources_.at(field.containing_type()).fields)[static_cast<size_t>(field.index())];
}

std::string Layout::full_name_of(const pb::FieldDescriptor& field) const {
  return in_scope(type_of(*field.containing_type()).full_name, field_of(field).name);
}

const FieldIndex& Layout::constants_of(const pb::FieldDescriptor& field) const {
  return constants_.at(field_of(field).type.linked);
}

bool Layout::is_null(const pb::FieldDescriptor& field) const {
  const NamedType* const type = field_of(field).type.linked;
  return type != nullptr && type->file->is_built_in && type->name == "NullValue";
}

}  // namespace schema::protobuf

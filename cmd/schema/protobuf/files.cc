#include "cmd/schema/protobuf/files.h"

#include <algorithm>
#include <set>

#include <fmt/core.h>
#include <google/protobuf/compiler/parser.h>
#include <google/protobuf/dynamic_message.h>
#include <google/protobuf/io/tokenizer.h>
#include <google/protobuf/io/zero_copy_stream_impl_lite.h>

#include "cmd/schema/protobuf/first_error.h"
#include "cmd/schema/protobuf/nesting.h"
#include "wire/base/base64.h"
#include "wire/base/text.h"

namespace schema::protobuf {
namespace {

// Nothing if the text is not a FileDescriptorProto in base64.  No .proto file is: it has a semicolon or a brace.
std::optional<FileProto> parse_serialized(std::string_view text) {
  const auto bytes = wire::decode_base64(wire::trim(text));
  FileProto file;
  if (!bytes || bytes->empty() || !file.ParseFromString(*bytes)) return std::nullopt;
  return file;
}

}  // namespace

wire::Result<FileProto> parse_text(std::string_view text) {
  silence_library();
  constexpr std::string_view kByteOrderMark = "\xEF\xBB\xBF";
  if (text.starts_with(kByteOrderMark)) text.remove_prefix(kByteOrderMark.size());
  const auto first = check_tokens(text);
  if (!first) return first.error();
  if (*first == "edition") return invalid("editions are not supported: use proto2 or proto3");
  // Without one the parser writes a warning to the standard error.
  const std::string whole = (*first == "syntax" ? "" : "syntax=\"proto2\";") + std::string(text);
  pb::io::ArrayInputStream input(whole.data(), static_cast<int>(whole.size()));
  FirstSyntaxError error;
  pb::io::Tokenizer tokens(&input, &error);
  pb::compiler::Parser parser;
  parser.RecordErrorsTo(&error);
  FileProto file;
  if (!parser.Parse(&tokens, &file) || !error.text().empty()) return invalid(error.text());
  if (*first != "syntax") file.clear_syntax();
  return file;
}

std::string_view label_of(const FieldProto& field, const FileProto& file) {
  if (field.label() == FieldProto::LABEL_REPEATED) return "repeated";
  if (field.label() == FieldProto::LABEL_REQUIRED) return "required";
  const bool is_written =
      field.proto3_optional() || (file.syntax() != "proto3" && !field.has_oneof_index());
  return is_written ? "optional" : "";
}

wire::Status Files::read(std::string_view text, const std::vector<Import>& imports, Origin origin) {
  for (const Import& import : imports) {
    // Old clients register these, too.  The library's own know more options.
    if (by_name_.contains(import.name) ||
        (import.name.starts_with("google/protobuf/") && built_in_file(import.name)))
      continue;
    if (auto added = add(import.name, import.text); !added)
      return invalid(fmt::format("the reference {}: {}", import.name, added.error().detail));
    // It is most of a file's memory, and only the main file is printed.
    delete files_.back().release_source_code_info();
  }
  if (auto added = add(kMainName, text); !added) return added;
  for (const FileProto& file : files_) index(file);
  has_imitation_ |= types_.contains("google.protobuf");
  if (!repeated_name_.empty()) return invalid(repeated_name_ + " is defined twice");
  for (const MessageProto& message : main().message_type()) {
    if (auto valid = check(message, main().package(), origin); !valid) return valid;
  }
  return {};
}

wire::Status Files::add(const std::string& name, std::string_view text) {
  silence_library();
  const auto serialized = parse_serialized(text);
  wire::Result<FileProto> file = serialized ? *serialized : parse_text(text);
  if (!file) return file.error();
  if (auto fits = check_names(*file); !fits) return fits;
  if (auto shallow = check_options(*file); !shallow) return shallow;
  has_imitation_ |= file->package() == "google.protobuf";
  add_dependencies(*file);
  file->set_name(name);
  by_name_[name] = &files_.emplace_back(*std::move(file));
  if (!serialized) return {};
  // Only a pool knows the names of its options.  From here on all is as if it had come as text.
  const auto linked = link();
  if (!linked) return linked.error();
  if (auto nested = check_groups(*linked->main); !nested) return nested;
  file = parse_text(linked->main->DebugString());
  if (!file) return file.error();
  file->set_name(name);
  files_.back() = *std::move(file);
  return {};
}

// An import without a reference is left out.  It counts only if one of its types is used.
void Files::add_dependencies(const FileProto& file) {
  for (const std::string& name : file.dependency()) {
    auto built_in = by_name_.contains(name) ? std::nullopt : built_in_file(name);
    if (!built_in) continue;
    add_dependencies(*built_in);
    by_name_[name] = &files_.emplace_back(*std::move(built_in));
  }
}

void Files::index(const FileProto& file) {
  for (const MessageProto& message : file.message_type()) index(file, message, file.package());
  for (const auto& each : file.enum_type()) {
    const std::string name = in_scope(file.package(), each.name());
    types_[name] = {name, nullptr, &file};
  }
}

void Files::index(const FileProto& file, const MessageProto& message, const std::string& scope) {
  const std::string name = in_scope(scope, message.name());
  NamedType& type = types_[name];
  if (type.file == &main()) repeated_name_ = name;
  type = {name, &message, &file};
  for (const FieldProto& field : message.field()) {
    for (const auto& option : field.options().uninterpreted_option()) {
      has_weak_field_ |= option.name_size() == 1 && option.name(0).name_part() == "weak" &&
                         option.identifier_value() == "true";
    }
  }
  for (const MessageProto& nested : message.nested_type()) index(file, nested, name);
  for (const auto& each : message.enum_type()) {
    const std::string inner = in_scope(name, each.name());
    types_[inner] = {inner, nullptr, &file};
  }
}

const NamedType* Files::find(std::string_view name, std::string_view scope) const {
  if (name.starts_with('.')) return find(name.substr(1), "");
  for (;;) {
    if (const auto found = types_.find(in_scope(scope, name)); found != types_.end())
      return &found->second;
    if (scope.empty()) return nullptr;
    const size_t dot = scope.rfind('.');
    scope = scope.substr(0, dot == std::string_view::npos ? 0 : dot);
  }
}

wire::Status Files::check(const MessageProto& message, const std::string& scope,
                          Origin origin) const {
  const std::string name = in_scope(scope, message.name());
  // The rules rely on it.  Anybody can write the option.
  if (message.options().map_entry() && message.field_size() != 2)
    return invalid(name + " is the entry of a map, but lacks its key or value");
  std::set<int32_t> numbers;
  std::set<std::string_view> names;
  for (const FieldProto& field : message.field()) {
    if (origin == Origin::kStored) break;
    if (field.has_type_name() && find(field.type_name(), name) == nullptr) {
      return invalid(fmt::format(
          "{}.{}: the type {} is not defined. A type of another file needs an import, and a "
          "reference with that name",
          name, field.name(), field.type_name()));
    }
    if (!numbers.insert(field.number()).second)
      return invalid(fmt::format("{} has the field number {} twice", name, field.number()));
    if (!names.insert(field.name()).second)
      return invalid(fmt::format("{} has the field {} twice", name, field.name()));
  }
  for (const MessageProto& nested : message.nested_type()) {
    if (auto valid = check(nested, name, origin); !valid) return valid;
  }
  return {};
}

wire::Result<Files::Linked> Files::link() const {
  Linked linked{std::make_unique<pb::DescriptorPool>()};
  for (const FileProto& file : files_) {
    FirstLinkError error;
    linked.main = linked.pool->BuildFileCollectingErrors(file, &error);
    if (linked.main == nullptr) return invalid(error.text());
  }
  linked.factory = std::make_unique<pb::DynamicMessageFactory>();
  return linked;
}

}  // namespace schema::protobuf

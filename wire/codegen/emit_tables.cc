#include <algorithm>

#include "absl/strings/str_join.h"
#include "wire/codegen/emit.h"
#include "wire/codegen/names.h"

namespace codegen {
namespace {

constexpr const char* kErrorNote =
    "// Generated from wire/schema/errors.json: change that, not this.\n";
constexpr const char* kApiNote = "// Generated from wire/schema: change that, not this.\n";

std::vector<const SchemaFile*> apis_by_key(const std::vector<SchemaFile>& files) {
  std::vector<const SchemaFile*> apis;
  for (const SchemaFile& file : files) {
    if (!file.api.empty()) apis.push_back(&file);
  }
  std::sort(apis.begin(), apis.end(),
            [](const SchemaFile* a, const SchemaFile* b) { return a->api_key < b->api_key; });
  return apis;
}

std::string quoted(const std::string& text) {
  return "\"" + text + "\"";
}

std::string flexible_since(const Message& message) {
  return message.flexible_since == kNeverFlexible ? "kNeverFlexible"
                                                  : std::to_string(message.flexible_since);
}

const char* field_kind(Kind kind) {
  constexpr const char* kNames[] = {"kBool",   "kInt8",   "kInt16",   "kUint16",  "kInt32",
                                    "kUint32", "kInt64",  "kFloat64", "kUuid",    "kError",
                                    "kString", "kString", "kBytes",   "kRecords", "kStruct"};
  return kNames[static_cast<size_t>(kind)];
}

// Fills rows[position] with a wire::FieldInfo, and appends the rows of its members.
void add_field_rows(const Message& message, const Field& field, const std::vector<Field>* members,
                    size_t position, std::vector<std::string>& rows) {
  const size_t first = members == nullptr ? 0 : rows.size();
  const size_t count = members == nullptr ? 0 : members->size();
  const Versions nullable = field.nullable.value_or(Versions{0, -1});
  const bool is_null = field.default_value == "null";
  const bool has_number = !is_null && !field.default_value.empty() && field.kind != Kind::kString;
  std::string row = "    {" + quoted(field.name) + ", " + field_kind(field.kind);
  for (const int number : {int{field.is_array}, int{is_null}, field.tag.value_or(-1),
                           field.versions.min, field.versions.max, nullable.min, nullable.max,
                           static_cast<int>(first), static_cast<int>(count)}) {
    row += ", " + std::to_string(number);
  }
  rows[position] = row + ", " + (has_number ? field.default_value : "0") + "},\n";
  rows.resize(rows.size() + count);
  for (size_t i = 0; i < count; ++i) {
    const Field& member = (*members)[i];
    const Struct* const inner = message.find_struct(member.struct_name);
    add_field_rows(message, member, inner == nullptr ? nullptr : &inner->fields, first + i, rows);
  }
}

std::string field_rows(const std::vector<const SchemaFile*>& apis) {
  std::vector<std::string> rows(2 * apis.size());
  size_t position = 0;
  for (const SchemaFile* api : apis) {
    for (const Message& message : api->messages) {
      Field whole;
      whole.name = message.name;
      whole.kind = Kind::kStruct;
      add_field_rows(message, whole, &message.fields, position++, rows);
    }
  }
  return absl::StrJoin(rows, "");
}

std::string include_lines(const std::vector<SchemaFile>& files) {
  std::string lines;
  for (const SchemaFile& file : files)
    lines += "#include \"wire/" + file.folder + "/" + file.stem + ".h\"\n";
  return lines;
}

}  // namespace

std::string emit_error_header(const std::vector<ErrorEntry>& errors) {
  std::string text = kErrorNote;
  text += "//\n// The error codes of Kafka's protocol.\n#pragma once\n\n";
  text +=
      "#include <cstdint>\n#include <string_view>\n\nnamespace wire {\n\nenum class ErrorCode : "
      "int16_t {\n";
  for (const ErrorEntry& error : errors) {
    text += "  k" + pascal_case(error.name) + " = " + std::to_string(error.code) + ",\n";
  }
  text += "};\n\n";
  text +=
      "// Kafka's name, \"OFFSET_OUT_OF_RANGE\"; \"UNKNOWN_ERROR_CODE\" for a number that has "
      "none.\n";
  text += "std::string_view error_name(ErrorCode code);\n";
  text += "// One sentence for the client.\nstd::string_view error_message(ErrorCode code);\n";
  text +=
      "// True if the same request may succeed later.\nbool is_retriable(ErrorCode code);\n\n}  // "
      "namespace wire\n";
  return text;
}

std::string emit_error_source(const std::vector<ErrorEntry>& errors) {
  std::string text = kErrorNote;
  text += "#include \"wire/error_code.h\"\n\nnamespace wire {\nnamespace {\n\n";
  text +=
      "struct ErrorInfo {\n  std::string_view name;\n  std::string_view message;\n  bool "
      "retriable;\n};\n\n";
  text +=
      "constexpr ErrorInfo kUnnamed = {\"UNKNOWN_ERROR_CODE\", \"An error code without a name.\", "
      "false};\n\n";
  text += "const ErrorInfo& error_info(ErrorCode code) {\n  switch (code) {\n";
  for (const ErrorEntry& error : errors) {
    text += "    case ErrorCode::k" + pascal_case(error.name) + ": {\n";
    text += "      static constexpr ErrorInfo kInfo = {" + quoted(error.name) + ", " +
            quoted(error.message) + ", " + (error.retriable ? "true" : "false") +
            "};\n      return kInfo;\n    }\n";
  }
  text += "  }\n  return kUnnamed;\n}\n\n}  // namespace\n\n";
  text += "std::string_view error_name(ErrorCode code) { return error_info(code).name; }\n\n";
  text += "std::string_view error_message(ErrorCode code) { return error_info(code).message; }\n\n";
  text +=
      "bool is_retriable(ErrorCode code) { return error_info(code).retriable; }\n\n}  // namespace "
      "wire\n";
  return text;
}

std::string emit_api_key_header(const std::vector<SchemaFile>& files) {
  std::string text = kApiNote;
  text +=
      "#pragma once\n\n#include <cstdint>\n\nnamespace wire {\n\nenum class ApiKey : int16_t {\n";
  for (const SchemaFile* api : apis_by_key(files)) {
    text += "  k" + api->api + " = " + std::to_string(api->api_key) + ",\n";
  }
  return text + "};\n\n}  // namespace wire\n";
}

std::string emit_api_table(const std::vector<SchemaFile>& files) {
  std::string text = kApiNote;
  text +=
      "#include \"wire/api_key.h\"\n#include \"wire/field_table.h\"\n"
      "#include \"wire/message.h\"\n\nnamespace wire {\nnamespace {\n\n";
  text += "constexpr ApiInfo kApis[] = {\n";
  for (const SchemaFile* api : apis_by_key(files)) {
    const Message& request = api->messages.front();
    std::vector<std::string> listeners;
    for (const std::string& listener : api->listeners) {
      listeners.emplace_back(listener == "broker" ? "kBrokerListener" : "kControllerListener");
    }
    text += "    {ApiKey::k" + api->api + ", " + quoted(api->api) + ", " +
            std::to_string(request.versions.min) + ", " + std::to_string(request.versions.max) +
            ", " + flexible_since(request) + ", " +
            (listeners.empty() ? "0" : absl::StrJoin(listeners, " | ")) + "},\n";
  }
  text += "};\n\n}  // namespace\n\nstd::span<const ApiInfo> all_apis() { return kApis; }\n\n";
  text += "std::span<const FieldInfo> all_fields() {\n  using enum FieldKind;\n";
  text += "  static constexpr FieldInfo kFields[] = {\n" + field_rows(apis_by_key(files));
  return text + "  };\n  return kFields;\n}\n\n}  // namespace wire\n";
}

std::string emit_declarations(const std::vector<SchemaFile>& files) {
  std::string text = std::string(kApiNote) + "#pragma once\n\nnamespace wire {\n";
  for (const SchemaFile& file : files) {
    for (const Message& message : file.messages) text += "struct " + message.name + ";\n";
  }
  return text + "}  // namespace wire\n";
}

std::string emit_includes(const std::vector<SchemaFile>& files) {
  return std::string(kApiNote) + "#pragma once\n\n" + include_lines(files);
}

std::string emit_registry(const std::string& function, const std::vector<SchemaFile>& files) {
  std::string rows;
  for (const SchemaFile& file : files) {
    for (const Message& message : file.messages) {
      rows += "    message_info<" + message.name + ">(MessageKind::" + message.kind + "),\n";
    }
  }
  return std::string(kApiNote) + "#include \"wire/message_registry.h\"\n\n" + include_lines(files) +
         "#include \"wire/message_registry_entry.h\"\n\nnamespace wire {\n"
         "namespace {\n\nconstexpr MessageInfo kMessages[] = {\n" +
         rows + "};\n\n}  // namespace\n\nstd::span<const MessageInfo> " + function +
         "() { return kMessages; }\n\n}  // namespace wire\n";
}

}  // namespace codegen

#include "cmd/schema/protobuf/nesting.h"

#include <algorithm>
#include <optional>
#include <set>
#include <vector>

#include <fmt/core.h>
#include <google/protobuf/io/tokenizer.h>
#include <google/protobuf/io/zero_copy_stream_impl_lite.h>

#include "cmd/schema/protobuf/files.h"
#include "cmd/schema/protobuf/first_error.h"

namespace schema::protobuf {
namespace {

// Newer pools refuse 32 levels of messages.
constexpr int kLevelsMax = 30;
constexpr size_t kIdentifierBytesMax = 500;  // with its dots

wire::Error too_deep() {
  return invalid(fmt::format("it is nested deeper than {} levels", kLevelsMax));
}

// Each type, field and constant gets a copy of the names around it.
wire::Status check_scope(const pb::RepeatedPtrField<MessageProto>& messages, size_t scope_bytes) {
  if (scope_bytes > kIdentifierBytesMax)
    return invalid(
        fmt::format("a name has more than {} bytes with those around it", kIdentifierBytesMax));
  for (const MessageProto& message : messages) {
    if (auto fits = check_scope(message.nested_type(), scope_bytes + 1 + message.name().size());
        !fits)
      return fits;
  }
  return {};
}

// `scope` is null for the file itself.
wire::Status check_groups_among(const std::vector<const pb::FieldDescriptor*>& fields,
                                const pb::Descriptor* scope) {
  std::set<const pb::Descriptor*> taken;
  for (const pb::FieldDescriptor* field : fields) {
    if (field->type() != pb::FieldDescriptor::TYPE_GROUP) continue;
    const pb::Descriptor* const type = field->message_type();
    if (type->file() != field->file() || type->containing_type() != scope ||
        !taken.insert(type).second)
      return invalid(
          fmt::format("the group {} needs a message of its own", std::string(field->full_name())));
  }
  return {};
}

wire::Status check_groups_in(const pb::Descriptor& message) {
  std::vector<const pb::FieldDescriptor*> fields;
  fields.reserve(static_cast<size_t>(message.field_count()));
  for (int at = 0; at < message.field_count(); ++at) fields.push_back(message.field(at));
  for (int at = 0; at < message.extension_count(); ++at) fields.push_back(message.extension(at));
  wire::Status status = check_groups_among(fields, &message);
  for (int at = 0; status && at < message.nested_type_count(); ++at)
    status = check_groups_in(*message.nested_type(at));
  return status;
}

}  // namespace

wire::Result<std::string> check_tokens(std::string_view text) {
  pb::io::ArrayInputStream input(text.data(), static_cast<int>(text.size()));
  FirstSyntaxError ignored;  // the parser finds it again
  pb::io::Tokenizer tokens(&input, &ignored);
  std::optional<std::string> first;
  int braces = 0;
  int angles = 0;
  size_t name_bytes = 0;
  for (bool follows_dot = false; tokens.Next();) {
    const auto& token = tokens.current();
    if (!first) first = token.text;
    braces = std::max(braces + int{token.text == "{"} - int{token.text == "}"}, 0);
    angles = std::max(angles + int{token.text == "<"} - int{token.text == ">"}, 0);
    if (braces + angles > kLevelsMax) return too_deep();
    if (token.type == pb::io::Tokenizer::TYPE_IDENTIFIER)
      name_bytes = (follows_dot ? name_bytes + 1 : 0) + token.text.size();
    if (name_bytes > kIdentifierBytesMax)
      return invalid(fmt::format("a name has more than {} bytes", kIdentifierBytesMax));
    follows_dot = token.text == ".";
  }
  return first.value_or("");
}

wire::Status check_names(const FileProto& file) {
  return check_scope(file.message_type(), file.package().size());
}

wire::Status check_options(const pb::Message& part) {
  if (part.GetDescriptor() == pb::SourceCodeInfo::descriptor()) return {};
  if (part.GetDescriptor() == pb::UninterpretedOption::descriptor()) {
    const auto& option = static_cast<const pb::UninterpretedOption&>(part);
    if (option.name_size() > kLevelsMax) return too_deep();
    // Its parser has comments that begin with #, and ours would count the braces in them.
    const std::string& value = option.aggregate_value();
    const auto opens = [](char c) { return c == '{' || c == '<'; };
    if (value.find('\n') != std::string::npos && std::ranges::count_if(value, opens) > kLevelsMax)
      return too_deep();
    const auto first = check_tokens(value);
    return first ? wire::Status() : first.error();
  }
  const pb::Reflection& reflection = *part.GetReflection();
  std::vector<const pb::FieldDescriptor*> fields;
  reflection.ListFields(part, &fields);
  wire::Status status;
  for (const pb::FieldDescriptor* field : fields) {
    if (field->message_type() == nullptr) continue;
    if (status && !field->is_repeated()) status = check_options(reflection.GetMessage(part, field));
    for (int at = 0; status && field->is_repeated() && at < reflection.FieldSize(part, field); ++at)
      status = check_options(reflection.GetRepeatedMessage(part, field, at));
  }
  return status;
}

wire::Status check_groups(const pb::FileDescriptor& file) {
  std::vector<const pb::FieldDescriptor*> fields;
  fields.reserve(static_cast<size_t>(file.extension_count()));
  for (int at = 0; at < file.extension_count(); ++at) fields.push_back(file.extension(at));
  wire::Status status = check_groups_among(fields, nullptr);
  for (int at = 0; status && at < file.message_type_count(); ++at)
    status = check_groups_in(*file.message_type(at));
  return status;
}

}  // namespace schema::protobuf

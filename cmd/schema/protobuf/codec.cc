// Protobuf's binary data as JSON, and back.
//
//   varint   number of indexes; 0 stands for the one index 0
//   varint   index of the message in the file, and of each nested one in it; map entries do not count
//   bytes    the message
#include <algorithm>

#include <fmt/core.h>

#include "cmd/schema/json.h"
#include "cmd/schema/protobuf/cost.h"
#include "cmd/schema/protobuf/files.h"
#include "cmd/schema/protobuf/json_printer.h"
#include "cmd/schema/protobuf/json_reader.h"
#include "cmd/schema/varint.h"

namespace schema::protobuf {
namespace {

// Of the file if `parent` is null.
std::vector<const pb::Descriptor*> messages_in(const pb::FileDescriptor& file,
                                               const pb::Descriptor* parent) {
  std::vector<const pb::Descriptor*> messages;
  const int count = parent == nullptr ? file.message_type_count() : parent->nested_type_count();
  for (int at = 0; at < count; ++at) {
    const pb::Descriptor* const message =
        parent == nullptr ? file.message_type(at) : parent->nested_type(at);
    if (!message->options().map_entry()) messages.push_back(message);
  }
  return messages;
}

wire::Result<const pb::Descriptor*> take_message(const pb::FileDescriptor& file,
                                                 std::string_view& data) {
  const int64_t count = take_varint(data).value_or(-1);
  if (count < 0) return invalid("the data does not begin with the indexes of a message");
  const pb::Descriptor* message = nullptr;
  for (int64_t level = 0; level < std::max<int64_t>(count, 1); ++level) {
    const int64_t index = count == 0 ? 0 : take_varint(data).value_or(-1);
    const auto messages = messages_in(file, message);
    if (index < 0 || index >= std::ssize(messages))
      return invalid(fmt::format("the schema has no message with the index {}", index));
    message = messages[static_cast<size_t>(index)];
  }
  return message;
}

std::string indexes_of(const pb::Descriptor& message) {
  std::vector<int64_t> indexes;
  for (const pb::Descriptor* at = &message; at != nullptr; at = at->containing_type()) {
    const auto siblings = messages_in(*at->file(), at->containing_type());
    indexes.insert(indexes.begin(), std::ranges::find(siblings, at) - siblings.begin());
  }
  if (indexes == std::vector<int64_t>{0}) indexes.clear();
  std::string data;
  append_varint(std::ssize(indexes), data);
  for (const int64_t index : indexes) append_varint(index, data);
  return data;
}

wire::Result<std::string> decode_message(const pb::Descriptor& type, std::string_view data,
                                         pb::MessageFactory& factory) {
  if (data.size() > kDecodedBytesMax)
    return invalid(fmt::format("it has more than {} bytes", kDecodedBytesMax));
  if (auto fits = check_cost(type, data); !fits) return fits.error();
  return print_json(type, data, factory);
}

}  // namespace

wire::Result<std::string> decode(const Files::Linked& schema, std::string_view data) {
  const pb::FileDescriptor& file = *schema.main;
  std::string_view rest = data;
  const auto type = take_message(file, rest);
  if (type) return decode_message(**type, rest, *schema.factory);
  // @kafkajs/confluent-schema-registry writes no indexes.
  if (file.message_type_count() > 0) {
    if (auto json = decode_message(*file.message_type(0), data, *schema.factory)) return json;
  }
  return type.error();
}

wire::Result<std::string> encode(const Files::Linked& schema, std::string_view json,
                                 std::string_view message) {
  const pb::FileDescriptor& file = *schema.main;
  const pb::Descriptor* type = file.message_type_count() > 0 ? file.message_type(0) : nullptr;
  if (!message.empty()) {
    type = file.pool()->FindMessageTypeByName(in_scope(file.package(), message));
    if (type == nullptr) type = file.pool()->FindMessageTypeByName(std::string(message));
  }
  if (type == nullptr || type->file() != &file || type->options().map_entry())
    return invalid(fmt::format("the schema has no message {}", message));
  const auto tree = Json::parse(json);
  if (!tree) return tree.error();
  const auto data = serialize_json(*type, *tree, *schema.factory);
  if (!data) return data.error();
  // What is written must be readable.
  if (auto read = decode_message(*type, *data, *schema.factory); !read) return read.error();
  return indexes_of(*type) + *data;
}

}  // namespace schema::protobuf

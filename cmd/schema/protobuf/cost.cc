#include "cmd/schema/protobuf/cost.h"

#include <set>

#include <fmt/core.h>

#include "cmd/schema/protobuf/files.h"
#include "cmd/schema/protobuf/json_shape.h"
#include "cmd/schema/varint.h"

namespace schema::protobuf {
namespace {

enum class WireType : uint8_t { kVarint, kFixed64, kSized, kGroup, kGroupEnd, kFixed32 };

class CostWalk {
 public:
  explicit CostWalk(const pb::DescriptorPool& pool)
      : pool_(pool), any_(pool.FindMessageTypeByName(kAnyName)) {}

  wire::Status visit(const pb::Descriptor& type, std::string_view data, size_t depth) {
    const auto refuse = [&type](std::string_view why) {
      return invalid(fmt::format("the data is no {}{}", std::string(type.full_name()), why));
    };
    if (depth > kMessageDepthMax)
      return invalid(fmt::format("it has more than {} levels", kMessageDepthMax));
    if (auto fits = spend(size_of(type)); !fits) return fits;
    std::string_view any_parts[2];
    std::set<int> seen;
    while (!data.empty()) {
      const uint64_t tag = take_unsigned_varint(data).value_or(7);
      const auto number = static_cast<int>(static_cast<uint32_t>(tag) >> 3);
      const auto wire_type = static_cast<WireType>(tag & 7);
      // Protobuf's JSON has no form for them that all libraries read.
      const pb::FieldDescriptor* const field = type.FindFieldByNumber(number);
      if (wire_type == WireType::kGroup ||
          (field == nullptr && pool_.FindExtensionByNumber(&type, number) != nullptr))
        return refuse(" that JSON can show: it has a group or an extension");
      const auto value = take_value(wire_type, data);
      if (!value) return refuse("");
      if (auto fits = spend(bytes_of(field, wire_type, value->size())); !fits) return fits;
      if (field == nullptr) continue;
      // The parser would merge two messages, and join the type of one Any to the value of another.
      const bool is_message = field->message_type() != nullptr;
      if (any_ != nullptr && is_message && !field->is_repeated() && !seen.insert(number).second)
        return refuse(fmt::format(" that JSON can show: it has the field {} twice", number));
      if (wire_type != WireType::kSized) continue;
      if (&type == any_ && (number == 1 || number == 2)) any_parts[number - 1] = *value;
      if (!is_message) continue;
      if (auto fits = visit(*field->message_type(), *value, depth + 1); !fits) return fits;
    }
    return &type == any_ ? visit_packed(any_parts[0], any_parts[1], depth + 1) : wire::Status();
  }

 private:
  wire::Status spend(size_t bytes) {
    bytes_ += bytes;
    if (bytes_ <= kMessageMemoryMax) return {};
    return invalid(fmt::format("its messages need more than {} MiB", kMessageMemoryMax >> 20));
  }

  wire::Status visit_packed(std::string_view url, std::string_view data, size_t depth) {
    const pb::Descriptor* const type = packed_type(*any_, url);
    wire::Status fits = spend(2 * data.size());  // the message and the printer have copies
    if (fits && type != nullptr) fits = visit(*type, data, depth);
    return fits;
  }

  // The parser keeps unknown fields, and as such the numbers that an enum of proto2 lacks.
  static size_t bytes_of(const pb::FieldDescriptor* field, WireType type, size_t size) {
    constexpr size_t kBytesPerValue = 64;
    if (field == nullptr || !field->is_packable() || type != WireType::kSized)
      return kBytesPerValue;
    return size * (field->enum_type() != nullptr ? kBytesPerValue / 2 : sizeof(uint64_t));
  }

  size_t size_of(const pb::Descriptor& type) {
    const auto [known, is_new] = sizes_.try_emplace(&type);
    if (is_new) known->second = object_bytes(type);
    return known->second;
  }

  static std::optional<std::string_view> take_value(WireType type, std::string_view& data) {
    const std::string_view before = data;
    std::optional<uint64_t> size;
    if (type == WireType::kVarint || type == WireType::kSized) size = take_unsigned_varint(data);
    if (type == WireType::kVarint && size) return before.substr(0, 1);
    if (type == WireType::kFixed32) size = 4;
    if (type == WireType::kFixed64) size = 8;
    if (!size || *size > data.size()) return std::nullopt;
    const std::string_view value = data.substr(0, *size);
    data.remove_prefix(value.size());
    return value;
  }

  const pb::DescriptorPool& pool_;
  const pb::Descriptor* const any_;  // null if the schema has none
  size_t bytes_ = 0;
  absl::flat_hash_map<const pb::Descriptor*, size_t> sizes_;
};

}  // namespace

size_t object_bytes(const pb::Descriptor& type) {
  constexpr size_t kBytesPerField = 32;
  constexpr size_t kBytesPerMap = 160;
  size_t bytes = kBytesPerField;
  for (int at = 0; at < type.field_count(); ++at)
    bytes += type.field(at)->is_map() ? kBytesPerMap : kBytesPerField;
  return bytes;
}

wire::Status check_cost(const pb::Descriptor& type, std::string_view data) {
  return CostWalk(*type.file()->pool()).visit(type, data, 0);
}

}  // namespace schema::protobuf

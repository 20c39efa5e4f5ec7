#include "cmd/schema/protobuf/cost.h"

#include <algorithm>

#include <fmt/core.h>

#include "cmd/schema/protobuf/files.h"
#include "cmd/schema/varint.h"

namespace schema::protobuf {
namespace {

constexpr size_t kMessageMemoryMax = size_t{128} << 20;
constexpr size_t kBytesPerField = 32;
constexpr size_t kMessageDepthMax =
    100;  // as the library's parser, which does not look into an Any

enum class WireType : uint8_t { kVarint, kFixed64, kSized, kGroup, kGroupEnd, kFixed32 };

class CostWalk {
 public:
  // Takes the message from the front of `data`.  `type` is null for a group that the schema lacks.
  bool take(const pb::Descriptor* type, std::string_view& data, size_t depth) {
    if (type != nullptr) bytes_ += kBytesPerField * (1 + static_cast<size_t>(type->field_count()));
    const bool is_any = type != nullptr && type->full_name() == "google.protobuf.Any";
    std::string_view any_parts[2];
    while (!data.empty()) {
      const auto tag = take_unsigned_varint(data);
      if (!tag || is_too_large() || depth > kMessageDepthMax) return false;
      const auto number = static_cast<int>(static_cast<uint32_t>(*tag) >> 3);
      const auto wire_type = static_cast<WireType>(*tag & 7);
      if (wire_type == WireType::kGroupEnd) break;  // the library checks that it fits
      const pb::FieldDescriptor* const field = find_field(type, number);
      const pb::Descriptor* const inner = field == nullptr ? nullptr : field->message_type();
      if (wire_type == WireType::kGroup) {
        bytes_ += kBytesPerField;
        if (!take(inner, data, depth + 1)) return false;
        continue;
      }
      auto value = take_value(wire_type, data);
      if (!value) return false;
      if (field != nullptr)
        bytes_ += field->full_name().size() + name_bytes(*field) * value->size();
      if (wire_type != WireType::kSized) continue;
      if (is_any && (number == 1 || number == 2)) any_parts[number - 1] = *value;
      if (inner != nullptr && !take(inner, *value, depth + 1)) return false;
    }
    if (!is_any) return !is_too_large();
    bytes_ += any_parts[1].size();  // each level has a copy
    const std::string name(any_parts[0].substr(any_parts[0].rfind('/') + 1));
    const pb::Descriptor* const packed = type->file()->pool()->FindMessageTypeByName(name);
    return packed == nullptr || take(packed, any_parts[1], depth + 1);
  }

  bool is_too_large() const { return bytes_ > kMessageMemoryMax; }

 private:
  static const pb::FieldDescriptor* find_field(const pb::Descriptor* type, int number) {
    if (type == nullptr) return nullptr;
    const pb::FieldDescriptor* const field = type->FindFieldByNumber(number);
    return field != nullptr ? field : type->file()->pool()->FindExtensionByNumber(type, number);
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

  // Of the longest constant; 0 if it is no enum.
  size_t name_bytes(const pb::FieldDescriptor& field) {
    const pb::EnumDescriptor* const type = field.enum_type();
    if (type == nullptr) return 0;
    const auto [longest, is_new] = longest_.try_emplace(type);
    for (int at = 0; is_new && at < type->value_count(); ++at)
      longest->second = std::max(longest->second, type->value(at)->name().size());
    return longest->second;
  }

  size_t bytes_ = 0;
  absl::flat_hash_map<const pb::EnumDescriptor*, size_t> longest_;
};

}  // namespace

wire::Status check_cost(const pb::Descriptor& type, std::string_view data) {
  CostWalk walk;
  if (walk.take(&type, data, 0)) return {};
  if (walk.is_too_large())
    return invalid(fmt::format("its messages need more than {} MiB", kMessageMemoryMax >> 20));
  return invalid(fmt::format("the data is no {}, or has more than {} levels",
                             std::string(type.full_name()), kMessageDepthMax));
}

}  // namespace schema::protobuf

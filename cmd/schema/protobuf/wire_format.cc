#include "cmd/schema/protobuf/wire_format.h"

#include "cmd/schema/varint.h"

namespace schema::protobuf {
namespace {

size_t fixed_bytes(WireType type) {
  return type == WireType::kFixed64 ? 8 : type == WireType::kFixed32 ? 4 : 0;
}

}  // namespace

WireType wire_type_of(FieldKind kind) {
  switch (kind) {
    case FieldKind::kDouble:
    case FieldKind::kFixed64:
    case FieldKind::kSfixed64:
      return WireType::kFixed64;
    case FieldKind::kFloat:
    case FieldKind::kFixed32:
    case FieldKind::kSfixed32:
      return WireType::kFixed32;
    case FieldKind::kString:
    case FieldKind::kBytes:
    case FieldKind::kMessage:
      return WireType::kSized;
    case FieldKind::kGroup:
      return WireType::kGroup;
    default:
      return WireType::kVarint;
  }
}

bool accepts(const Field& field, WireType type) {
  return type == wire_type_of(field.kind) ||
         (type == WireType::kSized && field.is_repeated() && field.kind != FieldKind::kGroup);
}

std::optional<WireField> take_field(std::string_view& data) {
  const auto tag = take_unsigned_varint(data);
  if (!tag || (*tag & 7) > static_cast<uint8_t>(WireType::kFixed32)) return std::nullopt;
  auto field = take_untagged(static_cast<WireType>(*tag & 7), data);
  // libprotobuf, too, ignores the bits beyond 32.
  if (field) field->number = static_cast<int32_t>(static_cast<uint32_t>(*tag) >> 3);
  return field;
}

std::optional<WireField> take_untagged(WireType type, std::string_view& data) {
  WireField field{.type = type};
  uint64_t size = fixed_bytes(type);
  if (type == WireType::kVarint || type == WireType::kSized) {
    const auto number = take_unsigned_varint(data);
    if (!number) return std::nullopt;
    (type == WireType::kSized ? size : field.bits) = *number;
  }
  if (size > data.size()) return std::nullopt;
  if (type == WireType::kSized) field.bytes = data.substr(0, size);
  for (size_t at = 0; at < fixed_bytes(type); ++at)
    field.bits |= uint64_t{static_cast<uint8_t>(data[at])} << 8 * at;
  data.remove_prefix(size);
  return field;
}

void append_field(const WireField& field, std::string& to) {
  append_unsigned_varint(
      static_cast<uint64_t>(field.number) << 3 | static_cast<uint8_t>(field.type), to);
  append_untagged(field, to);
}

void append_untagged(const WireField& field, std::string& to) {
  if (field.type == WireType::kVarint) append_unsigned_varint(field.bits, to);
  if (field.type == WireType::kSized) append_unsigned_varint(field.bytes.size(), to);
  for (size_t at = 0; at < fixed_bytes(field.type); ++at)
    to += static_cast<char>(field.bits >> 8 * at);
  if (!field.bytes.empty()) to += field.bytes;
}

}  // namespace schema::protobuf

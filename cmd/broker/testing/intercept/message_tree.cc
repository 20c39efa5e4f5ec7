#include "cmd/broker/testing/intercept/message_tree.h"

#include <algorithm>
#include <string>
#include <utility>

#include "wire/api_key.h"

namespace api::tree {
namespace {

using wire::FieldInfo;
using wire::FieldKind;

constexpr size_t kUuidBytes = 16;

bool is_in_version(const FieldInfo& field, int16_t version) {
  return version >= field.min_version && version <= field.max_version;
}

bool may_be_null(const FieldInfo& field, int16_t version) {
  return version >= field.min_nullable_version && version <= field.max_nullable_version;
}

// 0: it is no number.
size_t number_bytes(FieldKind kind) {
  constexpr uint8_t kBytes[] = {1, 1, 2, 2, 4, 4, 8, 8, 0, 2, 0, 0, 0, 0};
  return kBytes[static_cast<size_t>(kind)];
}

// wire::Reader needs a message in one piece, but a response has its records in chunks of their own.
class TreeDecoder {
 public:
  TreeDecoder(std::span<const wire::Bytes> chunks, wire::ApiKey key, int16_t version)
      : chunks_(chunks),
        version_(version),
        is_flexible_(version >= wire::api_info(key)->flexible_since) {
    for (const wire::Bytes& chunk : chunks) remaining_ += chunk.size();
  }

  bool ok() const { return ok_; }

  // Fewer bytes only if it has failed.
  wire::Bytes take(size_t size) {
    ok_ = ok_ && size <= remaining_;
    if (!ok_ || size == 0) return {};
    remaining_ -= size;
    std::string joined;
    while (joined.size() < size) {
      while (position_ == chunks_.front().size()) {
        chunks_ = chunks_.subspan(1);
        position_ = 0;
      }
      const wire::Bytes& chunk = chunks_.front();
      const size_t part = std::min(size - joined.size(), chunk.size() - position_);
      const size_t begin = std::exchange(position_, position_ + part);
      if (part == size && part == chunk.size()) return chunk;
      ok_ = chunk.file_place() == nullptr;
      if (!ok_) return {};
      if (part == size) return chunk.slice(begin, size);
      joined += chunk.view().substr(begin, part);
    }
    return wire::Bytes::adopt(std::move(joined));
  }

  void read(const FieldInfo& field, bool is_element, Value& value) {
    ok_ = ok_ && ++values_ <= kValuesMax;
    value.field = &field;
    value.is_array = field.is_array && !is_element;
    const bool is_nullable = !is_element && may_be_null(field, version_);
    if (value.is_array) {
      const size_t count = length(4, is_nullable, value);
      for (size_t i = 0; i < count && ok_; ++i) read(field, true, value.items.emplace_back());
    } else if (field.kind == FieldKind::kStruct) {
      value.is_null = is_nullable && number(1) <= 0;
      if (!value.is_null) read_members(value);
    } else if (const size_t size = number_bytes(field.kind); size > 0) {
      value.number = number(size);
      if (field.kind == FieldKind::kUint16) value.number &= 0xFFFF;
      if (field.kind == FieldKind::kUint32) value.number &= 0xFFFFFFFF;
    } else {
      value.bytes =
          take(field.kind == FieldKind::kUuid
                   ? kUuidBytes
                   : length(field.kind == FieldKind::kString ? 2 : 4, is_nullable, value));
    }
  }

 private:
  int64_t number(size_t size) {
    const wire::Bytes bytes = take(size);
    ok_ = ok_ && bytes.file_place() == nullptr;
    if (!ok_) return 0;
    uint64_t bits = bytes[0] >= 0x80 ? ~uint64_t{0} : 0;
    for (const uint8_t byte : bytes) bits = bits << 8 | byte;
    return static_cast<int64_t>(bits);
  }

  int64_t varint() {
    int64_t value = 0;
    for (int shift = 0; shift < 35; shift += 7) {
      const int64_t byte = number(1);
      value |= (byte & 0x7F) << shift;
      if (byte >= 0) return value;
    }
    ok_ = false;
    return 0;
  }

  size_t length(size_t fixed_bytes, bool is_nullable, Value& value) {
    const int64_t found = is_flexible_ ? varint() - 1 : number(fixed_bytes);
    value.is_null = found < 0;
    ok_ = ok_ && found >= (is_nullable ? -1 : 0) && found <= static_cast<int64_t>(remaining_);
    return ok_ && found > 0 ? static_cast<size_t>(found) : 0;
  }

  void read_members(Value& value) {
    const auto members = members_of(*value.field);
    for (const FieldInfo& member : members) {
      if (member.tag < 0 && is_in_version(member, version_))
        read(member, false, value.items.emplace_back());
    }
    int64_t last_tag = -1;
    for (int64_t left = is_flexible_ ? varint() : 0; left > 0 && ok_; --left) {
      const int64_t tag = varint();
      const auto size = static_cast<size_t>(varint());
      const size_t before = remaining_;
      ok_ = ok_ && tag > std::exchange(last_tag, tag) && ++values_ <= kValuesMax;
      for (const FieldInfo& member : members) {
        if (member.tag == tag && is_in_version(member, version_))
          read(member, false, value.items.emplace_back());
      }
      if (remaining_ == before) take(size);
      ok_ = ok_ && before - remaining_ == size;
    }
  }

  std::span<const wire::Bytes> chunks_;
  size_t position_ = 0;  // in the first chunk
  size_t remaining_ = 0;
  size_t values_ = 0;
  const int16_t version_;
  const bool is_flexible_;
  bool ok_ = true;
};

void write_number(int64_t number, size_t size, wire::Writer& out) {
  while (size-- > 0) out.write(static_cast<int8_t>(number >> (8 * size)));
}

void write_value(const Value& value, bool is_element, int16_t version, bool is_flexible,
                 wire::Writer& out) {
  const FieldInfo& field = *value.field;
  const auto write_length = [&](size_t length, size_t fixed_bytes) {
    const int64_t number = value.is_null ? -1 : static_cast<int64_t>(length);
    if (!is_flexible) return write_number(number, fixed_bytes, out);
    out.write_unsigned_varint(static_cast<uint32_t>(number + 1));
  };
  if (value.is_array) {
    write_length(value.items.size(), 4);
    for (const Value& item : value.items) write_value(item, true, version, is_flexible, out);
  } else if (field.kind == FieldKind::kStruct) {
    if (value.is_null) return write_number(field.tag < 0 ? -1 : 0, 1, out);
    if (!is_element && may_be_null(field, version)) write_number(1, 1, out);
    wire::TaggedFields tags;
    for (const Value& item : value.items) {
      const int8_t tag = item.field->tag;
      write_value(item, false, version, is_flexible,
                  tag < 0 ? out : tags.add(static_cast<uint32_t>(tag)));
    }
    out.set_flexible(is_flexible);
    out.write_tags(tags);
  } else if (const size_t size = number_bytes(field.kind); size > 0) {
    write_number(value.number, size, out);
  } else {
    if (field.kind != FieldKind::kUuid)
      write_length(value.bytes.size(), field.kind == FieldKind::kString ? 2 : 4);
    out.write_raw(value.bytes);
  }
}

}  // namespace

const Value* Value::find(std::string_view field_name) const {
  for (const Value& item : items) {
    if (item.name() == field_name) return &item;
  }
  return nullptr;
}

Value* Value::find(std::string_view field_name) {
  return const_cast<Value*>(std::as_const(*this).find(field_name));
}

wire::Uuid Value::uuid() const {
  return {wire::load_big_endian<uint64_t>(bytes.data()),
          wire::load_big_endian<uint64_t>(bytes.data() + sizeof(uint64_t))};
}

const FieldInfo& schema_of(wire::ApiKey key, Side side) {
  const auto position = static_cast<size_t>(wire::api_info(key) - wire::all_apis().data());
  return wire::all_fields()[2 * position + static_cast<size_t>(side)];
}

std::span<const FieldInfo> members_of(const FieldInfo& field) {
  return wire::all_fields().subspan(field.first_member, field.member_count);
}

Value make_struct(const FieldInfo& field, int16_t version) {
  static constexpr uint8_t kZeros[kUuidBytes] = {};
  Value made{.field = &field};
  for (const FieldInfo& member : members_of(field)) {
    if (member.tag >= 0 || !is_in_version(member, version)) continue;
    Value value{.field = &member,
                .is_array = member.is_array,
                .is_null = member.is_null_by_default && may_be_null(member, version),
                .number = member.default_number};
    if (value.is_struct() && !value.is_null) value = make_struct(member, version);
    if (member.kind == FieldKind::kUuid) value.bytes = wire::Bytes::unowned(kZeros);
    made.items.push_back(std::move(value));
  }
  return made;
}

bool decode_request(wire::ApiKey key, int16_t version, const wire::Bytes& body, Value& into) {
  TreeDecoder decoder({&body, 1}, key, version);
  into = {};
  decoder.read(schema_of(key, Side::kRequest), false, into);
  return decoder.ok();
}

bool decode_response(wire::ApiKey key, int16_t version, std::span<const wire::Bytes> chunks,
                     Value& into) {
  TreeDecoder decoder(chunks, key, version);
  // The correlation id, and the count of tagged fields: this broker sends none in a header.
  decoder.take(wire::response_header_version(key, version) == 0 ? 4 : 5);
  into = {};
  decoder.read(schema_of(key, Side::kResponse), false, into);
  return decoder.ok();
}

void encode(wire::ApiKey key, int16_t version, const Value& message, wire::Writer& out) {
  write_value(message, false, version, version >= wire::api_info(key)->flexible_since, out);
}

}  // namespace api::tree

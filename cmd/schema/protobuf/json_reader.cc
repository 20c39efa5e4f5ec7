#include "cmd/schema/protobuf/json_reader.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <limits>
#include <utility>
#include <vector>

#include <fmt/core.h>
#include <google/protobuf/duration.pb.h>
#include <google/protobuf/struct.pb.h>
#include <google/protobuf/timestamp.pb.h>
#include <google/protobuf/util/json_util.h>
#include <google/protobuf/util/time_util.h>

#include "absl/container/inlined_vector.h"
#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/numbers.h"
#include "cmd/schema/protobuf/cost.h"
#include "cmd/schema/protobuf/decimals.h"
#include "cmd/schema/protobuf/wire_format.h"
#include "cmd/schema/schema.h"
#include "cmd/schema/varint.h"

namespace schema::protobuf {
namespace {

using pb::FieldDescriptor;

bool takes_null(const Layout& layout, const FieldDescriptor& field) {
  return layout.is_null(field) || (field.message_type() != nullptr &&
                                   layout.shape_of(*field.message_type()) == Shape::kValue);
}

struct SecondsAndNanos {
  int64_t seconds = 0;
  int32_t nanos = 0;
};

// The library knows the text of a Timestamp or a Duration only for its own types.
std::optional<SecondsAndNanos> duration_in(const Json& json) {
  pb::Duration time;
  if (!pb::util::JsonStringToMessage(json_text(json), &time).ok()) return std::nullopt;
  return SecondsAndNanos{time.seconds(), time.nanos()};
}

std::optional<SecondsAndNanos> timestamp_in(const Json& json) {
  using pb::util::TimeUtil;
  pb::Timestamp time;
  if (!TimeUtil::FromString(json.text(), &time) ||
      time.seconds() < TimeUtil::kTimestampMinSeconds ||
      time.seconds() > TimeUtil::kTimestampMaxSeconds)
    return std::nullopt;
  return SecondsAndNanos{time.seconds(), time.nanos()};
}

// A float is not read as a double, which would round it twice.
bool parse_real(std::string_view text, float& number) {
  return absl::SimpleAtof({text.data(), text.size()}, &number);
}
bool parse_real(std::string_view text, double& number) {
  return absl::SimpleAtod({text.data(), text.size()}, &number);
}

// The library's conversion from camel case joins words of one letter.  False if a path is not in camel case.
bool append_field_mask(std::string_view text, std::string& to) {
  // Other libraries take "a(b,c)" for "a.b,a.c".
  if (text.find_first_of("_(") != std::string_view::npos) return false;
  std::string path;
  for (size_t at = 0; !text.empty() && at <= text.size(); ++at) {
    if (at == text.size() || text[at] == ',') {
      append_field({.number = 1, .type = WireType::kSized, .bytes = path}, to);
      path.clear();
      continue;
    }
    const auto letter = static_cast<unsigned char>(text[at]);
    if (absl::ascii_isupper(letter)) path += '_';
    path += absl::ascii_tolower(letter);
  }
  return true;
}

// A number may stand in quotes, and a whole one may have an exponent.
template <typename Number>
std::optional<Number> number_in(const Json& json) {
  Number number = 0;
  if constexpr (std::is_integral_v<Number>) {
    if (absl::SimpleAtoi(json.text(), &number)) return number;
    const auto parsed = Json::parse(json.text());
    if (!parsed || !parsed->is_number()) return std::nullopt;
    const long double real = parsed->real();
    if (real == std::trunc(real) && real >= std::numeric_limits<Number>::min() &&
        real < std::ldexp(1.0L, std::numeric_limits<Number>::digits))
      return static_cast<Number>(real);
  } else if (parse_real(json.text(), number)) {
    if (std::isfinite(number) || json.text() == "NaN" || json.text().ends_with("Infinity"))
      return number;
  }
  return std::nullopt;
}

std::optional<std::string> bytes_in(const Json& json) {
  if (!json.is_string()) return std::nullopt;
  std::string bytes;
  if (absl::Base64Unescape(json.text(), &bytes) || absl::WebSafeBase64Unescape(json.text(), &bytes))
    return bytes;
  return std::nullopt;
}

std::optional<int> constant_in(const Layout& layout, const Json& json,
                               const FieldDescriptor& field) {
  if (json.is_null() && layout.is_null(field)) return 0;
  const auto* const constant =
      json.is_string() ? layout.constants_of(field).find(json.text()) : nullptr;
  const auto number = constant != nullptr ? constant->number : number_in<int32_t>(json);
  // A number that an enum of proto2 lacks would be read as an unknown field.
  const bool is_known = number && (layout.type_of(*field.containing_type()).file->is_proto3() ||
                                   field.enum_type()->FindValueByNumber(*number) != nullptr);
  return is_known ? number : std::nullopt;
}

template <typename Number>
std::optional<uint64_t> bits_of(std::optional<Number> number) {
  if (!number) return std::nullopt;
  if constexpr (std::is_same_v<Number, float>) return std::bit_cast<uint32_t>(*number);
  if constexpr (std::is_same_v<Number, double>) return std::bit_cast<uint64_t>(*number);
  return static_cast<uint64_t>(*number);
}

std::optional<uint64_t> zigzag_of(std::optional<int64_t> number) {
  if (!number) return std::nullopt;
  return (static_cast<uint64_t>(*number) << 1) ^ static_cast<uint64_t>(*number >> 63);
}

// Returns nothing if the value has another type.  REQUIRES: the field has numbers on the wire.
std::optional<uint64_t> bits_in(const Layout& layout, const Json& json,
                                const FieldDescriptor& field) {
  if (field.type() == FieldDescriptor::TYPE_SINT32) return zigzag_of(number_in<int32_t>(json));
  if (field.type() == FieldDescriptor::TYPE_SINT64) return zigzag_of(number_in<int64_t>(json));
  switch (field.cpp_type()) {
    case FieldDescriptor::CPPTYPE_INT32:
      return bits_of(number_in<int32_t>(json));
    case FieldDescriptor::CPPTYPE_INT64:
      return bits_of(number_in<int64_t>(json));
    case FieldDescriptor::CPPTYPE_UINT32:
      return bits_of(number_in<uint32_t>(json));
    case FieldDescriptor::CPPTYPE_UINT64:
      return number_in<uint64_t>(json);
    case FieldDescriptor::CPPTYPE_FLOAT:
      return bits_of(number_in<float>(json));
    case FieldDescriptor::CPPTYPE_DOUBLE:
      return bits_of(number_in<double>(json));
    case FieldDescriptor::CPPTYPE_ENUM:
      return bits_of(constant_in(layout, json, field));
    default:  // A boolean stands in quotes as the key of a map.
      if (json.text() == "true") return 1;
      return json.text() == "false" ? std::optional<uint64_t>(0) : std::nullopt;
  }
}

// Writes the bytes that libprotobuf writes for such a message: the fields in the order of their
// numbers, and no zero value of a field without presence.  To build that message takes twice as long.
class JsonReader {
 public:
  explicit JsonReader(const Layout& layout) : layout_(layout) {}

  wire::Status write_message(const pb::Descriptor& type, const Json& json,
                             bool has_type_member = false) {
    if (auto fits = spend(object_bytes(type)); !fits) return fits;
    const Shape shape = layout_.shape_of(type);
    if (shape == Shape::kFirstField) return write_field(*type.field(0), json);
    if (shape == Shape::kValue) return write_value(type, json);
    if (is_text(shape)) return write_text(type, shape, json);
    if (!json.is_object()) return write_decimal(type, json);
    return shape == Shape::kAny ? write_any(type, json) : write_fields(type, json, has_type_member);
  }

  const std::string& path() const { return path_; }
  std::string take() { return std::move(data_); }

 private:
  struct Member {
    const FieldDescriptor* field = nullptr;
    const Json* json = nullptr;

    int number() const { return field->number(); }
  };
  using Members = absl::InlinedVector<Member, 16>;

  wire::Status spend(size_t bytes) {
    bytes_ += bytes;
    if (bytes_ <= kMessageMemoryMax) return {};
    return invalid(fmt::format("its messages need more than {} MiB", kMessageMemoryMax >> 20));
  }

  wire::Error inside(const Json& member, wire::Error error) {
    path_.insert(0, "/" + member.name());
    return error;
  }

  static wire::Error is_no(const Json& json, std::string_view type) {
    return invalid(fmt::format("{} is no {}", excerpt(json), type));
  }

  void write_scalar(const FieldDescriptor& field, WireField value) {
    value.number = field.number();
    if (value.bits != 0 || !value.bytes.empty() || field.is_repeated() || field.has_presence() ||
        field.containing_type()->options().map_entry())
      append_field(value, data_);
  }

  // Writes a field whose size is known only when `write_content` has run.
  template <typename Write>
  wire::Status write_sized(const FieldDescriptor& field, const Write& write_content) {
    append_field({.number = field.number(), .type = WireType::kSized}, data_);
    const size_t begin = data_.size();
    wire::Status written = write_content();
    std::string size;
    append_unsigned_varint(data_.size() - begin, size);
    data_[begin - 1] = size.back();
    if (size.size() > 1) data_.insert(begin - 1, size, 0, size.size() - 1);
    return written;
  }

  template <typename Write>
  wire::Status write_nested(const FieldDescriptor& field, const Write& write_content) {
    if (depth_ == kMessageDepthMax)
      return invalid(fmt::format("it has more than {} levels", kMessageDepthMax));
    ++depth_;
    wire::Status written = write_sized(field, write_content);
    --depth_;
    return written;
  }

  wire::Status write_value(const pb::Descriptor& type, const Json& json) {
    const int number = json.is_null()      ? pb::Value::kNullValueFieldNumber
                       : json.is_boolean() ? pb::Value::kBoolValueFieldNumber
                       : json.is_number()  ? pb::Value::kNumberValueFieldNumber
                       : json.is_string()  ? pb::Value::kStringValueFieldNumber
                       : json.is_array()   ? pb::Value::kListValueFieldNumber
                                           : pb::Value::kStructValueFieldNumber;
    return write_field(*type.FindFieldByNumber(number), json);
  }

  wire::Status write_text(const pb::Descriptor& type, Shape shape, const Json& json) {
    constexpr size_t kBytesPerCall = 2'000;    // for its time
    constexpr size_t kBytesPerCharacter = 64;  // a path of a FieldMask may have two
    if (auto fits = spend(kBytesPerCall + kBytesPerCharacter * json.text().size()); !fits)
      return fits;
    if (!json.is_string()) return is_no(json, layout_.type_of(type).name);
    if (shape == Shape::kFieldMask) {
      if (append_field_mask(json.text(), data_)) return {};
    } else if (const auto time =
                   shape == Shape::kDuration ? duration_in(json) : timestamp_in(json)) {
      write_scalar(*type.field(0), {.bits = static_cast<uint64_t>(time->seconds)});
      write_scalar(*type.field(1), {.bits = static_cast<uint64_t>(time->nanos)});
      return {};
    }
    return is_no(json, layout_.type_of(type).name);
  }

  wire::Status write_decimal(const pb::Descriptor& type, const Json& json) {
    const auto fields = is_decimal(layout_, type) ? decimal_fields(json.text()) : std::nullopt;
    if (!fields) return is_no(json, layout_.type_of(type).full_name);
    write_scalar(*type.field(0), {.type = WireType::kSized, .bytes = fields->value});
    write_scalar(*type.field(1), {.bits = fields->precision});
    write_scalar(*type.field(2), {.bits = fields->scale});
    return {};
  }

  wire::Status write_any(const pb::Descriptor& any, const Json& json) {
    if (json.items().empty()) return {};
    const std::string& url = json["@type"].text();
    write_scalar(*any.field(0), {.type = WireType::kSized, .bytes = url});
    if (const Json* const bytes = json.find(kAnyBytesMember);
        bytes != nullptr && json["@type"].is_string() && json.items().size() == 2)
      return write_item(*any.field(1), *bytes);
    const pb::Descriptor* const type = layout_.packed_type(url);
    if (type == nullptr)
      return invalid(fmt::format("\"@type\" is {}, which is no message of the schema",
                                 excerpt(json["@type"])));
    const bool has_fields = layout_.shape_of(*type) == Shape::kFields;
    if (!has_fields && json.items().size() > 2)
      return invalid("an Any of this type has only \"@type\" and \"value\"");
    constexpr size_t kEmptyFieldBytes = 2;
    const size_t begin = data_.size();
    wire::Status written = write_nested(*any.field(1), [&] {
      return write_message(*type, has_fields ? json : json["value"], has_fields);
    });
    if (data_.size() == begin + kEmptyFieldBytes) data_.resize(begin);
    return written;
  }

  wire::Status find_members(const pb::Descriptor& type, const Json& json, bool has_type_member,
                            Members& into) {
    for (const Json& member : json.items()) {
      if (has_type_member && member.name() == "@type") continue;
      const FieldDescriptor* const field = layout_.find_field(type, member.name());
      if (field == nullptr)
        return invalid(
            fmt::format("{} has no field {:.80}", layout_.type_of(type).full_name, member.name()));
      if (!member.is_null() || (!field->is_repeated() && takes_null(layout_, *field)))
        into.push_back({field, &member});
    }
    const auto is_before = [](const Member& one, const Member& other) {
      return std::pair(one.number(), one.json) < std::pair(other.number(), other.json);
    };
    if (!std::is_sorted(into.begin(), into.end(), is_before))
      std::sort(into.begin(), into.end(), is_before);
    return {};
  }

  wire::Status write_fields(const pb::Descriptor& type, const Json& json, bool has_type_member) {
    Members members;
    if (auto found = find_members(type, json, has_type_member, members); !found) return found;
    std::vector<bool> is_oneof_taken(static_cast<size_t>(type.oneof_decl_count()));
    const FieldDescriptor* last = nullptr;
    for (const auto& [field, member] : members) {
      bool is_taken = std::exchange(last, field) == field;
      if (const pb::OneofDescriptor* const oneof = field->containing_oneof()) {
        is_taken = is_oneof_taken[static_cast<size_t>(oneof->index())];
        is_oneof_taken[static_cast<size_t>(oneof->index())] = true;
      }
      if (is_taken)
        return inside(*member, invalid("this field, or its oneof, has a value already"));
      if (auto written = write_field(*field, *member); !written)
        return inside(*member, written.error());
    }
    for (int at = 0; at < type.field_count(); ++at) {
      const FieldDescriptor& field = *type.field(at);
      if (field.is_required() &&
          !std::ranges::binary_search(members, field.number(), {}, &Member::number))
        return invalid(fmt::format("the field {} is required", layout_.full_name_of(field)));
    }
    return {};
  }

  wire::Status write_field(const FieldDescriptor& field, const Json& json) {
    if (!field.is_repeated()) return write_item(field, json);
    const bool is_map = field.is_map();
    if (is_map ? !json.is_object() : !json.is_array()) return is_no(json, is_map ? "map" : "list");
    if (field.is_packed() && !json.items().empty())
      return write_sized(field, [&] { return write_packed(field, json); });
    for (const Json& item : json.items()) {
      if (auto written = is_map ? write_entry(field, item) : write_item(field, item); !written)
        return written;
    }
    return {};
  }

  wire::Status write_packed(const FieldDescriptor& field, const Json& list) {
    const WireType type = wire_type_of(static_cast<FieldKind>(field.type()));
    for (const Json& item : list.items()) {
      const auto bits = bits_in(layout_, item, field);
      if (!bits) return is_no(item, std::string(field.type_name()));
      append_untagged({.type = type, .bits = *bits}, data_);
    }
    return {};
  }

  wire::Status write_entry(const FieldDescriptor& map, const Json& member) {
    const pb::Descriptor& entry = *map.message_type();
    return write_nested(map, [&] {
      const wire::Status key = write_item(*entry.field(0), Json::string(member.name()));
      return key ? write_item(*entry.field(1), member) : key;
    });
  }

  // Writes a singular field, or one element of a repeated one.
  wire::Status write_item(const FieldDescriptor& field, const Json& json) {
    const auto kind = static_cast<FieldKind>(field.type());
    if (kind == FieldKind::kGroup) return invalid("it is a group, which JSON cannot show");
    if (kind == FieldKind::kMessage)
      return write_nested(field, [&] { return write_message(*field.message_type(), json); });
    if (kind == FieldKind::kString) {
      if (!json.is_string()) return is_no(json, "string");
      write_scalar(field, {.type = WireType::kSized, .bytes = json.text()});
    } else if (kind == FieldKind::kBytes) {
      const auto bytes = bytes_in(json);
      if (!bytes) return is_no(json, "bytes");
      write_scalar(field, {.type = WireType::kSized, .bytes = *bytes});
    } else {
      const auto bits = bits_in(layout_, json, field);
      if (!bits) return is_no(json, std::string(field.type_name()));
      write_scalar(field, {.type = wire_type_of(kind), .bits = *bits});
    }
    return {};
  }

  const Layout& layout_;
  std::string data_;
  size_t bytes_ = 0;  // of the objects that a reader will need
  size_t depth_ = 0;
  std::string path_;  // of the problem
};

}  // namespace

wire::Result<std::string> serialize_json(const Layout& layout, const pb::Descriptor& type,
                                         const Json& value) {
  JsonReader reader(layout);
  const wire::Status written = reader.write_message(type, value);
  if (written) return reader.take();
  if (reader.path().empty()) return written.error();
  return invalid(fmt::format("{:.500}: {}", reader.path(), written.error().detail));
}

}  // namespace schema::protobuf

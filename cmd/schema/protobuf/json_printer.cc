#include "cmd/schema/protobuf/json_printer.h"

#include <algorithm>
#include <cmath>
#include <cstdlib>
#include <memory>
#include <vector>

#include <fmt/core.h>
#include <google/protobuf/unknown_field_set.h>

#include "absl/container/flat_hash_map.h"
#include "absl/strings/ascii.h"
#include "absl/time/time.h"
#include "cmd/schema/protobuf/options.h"
#include "cmd/schema/schema.h"
#include "wire/base/base64.h"
#include "wire/base/utf8.h"
#include "wire/json/jackson.h"
#include "wire/json/json_writer.h"

namespace schema::protobuf {
namespace {

constexpr int32_t kNanosMax = 999'999'999;

// With 0, 3, 6 or 9 digits.
std::string fraction_text(int32_t nanos) {
  std::string text = fmt::format(".{:09}", nanos);
  while (text.ends_with("000")) text.resize(text.size() - 3);
  return nanos == 0 ? "" : text;
}

std::optional<std::string> timestamp_text(int64_t seconds, int32_t nanos) {
  const absl::CivilSecond utc = absl::CivilSecond(1970) + seconds;
  if (utc.year() < 1 || utc.year() > 9999 || nanos < 0 || nanos > kNanosMax) return std::nullopt;
  return absl::FormatTime("%E4Y-%m-%dT%H:%M:%S", absl::FromUnixSeconds(seconds),
                          absl::UTCTimeZone()) +
         fraction_text(nanos) + "Z";
}

std::optional<std::string> duration_text(int64_t seconds, int32_t nanos) {
  constexpr int64_t kSecondsMax = 315'576'000'000;  // 10,000 years
  const bool is_negative = seconds < 0 || nanos < 0;
  if (seconds < -kSecondsMax || seconds > kSecondsMax || nanos < -kNanosMax || nanos > kNanosMax ||
      (is_negative && (seconds > 0 || nanos > 0)))
    return std::nullopt;
  return fmt::format("{}{}{}s", is_negative ? "-" : "", std::abs(seconds),
                     fraction_text(std::abs(nanos)));
}

// In camel case.  Nothing if that would not lead back to the paths.
std::optional<std::string> field_mask_text(const pb::Message& mask) {
  const pb::FieldDescriptor* const paths = mask.GetDescriptor()->field(0);
  std::string text;
  for (int index = 0; index < mask.GetReflection()->FieldSize(mask, paths); ++index) {
    if (index > 0) text += ',';
    const std::string path = mask.GetReflection()->GetRepeatedString(mask, paths, index);
    for (size_t at = 0; at < path.size(); ++at) {
      const bool begins_word = path[at] == '_';
      const auto letter = static_cast<unsigned char>(path[begins_word ? ++at : at]);
      if (begins_word ? !absl::ascii_islower(letter) : absl::ascii_isupper(letter))
        return std::nullopt;
      text += begins_word ? absl::ascii_toupper(letter) : path[at];
    }
  }
  return text;
}

// REQUIRES: it is a Timestamp, a Duration or a FieldMask.
std::optional<std::string> message_text(const pb::Message& message, Shape shape) {
  const pb::Descriptor& type = *message.GetDescriptor();
  if (shape == Shape::kFieldMask) return field_mask_text(message);
  const int64_t seconds = message.GetReflection()->GetInt64(message, type.field(0));
  const int32_t nanos = message.GetReflection()->GetInt32(message, type.field(1));
  return shape == Shape::kDuration ? duration_text(seconds, nanos) : timestamp_text(seconds, nanos);
}

// A singular field, or one element of a repeated one.
struct Element {
  const pb::Message& message;
  const pb::FieldDescriptor& field;
  int index = 0;

  template <typename Get, typename GetRepeated>
  auto get(Get singular, GetRepeated repeated) const {
    const pb::Reflection& access = *message.GetReflection();
    return field.is_repeated() ? (access.*repeated)(message, &field, index)
                               : (access.*singular)(message, &field);
  }

  // As the key of a map has it.  REQUIRES: it is no message, enum or real number.
  std::string text() const {
    using Access = pb::Reflection;
    switch (field.cpp_type()) {
      case pb::FieldDescriptor::CPPTYPE_INT32:
        return std::to_string(get(&Access::GetInt32, &Access::GetRepeatedInt32));
      case pb::FieldDescriptor::CPPTYPE_INT64:
        return std::to_string(get(&Access::GetInt64, &Access::GetRepeatedInt64));
      case pb::FieldDescriptor::CPPTYPE_UINT32:
        return std::to_string(get(&Access::GetUInt32, &Access::GetRepeatedUInt32));
      case pb::FieldDescriptor::CPPTYPE_UINT64:
        return std::to_string(get(&Access::GetUInt64, &Access::GetRepeatedUInt64));
      case pb::FieldDescriptor::CPPTYPE_BOOL:
        return get(&Access::GetBool, &Access::GetRepeatedBool) ? "true" : "false";
      default:
        return get(&Access::GetString, &Access::GetRepeatedString);
    }
  }
};

// A number that an enum of proto2 lacks makes the whole entry of a map unknown.
bool has_unknown_value(const pb::Message& entry) {
  const pb::UnknownFieldSet& unknown = entry.GetReflection()->GetUnknownFields(entry);
  for (int at = 0; at < unknown.field_count(); ++at) {
    if (unknown.field(at).number() == 2) return true;
  }
  return false;
}

class JsonPrinter {
 public:
  JsonPrinter(const Layout& layout, Dialect dialect)
      : layout_(layout), is_java_(dialect == Dialect::kJava) {}

  // `is_packed`: it stands in an Any, whose object is open.
  wire::Status print_data(const pb::Descriptor& type, std::string_view data, bool is_packed) {
    const std::unique_ptr<pb::Message> message(layout_.factory().GetPrototype(&type)->New());
    // The whole parse would list the path of each required field that is missing.
    if (!message->ParsePartialFromArray(data.data(), static_cast<int>(data.size())) ||
        !message->IsInitialized())
      return is_no(type);
    if (is_packed && layout_.shape_of(type) == Shape::kFields) return print_fields(*message);
    if (is_packed) json_.key("value");
    return print_message(*message);
  }

  wire::Status check_size() const {
    if (json_.size() <= kDecodedBytesMax) return {};
    return invalid(fmt::format("its JSON has more than {} bytes", kDecodedBytesMax));
  }
  std::string take() { return json_.take(); }

 private:
  wire::Error is_no(const pb::Descriptor& type) const {
    return invalid(fmt::format("the data is no {}", layout_.type_of(type).full_name));
  }
  wire::Error is_no_text(const pb::FieldDescriptor& field) const {
    return invalid(fmt::format("{} is not UTF-8", layout_.full_name_of(field)));
  }

  wire::Status print_message(const pb::Message& message) {
    const pb::Descriptor& type = *message.GetDescriptor();
    const Shape shape = layout_.shape_of(type);
    if (shape == Shape::kFirstField) return print_field(message, *type.field(0));
    if (shape == Shape::kValue) return print_value(message);
    if (is_text(shape)) {
      const auto text = message_text(message, shape);
      if (!text) return is_no(type);
      json_.value(std::string_view(*text));
      return {};
    }
    json_.object();
    wire::Status status = shape == Shape::kAny ? print_any(message) : print_fields(message);
    if (status) json_.end();
    return status;
  }

  wire::Status print_value(const pb::Message& value) {
    const pb::FieldDescriptor* const kind =
        value.GetReflection()->GetOneofFieldDescriptor(value, value.GetDescriptor()->oneof_decl(0));
    // In quotes it would be a string.
    if (kind != nullptr && kind->type() == pb::FieldDescriptor::TYPE_DOUBLE &&
        !std::isfinite(value.GetReflection()->GetDouble(value, kind)))
      return invalid("a Value has a number that is not finite");
    if (kind != nullptr) return print_field(value, *kind);
    json_.null();
    return {};
  }

  wire::Status print_any(const pb::Message& any) {
    const std::string url = Element{any, *any.GetDescriptor()->field(0)}.text();
    const std::string data = Element{any, *any.GetDescriptor()->field(1)}.text();
    if (url.empty() && data.empty()) return {};
    json_.field("@type", url);
    if (const pb::Descriptor* const type = layout_.packed_type(url))
      return print_data(*type, data, true);
    json_.field(kAnyBytesMember, wire::encode_base64(data));
    return {};
  }

  wire::Status print_fields(const pb::Message& message) {
    std::vector<const pb::FieldDescriptor*> fields;
    for (int at = 0; at < message.GetDescriptor()->field_count(); ++at) {
      const pb::FieldDescriptor* const field = message.GetDescriptor()->field(at);
      const bool shows_default =
          is_java_ && field->containing_oneof() == nullptr && field->message_type() == nullptr;
      if (!field->has_presence() || shows_default ||
          message.GetReflection()->HasField(message, field))
        fields.push_back(field);
    }
    std::ranges::sort(fields, {}, &pb::FieldDescriptor::number);
    for (const pb::FieldDescriptor* const field : fields) {
      const Field& source = layout_.field_of(*field);
      is_java_ ? json_.key(json_name_of(source)) : json_.key(source.name);
      if (is_java_ && field->has_presence() && !message.GetReflection()->HasField(message, field) &&
          print_default(*field))
        continue;
      if (auto status = print_field(message, *field); !status) return status;
    }
    return {};
  }

  // The layout has no defaults.  Returns false if the field declares none.
  bool print_default(const pb::FieldDescriptor& field) {
    using Type = pb::FieldDescriptor;
    const auto value = OptionCodec(layout_.model()).default_of(layout_.field_of(field));
    if (!value) return false;
    const std::string_view text = value->text;
    if (field.type() == Type::TYPE_BYTES) {
      json_.value(std::string_view(wire::encode_base64(text)));
    } else if (field.type() == Type::TYPE_DOUBLE || field.type() == Type::TYPE_FLOAT) {
      print_real(std::strtod(value->text.c_str(), nullptr));
    } else {
      const bool is_bare = field.cpp_type() == Type::CPPTYPE_INT32 ||
                           field.cpp_type() == Type::CPPTYPE_UINT32 ||
                           field.cpp_type() == Type::CPPTYPE_BOOL;
      is_bare ? json_.raw(text) : json_.value(text);
    }
    return true;
  }

  wire::Status print_field(const pb::Message& message, const pb::FieldDescriptor& field) {
    if (field.is_map()) return print_map(message, field);
    if (!field.is_repeated()) return print({message, field});
    json_.array();
    for (int index = 0; index < message.GetReflection()->FieldSize(message, &field); ++index) {
      if (auto status = print({message, field, index}); !status) return status;
    }
    json_.end();
    return {};
  }

  // Of two entries with one key the last counts.
  wire::Status print_map(const pb::Message& message, const pb::FieldDescriptor& map) {
    const pb::Reflection& access = *message.GetReflection();
    const pb::FieldDescriptor& key_field = *map.message_type()->field(0);
    const int count = access.FieldSize(message, &map);
    absl::flat_hash_map<std::string, int> last;
    for (int index = 0; index < count; ++index) {
      const pb::Message& entry = access.GetRepeatedMessage(message, &map, index);
      if (!has_unknown_value(entry)) last[Element{entry, key_field}.text()] = index;
    }
    json_.object();
    for (int index = 0; index < count; ++index) {
      const pb::Message& entry = access.GetRepeatedMessage(message, &map, index);
      const std::string key = Element{entry, key_field}.text();
      if (const auto found = last.find(key); found == last.end() || found->second != index)
        continue;
      if (!wire::is_utf8(key)) return is_no_text(map);
      json_.key(key);
      if (auto status = print({entry, *map.message_type()->field(1)}); !status) return status;
    }
    json_.end();
    return {};
  }

  template <typename Real>
  void print_real(Real number) {
    if (is_java_ && std::isfinite(number)) return void(json_.raw(wire::java_real(number)));
    // Parsers take -0 for a whole number, which has no sign.
    if (number == 0 && std::signbit(number)) return void(json_.raw("-0.0"));
    std::isfinite(number) ? json_.raw(fmt::format("{}", number))
                          : json_.float64(static_cast<double>(number));
  }

  void print_constant(const pb::FieldDescriptor& field, int number) {
    const Field* const constant = layout_.constants_of(field).find(number);
    if (layout_.is_null(field)) {
      json_.null();
    } else {
      constant == nullptr ? json_.value(number) : json_.value(std::string_view(constant->name));
    }
  }

  wire::Status print(const Element& element) {
    using Access = pb::Reflection;
    const auto& [message, field, index] = element;
    if (auto fits = check_size(); !fits) return fits;
    switch (field.cpp_type()) {
      case pb::FieldDescriptor::CPPTYPE_MESSAGE:
        return print_message(
            field.is_repeated()
                ? message.GetReflection()->GetRepeatedMessage(message, &field, index)
                : message.GetReflection()->GetMessage(message, &field, &layout_.factory()));
      case pb::FieldDescriptor::CPPTYPE_STRING:
        return print_string(field, element.text());
      case pb::FieldDescriptor::CPPTYPE_ENUM:
        print_constant(field, element.get(&Access::GetEnumValue, &Access::GetRepeatedEnumValue));
        break;
      case pb::FieldDescriptor::CPPTYPE_FLOAT:
        print_real(element.get(&Access::GetFloat, &Access::GetRepeatedFloat));
        break;
      case pb::FieldDescriptor::CPPTYPE_DOUBLE:
        print_real(element.get(&Access::GetDouble, &Access::GetRepeatedDouble));
        break;
      case pb::FieldDescriptor::CPPTYPE_INT64:
      case pb::FieldDescriptor::CPPTYPE_UINT64:
        json_.value(std::string_view(element.text()));
        break;
      default:
        json_.raw(element.text());
    }
    return {};
  }

  wire::Status print_string(const pb::FieldDescriptor& field, std::string_view text) {
    const bool is_bytes = field.type() == pb::FieldDescriptor::TYPE_BYTES;
    if (!is_bytes && !wire::is_utf8(text)) return is_no_text(field);
    is_bytes ? json_.value(std::string_view(wire::encode_base64(text))) : json_.value(text);
    return {};
  }

  const Layout& layout_;
  const bool is_java_;
  wire::JsonWriter json_;
};

}  // namespace

wire::Result<std::string> print_json(const Layout& layout, const pb::Descriptor& type,
                                     std::string_view data, Dialect dialect) {
  JsonPrinter printer(layout, dialect);
  if (auto printed = printer.print_data(type, data, false); !printed) return printed.error();
  if (auto fits = printer.check_size(); !fits) return fits.error();
  return printer.take();
}

}  // namespace schema::protobuf

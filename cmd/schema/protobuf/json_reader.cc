#include "cmd/schema/protobuf/json_reader.h"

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

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/numbers.h"
#include "cmd/schema/protobuf/cost.h"
#include "cmd/schema/protobuf/decimals.h"
#include "cmd/schema/schema.h"

namespace schema::protobuf {
namespace {

using pb::FieldDescriptor;

bool takes_null(const Layout& layout, const FieldDescriptor& field) {
  return layout.is_null(field) || (field.message_type() != nullptr &&
                                   layout.shape_of(*field.message_type()) == Shape::kValue);
}

// The library knows the text of a Timestamp or a Duration only for its own types.
template <typename WellKnown>
void copy_time(const WellKnown& time, pb::Message& message) {
  message.GetReflection()->SetInt64(&message, message.GetDescriptor()->field(0), time.seconds());
  message.GetReflection()->SetInt32(&message, message.GetDescriptor()->field(1), time.nanos());
}

bool read_duration(pb::Message& message, const Json& json) {
  pb::Duration time;
  if (!pb::util::JsonStringToMessage(json_text(json), &time).ok()) return false;
  copy_time(time, message);
  return true;
}

bool read_timestamp(pb::Message& message, const Json& json) {
  using pb::util::TimeUtil;
  pb::Timestamp time;
  if (!TimeUtil::FromString(json.text(), &time) ||
      time.seconds() < TimeUtil::kTimestampMinSeconds ||
      time.seconds() > TimeUtil::kTimestampMaxSeconds)
    return false;
  copy_time(time, message);
  return true;
}

// A float is not read as a double, which would round it twice.
bool parse_real(std::string_view text, float& number) {
  return absl::SimpleAtof({text.data(), text.size()}, &number);
}
bool parse_real(std::string_view text, double& number) {
  return absl::SimpleAtod({text.data(), text.size()}, &number);
}

// The library's conversion from camel case joins words of one letter.  False if a path is not in camel case.
bool read_field_mask(pb::Message& mask, std::string_view text) {
  // Other libraries take "a(b,c)" for "a.b,a.c".
  if (text.find_first_of("_(") != std::string_view::npos) return false;
  std::string path;
  for (size_t at = 0; !text.empty() && at <= text.size(); ++at) {
    if (at == text.size() || text[at] == ',') {
      mask.GetReflection()->AddString(&mask, mask.GetDescriptor()->field(0),
                                      std::exchange(path, {}));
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

std::optional<std::string> string_in(const Json& json, const FieldDescriptor& field) {
  if (!json.is_string()) return std::nullopt;
  if (field.type() == FieldDescriptor::TYPE_STRING) return json.text();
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
  return constant != nullptr ? constant->number : number_in<int32_t>(json);
}

// Sets the field, or adds to it.  False if the value has another type.
bool put_scalar(const Layout& layout, pb::Message& message, const FieldDescriptor& field,
                const Json& json) {
  using Access = pb::Reflection;
  const Access& access = *message.GetReflection();
  const auto put = [&](auto value, auto set, auto add) {
    if (value) (access.*(field.is_repeated() ? add : set))(&message, &field, *value);
    return value.has_value();
  };
  switch (field.cpp_type()) {
    case FieldDescriptor::CPPTYPE_INT32:
      return put(number_in<int32_t>(json), &Access::SetInt32, &Access::AddInt32);
    case FieldDescriptor::CPPTYPE_INT64:
      return put(number_in<int64_t>(json), &Access::SetInt64, &Access::AddInt64);
    case FieldDescriptor::CPPTYPE_UINT32:
      return put(number_in<uint32_t>(json), &Access::SetUInt32, &Access::AddUInt32);
    case FieldDescriptor::CPPTYPE_UINT64:
      return put(number_in<uint64_t>(json), &Access::SetUInt64, &Access::AddUInt64);
    case FieldDescriptor::CPPTYPE_FLOAT:
      return put(number_in<float>(json), &Access::SetFloat, &Access::AddFloat);
    case FieldDescriptor::CPPTYPE_DOUBLE:
      return put(number_in<double>(json), &Access::SetDouble, &Access::AddDouble);
    case FieldDescriptor::CPPTYPE_ENUM:
      return put(constant_in(layout, json, field), &Access::SetEnumValue, &Access::AddEnumValue);
    case FieldDescriptor::CPPTYPE_BOOL:  // in quotes as the key of a map
      return (json.text() == "true" || json.text() == "false") &&
             put(std::optional(json.text() == "true"), &Access::SetBool, &Access::AddBool);
    default:
      auto text = string_in(json, field);
      if (!text) return false;
      field.is_repeated() ? access.AddString(&message, &field, *std::move(text))
                          : access.SetString(&message, &field, *std::move(text));
      return true;
  }
}

class JsonReader {
 public:
  explicit JsonReader(const Layout& layout) : layout_(layout) {}

  // `is_packed`: it stands in an Any, beside "@type".
  wire::Result<std::string> serialize(const pb::Descriptor& type, const Json& json,
                                      bool is_packed) {
    const std::unique_ptr<pb::Message> message(layout_.factory().GetPrototype(&type)->New());
    const bool has_fields = layout_.shape_of(type) == Shape::kFields;
    if (auto read = read_message(*message, is_packed && !has_fields ? json["value"] : json,
                                 is_packed && has_fields);
        !read)
      return read.error();
    return message->SerializePartialAsString();
  }

  const std::string& path() const { return path_; }

 private:
  wire::Status spend(size_t bytes) {
    bytes_ += bytes;
    if (bytes_ <= kMessageMemoryMax) return {};
    return invalid(fmt::format("its messages need more than {} MiB", kMessageMemoryMax >> 20));
  }

  wire::Status read_message(pb::Message& message, const Json& json, bool has_type_member = false) {
    const pb::Descriptor& type = *message.GetDescriptor();
    if (auto fits = spend(object_bytes(type)); !fits) return fits;
    const Shape shape = layout_.shape_of(type);
    if (shape == Shape::kFirstField) return read_field(message, *type.field(0), json);
    if (shape == Shape::kValue) return read_value(message, json);
    if (is_text(shape)) return read_text(message, shape, json);
    if (!json.is_object()) {
      if (is_decimal(layout_, type) && read_decimal(message, json.text())) return {};
      return invalid(fmt::format("{} is no {}", excerpt(json), layout_.type_of(type).full_name));
    }
    return shape == Shape::kAny ? read_any(message, json)
                                : read_fields(message, json, has_type_member);
  }

  wire::Status read_value(pb::Message& message, const Json& json) {
    const int number = json.is_null()      ? pb::Value::kNullValueFieldNumber
                       : json.is_boolean() ? pb::Value::kBoolValueFieldNumber
                       : json.is_number()  ? pb::Value::kNumberValueFieldNumber
                       : json.is_string()  ? pb::Value::kStringValueFieldNumber
                       : json.is_array()   ? pb::Value::kListValueFieldNumber
                                           : pb::Value::kStructValueFieldNumber;
    return read_field(message, *message.GetDescriptor()->FindFieldByNumber(number), json);
  }

  wire::Status read_text(pb::Message& message, Shape shape, const Json& json) {
    constexpr size_t kBytesPerCall = 2'000;    // for its time
    constexpr size_t kBytesPerCharacter = 64;  // a path of a FieldMask may have two
    if (auto fits = spend(kBytesPerCall + kBytesPerCharacter * json.text().size()); !fits)
      return fits;
    if (json.is_string() && (shape == Shape::kFieldMask  ? read_field_mask(message, json.text())
                             : shape == Shape::kDuration ? read_duration(message, json)
                                                         : read_timestamp(message, json)))
      return {};
    return invalid(
        fmt::format("{} is no {}", excerpt(json), layout_.type_of(*message.GetDescriptor()).name));
  }

  wire::Status read_any(pb::Message& message, const Json& json) {
    if (json.items().empty()) return {};
    const pb::Descriptor& any = *message.GetDescriptor();
    const std::string& url = json["@type"].text();
    message.GetReflection()->SetString(&message, any.field(0), url);
    if (const Json* const bytes = json.find(kAnyBytesMember);
        bytes != nullptr && json["@type"].is_string() && json.items().size() == 2)
      return put(message, *any.field(1), *bytes);
    const pb::Descriptor* const type = layout_.packed_type(url);
    if (type == nullptr)
      return invalid(fmt::format("\"@type\" is {}, which is no message of the schema",
                                 excerpt(json["@type"])));
    if (layout_.shape_of(*type) != Shape::kFields && json.items().size() > 2)
      return invalid("an Any of this type has only \"@type\" and \"value\"");
    auto data = serialize(*type, json, true);
    if (!data) return data.error();
    bytes_ += data->size();
    message.GetReflection()->SetString(&message, any.field(1), *std::move(data));
    return {};
  }

  wire::Status read_fields(pb::Message& message, const Json& json, bool has_type_member) {
    const pb::Descriptor& type = *message.GetDescriptor();
    // By the index of the field.  The first field of a oneof stands for all of them.
    std::vector<bool> is_taken(static_cast<size_t>(type.field_count()));
    for (const Json& member : json.items()) {
      if (has_type_member && member.name() == "@type") continue;
      const FieldDescriptor* const field = layout_.find_field(type, member.name());
      if (field == nullptr)
        return invalid(
            fmt::format("{} has no field {:.80}", layout_.type_of(type).full_name, member.name()));
      if (member.is_null() && (field->is_repeated() || !takes_null(layout_, *field))) continue;
      const pb::OneofDescriptor* const oneof = field->containing_oneof();
      const auto slot = static_cast<size_t>((oneof != nullptr ? oneof->field(0) : field)->index());
      wire::Status status = is_taken[slot]
                                ? invalid("this field, or its oneof, has a value already")
                                : read_field(message, *field, member);
      is_taken[slot] = true;
      if (status) continue;
      path_.insert(0, "/" + member.name());
      return status;
    }
    for (int at = 0; at < type.field_count(); ++at) {
      if (type.field(at)->is_required() && !is_taken[static_cast<size_t>(at)])
        return invalid(
            fmt::format("the field {} is required", layout_.full_name_of(*type.field(at))));
    }
    return {};
  }

  wire::Status read_field(pb::Message& message, const FieldDescriptor& field, const Json& json) {
    if (!field.is_repeated()) return put(message, field, json);
    if (field.is_map() ? !json.is_object() : !json.is_array())
      return invalid(fmt::format("{} is no {}", excerpt(json), field.is_map() ? "map" : "list"));
    for (const Json& item : json.items()) {
      if (auto added = field.is_map() ? add_entry(message, field, item) : put(message, field, item);
          !added)
        return added;
    }
    return {};
  }

  wire::Status add_entry(pb::Message& message, const FieldDescriptor& map, const Json& member) {
    pb::Message& entry = *message.GetReflection()->AddMessage(&message, &map, &layout_.factory());
    if (auto key = put(entry, *map.message_type()->field(0), Json::string(member.name())); !key)
      return key;
    return put(entry, *map.message_type()->field(1), member);
  }

  wire::Status put(pb::Message& message, const FieldDescriptor& field, const Json& json) {
    const pb::Reflection& access = *message.GetReflection();
    if (field.message_type() != nullptr) {
      return read_message(field.is_repeated()
                              ? *access.AddMessage(&message, &field, &layout_.factory())
                              : *access.MutableMessage(&message, &field, &layout_.factory()),
                          json);
    }
    // A number that an enum of proto2 lacks would become an unknown field.
    if (put_scalar(layout_, message, field, json) && access.GetUnknownFields(message).empty())
      return {};
    return invalid(fmt::format("{} is no {}", excerpt(json), std::string(field.type_name())));
  }

  const Layout& layout_;
  size_t bytes_ = 0;
  std::string path_;  // of the problem
};

}  // namespace

wire::Result<std::string> serialize_json(const Layout& layout, const pb::Descriptor& type,
                                         const Json& value) {
  JsonReader reader(layout);
  auto data = reader.serialize(type, value, false);
  if (data || reader.path().empty()) return data;
  return invalid(fmt::format("{:.500}: {}", reader.path(), data.error().detail));
}

}  // namespace schema::protobuf

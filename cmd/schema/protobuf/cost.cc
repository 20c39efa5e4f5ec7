#include "cmd/schema/protobuf/cost.h"

#include <algorithm>
#include <set>
#include <utility>

#include <fmt/core.h>

#include "cmd/schema/protobuf/files.h"
#include "cmd/schema/varint.h"

namespace schema::protobuf {
namespace {

constexpr size_t kMessageMemoryMax = size_t{128} << 20;
constexpr size_t kBytesPerField = 32;
constexpr size_t kBytesPerMap = 160;
constexpr size_t kMessageDepthMax =
    100;  // as the library's parser, which does not look into an Any
constexpr char kAnyName[] = "google.protobuf.Any";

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
    if (auto fits = spend(object_bytes(type)); !fits) return fits;
    std::string_view any_parts[2];
    std::set<int> seen;
    int previous = 0;
    while (!data.empty()) {
      const uint64_t tag = take_unsigned_varint(data).value_or(7);
      const auto number = static_cast<int>(static_cast<uint32_t>(tag) >> 3);
      const auto wire_type = static_cast<WireType>(tag & 7);
      // The library would leave them out of the JSON, or cut them short.
      const pb::FieldDescriptor* const field = type.FindFieldByNumber(number);
      if (wire_type == WireType::kGroup ||
          (field == nullptr && pool_.FindExtensionByNumber(&type, number) != nullptr))
        return refuse(" that JSON can show: it has a group or an extension");
      const auto value = take_value(wire_type, data);
      if (!value) return refuse("");
      if (field == nullptr) continue;
      if (auto fits = spend(field->full_name().size() + name_bytes(*field) * value->size()); !fits)
        return fits;
      // The parser would merge two messages, and join the type of one Any to the value of another.  Within an
      // Any nothing is merged, and the JSON would have a name twice.
      const bool is_message = field->message_type() != nullptr;
      const bool continues = std::exchange(previous, number) == number && field->is_repeated() &&
                             !(field->is_packable() && wire_type == WireType::kSized);
      const bool must_be_whole =
          anys_ > 0 || (any_ != nullptr && is_message && !field->is_repeated());
      if (must_be_whole && !seen.insert(number).second && !continues)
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
    const pb::Descriptor* const type =
        pool_.FindMessageTypeByName(std::string(url.substr(url.rfind('/') + 1)));
    wire::Status fits = spend(data.size());  // each level has a copy
    ++anys_;
    if (fits && type != nullptr) fits = visit(*type, data, depth);
    --anys_;
    return fits;
  }

  size_t object_bytes(const pb::Descriptor& type) {
    const auto [known, is_new] = sizes_.try_emplace(&type, kBytesPerField);
    for (int at = 0; is_new && at < type.field_count(); ++at)
      known->second += type.field(at)->is_map() ? kBytesPerMap : kBytesPerField;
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

  // Of the longest constant; 0 if it is no enum.
  size_t name_bytes(const pb::FieldDescriptor& field) {
    const pb::EnumDescriptor* const type = field.enum_type();
    if (type == nullptr) return 0;
    const auto [longest, is_new] = sizes_.try_emplace(type);
    for (int at = 0; is_new && at < type->value_count(); ++at)
      longest->second = std::max(longest->second, type->value(at)->name().size());
    return longest->second;
  }

  const pb::DescriptorPool& pool_;
  const pb::Descriptor* const any_;  // null if the schema has none
  size_t bytes_ = 0;
  size_t anys_ = 0;                                 // around the message that is visited
  absl::flat_hash_map<const void*, size_t> sizes_;  // of messages and enums
};

// The library's parser of JSON goes on behind an error, keeps a copy of a value for each Any around it, and takes
// "a(b,c)" in a FieldMask for "a.b,a.c".
class JsonWalk {
 public:
  // `type` is null for a value that is no message.
  wire::Status visit(const pb::Descriptor* type, const Json& value, size_t copies) {
    constexpr size_t kBytesPerValue = 160;
    bytes_ += copies * (kBytesPerValue + value.name().size() + value.text().size());
    if (type != nullptr && value.is_object())
      bytes_ += kBytesPerField * static_cast<size_t>(type->field_count());
    if (bytes_ > kMessageMemoryMax)
      return invalid(fmt::format("its JSON needs more than {} MiB", kMessageMemoryMax >> 20));
    const std::string_view name =
        type == nullptr ? std::string_view() : std::string_view(type->full_name());
    if (name == "google.protobuf.FieldMask" && value.text().find('(') != std::string::npos)
      return invalid("a FieldMask is a list of paths, without parentheses");
    if (name == kAnyName && value.is_object()) return visit_any(*type, value, copies + 1);
    if (name == "google.protobuf.Struct" || name == "google.protobuf.Value") type = nullptr;
    return type != nullptr && value.is_object() ? visit_fields(*type, value, copies)
                                                : visit_all(type, value, copies);
  }

 private:
  wire::Status visit_all(const pb::Descriptor* type, const Json& holder, size_t copies) {
    for (const Json& item : holder.items()) {
      if (auto fits = visit(type, item, copies); !fits) return fits;
    }
    return {};
  }

  wire::Status visit_any(const pb::Descriptor& any, const Json& value, size_t copies) {
    const std::string& url = value["@type"].text();
    const pb::Descriptor* const type =
        any.file()->pool()->FindMessageTypeByName(url.substr(url.rfind('/') + 1));
    // Those with a JSON of their own stand in the member "value".
    const bool is_wrapped = type == nullptr || (type->file()->package() == "google.protobuf" &&
                                                value.find("value") != nullptr);
    return is_wrapped ? visit_all(type, value, copies) : visit_fields(*type, value, copies);
  }

  wire::Status visit_fields(const pb::Descriptor& type, const Json& value, size_t copies) {
    size_t known = value.find("@type") != nullptr ? 1 : 0;
    for (int at = 0; at < type.field_count(); ++at) {
      const pb::FieldDescriptor& field = *type.field(at);
      const Json* member = value.find(field.json_name());
      if (member == nullptr) member = value.find(field.name());
      if (field.is_required() && (member == nullptr || member->is_null()))
        return invalid(fmt::format("the field {} is required", std::string(field.full_name())));
      if (member == nullptr) continue;
      ++known;
      auto fits = field.is_map() && member->is_object()
                      ? visit_all(field.message_type()->field(1)->message_type(), *member, copies)
                      : visit(field.message_type(), *member, copies);
      if (!fits) return fits;
    }
    if (known >= value.items().size()) return {};
    for (const Json& member : value.items()) {
      if (type.FindFieldByName(member.name()) == nullptr &&
          type.FindFieldByCamelcaseName(member.name()) == nullptr)
        return invalid(
            fmt::format("{} has no field {:.80}", std::string(type.full_name()), member.name()));
    }
    return invalid(
        fmt::format("a field of {} is given under two names", std::string(type.full_name())));
  }

  size_t bytes_ = 0;
};

}  // namespace

wire::Status check_cost(const pb::Descriptor& type, const Json& value) {
  return JsonWalk().visit(&type, value, 0);
}

wire::Status check_cost(const pb::Descriptor& type, std::string_view data) {
  return CostWalk(*type.file()->pool()).visit(type, data, 0);
}

}  // namespace schema::protobuf

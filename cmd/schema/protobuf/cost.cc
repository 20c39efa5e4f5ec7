#include "cmd/schema/protobuf/cost.h"

#include <set>

#include <fmt/core.h>

#include "cmd/schema/protobuf/wire_format.h"
#include "cmd/schema/schema.h"

namespace schema::protobuf {
namespace {

class CostWalk {
 public:
  explicit CostWalk(const Layout& layout) : layout_(layout), any_(layout.any_type()) {}

  wire::Status visit(const pb::Descriptor& type, std::string_view data, size_t depth) {
    const NamedType& named = layout_.type_of(type);
    const auto refuse = [&named](std::string_view why) {
      return invalid(fmt::format("the data is no {}{}", named.full_name, why));
    };
    if (depth > kMessageDepthMax)
      return invalid(fmt::format("it has more than {} levels", kMessageDepthMax));
    if (auto fits = spend(object_bytes(type)); !fits) return fits;
    std::string_view any_parts[2];
    std::set<int> seen;
    while (!data.empty()) {
      const auto value = take_field(data);
      if (!value || value->type == WireType::kGroupEnd) return refuse("");
      const int number = value->number;
      // Protobuf's JSON has no form for them that all libraries read.
      const pb::FieldDescriptor* const field = type.FindFieldByNumber(number);
      if (value->type == WireType::kGroup ||
          (field == nullptr && layout_.model().find_extension(named, number) != nullptr))
        return refuse(" that JSON can show: it has a group or an extension");
      if (auto fits = spend(bytes_of(field, value->type, value->bytes.size())); !fits) return fits;
      if (field == nullptr) continue;
      // The parser would merge two messages, and join the type of one Any to the value of another.
      const bool is_message = field->message_type() != nullptr;
      if (any_ != nullptr && is_message && !field->is_repeated() && !seen.insert(number).second)
        return refuse(fmt::format(" that JSON can show: it has the field {} twice", number));
      if (value->type != WireType::kSized) continue;
      if (&type == any_ && (number == 1 || number == 2)) any_parts[number - 1] = value->bytes;
      if (!is_message) continue;
      if (auto fits = visit(*field->message_type(), value->bytes, depth + 1); !fits) return fits;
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
    const pb::Descriptor* const type = layout_.packed_type(url);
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

  const Layout& layout_;
  const pb::Descriptor* const any_;  // null if the schema has none
  size_t bytes_ = 0;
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

wire::Status check_cost(const Layout& layout, const pb::Descriptor& type, std::string_view data) {
  return CostWalk(layout).visit(type, data, 0);
}

}  // namespace schema::protobuf

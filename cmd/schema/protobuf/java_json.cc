#include "cmd/schema/protobuf/java_json.h"

#include <utility>

#include <fmt/core.h>

#include "absl/functional/function_ref.h"
#include "cmd/schema/protobuf/cost.h"
#include "cmd/schema/schema.h"
#include "wire/base/utf8.h"
#include "wire/json/jackson.h"
#include "wire/json/json_scan.h"

namespace schema::protobuf {
namespace {

// Returns the only element of an array, or else the value itself.
std::string_view without_array(std::string_view json) {
  for (size_t depth = 0; json.starts_with('[') && depth < kMessageDepthMax; ++depth) {
    wire::JsonItems items(json);
    const std::string_view first = items.next();
    if (first.empty() || first == "null" || !items.next().empty()) break;
    json = first;
  }
  return json;
}

class JavaJsonRewriter {
 public:
  explicit JavaJsonRewriter(const Layout& layout) : layout_(layout) {}

  wire::Result<std::string> run(const pb::Descriptor& type, std::string_view json) {
    text_.reserve(json.size());
    if (auto status = message(type, json, 0); !status) return status.error();
    return std::move(text_);
  }

 private:
  wire::Status copy(std::string_view json) {
    text_ += json;
    return {};
  }

  static wire::Error is_no(std::string_view json, std::string_view what) {
    return invalid(fmt::format("{} is no {}", wire::decode_utf8(json, 80), what));
  }

  wire::Status message(const pb::Descriptor& type, std::string_view json, size_t depth) {
    if (depth > kMessageDepthMax)
      return invalid(fmt::format("it has more than {} levels", kMessageDepthMax));
    const Shape shape = layout_.shape_of(type);
    if (shape == Shape::kFirstField) return field(*type.field(0), json, depth);
    if (is_text(shape)) return copy(without_array(json));
    // Confluent's tools give the parser no types for it.
    if (shape == Shape::kAny && json != "{}")
      return invalid("it has a google.protobuf.Any, which Confluent's tools do not take as JSON");
    if (shape != Shape::kFields) return copy(json);
    if (!json.starts_with('{')) return is_no(json, layout_.type_of(type).full_name);
    std::optional<std::string> buffer;
    return items(json, [&](std::string_view name, std::string_view value) {
      const auto* const found = layout_.find_field(type, wire::json_member_name(name, buffer));
      return found == nullptr || value == "null" ? copy(value) : field(*found, value, depth + 1);
    });
  }

  // Copies an array or an object, and has `write` write each value.
  wire::Status items(std::string_view json,
                     absl::FunctionRef<wire::Status(std::string_view, std::string_view)> write) {
    text_ += json.front();
    const size_t size_of_none = text_.size();
    wire::JsonItems all(json);
    for (std::string_view item = all.next(); !item.empty(); item = all.next()) {
      if (text_.size() > size_of_none) text_ += ',';
      const std::string_view name = json.front() == '{' ? std::exchange(item, all.next()) : "";
      if (!name.empty()) (text_ += name) += ':';
      if (auto status = write(name, item); !status) return status;
    }
    text_ += json.back();
    return {};
  }

  wire::Status field(const pb::FieldDescriptor& field, std::string_view json, size_t depth) {
    if (!field.is_repeated()) return element(field, json, depth);
    if (!json.starts_with(field.is_map() ? '{' : '[')) return copy(json);
    const pb::FieldDescriptor& inner = field.is_map() ? *field.message_type()->field(1) : field;
    return items(json, [&](std::string_view /*name*/, std::string_view value) {
      return element(inner, value, depth);
    });
  }

  wire::Status element(const pb::FieldDescriptor& field, std::string_view json, size_t depth) {
    if (field.message_type() != nullptr) return message(*field.message_type(), json, depth);
    json = without_array(json);
    const bool is_bytes = field.type() == pb::FieldDescriptor::TYPE_BYTES;
    const bool is_string = field.type() == pb::FieldDescriptor::TYPE_STRING;
    const bool is_double = field.type() == pb::FieldDescriptor::TYPE_DOUBLE;
    // Java reads a double as a BigDecimal, which has no negative zero.
    if (is_double && json == "-0.0") return copy("0");
    if (json.starts_with('"')) {
      // Abseil would skip blanks, and take a dot for padding.
      if (!is_string && (json.find_first_of(is_bytes ? " \\." : " \\") != std::string_view::npos ||
                         json == R"("+Infinity")"))
        return is_no(json, std::string(field.type_name()));
      return copy(json);
    }
    const bool is_literal = json != "null" && json.front() != '[' && json.front() != '{';
    if (!is_literal || !(is_string || is_bytes)) return copy(json);
    return element(field, fmt::format("\"{}\"", json), depth);
  }

  const Layout& layout_;
  std::string text_;
};

}  // namespace

wire::Result<std::string> from_java_json(const Layout& layout, const pb::Descriptor& type,
                                         std::string_view json) {
  const auto text = wire::jackson_text(json);
  return text ? JavaJsonRewriter(layout).run(type, *text) : text;
}

}  // namespace schema::protobuf

#include "cmd/services/rest/serializer.h"

#include <utility>

#include <fmt/core.h>

#include "absl/strings/escaping.h"
#include "wire/json/jackson.h"
#include "wire/json/json_scan.h"

namespace rest {
namespace {

using Bytes = std::optional<std::string>;

// As Guava, this does not mind how much padding there is.
Bytes decode_any_padding(std::string_view text) {
  const std::string_view digits = text.substr(0, text.find_last_not_of('=') + 1);
  std::string bytes;
  if (!absl::Base64Unescape({digits.data(), digits.size()}, &bytes)) return std::nullopt;
  // Abseil skips blanks and dots, and then there are too few bytes.
  return digits.size() == (4 * bytes.size() + 2) / 3 ? Bytes(std::move(bytes)) : std::nullopt;
}

Result<Bytes> serialize_binary(std::string_view json) {
  if (Bytes unescaped; json.front() == '"') {
    if (Bytes bytes = decode_any_padding(wire::json_member_name(json, unescaped))) return bytes;
  }
  return Problem{Code::kBadRequest,
                 fmt::format("the format binary takes a string in base64. For JSON values, v2 has "
                             "the Content-Type {}, and v3 the type JSON",
                             media_type_of(Format::kJson))};
}

Result<Bytes> serialize_string(std::string_view json) {
  Bytes bytes;
  if (json.front() == '"' && wire::read_json_bytes(json, bytes)) return bytes;
  return Problem{Code::kBadRequest, "STRING takes a JSON string"};
}

Result<Bytes> serialize_json(std::string_view json) {
  auto text = wire::jackson_text(json);
  if (!text.ok()) return Problem{Code::kBadRequest, text.error().detail};
  return Bytes(*std::move(text));
}

}  // namespace

Result<Serializer> Serializer::of_schema(const Call& call, const SchemaChoice& choice) {
  const Access& access = call.access;
  if (!access.registry) return no_registry();
  auto chosen = call.schemas.find({*access.registry, access.has_own_registry, access.user}, choice,
                                  std::chrono::steady_clock::now());
  if (!chosen) return chosen.error();
  Serializer serializer(format_of((*chosen)->parsed->type()));
  serializer.schema_ = *std::move(chosen);
  return serializer;
}

Result<Bytes> Serializer::encode(std::string_view json) const {
  const auto data = schema_->parsed->encode_as_java(json);
  if (!data.ok()) {
    return Problem{Code::kBadRequest,
                   fmt::format("it does not fit {}: {}", schema_->name(), data.error().detail)};
  }
  Bytes bytes(std::in_place, 1, '\0');
  bytes->reserve(1 + sizeof(schema_->id) + data->size());
  for (int shift = 24; shift >= 0; shift -= 8) *bytes += static_cast<char>(schema_->id >> shift);
  *bytes += *data;
  return bytes;
}

Result<Bytes> Serializer::serialize(std::string_view json) const {
  if (json.empty() || json == "null") return Bytes();
  if (schema_ != nullptr) return encode(json);
  if (format_ == Format::kJson) return serialize_json(json);
  return format_ == Format::kString ? serialize_string(json) : serialize_binary(json);
}

}  // namespace rest

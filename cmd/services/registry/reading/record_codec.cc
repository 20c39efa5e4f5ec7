#include "cmd/services/registry/reading/record_codec.h"

#include <algorithm>

#include <fmt/core.h>

#include "cmd/schema/avro/avro.h"
#include "wire/base/percent_encoding.h"

namespace registry {
namespace {

constexpr size_t kIdBytes = 4;
// Of the schemas' texts.  A failure counts as a small one.
constexpr size_t kKnownBytesMax = size_t{4} << 20;
constexpr size_t kEntryBytes = 1'000;
constexpr std::chrono::seconds kFailureAge{10};

struct SchemaName {
  std::string text;
  bool is_guid = false;
};

// Removes it from the front of `bytes`.
std::optional<SchemaName> take_schema_name(std::string_view& bytes, bool may_be_guid) {
  Fingerprint guid{};
  if (may_be_guid && bytes.size() > guid.size() && bytes.front() == 1) {
    std::copy_n(bytes.begin() + 1, guid.size(), guid.begin());
    bytes.remove_prefix(1 + guid.size());
    return SchemaName{guid_text(guid), true};
  }
  if (bytes.size() <= kIdBytes || bytes.front() != 0) return std::nullopt;
  uint32_t id = 0;
  for (const char byte : bytes.substr(1, kIdBytes)) id = id << 8 | static_cast<uint8_t>(byte);
  // Most are small numbers of 8 bytes, as keys often are.
  if (id == 0 || id > INT32_MAX) return std::nullopt;
  bytes.remove_prefix(1 + kIdBytes);
  return SchemaName{std::to_string(id)};
}

}  // namespace

std::optional<wire::Result<Decoded>> RecordDecoder::decode(std::string_view topic,
                                                           const wire::RecordView& record,
                                                           Part part) {
  const std::string_view word = part == Part::kKey ? "key" : "value";
  auto bytes = part == Part::kKey ? record.key : record.value;
  if (!bytes) return std::nullopt;
  const std::string_view header_name = part == Part::kKey ? "__key_schema_id" : "__value_schema_id";
  std::string_view indexes;
  for (const wire::RecordHeader& header : record.headers) {
    if (header.key == header_name) indexes = header.value.value_or("");
  }
  const bool has_header = !indexes.empty();
  const auto name = take_schema_name(has_header ? indexes : *bytes, has_header);
  if (!name && has_header)
    return schema::invalid(fmt::format("the header {} is malformed", header_name));
  if (!name) return std::nullopt;
  const auto failure = [&name](const wire::Error& error) {
    return wire::Error{error.code, fmt::format("schema {}: {}", name->text, error.detail)};
  };
  Recent& recent = part == Part::kKey ? recent_key_ : recent_value_;
  if (recent.name != name->text || recent.topic != topic) {
    auto found = find(name->is_guid ? "/schemas/guids/" + name->text
                                    : fmt::format("/schemas/ids/{}?subject={}-{}", name->text,
                                                  wire::percent_encoded(topic), word));
    if (!found) return failure(found.error());
    recent = {std::string(topic), name->text, *std::move(found)};
  }
  const schema::Schema& schema = *recent.schema;
  auto json = indexes.empty() ? to_json_(schema, *bytes)
                              : to_json_(schema, std::string(indexes) + std::string(*bytes));
  if (!json) return failure(json.error());
  return Decoded{name->text, schema.type(), *std::move(json)};
}

wire::Result<schema::SchemaPtr> RecordDecoder::find(const std::string& target) {
  const Time now = std::chrono::steady_clock::now();
  if (const auto known = known_.find(target); known != known_.end() && now < known->second.until)
    return known->second.schema;
  if (outage_ && now < outage_->until) return outage_->schema;
  auto object = registry_.call({.target = target});
  // Some registries know an id only under the subjects that have it, and this one is a guess.
  if (!object && object.error().code == wire::ErrorCode::kResourceNotFound &&
      target.find('?') != std::string::npos)
    object = registry_.call({.target = target.substr(0, target.find('?'))});
  Known found{object ? registry_.parse(*object) : object.error(), Time::max()};
  if (!found.schema) found.until = std::chrono::steady_clock::now() + kFailureAge;
  if (!found.schema && found.schema.error().code == wire::ErrorCode::kNetworkException)
    outage_ = found;
  if (known_bytes_ > kKnownBytesMax) {
    known_.clear();
    known_bytes_ = 0;
  }
  known_bytes_ += kEntryBytes + (object ? (*object)["schema"].text().size() : 0);
  return known_.insert_or_assign(target, std::move(found)).first->second.schema;
}

wire::Result<RecordEncoder> RecordEncoder::of_subject(const RegistryClient& registry,
                                                      std::string_view subject,
                                                      std::string message) {
  const auto object = registry.call({.target = subject_path(subject) + "/versions/latest"});
  if (!object) return object.error();
  // A field that they would encrypt must not be written in the clear.
  if (has_data_rules((*object)["ruleSet"])) {
    return schema::invalid(
        fmt::format("the schema of {} has rules, which only Confluent's serializers run", subject));
  }
  auto parsed = registry.parse(*object);
  if (!parsed) return parsed.error();
  return of_schema(fmt::format("version {} of {}", (*object)["version"].text(), subject),
                   static_cast<int32_t>((*object)["id"].integer().value_or(0)), *std::move(parsed),
                   std::move(message));
}

wire::Result<RecordEncoder> RecordEncoder::of_schema(std::string name, int32_t id,
                                                     schema::SchemaPtr schema,
                                                     std::string message) {
  if (!message.empty() && schema->type() != schema::Type::kProtobuf)
    return schema::invalid(fmt::format("{} has no messages: it is not Protobuf", name));
  RecordEncoder encoder;
  encoder.name_ = std::move(name);
  encoder.prefix_ = '\0';
  for (int shift = 24; shift >= 0; shift -= 8) encoder.prefix_ += static_cast<char>(id >> shift);
  encoder.schema_ = std::move(schema);
  encoder.message_ = std::move(message);
  return encoder;
}

bool RecordEncoder::takes_arrays() const {
  if (schema_->encode("[]", message_)) return true;
  if (schema_->type() != schema::Type::kJson) return false;
  // A JSON Schema may refuse only the empty array.
  const auto root = wire::Json::parse(*schema_->text(schema::Form::kCanonical));
  return !root || (*root)["type"].text() != "object";
}

wire::Result<std::string> RecordEncoder::encode_data(std::string_view json,
                                                     const Warn& warn) const {
  if (schema_->type() != schema::Type::kAvro) return schema_->encode(json, message_);
  auto encoded = schema::avro::encode_json(*schema_, json);
  if (!encoded) return encoded.error();
  if (encoded->has_doubtful_decimal) {
    warn(
        "a decimal in quotes is read as a number, so \"12\" is 12. In Avro's own JSON it would be "
        "the bytes of another number. Write decimals without quotes");
  }
  return std::move(encoded->data);
}

wire::Result<std::string> RecordEncoder::encode(std::string_view json) const {
  return encode(json, [](const std::string& /*warning*/) {});
}

wire::Result<std::string> RecordEncoder::encode(std::string_view json, const Warn& warn) const {
  const auto data = encode_data(json, warn);
  if (!data)
    return schema::invalid(fmt::format("it does not fit {}: {}", name_, data.error().detail));
  return prefix_ + *data;
}

bool has_data_rules(const wire::Json& rule_set) {
  return !rule_set["domainRules"].items().empty() || !rule_set["encodingRules"].items().empty();
}

}  // namespace registry

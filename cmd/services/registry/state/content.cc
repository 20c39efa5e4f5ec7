#include "cmd/services/registry/state/content.h"

#include <algorithm>
#include <utility>

#include <fmt/core.h>
#include <openssl/evp.h>

#include "cmd/services/registry/state/contracts.h"
#include "wire/base/check.h"
#include "wire/base/number.h"

namespace registry {
namespace {

// A record of Protobuf without this member is a legacy one.  Other registries ignore it.
constexpr std::string_view kTextVersionMember = "odradekTextVersion";
constexpr int32_t kTextVersion = 2;

// Confluent's registry also takes it in quotes.  0 if it is no integer.
int64_t referenced_version(const wire::Json& version) {
  return wire::parse_number<int64_t>(version.text()).value_or(0);
}

Result<std::vector<Reference>> read_references(const wire::Json& list) {
  std::vector<Reference> references;
  if (!list.is_null() && !list.is_array())
    return Refusal{Code::kBadRequest, "\"references\" is a list"};
  for (const wire::Json& each : list.items()) {
    const int64_t version = referenced_version(each["version"]);
    if (!each["name"].is_string() || !each["subject"].is_string() ||
        (version != kLatestVersion && (version < 1 || version > INT32_MAX))) {
      return Refusal{Code::kInvalidSchema,
                     fmt::format("the reference {} needs a name, a subject and a version",
                                 wire::excerpt(each))};
    }
    references.push_back(
        {each["name"].text(), each["subject"].text(), static_cast<int32_t>(version)});
  }
  return references;
}

}  // namespace

std::string guid_text(const Fingerprint& fingerprint) {
  std::string text;
  for (size_t at = 0; at < fingerprint.size(); ++at)
    text += fmt::format("{}{:02x}", at >= 4 && at <= 10 && at % 2 == 0 ? "-" : "", fingerprint[at]);
  return text;
}

std::optional<Fingerprint> parse_guid(std::string_view text) {
  std::string digits(text);
  std::erase(digits, '-');
  Fingerprint fingerprint{};
  if (digits.size() != 2 * fingerprint.size()) return std::nullopt;
  for (size_t at = 0; at < fingerprint.size(); ++at) {
    const auto byte = wire::parse_number<uint8_t>(digits.substr(2 * at, 2), 16);
    if (!byte) return std::nullopt;
    fingerprint[at] = *byte;
  }
  return fingerprint;
}

Contract::Contract(std::string metadata, std::string rule_set) {
  if (!metadata.empty() || !rule_set.empty())
    texts_ = std::make_shared<const Texts>(std::move(metadata), std::move(rule_set));
}

Result<Content> Content::read(const wire::Json& object) {
  Content content;
  if (const wire::Json& name = object["schemaType"]; !name.is_null() && !name.text().empty()) {
    const auto type = schema::type_by_name(name.text());
    if (!type) {
      return Refusal{
          Code::kInvalidSchema,
          fmt::format("\"schemaType\" is AVRO, JSON or PROTOBUF, not {}", wire::excerpt(name))};
    }
    content.type = *type;
  }
  const wire::Json& text = object["schema"];
  if (text.is_object() || text.is_array()) {
    return Refusal{Code::kBadRequest,
                   "\"schema\" is a string that has the schema's text, with its quotes escaped"};
  }
  content.text = text.text();
  content.is_legacy =
      content.type == schema::Type::kProtobuf && object[kTextVersionMember].is_null();
  auto references = read_references(object["references"]);
  if (!references) return references.error();
  content.references = std::move(*references);
  auto metadata = read_metadata(object["metadata"]);
  if (!metadata) return metadata.error();
  auto rule_set = read_rule_set(object["ruleSet"]);
  if (!rule_set) return rule_set.error();
  content.contract = Contract(std::move(*metadata), std::move(*rule_set));
  content.update_fingerprint();
  return content;
}

void Content::update_fingerprint() {
  std::string bytes = text;
  for (const Reference& reference : references) {
    bytes += reference.name + reference.subject;
    for (int shift = 24; shift >= 0; shift -= 8)
      bytes += static_cast<char>(reference.version >> shift);
  }
  append_for_fingerprint(contract.metadata(), bytes);
  append_for_fingerprint(contract.rule_set(), bytes);
  // It is a name and protects nothing, so it is also for systems that allow only FIPS.
  static const EVP_MD* const kMd5 = EVP_MD_fetch(nullptr, "MD5", "-fips");
  CHECK(EVP_Digest(bytes.data(), bytes.size(), fingerprint.data(), nullptr, kMd5, nullptr) == 1);
}

void Content::write(wire::JsonWriter& json) const {
  json.field("schemaType", schema::name_of(type));
  if (!references.empty()) {
    json.array("references");
    for (const Reference& each : references) {
      json.object().field("name", each.name).field("subject", each.subject);
      json.field("version", each.version).end();
    }
    json.end();
  }
  if (!contract.metadata().empty()) json.key("metadata").raw(contract.metadata());
  if (!contract.rule_set().empty()) json.key("ruleSet").raw(contract.rule_set());
  json.field("schema", text);
}

void Content::write_stored(wire::JsonWriter& json) const {
  write(json);
  if (type == schema::Type::kProtobuf && !is_legacy) json.field(kTextVersionMember, kTextVersion);
}

}  // namespace registry

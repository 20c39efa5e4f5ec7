#include "cmd/registry/routes/candidate.h"

#include <algorithm>

#include <fmt/core.h>

#include "cmd/registry/state/contracts.h"
#include "cmd/registry/state/imports.h"
#include "cmd/registry/state/settings.h"
#include "wire/base/text.h"

namespace registry {
namespace {

// So many of the newest versions are parsed to find another form of a schema.
constexpr size_t kComparedFormsMax = 100;
// Of the versions in one transitive check.
constexpr size_t kComparedBytesMax = size_t{64} << 20;
// Clients that evolve a schema by its rules find a version by this property.
constexpr std::string_view kVersionProperty = "confluent:version";

Outcome<const Version*> find_referenced(const Call& call, const Subject& subject, int32_t number,
                                        schema::Origin origin) {
  // Its text would be in the response to format=resolved.
  if (!call.rights(Right::kRead, subject)) return forbidden(Right::kRead, subject);
  const bool takes_deleted = origin == schema::Origin::kStored && number != kLatestVersion;
  const Version* const found =
      call.store.find(subject.text(), number, takes_deleted ? Deleted::kShow : Deleted::kHide);
  if (found != nullptr) return found;
  return Refusal{
      Code::kInvalidSchema,
      fmt::format("Invalid schema: a reference names version {} of the subject {}, which "
                  "does not exist",
                  number, subject.text())};
}

std::string contract_of(const schema::Json& config, std::string_view field) {
  const auto text =
      field.ends_with("Metadata") ? read_metadata(config[field]) : read_rule_set(config[field]);
  return text ? *text : std::string();
}

}  // namespace

Candidate::Candidate(const Call& call)
    : call_(&call), config_(config_in_force(call.store, call.subject)) {
  if (call.flag("normalize") || config_["normalize"].is_true()) form_ = schema::Form::kNormalized;
}

Outcome<Candidate> Candidate::read(const Call& call, schema::Origin origin) {
  Candidate candidate(call);
  auto read = Content::read(call.body);
  if (!read) return read.refusal();
  Content& content = candidate.content_ = std::move(*read);
  if (content.text.size() > kSchemaRecordBytesMax) {
    return Refusal{Code::kSchemaTooLarge,
                   fmt::format("a schema has at most {} bytes", kSchemaRecordBytesMax)};
  }
  if (auto valid = check_rule_set(content.rule_set); !valid) return valid.refusal();
  if (wire::trim(content.text).empty()) {
    const Version* const latest =
        call.store.find(call.subject.text(), kLatestVersion, Deleted::kHide);
    if (latest == nullptr) return Refusal{Code::kInvalidSchema, "Invalid schema: it is empty"};
    content.type = latest->content->type;
    content.text = latest->content->text;
    content.references = latest->content->references;
    origin = schema::Origin::kStored;
  }
  for (Reference& reference : content.references) {
    const auto found = find_referenced(
        call, Subject::parse(reference.subject, call.subject.context), reference.version, origin);
    if (!found) return found.refusal();
    reference.version = (*found)->number;
  }
  auto parsed = parse_content(
      content, call.subject.context, origin,
      [&call](const Subject& subject, int32_t number) -> Outcome<ContentPtr> {
        const auto found = find_referenced(call, subject, number, schema::Origin::kStored);
        return found ? Outcome<ContentPtr>((*found)->content) : found.refusal();
      });
  if (!parsed) return parsed.refusal();
  candidate.parsed_ = std::move(*parsed);
  auto text = candidate.parsed_->text(candidate.form_);
  if (!text) return Refusal{Code::kInvalidSchema, "Invalid schema: " + text.error().detail};
  content.text = *std::move(text);
  if (candidate.form_ == schema::Form::kNormalized) {
    std::ranges::sort(content.references);
    content.references.erase(std::unique(content.references.begin(), content.references.end()),
                             content.references.end());
  }
  content.update_fingerprint();
  return candidate;
}

const Version* Candidate::find_in(const Subject& subject, Deleted deleted) const {
  const Store& store = call_->store;
  if (const Version* const equal = store.find_equal(subject, content_, deleted)) return equal;
  const auto& versions = store.versions(subject.text());
  if (versions.empty()) return nullptr;
  std::string resolved;
  if (content_.type == schema::Type::kProtobuf) {
    auto text = parsed_->text(schema::Form::kResolved);
    if (text) resolved = *std::move(text);
  }
  size_t left = kComparedFormsMax;
  for (auto version = versions.rbegin(); version != versions.rend() && left > 0;
       ++version, --left) {
    if ((!version->is_deleted || deleted == Deleted::kShow) &&
        is_another_form_of(*version, subject, resolved))
      return &*version;
  }
  return nullptr;
}

// A serializer knows only the schema that its code was generated from: without the metadata and the rules
// that the registry has added, for Avro with its references inside, for Protobuf as a descriptor.
bool Candidate::is_another_form_of(const Version& version, const Subject& subject,
                                   const std::string& resolved) const {
  const Content& stored = *version.content;
  const bool has_contracts = !content_.metadata.empty() || !content_.rule_set.empty();
  if (stored.type != content_.type || (has_contracts && (stored.metadata != content_.metadata ||
                                                         stored.rule_set != content_.rule_set)))
    return false;
  const bool is_flattened = content_.type == schema::Type::kAvro && content_.references.empty() &&
                            !stored.references.empty();
  if (!is_flattened && !std::ranges::is_permutation(stored.references, content_.references))
    return false;
  if (stored.text == content_.text || stored.text == resolved) return true;
  const bool is_descriptor = content_.text == resolved;
  if (!is_flattened && !is_descriptor && !version.is_foreign) return false;
  const auto parsed = parse_stored(call_->store, stored, subject.context);
  if (!parsed) return false;
  const auto text =
      (*parsed)->text(is_flattened || is_descriptor ? schema::Form::kResolved : form_);
  return text && *text == content_.text;
}

void Candidate::complete(int32_t version) {
  const Version* const latest =
      call_->store.find(call_->subject.text(), kLatestVersion, Deleted::kHide);
  std::string& metadata = content_.metadata;
  std::string& rules = content_.rule_set;
  if (latest != nullptr && metadata.empty()) metadata = latest->content->metadata;
  if (latest != nullptr && rules.empty()) rules = latest->content->rule_set;
  metadata = merge_metadata(merge_metadata(contract_of(config_, "defaultMetadata"), metadata),
                            contract_of(config_, "overrideMetadata"));
  rules = merge_rule_sets(merge_rule_sets(contract_of(config_, "defaultRuleSet"), rules),
                          contract_of(config_, "overrideRuleSet"));
  if (property_of(metadata, kVersionProperty)) {
    metadata = merge_metadata(
        metadata, fmt::format(R"({{"properties":{{"{}":"{}"}}}})", kVersionProperty, version));
  }
  content_.update_fingerprint();
}

Outcome<std::vector<std::string>> Candidate::problems_with(const Version& version) const {
  const std::string& name = config_["compatibilityLevel"].text();
  const auto level = Compatibility::parse(name);
  if (!level)
    return Refusal{Code::kInvalidCompatibility, "the config has the unknown level " + name};
  std::vector<std::string> problems;
  if (!level->is_backward && !level->is_forward) return problems;
  if (version.content->type != content_.type) {
    return std::vector{fmt::format("version {} has the type {}, not {}", version.number,
                                   name_of(version.content->type), name_of(content_.type))};
  }
  const auto old = parse_stored(call_->store, *version.content, call_->subject.context);
  if (!old) return old.refusal();
  const auto policy = config_["compatibilityPolicy"].text() == "LENIENT" ? schema::Policy::kLenient
                                                                         : schema::Policy::kStrict;
  if (level->is_backward) {
    for (const std::string& problem : parsed_->problems_reading(**old, policy))
      problems.push_back(
          fmt::format("the new schema cannot read version {}: {}", version.number, problem));
  }
  if (level->is_forward) {
    for (const std::string& problem : (*old)->problems_reading(*parsed_, policy))
      problems.push_back(
          fmt::format("version {} cannot read the new schema: {}", version.number, problem));
  }
  return problems;
}

Outcome<std::vector<std::string>> Candidate::problems_with_subject() const {
  const auto level = Compatibility::parse(config_["compatibilityLevel"].text());
  const std::string& group = config_["compatibilityGroup"].text();
  const auto own_group = group.empty() ? std::nullopt : property_of(content_.metadata, group);
  const auto& versions = call_->store.versions(call_->subject.text());
  size_t bytes = 0;
  for (auto version = versions.rbegin(); version != versions.rend(); ++version) {
    if (version->is_deleted ||
        (!group.empty() && property_of(version->content->metadata, group) != own_group))
      continue;
    bytes += version->content->text.size();
    if (bytes > kComparedBytesMax) {
      return Refusal{Code::kInvalidSchema,
                     fmt::format("the versions of the subject have more than {} MiB. Delete old "
                                 "ones, or choose a level without _TRANSITIVE",
                                 kComparedBytesMax >> 20)};
    }
    auto problems = problems_with(*version);
    if (!problems || !problems->empty() || !level->is_transitive) return problems;
  }
  return std::vector<std::string>();
}

}  // namespace registry

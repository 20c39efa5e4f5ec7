#include "cmd/services/registry/routes/candidate.h"

#include <algorithm>

#include <fmt/core.h>

#include "cmd/services/registry/state/contracts.h"
#include "cmd/services/registry/state/imports.h"
#include "cmd/services/registry/state/settings.h"
#include "wire/base/text.h"

namespace registry {
namespace {

// So many of the newest versions are parsed to find another form of a schema.
constexpr size_t kComparedFormsMax = 100;
// Of the versions in one transitive check.
constexpr size_t kComparedBytesMax = size_t{64} << 20;
// Clients that evolve a schema by its rules find a version by this property.
constexpr std::string_view kVersionProperty = "confluent:version";

Result<const Version*> find_referenced(const Call& call, const Subject& subject, int32_t number,
                                       schema::Origin origin) {
  const bool takes_deleted = origin == schema::Origin::kStored && number != kLatestVersion;
  const Version* const found =
      call.store.find(subject.text(), number, takes_deleted ? Deleted::kShow : Deleted::kHide);
  // The right to read a schema covers its imports, so a reference must not add to the client's rights.
  if (!call.may_read(subject.text(), found != nullptr ? found->number : number))
    return forbidden(Right::kRead, subject);
  if (found != nullptr) return found;
  return Refusal{
      Code::kInvalidSchema,
      fmt::format("Invalid schema: a reference names version {} of the subject {}, which "
                  "does not exist",
                  number, subject.text())};
}

std::string contract_of(const wire::Json& config, std::string_view field) {
  const auto text =
      field.ends_with("Metadata") ? read_metadata(config[field]) : read_rule_set(config[field]);
  return text ? *text : std::string();
}

}  // namespace

Candidate::Candidate(const Call& call)
    : call_(&call), config_(config_in_force(call.store, call.subject)) {
  if (call.flag("normalize") || config_["normalize"].is_true()) form_ = schema::Form::kNormalized;
}

Result<Candidate> Candidate::read(const Call& call, schema::Origin origin) {
  Candidate candidate(call);
  auto read = Content::read(call.body);
  if (!read) return read.error();
  Content& content = candidate.content_ = std::move(*read);
  if (content.text.size() > kSchemaRecordBytesMax) {
    return Refusal{Code::kSchemaTooLarge,
                   fmt::format("a schema has at most {} bytes", kSchemaRecordBytesMax)};
  }
  if (auto valid = check_rule_set(content.contract.rule_set()); !valid) return valid.error();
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
    if (!found) return found.error();
    reference.version = (*found)->number;
  }
  auto parsed = parse_content(
      content, call.subject.context, candidate.rules_for(origin),
      [&call](const Subject& subject, int32_t number) -> Result<ContentPtr> {
        const auto found = find_referenced(call, subject, number, schema::Origin::kStored);
        return found ? Result<ContentPtr>((*found)->content) : found.error();
      });
  if (!parsed) return parsed.error();
  candidate.parsed_ = std::move(*parsed);
  auto text = candidate.parsed_->text(candidate.form_);
  if (!text) return Refusal{Code::kInvalidSchema, "Invalid schema: " + text.error().detail};
  candidate.text_ = *std::move(text);
  candidate.legacy_text_ = candidate.parsed_->legacy_text(candidate.form_);
  if (candidate.form_ == schema::Form::kNormalized) {
    std::ranges::sort(content.references);
    content.references.erase(std::unique(content.references.begin(), content.references.end()),
                             content.references.end());
  }
  candidate.choose_text();
  return candidate;
}

// Protobuf is always validated, as in Confluent's registry: its checks refuse only what no client can use.
schema::Origin Candidate::rules_for(schema::Origin origin) const {
  const bool validates =
      content_.type == schema::Type::kProtobuf || config_["validateNewSchemas"].text() != "false";
  return validates ? origin : schema::Origin::kStored;
}

// A schema that release 0.2.0 has stored keeps that text, and with it its id, in every subject.
void Candidate::choose_text() {
  content_.is_legacy = false;
  if (legacy_text_) {
    content_.text = *legacy_text_;
    content_.update_fingerprint();
    const Store::Context& context = call_->store.context(call_->subject.context);
    const auto ids = context.ids.find(content_.fingerprint);
    content_.is_legacy =
        ids != context.ids.end() && context.by_id.at(ids->second.back()).content->is_legacy;
    if (content_.is_legacy) return;
  }
  content_.text = text_;
  content_.update_fingerprint();
}

const Version* Candidate::find_in(const Subject& subject, Deleted deleted, Purpose purpose) const {
  const Store& store = call_->store;
  if (const Version* const equal = store.find_equal(subject, content_, deleted)) return equal;
  const auto& versions = store.versions(subject.text());
  std::vector<const Version*> similar;
  for (size_t age = 0; age < std::min(versions.size(), kComparedFormsMax); ++age) {
    const Version& version = versions[versions.size() - 1 - age];
    const Content& stored = *version.content;
    if ((version.is_deleted && deleted == Deleted::kHide) || !has_same_surroundings(stored))
      continue;
    if (stored.text == text_ || (stored.is_legacy && stored.text == legacy_text_)) return &version;
    similar.push_back(&version);
  }
  const Version* nearest = nullptr;
  const size_t outline = similar.empty() ? 0 : parsed_->outline();
  for (const Version* const version : similar) {
    if (version->outline.differs_from(outline)) continue;
    const schema::Match found = match(*version, subject);
    if (found == schema::Match::kDifferent) continue;
    // Release 0.2.0 did not mind the indexes, and may have given the client this id.
    if (found == schema::Match::kSame || version->content->is_legacy) return version;
    if (nearest == nullptr && purpose == Purpose::kLookUp) nearest = version;
  }
  return nearest;
}

// A serializer knows only the schema that its code was generated from: without the metadata and the rules
// that the registry has added, and for Avro with its references inside.
bool Candidate::has_same_surroundings(const Content& stored) const {
  if (stored.type != content_.type ||
      (!content_.contract.empty() && stored.contract != content_.contract))
    return false;
  return (content_.type == schema::Type::kAvro && content_.references.empty()) ||
         std::ranges::is_permutation(stored.references, content_.references);
}

schema::Match Candidate::match(const Version& version, const Subject& subject) const {
  const auto stored = parse_stored(call_->store, *version.content, subject.context);
  // The candidate parses, so it is not this one.
  if (!stored) return schema::Match::kDifferent;
  // A foreign version is compared by its text, too, which the outline does not stand for.
  if (!version.is_foreign && !version.outline.is_known()) version.outline.set((*stored)->outline());
  // Another registry may normalize in another way.  The legacy text keeps map entries, and so the indexes.
  if (version.is_foreign && legacy_text_) {
    if ((*stored)->legacy_text(form_) == legacy_text_) return schema::Match::kSame;
  } else if (version.is_foreign) {
    if (const auto text = (*stored)->text(form_); text && *text == text_)
      return schema::Match::kSame;
  }
  return parsed_->match(**stored, form_);
}

void Candidate::complete(int32_t version) {
  const Version* const latest =
      call_->store.find(call_->subject.text(), kLatestVersion, Deleted::kHide);
  std::string metadata(content_.contract.metadata());
  std::string rules(content_.contract.rule_set());
  if (latest != nullptr && metadata.empty()) metadata = latest->content->contract.metadata();
  if (latest != nullptr && rules.empty()) rules = latest->content->contract.rule_set();
  metadata = merge_metadata(merge_metadata(contract_of(config_, "defaultMetadata"), metadata),
                            contract_of(config_, "overrideMetadata"));
  rules = merge_rule_sets(merge_rule_sets(contract_of(config_, "defaultRuleSet"), rules),
                          contract_of(config_, "overrideRuleSet"));
  if (property_of(metadata, kVersionProperty)) {
    metadata = merge_metadata(
        metadata, fmt::format(R"({{"properties":{{"{}":"{}"}}}})", kVersionProperty, version));
  }
  content_.contract = Contract(std::move(metadata), std::move(rules));
  choose_text();
}

Result<std::vector<std::string>> Candidate::problems_with(const Version& version) const {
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
  if (!old) return old.error();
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

Result<std::vector<std::string>> Candidate::problems_with_subject() const {
  const auto level = Compatibility::parse(config_["compatibilityLevel"].text());
  const std::string& group = config_["compatibilityGroup"].text();
  const auto own_group =
      group.empty() ? std::nullopt : property_of(content_.contract.metadata(), group);
  const auto& versions = call_->store.versions(call_->subject.text());
  size_t bytes = 0;
  for (auto version = versions.rbegin(); version != versions.rend(); ++version) {
    if (version->is_deleted ||
        (!group.empty() && property_of(version->content->contract.metadata(), group) != own_group))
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

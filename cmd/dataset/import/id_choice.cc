#include "cmd/dataset/import/id_choice.h"

#include <algorithm>

#include <fmt/core.h>

#include "cmd/dataset/import/registry_settings.h"
#include "cmd/services/registry/routes/routes.h"
#include "wire/base/percent_encoding.h"

namespace dataset {
namespace {

// A user who may not look at an id does not choose one.
wire::Result<std::optional<int32_t>> no_id_if_refused(const wire::Error& error) {
  if (is_refusal(error)) return std::optional<int32_t>();
  return error;
}

bool has_schema(const wire::Json& stored) {
  return stored["schema"].is_string();
}

}  // namespace

IdChoice::IdChoice(const registry::RegistryClient& registry, const Schemas& schemas)
    : registry_(registry), schemas_(schemas) {
  for (const auto& [name, entry] : schemas.versions) {
    int64_t& highest = highest_in_folder_[registry::Subject::parse(name.subject).context];
    highest = std::max<int64_t>(highest, entry.id.value_or(0));
    if (entry.id) shared_ids_.emplace(identity_of(name), *entry.id);
  }
  highest_chosen_ = highest_in_folder_;
}

wire::Result<std::optional<int32_t>> IdChoice::choose(const SchemaVersion& name,
                                                      const registry::Content& content,
                                                      UsedIds used_ids) {
  const std::string context = registry::Subject::parse(name.subject).context;
  const Identity identity = identity_of(name);
  std::optional<int32_t> id = schemas_.versions.at(name).id;
  if (const auto shared = shared_ids_.find(identity); !id && shared != shared_ids_.end())
    id = shared->second;
  const auto highest = highest_used(context);
  if (!highest) return no_id_if_refused(highest.error());
  const int64_t used = used_ids == UsedIds::kTaken ? *highest : 0;
  int64_t highest_in_registry = 0;
  if (id) {
    registry::Content sent = content;
    sent.update_fingerprint();
    const auto stored = look_up(context, *id, sent.fingerprint);
    if (!stored) return no_id_if_refused(stored.error());
    if (has_schema(*stored) ? is_same(*stored, name, content)
                            : used == 0 || *id > used || (*stored)["hadGuid"].is_true())
      return id;
    highest_in_registry = (*stored)["maxId"].integer().value_or(0);
  }
  // The registry's next id may be one that a later schema of the folder wants to keep.  And only a
  // schema that comes with an id is exempt from the rules for new ones.
  if (highest_in_registry >= highest_in_folder_.at(context) &&
      schemas_.parse(name, schema::Origin::kNew))
    return std::optional<int32_t>();
  auto chosen = id_above_all(context, used);
  if (chosen && *chosen) shared_ids_[identity] = **chosen;
  return chosen;
}

IdChoice::Identity IdChoice::identity_of(const SchemaVersion& name) const {
  registry::Content content = schemas_.versions.at(name).content;
  content.update_fingerprint();
  return {registry::Subject::parse(name.subject).context, content.fingerprint};
}

wire::Result<int64_t> IdChoice::highest_used(const std::string& context) {
  if (!highest_used_.contains(context)) {
    // Any id shows the highest one, and this one belongs to no schema that the user may not read.
    const auto stored = look_up(context, INT32_MAX);
    if (!stored) return stored.error();
    highest_used_[context] = (*stored)["maxId"].integer().value_or(0);
  }
  return highest_used_.at(context);
}

wire::Result<wire::Json> IdChoice::look_up(const std::string& context, int64_t id,
                                           const registry::Fingerprint& former) const {
  std::string target = fmt::format("/schemas/ids/{}?fetchMaxId=true&{}={}", id,
                                   registry::kFormerGuidParameter, registry::guid_text(former));
  if (context != registry::kDefaultContext)
    target += "&subject=" + wire::percent_encoded(registry::Subject{context}.text());
  auto json = registry_.call({.target = target});
  if (!json && json.error().code == wire::ErrorCode::kResourceNotFound) return wire::Json();
  return json;
}

// Registries print a schema in different ways.
bool IdChoice::is_same(const wire::Json& stored, const SchemaVersion& name,
                       const registry::Content& content) const {
  const auto other = registry::Content::read(stored);
  if (!other || other->type != content.type || other->references != content.references ||
      other->contract != content.contract)
    return false;
  const auto theirs = registry_.parse(stored);
  const auto ours = schemas_.parse(name);
  return theirs && ours &&
         *(*theirs)->text(schema::Form::kCanonical) == *(*ours)->text(schema::Form::kCanonical);
}

wire::Result<std::optional<int32_t>> IdChoice::id_above_all(const std::string& context,
                                                            int64_t used) {
  constexpr int kAttemptsMax = 100;
  int64_t& highest = highest_chosen_.at(context);
  highest = std::max(highest, used);
  for (int attempt = 0; attempt < kAttemptsMax && highest < INT32_MAX; ++attempt) {
    const auto stored = look_up(context, ++highest);
    if (!stored) return no_id_if_refused(stored.error());
    if (!has_schema(*stored)) return std::optional(static_cast<int32_t>(highest));
    highest = std::max(highest, (*stored)["maxId"].integer().value_or(0));
  }
  return std::optional<int32_t>();
}

}  // namespace dataset

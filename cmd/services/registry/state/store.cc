#include "cmd/services/registry/state/store.h"

#include <algorithm>
#include <ranges>
#include <utility>

#include <fmt/core.h>

namespace registry {
namespace {

using wire::Json;

std::optional<int32_t> number_of(const Json& json) {
  const int64_t number = json.integer().value_or(-1);
  if (number < 0 || number > INT32_MAX) return std::nullopt;
  return static_cast<int32_t>(number);
}

Use target_of(const Reference& reference, std::string_view context) {
  return {Subject::parse(reference.subject, context).text(), reference.version};
}

// The nodes of the containers take about so much for a schema, a version, a reference or a setting.
constexpr size_t kEntryBytes = 256;

size_t memory_of(const Content& content) {
  size_t bytes = kEntryBytes + content.text.size() + content.contract.metadata().size() +
                 content.contract.rule_set().size();
  for (const Reference& reference : content.references)
    bytes += kEntryBytes + reference.name.size() + reference.subject.size();
  return bytes;
}

// The subject is in the version's entry, in its schema's list of uses, and in each reference.
size_t memory_of_version(const std::string& subject, const Content& content) {
  size_t bytes = kEntryBytes + 2 * subject.size();
  for (const Reference& reference : content.references)
    bytes += kEntryBytes + subject.size() + reference.subject.size();
  return bytes;
}

size_t memory_of(const Json& json) {
  size_t bytes = sizeof(Json) + json.name().size() + json.text().size();
  for (const Json& item : json.items()) bytes += memory_of(item);
  return bytes;
}

}  // namespace

// A context keeps its highest id, so it is never removed.
Store::Context& Store::add_context(const std::string& name) {
  const auto [found, is_new] = contexts_.try_emplace(name);
  if (is_new && name != kDefaultContext) version_bytes_ += kEntryBytes + name.size();
  return found->second;
}

void Store::put_settings(Settings& all, const std::string& subject, const Json& value) {
  const auto memory = [&subject](const Json& members) {
    return kEntryBytes + subject.size() + memory_of(members);
  };
  if (const auto old = all.extract(subject)) settings_bytes_ -= memory(old.mapped());
  if (value.is_null()) return;
  Json& members = all[subject] = Json::object();
  for (const Json& member : value.items()) {
    const std::string& name = member.name();
    if (name != "subject" && name != "offset" && name != "ts" && !member.is_null())
      members.add(name, member);
  }
  settings_bytes_ += memory(members);
}

wire::Status Store::apply(std::string_view key, std::optional<std::string_view> value,
                          Source source) {
  const auto key_json = Json::parse(key);
  if (!key_json) return schema::invalid("its key: " + key_json.error().detail);
  const auto value_json = value ? Json::parse(*value) : Json();
  if (!value_json) return schema::invalid("its value: " + value_json.error().detail);
  if (value && !value_json->is_object()) return schema::invalid("its value is no JSON object");
  const auto own_key = apply(*key_json, *value_json, source);
  if (!own_key) return own_key.error();
  if (own_key->empty() || *own_key == key) return {};
  std::pair<std::string, std::string> spelling(*own_key, key);
  value ? void(spellings_.insert(std::move(spelling))) : void(spellings_.erase(spelling));
  return {};
}

wire::Result<std::string> Store::apply(const Json& key, const Json& value, Source source) {
  const std::string& type = key["keytype"].text();
  const Subject parts = Subject::parse(key["subject"].text());
  const std::string subject = parts.text();
  if (type == "SCHEMA") {
    const auto number = number_of(key["version"]);
    if (!number) return schema::invalid("its key lacks the version");
    if (value.is_null()) {
      remove_version(subject, *number);
    } else if (auto put = put_version(subject, *number, value, source); !put) {
      return put.error();
    }
    return source.is_foreign ? schema_key(subject, *number) : std::string();
  }
  if (type == "CONFIG" || type == "MODE") {
    put_settings(type == "CONFIG" ? configs_ : modes_, subject, value);
    return subject_key(type, subject);
  }
  if (type == "CONTEXT") add_context(key["context"].text()).has_record = !value.is_null();
  if (value.is_null()) return std::string();
  if (type == "CLEAR_SUBJECT") forget_deleted(subject);
  if (const auto found = subjects_.find(subject);
      type == "DELETE_SUBJECT" && found != subjects_.end()) {
    for (Version& version : found->second)
      version.is_deleted |= version.number <= number_of(value["version"]).value_or(0);
  }
  if (type == "NOOP" && parts.name == kHighestIdName)
    raise_highest_id(parts.context, number_of(value["id"]).value_or(0));
  return std::string();
}

wire::Status Store::put_version(const std::string& subject, int32_t number, const Json& value,
                                Source source) {
  const auto id = number_of(value["id"]);
  if (!id) return schema::invalid("its value lacks the id");
  const std::string context_name = Subject::parse(subject).context;
  Context& context = add_context(context_name);
  context.highest_id = std::max(context.highest_id, *id);
  auto content = Content::read(value);
  if (!content) return schema::invalid(content.error().message);
  const Identity* const known = identity(context_name, *id);
  if (known != nullptr && known->content->fingerprint != content->fingerprint)
    return schema::invalid(fmt::format("an earlier record has another schema with the id {}", *id));
  remove_version(subject, number);
  // The type is no part of the fingerprint, and a few texts are valid in two.
  ContentPtr own;
  Identity& identity = context.by_id[*id];
  if (identity.content != nullptr && identity.content->type != content->type)
    own = std::make_shared<const Content>(*content);
  if (identity.content == nullptr) {
    identity.content = std::make_shared<const Content>(std::move(*content));
    context.ids[identity.content->fingerprint].push_back(*id);
    version_bytes_ += memory_of(*identity.content);
  }
  version_bytes_ += memory_of_version(subject, *identity.content) + (own ? memory_of(*own) : 0);
  identity.uses.push_back({subject, number});
  for (const Reference& reference : identity.content->references)
    references_.emplace(target_of(reference, context_name), identity.uses.back());
  Versions& all = subjects_[subject];
  // Most subjects have few versions, so doubling would leave much of the memory unused.
  if (all.size() == all.capacity()) all.reserve(all.size() + all.size() / 4 + 1);
  all.insert(std::ranges::lower_bound(all, number, {}, &Version::number),
             {.number = number,
              .id = *id,
              .is_deleted = value["deleted"].is_true(),
              .is_foreign = source.is_foreign,
              .timestamp_ms = source.timestamp_ms,
              .content = own != nullptr ? own : identity.content});
  return {};
}

void Store::remove_version(const std::string& subject, int32_t number) {
  const Version* const version = find(subject, number, Deleted::kShow);
  if (version == nullptr) return;
  const Use use{subject, number};
  const std::string context_name = Subject::parse(subject).context;
  for (const Reference& reference : version->content->references)
    references_.erase({target_of(reference, context_name), use});
  Context& context = contexts_.at(context_name);
  auto& [shared, uses] = context.by_id.at(version->id);
  uses.erase(std::ranges::find(uses, use));
  version_bytes_ -= memory_of_version(subject, *shared);
  if (version->content != shared) version_bytes_ -= memory_of(*version->content);
  if (uses.empty()) {
    version_bytes_ -= memory_of(*shared);
    note_former_schema(context_name, version->id, *version->content);
    context.by_id.erase(version->id);
    auto& ids = context.ids.at(version->content->fingerprint);
    ids.erase(std::ranges::find(ids, version->id));
    if (ids.empty()) context.ids.erase(version->content->fingerprint);
  }
  Versions& all = subjects_.at(subject);
  all.erase(all.begin() + (version - all.data()));
  if (all.empty()) subjects_.erase(subject);
}

void Store::forget_deleted(const std::string& subject) {
  const bool is_context = Subject::parse(subject).name.empty();
  std::vector<Use> deleted;
  for_each_subject(subject, [&](const std::string& name, const Versions& all) {
    for (const Version& version : all) {
      if (version.is_deleted && (is_context || name == subject))
        deleted.push_back({name, version.number});
    }
    return is_context;
  });
  for (const Use& use : deleted) remove_version(use.subject, use.version);
}

void Store::clear() {
  Store empty;
  for (const auto& [name, context] : contexts_) {
    empty.add_context(name).highest_id = context.highest_id;
    for (const auto& [id, identity] : context.by_id)
      note_former_schema(name, id, *identity.content);
  }
  empty.former_schemas_ = std::move(former_schemas_);
  *this = std::move(empty);
}

void Store::note_former_schema(const std::string& context, int32_t id, const Content& content) {
  constexpr size_t kFormerSchemasMax = 100'000;
  former_schemas_[{context, id}] = content.fingerprint;
  if (former_schemas_.size() > kFormerSchemasMax) former_schemas_.erase(former_schemas_.begin());
}

const Fingerprint* Store::former_schema(const std::string& context, int32_t id) const {
  const auto found = former_schemas_.find({context, id});
  return found == former_schemas_.end() ? nullptr : &found->second;
}

bool Store::raise_highest_id(const std::string& context, int32_t id) {
  int32_t& highest = add_context(context).highest_id;
  return std::exchange(highest, std::max(highest, id)) < id;
}

const Store::Versions& Store::versions(const std::string& subject) const {
  static const Versions kNone;
  const auto found = subjects_.find(subject);
  return found == subjects_.end() ? kNone : found->second;
}

const Version* Store::find(const std::string& subject, int32_t number, Deleted deleted) const {
  const Versions& all = versions(subject);
  const auto is_shown = [deleted](const Version& each) {
    return !each.is_deleted || deleted == Deleted::kShow;
  };
  if (number == kLatestVersion) {
    const auto latest = std::find_if(all.rbegin(), all.rend(), is_shown);
    return latest == all.rend() ? nullptr : &*latest;
  }
  const auto found = std::ranges::lower_bound(all, number, {}, &Version::number);
  return found != all.end() && found->number == number && is_shown(*found) ? &*found : nullptr;
}

// One subject may have thousands of schemas, and one schema thousands of subjects.
const Version* Store::find_by_id(const Subject& subject, int32_t id, Deleted deleted) const {
  const Identity* const known = identity(subject.context, id);
  if (known == nullptr) return nullptr;
  const std::string name = subject.text();
  const Version* best = nullptr;
  const auto consider = [&](const Version& version) {
    if (version.id != id || (version.is_deleted && deleted == Deleted::kHide)) return;
    if (best == nullptr ||
        std::pair(!version.is_deleted, version.number) > std::pair(!best->is_deleted, best->number))
      best = &version;
  };
  if (const Versions& all = versions(name); all.size() <= known->uses.size()) {
    std::ranges::for_each(all, consider);
    return best;
  }
  for (const Use& use : known->uses) {
    if (use.subject == name) consider(*find(name, use.version, Deleted::kShow));
  }
  return best;
}

const Version* Store::find_equal(const Subject& subject, const Content& content,
                                 Deleted deleted) const {
  const auto& all = context(subject.context).ids;
  const auto ids = all.find(content.fingerprint);
  if (ids == all.end()) return nullptr;
  for (auto id = ids->second.rbegin(); id != ids->second.rend(); ++id) {
    if (const Version* const found = find_by_id(subject, *id, deleted)) return found;
  }
  return nullptr;
}

const Store::Identity* Store::identity(std::string_view context_name, int32_t id) const {
  const auto& by_id = context(context_name).by_id;
  const auto found = by_id.find(id);
  return found == by_id.end() ? nullptr : &found->second;
}

const Store::Context& Store::context(std::string_view name) const {
  static const Context kEmpty;
  const auto found = contexts_.find(name);
  return found == contexts_.end() ? kEmpty : found->second;
}

void Store::for_each_subject(std::string_view prefix, Visit visit) const {
  constexpr std::string_view kAllContexts = ":*:";
  if (prefix.starts_with(kAllContexts)) {
    prefix.remove_prefix(kAllContexts.size());
    for (const auto& [name, all] : subjects_) {
      if (!prefix.empty() && !Subject::parse(name).name.starts_with(prefix)) continue;
      if (!visit(name, all)) return;
    }
    return;
  }
  const std::string start = Subject::parse(prefix).text();
  for (auto at = subjects_.lower_bound(start);
       at != subjects_.end() && at->first.starts_with(start); ++at) {
    if (at->first.starts_with(":.") == start.starts_with(":.") && !visit(at->first, at->second))
      return;
  }
}

std::vector<Use> Store::referrers(const std::string& subject, int32_t version,
                                  Deleted deleted) const {
  const Use target{subject, version};
  std::vector<Use> found;
  for (auto at = references_.lower_bound({target, {}});
       at != references_.end() && at->first == target; ++at) {
    if (find(at->second.subject, at->second.version, deleted) != nullptr)
      found.push_back(at->second);
  }
  return found;
}

void Store::add_tombstones(const std::string& key, std::vector<Record>& to) const {
  to.push_back({key});
  for (auto at = spellings_.lower_bound({key, ""}); at != spellings_.end() && at->first == key;
       ++at)
    to.push_back({at->second});
}

}  // namespace registry

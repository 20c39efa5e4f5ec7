// The routes that read schemas by their ids, and across subjects.
#include <algorithm>

#include <fmt/core.h>

#include "cmd/platform/http/router.h"
#include "cmd/services/registry/routes/call.h"
#include "cmd/services/registry/routes/listing_room.h"
#include "cmd/services/registry/state/contracts.h"
#include "cmd/services/registry/state/settings.h"
#include "wire/base/number.h"

namespace registry {
namespace {

struct FoundId {
  std::string context;
  int32_t id = 0;
  const Store::Identity* identity = nullptr;
  Use use = {};  // one that the client may read
};

Refusal id_not_found(const Call& call) {
  return {Code::kSchemaNotFound, fmt::format("Schema {} not found", call.argument)};
}

// Prefers the subject that was asked for, and then a version that is not deleted.
Result<FoundId> with_use(const Call& call, const Subject& asked, int32_t id) {
  FoundId found{asked.context, id, call.store.identity(asked.context, id)};
  if (found.identity == nullptr) return id_not_found(call);
  const Version* const own = call.store.find_by_id(asked, id, Deleted::kShow);
  if (own != nullptr && call.may_read(asked.text(), own->number)) {
    found.use = {asked.text(), own->number};
    return found;
  }
  for (const Use& use : found.identity->uses) {
    if (!call.may_read(use.subject, use.version)) continue;
    found.use = use;
    if (call.store.find(use.subject, use.version, Deleted::kHide) != nullptr) break;
  }
  if (found.use.subject.empty()) return forbidden(Right::kRead, asked);
  return found;
}

Result<FoundId> find_id(const Call& call) {
  const auto number = wire::parse_number<int32_t>(call.argument);
  if (!number) return Refusal{Code::kNoSuchRoute, "the id of a schema is a number"};
  const int32_t id = *number;
  const Subject asked =
      follow_alias(call.store, Subject::parse(call.parameter("subject"), call.context));
  // A consumer knows its topic, but not the context in which the producer has registered.
  if (asked.context == kDefaultContext && !asked.name.empty() &&
      call.store.find_by_id(asked, id, Deleted::kShow) == nullptr) {
    for (const auto& [name, context] : call.store.contexts()) {
      const Subject other{name, asked.name};
      if (call.store.find_by_id(other, id, Deleted::kShow) != nullptr)
        return with_use(call, other, id);
    }
  }
  return with_use(call, asked, id);
}

// Those that the client may read.
Result<std::vector<FoundId>> find_guid(const Call& call) {
  const auto fingerprint = parse_guid(call.argument);
  if (!fingerprint) return id_not_found(call);
  std::vector<FoundId> all;
  Refusal refusal = id_not_found(call);
  for (const auto& [name, context] : call.store.contexts()) {
    const auto ids = context.ids.find(*fingerprint);
    if (ids == context.ids.end()) continue;
    for (const int32_t id : ids->second) {
      auto found = with_use(call, Subject{name}, id);
      found ? all.push_back(std::move(*found)) : void(refusal = found.error());
    }
  }
  if (all.empty()) return refusal;
  return all;
}

Body id_body(const Call& call, const FoundId& found) {
  const Version& version = *call.store.find(found.use.subject, found.use.version, Deleted::kShow);
  const auto shown = formatted(call, *version.content, found.context);
  if (!shown) return shown.error();
  wire::JsonWriter json;
  json.object().field("subject", found.use.subject).field("version", version.number);
  json.field("guid", guid_text(shown->fingerprint));
  shown->write(json);
  if (call.flag("fetchMaxId")) json.field("maxId", call.store.context(found.context).highest_id);
  if (version.timestamp_ms >= 0) json.field("ts", version.timestamp_ms);
  return json.field("deleted", version.is_deleted).take();
}

// An import asks for this, so that it gives no id of a deleted schema to another one.
Body absent_id_body(const Call& call) {
  const std::string context = Subject::parse(call.parameter("subject"), call.context).context;
  const auto id = wire::parse_number<int32_t>(call.argument);
  const Fingerprint* const former = id ? call.store.former_schema(context, *id) : nullptr;
  wire::JsonWriter json;
  json.object().field("maxId", call.store.context(context).highest_id);
  json.field("hadGuid",
             former != nullptr && guid_text(*former) == call.parameter(kFormerGuidParameter));
  return json.take();
}

Result<std::vector<Use>> shown_uses(const Call& call) {
  const auto found = find_id(call);
  if (!found) return found.error();
  std::vector<Use> uses;
  for (const Use& use : found->identity->uses) {
    if (call.store.find(use.subject, use.version, call.deleted()) != nullptr &&
        call.may_read(use.subject, use.version))
      uses.push_back(use);
  }
  std::ranges::sort(uses);
  return uses;
}

// By the subject that they stand for.
std::map<std::string, std::vector<std::string>> aliases_of(const Call& call) {
  std::map<std::string, std::vector<std::string>> aliases;
  for (const auto& [subject, config] : call.store.configs()) {
    if (config["alias"].is_string() && call.may_read(subject))
      aliases[follow_alias(call.store, Subject::parse(subject)).text()].push_back(subject);
  }
  return aliases;
}

}  // namespace

bool asks_for_known_id(const Store& store, const http::ServerRequest& request) {
  const auto arguments = http::match_path("schemas/ids/#", http::decoded_segments(request.path));
  if (request.method != "GET" || !arguments) return false;
  const std::string* const max_id = request.parameter("fetchMaxId");
  if ((max_id != nullptr && *max_id != "false") ||
      request.parameter(kFormerGuidParameter) != nullptr)
    return false;
  const int32_t id = wire::parse_number<int32_t>(arguments->front()).value_or(0);
  const std::string* const subject = request.parameter("subject");
  if (subject == nullptr || subject->empty()) return store.identity(kDefaultContext, id) != nullptr;
  // A subject that lacks the id here may have got it in another context.
  return store.find_by_id(follow_alias(store, Subject::parse(*subject)), id, Deleted::kShow) !=
         nullptr;
}

Body list_schemas(Call& call) {
  constexpr size_t kSchemasMax = 1'000;
  Page page(call, kSchemasMax);
  const auto aliases = call.flag("aliases") ? aliases_of(call) : decltype(aliases_of(call))();
  const std::string_view rule_type = call.parameter("ruleType");
  ListingRoom room(call.request.response_bytes_max);
  Result<> written;
  // Unlike /subjects, it stays in the default context unless asked.
  const bool has_prefix = call.request.parameter("subjectPrefix") != nullptr;
  const std::string prefix = has_prefix ? call.prefix() : Subject{call.context}.text();
  call.store.for_each_subject(prefix, [&](const std::string& subject, const auto& versions) {
    if (!call.may_read(subject)) return true;
    const Version* const latest = call.store.find(subject, kLatestVersion, call.deleted());
    for (const Version& version : versions) {
      if ((version.is_deleted && !call.flag("deleted")) ||
          (call.flag("latestOnly") && &version != latest) ||
          (!rule_type.empty() &&
           !has_rule_of_type(version.content->contract.rule_set(), rule_type)) ||
          !page.takes_next())
        continue;
      written = write_version(call, subject, version, page.json.object());
      if (!written) return false;
      if (const auto own = aliases.find(subject); own != aliases.end())
        page.json.field("aliases", own->second);
      page.json.end();
      written = room.check(page.json.size());
      if (!written) return false;
    }
    return !page.is_full();
  });
  return written ? Body(page.json.take()) : written.error();
}

Body get_by_id(Call& call) {
  const auto found = find_id(call);
  if (!found && found.error().code == Code::kSchemaNotFound &&
      !call.parameter(kFormerGuidParameter).empty())
    return absent_id_body(call);
  return found ? id_body(call, *found) : found.error();
}

Body get_text_by_id(Call& call) {
  const auto found = find_id(call);
  if (!found) return found.error();
  const auto shown = formatted(call, *found->identity->content, found->context);
  return shown ? Body(shown->text) : shown.error();
}

Body get_subjects_of_id(Call& call) {
  const auto uses = shown_uses(call);
  if (!uses) return uses.error();
  Page page(call);
  for (size_t at = 0; at < uses->size(); ++at) {
    const std::string& subject = (*uses)[at].subject;
    if (at == 0 || subject != (*uses)[at - 1].subject) page.add(subject);
  }
  return page.json.take();
}

Body get_versions_of_id(Call& call) {
  const auto uses = shown_uses(call);
  if (!uses) return uses.error();
  Page page(call);
  for (const Use& use : *uses) {
    if (page.takes_next())
      page.json.object().field("subject", use.subject).field("version", use.version).end();
  }
  return page.json.take();
}

Body get_by_guid(Call& call) {
  const auto found = find_guid(call);
  return found ? id_body(call, found->front()) : found.error();
}

Body get_ids_of_guid(Call& call) {
  const auto all = find_guid(call);
  if (!all) return all.error();
  Page page(call);
  for (const FoundId& found : *all) {
    if (page.takes_next())
      page.json.object().field("context", found.context).field("id", found.id).end();
  }
  return page.json.take();
}

Body list_contexts(Call& call) {
  std::set<std::string_view> names{kDefaultContext};
  for (const auto& [name, context] : call.store.contexts()) {
    if (context.has_record || !context.by_id.empty()) names.insert(name);
  }
  Page page(call);
  for (const std::string_view name : names) {
    if (name.starts_with(call.parameter("contextPrefix"))) page.add(name);
  }
  return page.json.take();
}

}  // namespace registry

// The routes that read subjects and their versions.
#include <algorithm>

#include "cmd/services/registry/routes/call.h"
#include "cmd/services/registry/state/contracts.h"

namespace registry {

// With withLatest=true, which only this registry knows, a subject is an object with its latest version.
Body list_subjects(Call& call) {
  // Further subjects are only names, so that the response stays within the limits of our JSON parser.
  constexpr size_t kObjectsMax = 10'000;
  size_t objects_left = call.flag("withLatest") ? kObjectsMax : 0;
  Page page(call);
  const bool shows_live = !call.flag("deletedOnly");
  const bool shows_deleted = !shows_live || call.flag("deleted");
  call.store.for_each_subject(call.prefix(), [&](const std::string& subject, const auto& versions) {
    const auto latest = std::find_if(versions.rbegin(), versions.rend(),
                                     [](const Version& each) { return !each.is_deleted; });
    const bool is_deleted = latest == versions.rend();
    if (!(is_deleted ? shows_deleted : shows_live) || !call.may_read(subject)) return true;
    if (is_deleted || objects_left == 0) {
      page.add(subject);
    } else if (page.takes_next()) {
      --objects_left;
      page.json.object().field("subject", subject).field("version", latest->number);
      page.json.field("id", latest->id).field("schemaType", name_of(latest->content->type)).end();
    }
    return !page.is_full();
  });
  return page.json.take();
}

Body list_versions(Call& call) {
  const bool shows_live = !call.flag("deletedOnly");
  const bool shows_deleted = !shows_live || call.flag("deleted");
  const std::string subject = call.subject.text();
  if (call.store.find(subject, kLatestVersion, shows_deleted ? Deleted::kShow : Deleted::kHide) ==
      nullptr)
    return subject_not_found(call.subject);
  const int32_t sign_of_deleted = call.flag("deletedAsNegative") ? -1 : 1;
  Page page(call);
  for (const Version& version : call.store.versions(subject)) {
    if (version.is_deleted ? shows_deleted : shows_live)
      page.add(version.number * (version.is_deleted ? sign_of_deleted : 1));
  }
  return page.json.take();
}

Body get_version(Call& call) {
  const auto version = find_version(call, call.deleted());
  if (!version) return version.error();
  return version_body(call, call.subject.text(), **version);
}

Body get_version_text(Call& call) {
  const auto version = find_version(call, call.deleted());
  if (!version) return version.error();
  const auto shown = formatted(call, *(*version)->content, call.subject.context);
  return shown ? Body(shown->text) : shown.error();
}

Body get_referrers(Call& call) {
  const auto version = find_version(call, Deleted::kShow);
  if (!version) return version.error();
  std::set<int32_t> ids;
  for (const Use& use :
       call.store.referrers(call.subject.text(), (*version)->number, call.deleted()))
    ids.insert(call.store.find(use.subject, use.version, Deleted::kShow)->id);
  Page page(call);
  for (const int32_t id : ids) page.add(id);
  return page.json.take();
}

Body get_by_metadata(Call& call) {
  std::vector<std::string_view> keys;
  std::vector<std::string_view> values;
  for (const auto& [name, text] : call.request.query) {
    if (name == "key" || name == "value") (name == "key" ? keys : values).push_back(text);
  }
  if (keys.size() != values.size()) return Refusal{Code::kBadRequest, "each key needs a value"};
  const std::string subject = call.subject.text();
  if (call.store.find(subject, kLatestVersion, call.deleted()) == nullptr)
    return subject_not_found(call.subject);
  const auto& versions = call.store.versions(subject);
  for (auto version = versions.rbegin(); version != versions.rend(); ++version) {
    const auto has = [&](std::string_view key, std::string_view value) {
      return property_of(version->content->contract.metadata(), key) == value;
    };
    if ((!version->is_deleted || call.flag("deleted")) && std::ranges::equal(keys, values, has))
      return version_body(call, subject, *version);
  }
  return Refusal{Code::kSchemaNotFound, "Schema not found"};
}

}  // namespace registry

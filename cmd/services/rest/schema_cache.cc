#include "cmd/services/rest/schema_cache.h"

#include <algorithm>

#include <fmt/core.h>

#include "wire/base/percent_encoding.h"

namespace rest {
namespace {

bool is_still_registered(const registry::RegistryClient& registry, const ChosenSchema& chosen) {
  const auto object = registry.call({.target = fmt::format("/schemas/ids/{}?subject={}", chosen.id,
                                                           wire::percent_encoded(chosen.subject))});
  return object.ok() && (*object)["subject"].text() == chosen.subject &&
         (*object)["version"].integer() == chosen.version &&
         (*object)["ts"].integer() == chosen.registered_ms && !(*object)["deleted"].is_true();
}

}  // namespace

Result<ChosenPtr> SchemaCache::find(const Source& source, const SchemaChoice& choice, Time now) {
  const Key key{source.user, choice};
  const Entry known = look_up(key, now);
  const bool is_stable = known.chosen != nullptr && !choice.is_latest();
  if (is_stable && (source.is_own ? is_still_registered(source.registry, *known.chosen)
                                  : now < known.asked_at + kTrustedAge))
    return known.chosen;
  const auto fetched = fetch_schema(source.registry, choice, known.chosen.get());
  ChosenPtr chosen;
  if (fetched) {
    chosen = std::make_shared<const ChosenSchema>(*fetched);
  } else if (is_stable && !source.is_own && fetched.error().is_of_absent_registry) {
    chosen = known.chosen;
  }
  // A registry that hangs must not make the new entry old at once.
  replace(key, {chosen, std::max(now, std::chrono::steady_clock::now()), now});
  if (chosen == nullptr) return fetched.error();
  return chosen;
}

size_t SchemaCache::bytes_of(const Key& key, const Entry& entry) {
  constexpr size_t kEntryBytes = 500;
  const SchemaChoice& choice = key.second;
  return kEntryBytes + choice.subject.size() + (choice.text ? choice.text->size() : 0) +
         entry.chosen->text.size() + entry.chosen->import_bytes;
}

SchemaCache::Entry SchemaCache::look_up(const Key& key, Time now) {
  const std::lock_guard lock(mutex_);
  const auto found = entries_.find(key);
  if (found == entries_.end()) return {};
  found->second.used_at = now;
  return found->second;
}

void SchemaCache::replace(const Key& key, Entry entry) {
  const std::lock_guard lock(mutex_);
  const auto erase = [this](auto position) {
    bytes_ -= bytes_of(position->first, position->second);
    entries_.erase(position);
  };
  if (const auto old = entries_.find(key); old != entries_.end()) erase(old);
  if (entry.chosen == nullptr || bytes_of(key, entry) > kBytesMax) return;
  bytes_ += bytes_of(key, entry);
  while (bytes_ > kBytesMax)
    erase(std::ranges::min_element(entries_, {},
                                   [](const auto& each) { return each.second.used_at; }));
  entries_.emplace(key, std::move(entry));
}

}  // namespace rest

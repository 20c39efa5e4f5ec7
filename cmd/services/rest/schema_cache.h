// The schemas that produce requests have chosen, parsed, for each user.
//
// The broker's own registry confirms a schema for each request, which it does from memory.  So a deleted
// subject or a lost right counts at once.  Another registry is asked again after kTrustedAge, and while it is
// away the last response holds.  The latest version is looked up for each request.
//
// Any thread may call.  It blocks.
#pragma once

#include <chrono>
#include <cstddef>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <utility>

#include "cmd/services/rest/schema_choice.h"

namespace rest {

using ChosenPtr = std::shared_ptr<const ChosenSchema>;

class SchemaCache {
 public:
  using Time = std::chrono::steady_clock::time_point;

  static constexpr std::chrono::seconds kTrustedAge{10};
  // This counts texts, with those of imports.  A parsed schema takes up to 30 times as much.
  static constexpr size_t kBytesMax = size_t{2} << 20;

  struct Source {
    const registry::RegistryClient& registry;
    bool is_own = false;
    const std::string& user;
  };
  Result<ChosenPtr> find(const Source& source, const SchemaChoice& choice, Time now);

 private:
  using Key = std::pair<std::string, SchemaChoice>;
  struct Entry {
    ChosenPtr chosen;
    Time asked_at;
    Time used_at;
  };

  static size_t bytes_of(const Key& key, const Entry& entry);
  Entry look_up(const Key& key, Time now);
  // An entry without a schema only removes the old one.
  void replace(const Key& key, Entry entry);

  std::mutex mutex_;  // guards the next two
  std::map<Key, Entry> entries_;
  size_t bytes_ = 0;
};

}  // namespace rest

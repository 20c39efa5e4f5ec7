// The records of the topic _schemas, in the format of Confluent's registry.  Keys and values are JSON.
// Compaction compares the bytes of keys, so their members have a fixed order.
//
//   keytype          key              value; null deletes the key
//   SCHEMA           subject, version the schema with its id, and whether it is soft-deleted
//   CONFIG, MODE     subject          the settings; without a subject those of the default context
//   DELETE_SUBJECT   subject          the version up to which all are soft-deleted
//   CLEAR_SUBJECT    subject          its soft-deleted versions are forgotten
//   CONTEXT          tenant, context  it exists
//   NOOP             subject          nothing, for other registries.  Ours notes the highest id of a context
//                                     there before it deletes that id, so that the id is not given out again
#pragma once

#include <atomic>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "cmd/services/registry/state/content.h"

namespace registry {

inline constexpr char kSchemasTopic[] = "_schemas";
// In its context, the subject of the NOOP.
inline constexpr std::string_view kHighestIdName = "odradek.highest.id";

struct Record {
  std::string key;
  std::optional<std::string> value = {};

  bool operator==(const Record&) const = default;
};

// Remembers Schema::outline() of a stored schema, so that a registration need not parse it again.
// The readers of the store fill it in, from any thread.
class KnownOutline {
 public:
  KnownOutline() = default;
  KnownOutline(const KnownOutline& other) : bits_(other.bits_.load()) {}
  KnownOutline& operator=(const KnownOutline& other) {
    bits_ = other.bits_.load();
    return *this;
  }

  bool is_known() const { return bits_ != 0; }
  bool differs_from(size_t outline) const { return is_known() && bits_ != bits_of(outline); }
  void set(size_t outline) const { bits_ = bits_of(outline); }

 private:
  static uint32_t bits_of(size_t outline) { return static_cast<uint32_t>(outline) | 1; }

  mutable std::atomic<uint32_t> bits_ = 0;
};

struct Version {
  int32_t number = 0;
  int32_t id = 0;
  bool is_deleted = false;  // softly
  bool is_foreign = false;  // another registry has written it, and may print schemas in another way
  KnownOutline outline = {};
  int64_t timestamp_ms = -1;
  ContentPtr content = nullptr;
};

std::string schema_key(std::string_view subject, int32_t version);
// For the other types with a subject.
std::string subject_key(std::string_view type, std::string_view subject);
std::string context_key(std::string_view context);

Record schema_record(std::string_view subject, const Version& version);
// `members` is an object.
Record subject_record(std::string_view type, std::string_view subject, const wire::Json& members);
Record context_record(std::string_view context);
Record highest_id_record(std::string_view context, int32_t id);

}  // namespace registry

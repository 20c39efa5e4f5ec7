// What an id stands for: the text of a schema with its references, metadata and rules.
#pragma once

#include <array>
#include <compare>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cmd/schema/schema.h"
#include "cmd/services/registry/state/refusal.h"
#include "wire/json/json_writer.h"
#include "wire/json/tree/json.h"

namespace registry {

inline constexpr int32_t kLatestVersion = -1;

struct Reference {
  std::string name;
  std::string subject;  // without a context it is in that of the schema
  int32_t version = kLatestVersion;

  auto operator<=>(const Reference&) const = default;
};

// An MD5.  Within a context, equal fingerprints have one id.
using Fingerprint = std::array<uint8_t, 16>;

// The fingerprint as a UUID.
std::string guid_text(const Fingerprint& fingerprint);
std::optional<Fingerprint> parse_guid(std::string_view text);

// The metadata and the rules of a schema are JSON in the form of contracts.h, or empty.  Few schemas have
// any, so they are kept apart, and the registry needs less memory for all others.
class Contract {
 public:
  Contract() = default;
  Contract(std::string metadata, std::string rule_set);

  bool empty() const { return texts_ == nullptr; }
  std::string_view metadata() const { return empty() ? std::string_view() : texts_->metadata; }
  std::string_view rule_set() const { return empty() ? std::string_view() : texts_->rule_set; }
  bool operator==(const Contract& other) const {
    return metadata() == other.metadata() && rule_set() == other.rule_set();
  }

 private:
  struct Texts {
    std::string metadata;
    std::string rule_set;
  };

  std::shared_ptr<const Texts> texts_;
};

struct Content {
  std::string text;
  std::vector<Reference> references;
  Contract contract;
  Fingerprint fingerprint = {};
  schema::Type type = schema::Type::kAvro;
  // Protobuf that release 0.2.0 or another registry has printed.  Clients may have got its id for a schema
  // that is printed differently today.
  bool is_legacy = false;

  // From a request, or from a record of _schemas.
  static Result<Content> read(const wire::Json& object);
  // After a change.
  void update_fingerprint();
  // As members of the open object.
  void write(wire::JsonWriter& json) const;
  // The same for a record of _schemas.
  void write_stored(wire::JsonWriter& json) const;
};

using ContentPtr = std::shared_ptr<const Content>;

}  // namespace registry

// How a produce request names a schema, and how the registry is asked for it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "cmd/services/registry/reading/registry_client.h"
#include "cmd/services/rest/problem.h"

namespace rest {

// A schema of a subject: by its text, which is registered, or its id, or its version, or else the latest.
struct SchemaChoice {
  std::string subject;
  // The name of the schema's record completes the subject.  This needs a text or an id.
  bool appends_record_name = false;
  std::optional<schema::Type> type;  // needed with a text
  std::optional<std::string> text;
  std::optional<int32_t> id;
  std::optional<int32_t> version;

  bool is_latest() const { return !text && !id && !version; }
  auto operator<=>(const SchemaChoice&) const = default;
};

struct ChosenSchema {
  std::string subject;
  int32_t id = 0;
  int32_t version = 0;
  std::string text;
  // After a reset, an id may come back with the same text and with other imports.
  std::optional<int64_t> registered_ms = std::nullopt;
  schema::SchemaPtr parsed = nullptr;
  size_t import_bytes = 0;  // of the texts that it refers to

  // Returns a text such as "version 2 of orders-value".
  std::string name() const;
};

// Blocks, to ask the registry.  `earlier` may be null; if it is still the right one, nothing is parsed.
Result<ChosenSchema> fetch_schema(const registry::RegistryClient& registry,
                                  const SchemaChoice& choice, const ChosenSchema* earlier);

Problem no_registry();

}  // namespace rest

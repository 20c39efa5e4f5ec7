// Collects the schemas of an export: whole subjects, and all that they refer to.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "cmd/dataset/manifest.h"
#include "cmd/registry/reading/record_codec.h"

namespace dataset {

class SchemaExport {
 public:
  explicit SchemaExport(const registry::RegistryClient& registry)
      : registry_(registry), decoder_(registry) {}

  wire::Status add_all_subjects();
  // It is no error if there is no such subject.
  wire::Status add_subject(const std::string& subject);

  // Adds the schema of a key or value, and returns its SchemaVersion::text().  Any bytes may begin
  // like an id, so they have a schema only if the topic's own subject has that id, or if they
  // decode by it and its subject fits the part.
  wire::Result<std::optional<std::string>> add_schema_of(const std::string& topic,
                                                         const wire::RecordView& record,
                                                         registry::Part part);

  // Fetches the texts.
  wire::Result<Schemas> finish();

 private:
  // `id` may be a GUID.
  wire::Result<std::optional<std::string>> add_id(std::string id, const std::string& topic,
                                                  registry::Part part);
  wire::Status fetch_pending();
  wire::Status fetch(const SchemaVersion& name);

  registry::RegistryClient registry_;
  registry::RecordDecoder decoder_;
  std::set<std::string> subjects_;
  std::set<SchemaVersion> live_;
  std::vector<SchemaVersion> pending_;
  // The results of add_id().  Only ids that the registry has get here.
  std::map<std::string, std::optional<std::string>> names_;
  // Of the fetched schemas, by subject and id.
  std::map<std::pair<std::string, int64_t>, std::string> names_by_id_;
  Schemas schemas_;
};

// Gives each schema a file name that differs from the others on any file system.
void name_schema_files(Schemas& schemas);

// Whether the value begins with a schema's id, or a header names one.
bool seems_to_have_schema(const wire::RecordView& record);

}  // namespace dataset

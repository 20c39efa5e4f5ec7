// Registers the schemas of a data folder, and gives records their new ids.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "cmd/dataset/files/record_json.h"
#include "cmd/dataset/manifest.h"
#include "cmd/registry/reading/registry_client.h"

namespace dataset {

class SchemaImport {
 public:
  explicit SchemaImport(Schemas schemas);

  void choose_subject(const std::string& subject) { subjects_.insert(subject); }
  // Chooses the subjects that the record names.  Fails if it has no id for them.
  wire::Status choose_for(FileRecord& record);
  // Parses the chosen schemas and their references, and finds an order to register them in.
  wire::Status check();
  int64_t count() const { return std::ssize(order_); }

  // REQUIRES: check().
  wire::Status write(const registry::RegistryClient& registry);
  // REQUIRES: write().
  wire::Status rewrite_ids(FileRecord& record) const;
  // Deletes the versions that write() has added.
  wire::Status undo(const registry::RegistryClient& registry);

 private:
  struct Registered {
    int32_t id = 0;
    int32_t version = 0;
    std::optional<registry::Fingerprint> guid;
  };

  wire::Status check_text(const SchemaVersion& name) const;
  wire::Status suspend_compatibility(const registry::RegistryClient& registry,
                                     const std::string& subject);
  wire::Status restore_compatibility(const registry::RegistryClient& registry);
  wire::Status register_version(const registry::RegistryClient& registry,
                                const SchemaVersion& name);

  Schemas schemas_;
  std::map<std::string, std::string> subject_of_;  // by SchemaVersion::text(), as is registered_
  std::set<std::string> subjects_;
  std::vector<SchemaVersion> order_;
  std::map<std::string, Registered> registered_;
  std::vector<SchemaVersion> added_;
  // The levels that new subjects get in the end; empty: the registry's.
  std::map<std::string, std::string> final_levels_;
};

}  // namespace dataset

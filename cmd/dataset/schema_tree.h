// Finds the files that a schema imports, and makes each a subject that the schema refers to.
//
// The subjects are those of Confluent's serializers and tools: the path in an import of Protobuf, the
// full name of Avro's type, and the path of the file of a JSON Schema.
#pragma once

#include <filesystem>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "cmd/dataset/manifest.h"

namespace dataset {

// Returns the type that the file's ending stands for.  The text tells Avro from JSON Schema in a .json file.
std::optional<schema::Type> type_of_schema_file(const std::filesystem::path& file,
                                                std::string_view text);
// Reads the file as an entry that has no id.  `file` is relative to `root`.
wire::Result<SchemaEntry> read_schema_file(const std::filesystem::path& root,
                                           const std::string& file,
                                           std::optional<schema::Type> type);

class SchemaTree {
 public:
  // Whether an import may lie outside of the root.
  enum class Reach : bool { kInsideRoot, kAboveRoot };

  // The files of `schemas` are relative to `root`.  REQUIRES: schemas outlives this.
  SchemaTree(std::filesystem::path root, Reach reach, Schemas& schemas);

  // Gives the schema a reference for each import that a file has, and adds those files in turn.  A schema
  // that has references already stays as it is.  An import without a file is left to the registry.
  wire::Status add_imports(const SchemaVersion& name);
  // Each of these comes behind those that it refers to.
  const std::vector<SchemaVersion>& added() const { return added_; }

 private:
  // Returns an empty text if no file has the name.
  wire::Result<std::string> find_file(const SchemaEntry& importer, const std::string& name);
  std::string file_beside(const SchemaEntry& importer, const std::string& path) const;
  // Finds the types that the files of Avro define, and each "$id" of JSON Schema.
  wire::Status index_definitions();
  void index_file(const std::filesystem::path& path);
  wire::Result<SchemaVersion> version_of(const std::string& file, schema::Type type,
                                         const std::string& imported_name);

  const std::filesystem::path root_;
  const Reach reach_;
  Schemas& schemas_;
  std::map<std::string, SchemaVersion> versions_by_file_;
  std::optional<std::map<std::string, std::string>> files_by_definition_;
  std::set<SchemaVersion> open_;  // whose imports are being added
  std::set<SchemaVersion> visited_;
  std::vector<SchemaVersion> added_;
};

}  // namespace dataset

#include "cmd/cli/records/schema_imports.h"

#include <filesystem>
#include <map>

#include <fmt/core.h>

#include "cmd/dataset/schema_tree.h"
#include "wire/base/log.h"

namespace cli {
namespace {

// Returns the version that the subject has for this schema.
wire::Result<int32_t> version_of_import(const registry::RegistryClient& registry,
                                        const std::string& subject,
                                        const registry::Content& content, NewImports new_imports) {
  wire::JsonWriter json;
  content.write(json.object());
  const registry::RegistryClient::Request look_up{"POST", registry::subject_path(subject),
                                                  json.take()};
  auto found = registry.call(look_up);
  if (!found && found.error().code == wire::ErrorCode::kResourceNotFound) {
    if (new_imports == NewImports::kRefuse) {
      return wire::Error{found.error().code,
                         "it is not registered yet. Register it first, or give --reference"};
    }
    found = registry.call({"POST", look_up.target + "/versions", look_up.body});
    // Older registries respond with the id alone.
    if (found && !(*found)["version"].is_number()) found = registry.call(look_up);
  }
  if (!found) return found.error();
  return static_cast<int32_t>((*found)["version"].integer().value_or(registry::kLatestVersion));
}

}  // namespace

wire::Result<std::vector<registry::Reference>> references_of_file(
    const registry::RegistryClient& registry, const std::string& path, schema::Type type,
    const std::string& text, NewImports new_imports) {
  const std::filesystem::path file(path);
  const std::filesystem::path root = file.has_parent_path() ? file.parent_path() : ".";
  const dataset::SchemaVersion own;
  dataset::Schemas schemas;
  dataset::SchemaEntry& entry = schemas.versions[own];
  entry.file = file.filename();
  entry.content.type = type;
  entry.content.text = text;
  dataset::SchemaTree tree(root, dataset::SchemaTree::Reach::kAboveRoot, schemas);
  if (auto added = tree.add_imports(own); !added) return added.error();
  std::map<std::string, int32_t> versions;  // by subject
  const auto renumber = [&versions](registry::Content& content) {
    for (registry::Reference& each : content.references) each.version = versions.at(each.subject);
  };
  for (const dataset::SchemaVersion& name : tree.added()) {
    dataset::SchemaEntry& imported = schemas.versions.at(name);
    renumber(imported.content);
    const auto version = version_of_import(registry, name.subject, imported.content, new_imports);
    if (!version) {
      return wire::Error{version.error().code,
                         fmt::format("the import {}, of the subject {}: {}",
                                     wire::log::printable((root / imported.file).string()),
                                     wire::log::printable(name.subject), version.error().detail)};
    }
    versions[name.subject] = *version;
  }
  renumber(entry.content);
  return entry.content.references;
}

}  // namespace cli

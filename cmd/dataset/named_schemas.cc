#include "cmd/dataset/named_schemas.h"

#include <algorithm>
#include <filesystem>
#include <optional>
#include <set>
#include <utility>

#include <fmt/core.h>

#include "cmd/dataset/schema_tree.h"
#include "wire/base/log.h"
#include "wire/base/number.h"

namespace dataset {
namespace {

// Reads orders-value.avsc and orders-key.v2.schema.json, and orders.proto beside orders.csv.
std::optional<SchemaVersion> version_in_file_name(const Folder& folder,
                                                  const std::filesystem::path& file) {
  if (!type_of_schema_file(file, "")) return std::nullopt;
  std::filesystem::path stem = file.stem();
  if (stem.extension() == ".schema") stem = stem.stem();
  const std::string ending = stem.extension();
  const int32_t version =
      ending.starts_with(".v") ? wire::parse_number<int32_t>(ending.substr(2)).value_or(0) : 0;
  SchemaVersion name{version > 0 ? stem.stem() : stem, std::max(version, 1)};
  const auto data = folder.files.find(name.subject);
  if (data != folder.files.end() && data->second.format != FileFormat::kRecords) {
    name.subject += "-value";
  } else if (!name.subject.ends_with("-key") && !name.subject.ends_with("-value")) {
    return std::nullopt;
  }
  return name;
}

// Whether odradek.json has its own word on the subject.
bool is_subject_settled(const Manifest& manifest, const std::string& subject) {
  const auto listed = manifest.schemas.versions.lower_bound({subject, 0});
  if (listed != manifest.schemas.versions.end() && listed->first.subject == subject) return true;
  const auto topic = manifest.topics.find(subject.substr(0, subject.rfind('-')));
  if (topic == manifest.topics.end()) return false;
  const TopicEntry& entry = topic->second;
  return (subject.ends_with("-key") ? entry.key_subject : entry.value_subject).value_or(subject) !=
         subject;
}

wire::Result<Schemas> read_named_schemas(const std::filesystem::path& root, const Folder& folder) {
  Schemas found;
  for (const std::string& path : folder.unlisted_schemas) {
    const std::string file = std::filesystem::path(path).filename();
    const auto name = version_in_file_name(folder, file);
    if (!name || is_subject_settled(folder.manifest, name->subject)) continue;
    auto entry = read_schema_file(root, file, std::nullopt);
    if (!entry) return entry.error();
    const auto [known, is_new] = found.versions.emplace(*name, *std::move(entry));
    if (is_new) continue;
    return client::wrong(fmt::format(
        "both {} and {} are version {} of {}. Keep one, or put .v2 before the ending of the newer "
        "one",
        wire::log::printable((root / known->second.file).string()), wire::log::printable(path),
        name->version, wire::log::printable(name->subject)));
  }
  return found;
}

}  // namespace

wire::Result<bool> list_schemas_by_their_names(const std::string& path, Folder& folder) {
  const std::filesystem::path root = std::filesystem::path(path) / kSchemasFolder;
  Schemas& schemas = folder.manifest.schemas;
  const bool is_all_exported = folder.unlisted_schemas.empty() &&
                               std::ranges::all_of(schemas.versions, [](const auto& each) {
                                 return each.second.id.has_value();
                               });
  // Format 1 has no rule that schemas encode files, so its folders load as they did.
  if (is_all_exported || folder.manifest.stated_format == 1) return false;
  auto found = read_named_schemas(root, folder);
  if (!found) return found.error();
  const bool has_found = !found->versions.empty();
  schemas.versions.merge(found->versions);
  SchemaTree tree(root, SchemaTree::Reach::kInsideRoot, schemas);
  // The map grows meanwhile, which leaves its iterators valid.
  for (const auto& [name, entry] : schemas.versions) {
    if (auto added = tree.add_imports(name); !added) return added.error();
  }
  std::set<std::string> used;  // the files at the top, and the folders of the others
  for (const auto& [name, entry] : schemas.versions)
    used.insert(root / entry.file.substr(0, entry.file.find('/')));
  std::erase_if(folder.unlisted_schemas,
                [&](const std::string& each) { return used.contains(each); });
  return has_found;
}

}  // namespace dataset

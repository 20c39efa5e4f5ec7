#include "cmd/dataset/schema_tree.h"

#include <algorithm>
#include <utility>

#include <fmt/core.h>

#include "cmd/platform/os/text_file.h"
#include "cmd/schema/names.h"
#include "cmd/services/registry/state/imports.h"
#include "wire/base/log.h"
#include "wire/base/text.h"

namespace dataset {

std::optional<schema::Type> type_of_schema_file(const std::filesystem::path& file,
                                                std::string_view text) {
  const std::string ending = wire::to_lower(file.extension().string());
  if (ending == ".avsc") return schema::Type::kAvro;
  if (ending == ".proto") return schema::Type::kProtobuf;
  if (ending != ".json") return std::nullopt;
  const auto json = wire::Json::parse(text, wire::Json::Comments::kSkip);
  const std::string type = json ? (*json)["type"].text() : "";
  const bool is_avro = type == "record" || type == "enum" || type == "fixed" ||
                       (json && (json->is_string() || json->is_array()));
  return is_avro ? schema::Type::kAvro : schema::Type::kJson;
}

wire::Result<SchemaEntry> read_schema_file(const std::filesystem::path& root,
                                           const std::string& file,
                                           std::optional<schema::Type> type) {
  auto text = os::read_text(root / file);
  if (!text) return text.error();
  // Git may have changed the line ends.
  std::erase(*text, '\r');
  SchemaEntry entry;
  entry.file = file;
  entry.content.type =
      type ? *type : type_of_schema_file(file, *text).value_or(schema::Type::kAvro);
  entry.content.text = *std::move(text);
  return entry;
}

SchemaTree::SchemaTree(std::filesystem::path root, Reach reach, Schemas& schemas)
    : root_(std::move(root)), reach_(reach), schemas_(schemas) {
  for (const auto& [name, entry] : schemas.versions) versions_by_file_[entry.file] = name;
}

wire::Status SchemaTree::add_imports(const SchemaVersion& name) {
  SchemaEntry& entry = schemas_.versions.at(name);
  if (open_.contains(name) || open_.size() > registry::kReferenceDepthMax) {
    return schema::invalid(fmt::format(
        "the imports of {} form a circle, or have more than {} levels",
        wire::log::printable((root_ / entry.file).string()), registry::kReferenceDepthMax));
  }
  if (!visited_.insert(name).second || !entry.content.references.empty()) return {};
  open_.insert(name);
  for (const std::string& needed : names_in(entry.content.type, entry.content.text).needed) {
    const auto file = find_file(entry, needed);
    if (!file) return file.error();
    if (file->empty() || *file == entry.file) continue;
    const size_t known = schemas_.versions.size();
    const auto imported = version_of(*file, entry.content.type, needed);
    if (!imported) return imported.error();
    const bool is_new = schemas_.versions.size() > known;
    if (auto added = add_imports(*imported); !added) return added;
    if (is_new) added_.push_back(*imported);
    entry.content.references.push_back({needed, imported->subject, imported->version});
  }
  open_.erase(name);
  return {};
}

wire::Result<std::string> SchemaTree::find_file(const SchemaEntry& importer,
                                                const std::string& name) {
  const schema::Type type = importer.content.type;
  std::string file = type == schema::Type::kAvro ? "" : file_beside(importer, name);
  if (!file.empty() || type == schema::Type::kProtobuf) return file;
  if (auto indexed = index_definitions(); !indexed) return indexed.error();
  auto found = files_by_definition_->find(name);
  // Avro also finds a type that has no namespace.
  if (found == files_by_definition_->end() && type == schema::Type::kAvro)
    found = files_by_definition_->find(name.substr(name.rfind('.') + 1));
  return found == files_by_definition_->end() ? file : found->second;
}

// The path of a Protobuf import begins at some folder above the importing file.
std::string SchemaTree::file_beside(const SchemaEntry& importer, const std::string& path) const {
  constexpr int kLevelsMax = 8;
  const int levels = importer.content.type == schema::Type::kProtobuf ? kLevelsMax : 0;
  std::filesystem::path folder = std::filesystem::path(importer.file).parent_path();
  for (int level = 0; level <= levels && !path.starts_with('/'); ++level, folder /= "..") {
    std::string file = (folder / path).lexically_normal();
    if (reach_ == Reach::kInsideRoot && file.starts_with("../")) break;
    if (std::error_code error; std::filesystem::is_regular_file(root_ / file, error)) return file;
  }
  return {};
}

wire::Status SchemaTree::index_definitions() {
  namespace fs = std::filesystem;
  constexpr size_t kEntriesMax = 100'000;
  if (files_by_definition_) return {};
  files_by_definition_.emplace();
  std::set<fs::path> files;
  std::error_code error;
  size_t count = 0;
  for (fs::recursive_directory_iterator
           each(root_, fs::directory_options::skip_permission_denied, error),
       end;
       !error && each != end; each.increment(error)) {
    if (++count > kEntriesMax) {
      return schema::invalid(
          fmt::format("{} has more than {} files to search for an import. Put the schemas into "
                      "their own folder",
                      root_.string(), kEntriesMax));
    }
    if (each->path().filename().string().starts_with('.')) {
      each.disable_recursion_pending();
    } else if (type_of_schema_file(each->path(), "")) {
      files.insert(each->path());
    }
  }
  if (error)
    return schema::invalid(fmt::format("cannot read {}: {}", root_.string(), error.message()));
  for (const fs::path& file : files) index_file(file);
  return {};
}

// The folder may have other JSON, so a file that cannot be a schema is passed over.
void SchemaTree::index_file(const std::filesystem::path& path) {
  constexpr uintmax_t kSchemaBytesMax = 1'000'000;
  if (std::error_code error; std::filesystem::file_size(path, error) > kSchemaBytesMax) return;
  const auto entry = read_schema_file(root_, path.lexically_relative(root_), std::nullopt);
  if (!entry || entry->content.type == schema::Type::kProtobuf) return;
  const auto defined = names_in(entry->content.type, entry->content.text).defined;
  for (const std::string& name : defined) files_by_definition_->emplace(name, entry->file);
  // Generated schemas have copies of the types that they use, so a type's own file comes first.
  if (!defined.empty()) (*files_by_definition_)[defined.front()] = entry->file;
}

wire::Result<SchemaVersion> SchemaTree::version_of(const std::string& file, schema::Type type,
                                                   const std::string& imported_name) {
  if (const auto known = versions_by_file_.find(file); known != versions_by_file_.end())
    return known->second;
  auto entry = read_schema_file(root_, file, type);
  if (!entry) return entry.error();
  SchemaVersion name{imported_name, 1};
  if (type == schema::Type::kJson) name.subject = file.substr(file.find_first_not_of("./"));
  if (type == schema::Type::kAvro) {
    const auto defined = names_in(type, entry->content.text).defined;
    if (!defined.empty()) name.subject = defined.front();
  }
  // An export may have listed the subject, with a file of its own.
  const auto behind = schemas_.versions.upper_bound({name.subject, INT32_MAX});
  if (behind != schemas_.versions.begin() && std::prev(behind)->first.subject == name.subject) {
    name = std::prev(behind)->first;
  } else {
    schemas_.versions.emplace(name, *std::move(entry));
  }
  return versions_by_file_[file] = name;
}

}  // namespace dataset

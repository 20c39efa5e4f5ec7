#include "cmd/dataset/folder.h"

#include <filesystem>
#include <set>
#include <utility>

#include <fmt/core.h>

#include "cmd/dataset/schema_tree.h"
#include "cmd/platform/os/text_file.h"
#include "wire/base/log.h"
#include "wire/base/text.h"

namespace dataset {
namespace {

using Path = std::filesystem::path;

// What people, editors and file managers leave in any folder.
bool is_incidental_file(const std::string& name) {
  const std::string lower = wire::to_lower(name);
  for (const std::string note : {"readme", "license", "notice"}) {
    if (lower == note || lower == note + ".txt") return true;
  }
  return name.starts_with('.') || name.starts_with('~') || name.starts_with('#') ||
         name.ends_with('~') || lower.ends_with(".md") || lower.ends_with(":zone.identifier") ||
         lower == "thumbs.db" || lower == "desktop.ini" || lower == "__macosx" ||
         lower == "lost+found";
}

wire::Result<std::set<std::string>> names_in_folder(const Path& path) {
  std::set<std::string> names;
  std::error_code error;
  for (std::filesystem::directory_iterator each(path, error), end; !error && each != end;
       each.increment(error))
    names.insert(each->path().filename());
  if (!error) return names;
  return file_error(fmt::format("cannot read the folder {}: {}", path.string(), error.message()));
}

class FolderReader {
 public:
  explicit FolderReader(Path root) : root_(std::move(root)) {}

  wire::Result<Folder> read() {
    auto names = names_in_folder(root_);
    if (!names) return names.error();
    wire::Status status;
    if (names->erase(kManifestFile) > 0) status = read_manifest();
    if (status && names->erase(kSchemasFolder) > 0) status = find_unlisted_schemas();
    if (status && names->erase(kRecordsFolder) > 0) status = add_files_of_records();
    if (status && names->erase(kExportedTopicsFile) > 0) status = read_exported_topics();
    names->erase(kPartitioningFolder);
    for (const std::string& name : *names) {
      if (status) status = add_file(root_, name, parse_file_name(name));
    }
    if (!status) return status.error();
    return std::move(folder_);
  }

 private:
  wire::Status read_manifest() {
    const std::string path = root_ / kManifestFile;
    const auto text = os::read_text(path);
    if (!text) return text.error();
    auto manifest = parse_manifest(*text);
    if (!manifest) return client::wrong(path + ": " + manifest.error().detail);
    folder_.manifest = *std::move(manifest);
    for (auto& [name, entry] : folder_.manifest.schemas.versions) {
      auto read = read_schema_file(root_ / kSchemasFolder, entry.file, entry.content.type);
      if (!read) return read.error();
      entry.content.text = std::move(read->content.text);
    }
    return {};
  }

  wire::Status read_exported_topics() {
    const auto text = os::read_text(root_ / kExportedTopicsFile);
    if (!text) return text.error();
    for (const std::string& line : wire::split(*text, '\n'))
      folder_.exported_topics.emplace(wire::trim(line, "\r"));
    return {};
  }

  wire::Status find_unlisted_schemas() {
    auto names = names_in_folder(root_ / kSchemasFolder);
    if (!names) return names.error();
    for (const auto& [name, entry] : folder_.manifest.schemas.versions) names->erase(entry.file);
    for (const std::string& name : *names) {
      if (!is_incidental_file(name))
        folder_.unlisted_schemas.push_back(root_ / kSchemasFolder / name);
    }
    return {};
  }

  wire::Status add_files_of_records() {
    const auto names = names_in_folder(root_ / kRecordsFolder);
    if (!names) return names.error();
    for (const std::string& name : *names) {
      auto parsed = parse_file_name(name);
      if (parsed) parsed->format = FileFormat::kRecords;
      if (auto added = add_file(root_ / kRecordsFolder, name, parsed); !added) return added;
    }
    return {};
  }

  wire::Status add_file(const Path& parent, const std::string& name,
                        const std::optional<DataFileName>& parsed) {
    if (!parsed || (is_incidental_file(name) && !folder_.manifest.topics.contains(parsed->stem))) {
      if (!is_incidental_file(name)) folder_.unread_files.push_back(parent / name);
      return {};
    }
    if (auto checked = check_topic_name(parsed->stem); !checked) {
      return client::wrong(fmt::format(
          "rename {}: {}", (parent / wire::log::printable(name)).string(), checked.error().detail));
    }
    const std::string path = parent / name;
    // A pipe would block, and cannot be read twice.
    if (std::error_code error; !std::filesystem::is_regular_file(path, error)) {
      return file_error(error ? fmt::format("cannot read {}: {}", path, error.message())
                              : path + " is not a regular file");
    }
    const auto [known, is_new] =
        folder_.files.emplace(parsed->stem, DataFile{path, parsed->format});
    if (is_new) return {};
    return client::wrong(fmt::format("both {} and {} are for the topic \"{}\". Keep one of them",
                                     known->second.path, path, parsed->stem));
  }

  const Path root_;
  Folder folder_;
};

}  // namespace

wire::Result<Folder> read_folder(const std::string& path) {
  return FolderReader(path).read();
}

std::string partitioning_file(const std::string& topic) {
  return fmt::format("{}/{}.json", kPartitioningFolder, topic);
}

wire::Error file_error(std::string detail) {
  return {wire::ErrorCode::kUnknownServerError, std::move(detail)};
}

}  // namespace dataset

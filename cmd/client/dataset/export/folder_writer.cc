#include "cmd/client/dataset/export/folder_writer.h"

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>

#include <fmt/core.h>
#include <unistd.h>

#include "cmd/client/dataset/export/schema_files.h"
#include "cmd/platform/os/text_file.h"
#include "wire/base/log.h"
#include "wire/base/text.h"

namespace dataset {
namespace {

namespace fs = std::filesystem;

wire::Error cannot_write(const fs::path& path, std::string_view why) {
  return file_error(fmt::format("cannot write {}: {}", path.string(), why));
}

bool has_exported_name(const std::string& topic, const DataFile& file) {
  return file.format == FileFormat::kRecords && fs::path(file.path).filename() == topic + ".jsonl";
}

// {"partition":0,"timestamp":7,
bool begins_as_exported(std::string_view line) {
  for (const std::string_view name : {kExportedLineStart, std::string_view(R"(,"timestamp":)")}) {
    if (!line.starts_with(name)) return false;
    line.remove_prefix(name.size());
    const size_t digits = line.find_first_not_of("0123456789");
    if (digits == 0 || digits == std::string_view::npos) return false;
    line.remove_prefix(digits);
  }
  return line.starts_with(',');
}

// People edit an export, and add lines to it.  So one of the first lines must still begin as an export's does.
bool is_from_export(const std::string& topic, const TopicEntry& entry, const DataFile& file) {
  constexpr size_t kSampleBytes = size_t{1} << 20;
  if (!has_exported_name(topic, file) || entry.partitions < 0) return false;
  const auto read = open_for_reading(file.path);
  std::string sample(kSampleBytes, '\n');
  const auto size = read ? (*read)(std::span(sample).subspan(1)) : read.error();
  if (!size) return false;
  for (size_t at = 0; at < *size; at = sample.find('\n', at + 1)) {
    if (begins_as_exported(std::string_view(sample).substr(at + 1))) return true;
  }
  return *size == 0;
}

}  // namespace

FolderWriter::~FolderWriter() {
  std::error_code error;
  if (!staging_.empty()) fs::remove_all(staging_, error);
  if (error) warn_(fmt::format("cannot remove {}: {}", staging_.string(), error.message()));
}

wire::Status FolderWriter::open(const std::set<std::string>& topics) {
  std::error_code error;
  fs::create_directories(root_, error);
  if (error) return cannot_write(root_, error.message());
  if (auto read = read_last_export(topics); !read) return read;
  std::set<std::string> folded;
  for (const std::string& topic : topics) {
    if (folded.insert(wire::to_lower(topic)).second) continue;
    warn_(
        fmt::format("\"{}\" differs from another topic only in case, so Windows and macOS cannot "
                    "keep both files",
                    topic));
  }
  std::string pattern = root_ / ".export-XXXXXX";
  if (::mkdtemp(pattern.data()) == nullptr) return cannot_write(root_, std::strerror(errno));
  staging_ = pattern;
  // A killed export leaves this folder behind.
  wire::Status ignored = append(".gitignore", "*\n");
  staged_.clear();
  return ignored;
}

wire::Status FolderWriter::read_last_export(const std::set<std::string>& topics) {
  auto last = read_folder(root_, [](const std::string&) {});
  if (!last) return file_error(last.error().detail + ". Correct that, or export to a new folder");
  last_ = *std::move(last);
  std::error_code error;
  const bool has_manifest = fs::exists(root_ / kManifestFile, error);
  if (const auto text = os::read_text(root_ / kManifestFile); text && !schema::Json::parse(*text)) {
    return file_error(fmt::format(
        "{} has comments, which an export would drop. Remove them, or export to a new folder",
        (root_ / kManifestFile).string()));
  }
  for (const auto& [topic, file] : last_.files) {
    if (has_manifest && !topics.contains(topic)) continue;
    const auto entry = last_.manifest.topics.find(topic);
    if (entry != last_.manifest.topics.end() && is_from_export(topic, entry->second, file))
      continue;
    return file_error(
        fmt::format("{} is not from an export. Move it, or export to a new folder", file.path));
  }
  return {};
}

wire::Status FolderWriter::append_records(const std::string& topic, std::string_view lines) {
  return append(fs::path(kRecordsFolder) / (topic + ".jsonl"), lines);
}

wire::Status FolderWriter::append(const fs::path& file, std::string_view text) {
  const fs::path path = staging_ / file;
  const bool is_new = staged_.insert(file).second;
  std::error_code error;
  if (is_new) fs::create_directories(path.parent_path(), error);
  if (error) return cannot_write(root_ / file, error.message());
  // On a file system that folds case, two topics must not share a file.
  std::FILE* const stream = std::fopen(path.c_str(), is_new ? "wbxe" : "abe");
  if (stream == nullptr) return cannot_write(root_ / file, std::strerror(errno));
  const bool is_written = std::fwrite(text.data(), 1, text.size(), stream) == text.size();
  if (std::fclose(stream) == 0 && is_written) return {};
  return cannot_write(root_ / file, std::strerror(errno));
}

wire::Status FolderWriter::commit(Manifest manifest, Others others) {
  std::set<fs::path> outdated;
  bool keeps_topics = false;
  for (const auto& [topic, entry] : last_.manifest.topics) {
    const auto file = last_.files.find(topic);
    const bool is_exported =
        file != last_.files.end() && file->second.format == FileFormat::kRecords;
    if (manifest.topics.contains(topic)) continue;
    if (is_exported && others == Others::kRemove) {
      // Records may be written by hand, and the file may be their only copy.
      if (std::error_code error;
          has_exported_name(topic, file->second) && fs::is_empty(file->second.path, error)) {
        outdated.insert(file->second.path);
        continue;
      }
      warn_(
          fmt::format("kept {}, whose topic is not in this export. To drop it, delete the file and "
                      "its entry in {}",
                      file->second.path, kManifestFile));
    }
    manifest.topics[topic] = entry;
    keeps_topics = true;
  }
  const auto files =
      plan_schema_files(root_, last_.manifest.schemas,
                        keeps_topics ? KeptTopics::kSome : KeptTopics::kNone, manifest.schemas);
  if (!files) return files.error();
  for (const std::string& file : files->outdated) outdated.insert(root_ / kSchemasFolder / file);
  for (const SchemaVersion& name : files->to_write) {
    const SchemaEntry& entry = manifest.schemas.versions.at(name);
    if (auto written = append(fs::path(kSchemasFolder) / entry.file, entry.content.text); !written)
      return written;
  }
  const auto text = manifest_text(manifest);
  if (!text) return text.error();
  if (auto written = append(kManifestFile, *text); !written) return written;
  return move_into_place(std::move(outdated));
}

wire::Status FolderWriter::move_into_place(std::set<fs::path> outdated) {
  std::error_code error;
  for (const char* const folder : {kRecordsFolder, kSchemasFolder}) {
    if (fs::is_symlink(root_ / folder, error))
      return cannot_write(root_ / folder, "it is a link, and an export stays inside its folder");
  }
  for (const fs::path& file : staged_) {
    const fs::path path = root_ / file;
    fs::create_directories(path.parent_path(), error);
    if (!error) fs::rename(staging_ / file, path, error);
    if (error) return cannot_write(path, error.message());
    outdated.erase(path);
  }
  for (const fs::path& path : outdated) {
    fs::remove(path, error);
    if (error)
      return file_error(fmt::format("cannot remove {}: {}", path.string(), error.message()));
    warn_(fmt::format("removed {}, which only the last export had", path.string()));
  }
  return {};
}

}  // namespace dataset

#include "cmd/dataset/export/folder_writer.h"

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>

#include <fmt/core.h>
#include <unistd.h>

#include "cmd/dataset/export/file_access.h"
#include "cmd/dataset/export/losses.h"
#include "cmd/dataset/export/schema_files.h"
#include "cmd/platform/os/text_file.h"
#include "wire/base/log.h"
#include "wire/base/text.h"

namespace dataset {
namespace {

namespace fs = std::filesystem;

wire::Error cannot_write(const fs::path& path, std::string_view why) {
  return file_error(fmt::format("cannot write {}: {}", path.string(), why));
}

fs::path exported_file(const std::string& topic) {
  return fs::path(kRecordsFolder) / (topic + ".jsonl");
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
  if (const auto error =
          create_export_folder(root_, fs::perms::owner_read | fs::perms::owner_write))
    return cannot_write(root_, error.message());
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
  auto last = read_folder(root_);
  if (!last) return file_error(last.error().detail + ". Correct that, or export to a new folder");
  last_ = *std::move(last);
  std::error_code error;
  const bool has_manifest = fs::exists(root_ / kManifestFile, error);
  if (const auto text = os::read_text(root_ / kManifestFile); text && !wire::Json::parse(*text)) {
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
  return append(exported_file(topic), lines);
}

wire::Status FolderWriter::add_partitioning(const std::string& topic,
                                            const std::optional<Partitioning>& partitioning) {
  if (partitioning) return append(partitioning_file(topic), partitioning_text(*partitioning));
  outdated_.insert(root_ / partitioning_file(topic));
  return {};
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

bool FolderWriter::keep_other_topics(Manifest& manifest, Others others) {
  bool keeps_topics = false;
  for (const auto& [topic, entry] : last_.manifest.topics) {
    const auto file = last_.files.find(topic);
    const bool is_exported =
        file != last_.files.end() && file->second.format == FileFormat::kRecords;
    if (manifest.topics.contains(topic)) continue;
    if (is_exported && others == Others::kRemove) {
      // Records may be written by hand, and the file may be their only copy.
      if (std::error_code error; losses_ == Losses::kAccept &&
                                 has_exported_name(topic, file->second) &&
                                 fs::is_empty(file->second.path, error)) {
        outdated_.insert(file->second.path);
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
  return keeps_topics;
}

wire::Status FolderWriter::check_losses(const Manifest& manifest,
                                        const std::vector<SchemaVersion>& changed_schemas) const {
  if (losses_ == Losses::kAccept) return {};
  std::string loss;
  for (const auto& [topic, file] : last_.files) {
    if (!loss.empty() || !staged_.contains(exported_file(topic))) continue;
    auto lost = loss_of_records({file.path, last_.manifest.schemas},
                                {staging_ / exported_file(topic), manifest.schemas});
    if (!lost) return lost.error();
    loss = *std::move(lost);
  }
  if (loss.empty() && !changed_schemas.empty())
    loss = "the last schema of " + wire::log::printable(changed_schemas.front().text());
  if (loss.empty()) loss = loss_in_manifest(last_.manifest, manifest);
  if (loss.empty()) return {};
  return file_error(fmt::format(
      "this export lacks {}, so {} stays as it is. Export to a new folder, or give --overwrite",
      loss, root_.string()));
}

wire::Status FolderWriter::commit(Manifest manifest, Others others) {
  const bool keeps_topics = keep_other_topics(manifest, others);
  const auto files =
      plan_schema_files(root_, last_.manifest.schemas,
                        keeps_topics ? KeptTopics::kSome : KeptTopics::kNone, manifest.schemas);
  if (!files) return files.error();
  if (auto checked = check_losses(manifest, files->changed); !checked) return checked;
  for (const std::string& file : files->outdated) outdated_.insert(root_ / kSchemasFolder / file);
  for (const SchemaVersion& name : files->to_write) {
    const SchemaEntry& entry = manifest.schemas.versions.at(name);
    if (auto written = append(fs::path(kSchemasFolder) / entry.file, entry.content.text); !written)
      return written;
  }
  if (auto listed = list_exported_topics(manifest); !listed) return listed;
  // Format 2 has stricter rules, which a file that stays may not meet.
  for (const auto& [topic, file] : last_.files) {
    if (!staged_.contains(exported_file(topic)))
      manifest.stated_format = last_.manifest.stated_format;
  }
  const auto text = manifest_text(manifest);
  if (!text) return text.error();
  if (auto written = append(kManifestFile, *text); !written) return written;
  return move_into_place();
}

wire::Status FolderWriter::list_exported_topics(const Manifest& manifest) {
  std::string lines;
  for (const auto& [topic, entry] : manifest.topics) {
    const fs::path file = exported_file(topic);
    std::error_code error;
    if (staged_.contains(file) ? !fs::is_empty(staging_ / file, error)
                               : last_.exported_topics.contains(topic))
      lines += topic + '\n';
  }
  return append(kExportedTopicsFile, lines);
}

wire::Status FolderWriter::move_into_place() {
  std::error_code error;
  for (const char* const folder : {kRecordsFolder, kSchemasFolder, kPartitioningFolder}) {
    if (fs::is_symlink(root_ / folder, error))
      return cannot_write(root_ / folder, "it is a link, and an export stays inside its folder");
  }
  const fs::perms mode = mode_for_new_files(root_, last_);
  for (const fs::path& file : staged_) {
    const fs::path path = root_ / file;
    error = create_export_folder(path.parent_path(), mode);
    if (!error) error = replace_file(staging_ / file, path, mode);
    if (error) return cannot_write(path, error.message());
    outdated_.erase(path);
  }
  for (const fs::path& path : outdated_) {
    const bool has_existed = fs::remove(path, error);
    if (error)
      return file_error(fmt::format("cannot remove {}: {}", path.string(), error.message()));
    if (has_existed)
      warn_(fmt::format("removed {}, which only the last export had", path.string()));
  }
  return {};
}

}  // namespace dataset

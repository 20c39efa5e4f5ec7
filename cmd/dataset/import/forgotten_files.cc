#include "cmd/dataset/import/forgotten_files.h"

#include <algorithm>
#include <array>
#include <filesystem>
#include <string_view>

#include <fmt/core.h>

#include "cmd/dataset/schema_ids.h"
#include "wire/base/log.h"
#include "wire/base/spelling.h"
#include "wire/base/text.h"

namespace dataset {
namespace {

constexpr std::array<std::string_view, 19> kOtherDataEndings = {
    ".xlsx",  ".xls", ".ods", ".parquet", ".avro", ".orc", ".xml", ".yaml", ".yml", ".json5",
    ".jsonc", ".dat", ".zip", ".gz",      ".tgz",  ".bz2", ".xz",  ".zst",  ".lz4"};

// Editors, converters and backups keep the start of the name: users.xlsx, users.csv.bak.
bool has_loaded_sibling(const Folder& folder, const std::string& name) {
  return std::ranges::any_of(folder.files,
                             [&](const auto& file) { return name.starts_with(file.first + "."); });
}

// Drops what people vary without meaning another topic: case, an ending, marks and a plural.
std::string essence_of_name(const std::string& name) {
  const auto file = parse_file_name(name);
  std::string essence = wire::to_lower(file ? file->stem : name);
  std::erase_if(essence, [](char c) { return c == '-' || c == '_' || c == '.'; });
  if (essence.ends_with('s')) essence.pop_back();
  return essence;
}

// Returns the subject that a file such as orders-value.v1.avsc or orders.avsc is meant for.
std::string missed_subject(const Folder& folder, const std::string& topic,
                           const std::string& file_name) {
  const auto entry = folder.manifest.topics.find(topic);
  for (const Part part : kParts) {
    std::string subject = fmt::format("{}-{}", topic, part_name(part));
    const bool is_meant =
        file_name.starts_with(subject + ".") ||
        (part == Part::kValue && std::filesystem::path(file_name).stem() == topic);
    const bool is_settled =
        entry != folder.manifest.topics.end() &&
        (part == Part::kKey ? entry->second.key_subject : entry->second.value_subject).has_value();
    const auto listed = folder.manifest.schemas.versions.lower_bound({subject, 0});
    const bool is_listed =
        listed != folder.manifest.schemas.versions.end() && listed->first.subject == subject;
    if (is_meant && !is_settled && !is_listed) return subject;
  }
  return {};
}

}  // namespace

wire::Status check_unread_files(const Folder& folder, const Warn& warn) {
  for (const std::string& path : folder.unread_files) {
    const std::filesystem::path file(path);
    const std::string found =
        fmt::format("{} is left out: data files end in .json, .jsonl, .ndjson, .csv, .tsv or .txt",
                    wire::log::printable(path));
    const bool is_data =
        std::ranges::count(kOtherDataEndings, wire::to_lower(file.extension().string())) > 0;
    if (is_data && !has_loaded_sibling(folder, file.filename()))
      return client::wrong(found + ". Save it in such a format, or move it out of the folder");
    warn(found);
  }
  return {};
}

wire::Status check_unlisted_schemas(const Folder& folder, const std::set<std::string>& topics,
                                    const Warn& warn) {
  for (const std::string& path : folder.unlisted_schemas) {
    const std::string found = fmt::format(
        R"({} is left out: "schemas" of odradek.json does not list it, and no schema imports it)",
        wire::log::printable(path));
    for (const auto& [topic, file] : folder.files) {
      if (!topics.contains(topic) || file.format == FileFormat::kRecords) continue;
      const std::string subject =
          missed_subject(folder, topic, std::filesystem::path(path).filename());
      if (subject.empty()) continue;
      return client::wrong(fmt::format(
          R"({}, so it would not encode {}. List it with "subject": "{}", or give the topic "{}_subject": "")",
          found, file.path, subject, subject.substr(subject.rfind('-') + 1)));
    }
    warn(found);
  }
  return {};
}

wire::Status check_topic_spelling(const Folder& folder, const std::set<std::string>& topics,
                                  const Warn& warn) {
  constexpr size_t kTyposMax = 2;
  for (const auto& [name, entry] : folder.manifest.topics) {
    if (folder.files.contains(name)) continue;
    for (const auto& [other, file] : folder.files) {
      if (folder.manifest.topics.contains(other) || !topics.contains(other)) continue;
      const bool is_same = essence_of_name(name) == essence_of_name(other);
      if (!is_same && wire::edit_distance(wire::to_lower(name), wire::to_lower(other)) > kTyposMax)
        continue;
      const std::string found = fmt::format(
          R"(the topic "{0}" of odradek.json has no file. If it means {1}, name it "{2}". If not, also list "{2}": {{}})",
          name, file.path, other);
      if (is_same) return client::wrong(found);
      warn(found);
    }
  }
  return {};
}

}  // namespace dataset

#include "cmd/dataset/export/losses.h"

#include <tuple>
#include <utility>

#include <fmt/core.h>

#include "cmd/dataset/folder.h"
#include "cmd/dataset/import/topic_encoder.h"
#include "wire/base/log.h"

namespace dataset {
namespace {

std::string loss_in_topic(const TopicEntry& last, const TopicEntry& next) {
  if (last.describes_file() && !next.describes_file())
    return R"(settings by hand, such as "value_subject")";
  if (last.partitioner && !next.partitioner) return R"(the "partitioner")";
  for (const auto& [config, value] : last.configs) {
    if (!next.configs.contains(config)) return "the config " + wire::log::printable(config);
  }
  for (const auto& [group, positions] : last.groups) {
    const auto found = next.groups.find(group);
    for (const auto& [partition, position] : positions) {
      if (found != next.groups.end() && found->second.contains(partition)) continue;
      return fmt::format("the position of the group \"{}\" in partition {}",
                         wire::log::printable(group), partition);
    }
  }
  return {};
}

// Reads a file of an export.  One export may have as JSON what another has in base64, so this also
// gives the bytes that an import would write.
class ExportReader {
 public:
  ExportReader(const ExportedFile& file, ReadBytes read)
      : schemas_(file.schemas),
        encoder_(schemas_, memo_, TopicEncoder::Ids::kOfFolder, [](const std::string&) {}),
        file_(file.path, std::move(read), {.format = FileFormat::kRecords}) {}

  RecordFile& file() { return file_; }

  // Returns false if the folder's schemas cannot encode the last record.
  bool encode(FileRecord& record) {
    if (!encoder_.encode(record, file_)) return false;
    record.notes.clear();
    return true;
  }

 private:
  FolderSchemas schemas_;
  EncodingMemo memo_;  // stays idle
  TopicEncoder encoder_;
  RecordFile file_;
};

bool is_same_record(ExportReader& first_reader, FileRecord& first, ExportReader& second_reader,
                    FileRecord& second) {
  if (first_reader.file().text() == second_reader.file().text()) return true;
  const client::OutgoingRecord& one = first.record;
  const client::OutgoingRecord& other = second.record;
  return one.partition == other.partition && one.timestamp == other.timestamp &&
         first_reader.encode(first) && second_reader.encode(second) &&
         std::tie(one.key, one.value, one.headers) ==
             std::tie(other.key, other.value, other.headers);
}

}  // namespace

std::string loss_in_manifest(const Manifest& last, const Manifest& next) {
  for (const auto& [topic, entry] : last.topics) {
    const auto found = next.topics.find(topic);
    const std::string loss =
        found == next.topics.end() ? "the entry" : loss_in_topic(entry, found->second);
    if (!loss.empty()) return fmt::format("{} of the topic \"{}\"", loss, topic);
  }
  for (const auto& [subject, level] : last.schemas.compatibility) {
    if (next.schemas.compatibility.contains(subject)) continue;
    return "the compatibility level of " +
           (subject.empty() ? "the registry" : wire::log::printable(subject));
  }
  return {};
}

wire::Result<std::string> loss_of_records(const ExportedFile& last, const ExportedFile& next) {
  auto old_bytes = open_for_reading(last.path);
  if (!old_bytes) return old_bytes.error();
  auto new_bytes = open_for_reading(next.path);
  if (!new_bytes) return new_bytes.error();
  ExportReader old_reader(last, *std::move(old_bytes));
  ExportReader new_reader(next, *std::move(new_bytes));
  for (;;) {
    const auto wanted = old_reader.file().next();
    if (!wanted) return fmt::format("a line that it cannot read ({})", wanted.error().detail);
    if (*wanted == nullptr) return std::string();
    for (bool is_found = false; !is_found;) {
      const auto offered = new_reader.file().next();
      if (!offered) return file_error(offered.error().detail);
      if (*offered == nullptr)
        return "the record in " + place_in_file(last.path, old_reader.file().line());
      is_found = is_same_record(old_reader, **wanted, new_reader, **offered);
    }
  }
}

}  // namespace dataset

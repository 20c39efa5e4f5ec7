#include "cmd/dataset/import/import.h"

#include <algorithm>
#include <filesystem>
#include <set>
#include <utility>

#include <fmt/core.h>

#include "cmd/client/admin/groups.h"
#include "cmd/client/records/reader.h"
#include "cmd/client/records/topic_sample.h"
#include "cmd/dataset/encoded_topic.h"
#include "cmd/dataset/import/forgotten_files.h"
#include "cmd/dataset/named_schemas.h"
#include "cmd/dataset/topic_choice.h"
#include "cmd/platform/os/text_file.h"
#include "wire/base/log.h"

namespace dataset {
namespace {

wire::Result<client::Positions> end_offsets_of(client::Client& client,
                                               const std::set<client::TopicPartition>& partitions) {
  if (partitions.empty()) return client::Positions();
  return client::awaited_offsets(client, partitions, {client::StartPosition::Kind::kLatest},
                                 client::Isolation::kReadUncommitted);
}

wire::Error group_error(const std::string& group, const wire::Error& error) {
  return {error.code, fmt::format("group \"{}\": {}", wire::log::printable(group), error.detail)};
}

wire::Result<std::optional<Partitioning>> read_partitioning(const std::string& path) {
  std::error_code error;
  if (!std::filesystem::exists(path, error) && !error) return std::optional<Partitioning>();
  const auto text = os::read_text(path);
  if (!text) return text.error();
  auto parsed = parse_partitioning(*text);
  if (!parsed) return client::wrong(path + ": " + parsed.error().detail);
  return std::optional(*std::move(parsed));
}

}  // namespace

Import::Import(client::Client& client, ImportOptions options, Progress& progress)
    : client_(client),
      options_(std::move(options)),
      progress_(progress),
      warn_([&client](const std::string& text) { client.caller().warn(text); }) {}

wire::Status Import::check() {
  auto folder = read_folder(options_.folder);
  if (!folder) return folder.error();
  wire::Status status = choose(*std::move(folder));
  if (status) status = examine_cluster();
  if (status) status = check_groups();
  memo_.begin_first_reading();
  for (Topic& topic : topics_) {
    if (status) status = check_records(topic);
    if (status) status = topic.target.check();
    // An export has empty files for empty topics.
    if (status && topic.file && !topic.file->is_in_records_folder() &&
        topic.target.facts().count == 0)
      client_.caller().warn(topic.file->path() + " has no records");
  }
  return status && options_.has_schemas ? check_schemas() : status;
}

wire::Status Import::choose(Folder folder) {
  Manifest& manifest = folder.manifest;
  stated_format_ = manifest.stated_format;
  if (options_.has_schemas) {
    const auto has_found = list_schemas_by_their_names(options_.folder, folder);
    if (!has_found) return has_found.error();
    // No earlier format has loaded such files, so nobody expects plain values.
    if (*has_found) stated_format_ = kFormatVersion;
  }
  std::set<std::string> all;
  for (const auto& [name, entry] : manifest.topics) all.insert(name);
  for (const auto& [name, file] : folder.files) all.insert(name);
  if (options_.topics.empty()) {
    if (auto checked = check_unread_files(folder, warn_); !checked) return checked;
  }
  if (all.empty() && manifest.schemas.versions.empty()) {
    return file_error(fmt::format(
        "{} has no data. Put a file there for each topic, such as orders.json", options_.folder));
  }
  const auto chosen = choose_topics(all, options_.topics, options_.folder);
  if (!chosen) return chosen.error();
  for (const auto& [name, new_name] : options_.new_names) {
    if (!chosen->contains(name))
      return client::wrong("there is no topic to rename: " + wire::log::printable(name));
    if (auto legal = check_topic_name(new_name); !legal) return legal;
  }
  folder_schemas_.emplace(manifest.schemas);
  for (const auto& [name, entry] : manifest.schemas.versions) {
    const bool is_of_topic = (name.subject.ends_with("-key") || name.subject.ends_with("-value")) &&
                             chosen->contains(name.subject.substr(0, name.subject.rfind('-')));
    if (options_.topics.empty() || is_of_topic) folder_schemas_->choose_subject(name.subject);
  }
  wire::Status checked = check_topic_spelling(folder, *chosen, warn_);
  if (checked && options_.has_schemas) checked = check_unlisted_schemas(folder, *chosen, warn_);
  if (!checked) return checked;
  std::set<std::string> targets;
  for (const std::string& name : *chosen) {
    const std::string& target =
        options_.new_names.contains(name) ? options_.new_names.at(name) : name;
    if (!targets.insert(target).second) return client::wrong("two topics would be named " + target);
    if (auto added = add_topic(name, target, folder); !added) return added;
  }
  return {};
}

wire::Status Import::add_topic(const std::string& name, const std::string& target, Folder& folder) {
  using Ids = TopicEncoder::Ids;
  TopicEntry& entry = folder.manifest.topics[name];
  if (!options_.has_groups) entry.groups.clear();
  const auto found = folder.files.find(name);
  auto partitioning = found != folder.files.end() && found->second.format == FileFormat::kRecords
                          ? read_partitioning(partitioning_path(name))
                          : std::optional<Partitioning>();
  if (!partitioning) return partitioning.error();
  if (*partitioning && entry.partitions < 0) entry.partitions = (*partitioning)->partitions;
  topics_.push_back(
      {name, entry, TargetTopic(client_, target, entry, options_.purpose, options_.harmful_configs),
       NextRecords(entry.groups),
       TopicEncoder(*folder_schemas_, memo_,
                    options_.has_schemas ? Ids::kOfRegistry : Ids::kOfFolder, warn_)});
  topics_.back().partitioning = *std::move(partitioning);
  if (found == folder.files.end()) {
    if (folder.exported_topics.contains(name)) {
      return file_error(fmt::format(
          R"({0}/{1}/{2}.jsonl is missing, but the export has written records there. Restore it, create it as an empty file for an empty topic, or remove "{2}" from {3})",
          options_.folder, kRecordsFolder, name, kManifestFile));
    }
    if (!entry.describes_file()) return {};
    return client::wrong(fmt::format(
        R"(odradek.json says how to read the topic "{}", for example by its "key", but it has no file)",
        name));
  }
  auto file = TopicFile::open(found->second, entry, warn_);
  if (!file) return file.error();
  if (stated_format_ == 1 && entry.content == TopicEntry::Content::kUnsaid &&
      file->has_whole_records() && !file->is_in_records_folder()) {
    warn_(fmt::format(
        R"({} is the dump of another tool, so its objects are whole records; "format": 2 in odradek.json confirms that. To load each object as a value, give the topic "content": "values")",
        file->path()));
  }
  topics_.back().file = *std::move(file);
  return find_subjects(name, topics_.back());
}

std::string Import::partitioning_path(const std::string& name) const {
  return std::filesystem::path(options_.folder) / partitioning_file(name);
}

wire::Status Import::connect_registry() {
  if (registry_) return {};
  auto registry = options_.find_registry();
  if (!registry) return registry.error();
  registry_ = *std::move(registry);
  return {};
}

wire::Status Import::examine_cluster() {
  const auto existing = client::list_topics(client_);
  if (!existing) return existing.error();
  for (Topic& topic : topics_) {
    const std::string& name = topic.target.name();
    const auto found = std::ranges::find(*existing, name, &client::TopicDescription::name);
    if (found == existing->end()) continue;
    if (auto examined = topic.target.examine(*found); !examined) return examined;
    if (topic.target.has_old_records()) {
      if (auto allowed = options_.check_append(name); !allowed) return allowed;
      if (!topic.misfit.empty()) return client::wrong(topic.misfit);
      if (options_.has_schemas) topic.encoded_parts = encoded_parts(client_, name);
      if (!topic.entry.partitioner && topic.file && topic.file->has_keys())
        topic.entry.partitioner = client::partitioner_of_topic(client_, name);
    }
    if (options_.purpose == Purpose::kSeed || topic.entry.groups.empty()) continue;
    if (topic.target.has_old_records()) {
      client_.caller().warn(fmt::format(
          "topic \"{}\": its groups are not moved, because they would skip its earlier records",
          name));
      topic.entry.groups.clear();
    }
    // check_records() refuses the import unless these partitions are empty.
    for (auto& [group, positions] : topic.entry.groups)
      positions.erase(positions.lower_bound(static_cast<int32_t>(found->partitions.size())),
                      positions.end());
  }
  return {};
}

wire::Status Import::check_groups() {
  if (options_.purpose == Purpose::kSeed) return {};
  std::set<std::string> groups;
  for (const Topic& topic : topics_) {
    for (const auto& [group, positions] : topic.entry.groups) groups.insert(group);
  }
  for (const std::string& group : groups) {
    const auto described = client::or_new_group(client::describe_group(client_, group), group);
    if (!described) {
      return group_error(group, {described.error().code,
                                 described.error().detail + " --no-groups leaves the groups out"});
    }
    if (described->members.empty()) continue;
    return group_error(group, {wire::ErrorCode::kNonEmptyGroup,
                               "it has members, so its offsets cannot be set. Stop them, or give "
                               "--no-groups"});
  }
  return {};
}

wire::Status Import::for_each_record(Topic& topic, TopicFile::Visit visit) {
  if (!topic.file) return {};
  topic.moved_records = 0;
  return topic.file->for_each([&](FileRecord& next, const RecordFile& file) -> wire::Status {
    if (!topic.is_checked) topic.encoder.check_stored_bytes(next, file);
    if (auto encoded = topic.encoder.encode(next, file); !encoded)
      return file.error(encoded.error().detail);
    if (auto checked = check_plain_line(topic, next); !checked)
      return file.error(checked.error().detail);
    if (auto checked = check_plain_record(topic, next); !checked)
      return file.error(checked.error().detail);
    const auto is_moved = topic.placement->place(next);
    if (!is_moved)
      return wire::Error{is_moved.error().code, file.error(is_moved.error().detail).detail};
    if (*is_moved) ++topic.moved_records;
    if (auto going = progress_.count_record(); !going) return going;
    return visit(next, file);
  });
}

wire::Status Import::check_records(Topic& topic) {
  progress_.begin("checking " + topic.target.name());
  if (topic.file && topic.file->has_whole_records()) topic.target.expect_whole_records();
  topic.placement.emplace(KeyPlacement::Options{.source = std::move(topic.partitioning),
                                                .source_path = partitioning_path(topic.name),
                                                .stated_partitions = topic.entry.partitions,
                                                .partitions = topic.target.partitions(),
                                                .has_groups = !topic.entry.groups.empty(),
                                                .misplaced = options_.misplaced_keys,
                                                .purpose = options_.purpose,
                                                .partitioner = topic.entry.partitioner});
  auto read = for_each_record(topic, [&](FileRecord& next, const RecordFile& file) -> wire::Status {
    const client::OutgoingRecord& record = next.record;
    topic.next_records.add(record.partition, next.notes.position);
    wire::Status status = topic.target.add(record);
    if (status && options_.has_schemas) status = folder_schemas_->choose_for(next);
    if (!status) return file.error(status.error().detail);
    if (const auto& name = next.notes.key_schema.name;
        name && record.key && record.partition >= 0 &&
        schema_header(next.record, Part::kKey).empty())
      topic.key_ids.emplace(*name, leading_id(*record.key));
    return {};
  });
  topic.is_checked = true;
  if (read && topic.moved_records > 0) {
    warn_(fmt::format("topic \"{}\": the key chooses another partition than the line for {} of {}",
                      topic.target.name(), counted(topic.moved_records, "record"),
                      topic.file->path()));
  }
  return read;
}

wire::Status Import::check_schemas() {
  auto order = folder_schemas_->order();
  if (!order) return order.error();
  if (order->empty()) return {};
  if (auto connected = connect_registry(); !connected) return connected;
  summary_.schemas = std::ssize(*order);
  schemas_.emplace(*registry_, folder_schemas_->all(), *std::move(order), options_.purpose, warn_);
  return {};
}

// The id is a part of the bytes that a producer hashes.
wire::Status Import::check_key_ids(const Topic& topic) const {
  if (topic.target.partitions() == 1 || options_.misplaced_keys == MisplacedKeys::kKeep ||
      (options_.misplaced_keys == MisplacedKeys::kRepartition && topic.entry.groups.empty()))
    return {};
  for (const auto& [name, old_id] : topic.key_ids) {
    const int32_t id = schemas_->id_of(name);
    if (id == old_id) continue;
    const char* const way_out =
        options_.purpose == Purpose::kSeed ? "Start with a new data directory, and give the schema "
                                             "an \"id\" in odradek.json that no other has"
        : topic.entry.groups.empty()
            ? "Use a registry that can keep the id, or give --repartition to place these keys anew"
            : "Use a registry that can keep the id, or give --repartition and --no-groups to place "
              "these keys anew";
    const char* const restoring =
        options_.purpose == Purpose::kSeed
            ? ""
            : ". If the old id is free and no record has it for another schema, first put the "
              "subject into the mode IMPORT";
    return topic_error(
        topic.target.name(),
        {wire::ErrorCode::kPolicyViolation,
         fmt::format("the schema {} of its keys gets the id {} in place of {}, so producers would "
                     "send a key to another partition than its records are in. {}{}",
                     wire::log::printable(name), id, old_id, way_out, restoring)});
  }
  return {};
}

std::vector<TouchedTopic> Import::topics() const {
  std::vector<TouchedTopic> all;
  all.reserve(topics_.size());
  for (const Topic& topic : topics_)
    all.push_back({topic.target.name(), topic.target.has_existed()});
  return all;
}

wire::Result<Summary> Import::write() {
  wire::Status status = schemas_ ? schemas_->write() : wire::Status();
  memo_.begin_second_reading();
  for (const Topic& topic : topics_) {
    if (status && schemas_) status = check_key_ids(topic);
  }
  for (Topic& topic : topics_) {
    if (status) status = write_topic(topic);
  }
  for (const auto& [group, offsets] : commits_) {
    if (status) status = commit(group, offsets);
  }
  if (!status) return status.error();
  return summary_;
}

wire::Status Import::write_topic(Topic& topic) {
  topic.is_begun = true;
  auto options = topic.target.prepare();
  if (!options) return options.error();
  options->partitioner = topic.placement->partitioner();
  std::map<int64_t, wire::Offset> offsets;
  std::set<client::TopicPartition> partitions;
  for (const auto& [group, positions] : topic.entry.groups) {
    for (const auto& [index, position] : positions) {
      partitions.insert({topic.target.name(), index});
      if (const auto record = topic.next_records.find(index, position))
        offsets.try_emplace(*record);
    }
  }
  if (auto written = write_records(topic, *options, offsets); !written) return written;
  const auto ends = end_offsets_of(client_, partitions);
  if (!ends) return ends.error();
  for (const auto& [group, positions] : topic.entry.groups) {
    for (const auto& [index, position] : positions) {
      const client::TopicPartition partition{topic.target.name(), index};
      const auto record = topic.next_records.find(index, position);
      commits_[group][partition] = record ? offsets.at(*record) : ends->at(partition);
    }
  }
  return topic.target.finish();
}

wire::Status Import::write_records(Topic& topic, const client::ProducerOptions& options,
                                   std::map<int64_t, wire::Offset>& offsets) {
  const std::string& name = topic.target.name();
  const auto opened = client::Producer::open(client_, options);
  if (!opened) return opened.error();
  client::Producer& producer = **opened;
  progress_.begin("writing " + name, topic.target.facts().count);
  const int64_t total = topic.target.facts().count;
  const auto partitions = client::partitions_of(client_, name, client::Client::Leaders::kOptional);
  if (!partitions) return topic_error(name, partitions.error());
  // A producer would fill one partition first.  That keeps a few records in order, unless the
  // folder asks for partitions.
  constexpr int64_t kSpreadRecordsMin = 100;
  const int64_t shares =
      total >= kSpreadRecordsMin || topic.entry.partitions > 0 ? std::ssize(*partitions) : 1;
  int64_t count = 0;
  auto status =
      for_each_record(topic, [&](FileRecord& next, const RecordFile& file) -> wire::Status {
        if (next.record.partition < 0 && !next.record.key && shares > 1 && count < total)
          next.record.partition = static_cast<int32_t>(count * shares / total);
        if (const auto wanted = offsets.find(count++); wanted != offsets.end()) {
          if (auto flushed = producer.flush(); !flushed) return flushed;
          const client::TopicPartition partition{name, next.record.partition};
          const auto ends = end_offsets_of(client_, {partition});
          if (!ends) return ends.error();
          wanted->second = ends->at(partition);
        }
        const wire::Status rewritten = rewrite_ids(topic, next);
        return rewritten ? producer.add(next.record) : file.error(rewritten.error().detail);
      });
  if (status && count != total)
    status = file_error(topic.file->path() + " has changed during the import");
  if (status) status = producer.flush();
  summary_.records[name] = static_cast<int64_t>(producer.written());
  return status ? status : topic_error(name, status.error());
}

wire::Status Import::rewrite_ids(const Topic& topic, FileRecord& record) const {
  if (!schemas_) return {};
  const auto key_id = [&record] { return record.record.key ? leading_id(*record.record.key) : 0; };
  const int32_t old_key_id = key_id();
  wire::Status rewritten = schemas_->rewrite_ids(record);
  if (options_.misplaced_keys == MisplacedKeys::kRepartition && key_id() != old_key_id)
    record.record.partition = topic.placement->likely_partition(*record.record.key);
  return rewritten;
}

wire::Status Import::commit(const std::string& group, const Offsets& offsets) {
  const auto results = client::commit_offsets(client_, group, offsets);
  if (!results) return group_error(group, results.error());
  for (const auto& [partition, code] : *results) {
    if (code == wire::ErrorCode::kNone) continue;
    if (code != wire::ErrorCode::kUnknownMemberId && code != wire::ErrorCode::kRebalanceInProgress)
      return group_error(group, {code, partition.to_string() + ": " + client::describe(code)});
    client_.caller().warn(
        group_error(group, {code, "a member has joined, so its offsets are not set"}).detail);
    return {};
  }
  ++summary_.groups;
  return {};
}

wire::Status Import::undo() {
  std::vector<TouchedTopic> own;
  bool leaves_records = false;
  for (const Topic& topic : topics_) {
    const TargetTopic& target = topic.target;
    if (!topic.is_begun) continue;
    if (target.is_created() || options_.purpose == Purpose::kSeed) {
      own.push_back({target.name(), target.has_existed()});
    } else if (target.has_existed()) {
      leaves_records = true;
      client_.caller().warn(fmt::format("topic \"{}\" keeps {} of this import", target.name(),
                                        counted(summary_.records[target.name()], "record")));
    }
  }
  if (auto discarded = discard_topics(client_, own); !discarded) return discarded;
  return schemas_ && !leaves_records ? schemas_->undo() : wire::Status();
}

}  // namespace dataset

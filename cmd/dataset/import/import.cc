#include "cmd/dataset/import/import.h"

#include <algorithm>
#include <set>
#include <utility>

#include <fmt/core.h>

#include "cmd/client/admin/groups.h"
#include "cmd/client/records/reader.h"
#include "cmd/dataset/topic_choice.h"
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

}  // namespace

Import::Import(client::Client& client, ImportOptions options, Progress& progress)
    : client_(client), options_(std::move(options)), progress_(progress) {}

wire::Status Import::check() {
  auto folder = read_folder(options_.folder,
                            [this](const std::string& text) { client_.caller().warn(text); });
  if (!folder) return folder.error();
  wire::Status status = choose(*std::move(folder));
  if (status) status = examine_cluster();
  if (status) status = check_groups();
  for (Topic& topic : topics_) {
    if (status) status = check_records(topic);
    if (status) status = topic.target.check();
    // An export has empty files for empty topics.
    if (status && topic.file && topic.file->format != FileFormat::kRecords &&
        topic.target.facts().count == 0)
      client_.caller().warn(topic.file->path + " has no records");
  }
  return status && schemas_ ? check_schemas() : status;
}

wire::Status Import::choose(Folder folder) {
  Manifest& manifest = folder.manifest;
  std::set<std::string> all;
  for (const auto& [name, entry] : manifest.topics) all.insert(name);
  for (const auto& [name, file] : folder.files) all.insert(name);
  if (all.empty() && manifest.schemas.versions.empty()) {
    return file_error(fmt::format(
        "{} has no data. Put a file there for each topic, such as orders.json", options_.folder));
  }
  const auto chosen = choose_topics(all, options_.topics, options_.folder);
  if (!chosen) return chosen.error();
  for (const auto& [name, new_name] : options_.new_names) {
    if (!chosen->contains(name))
      return client::wrong("there is no topic to rename: " + wire::log::printable(name));
    if (auto checked = check_topic_name(new_name); !checked) return checked;
  }
  if (options_.has_schemas) schemas_.emplace(manifest.schemas);
  for (const auto& [name, entry] : manifest.schemas.versions) {
    const bool is_of_topic = (name.subject.ends_with("-key") || name.subject.ends_with("-value")) &&
                             chosen->contains(name.subject.substr(0, name.subject.rfind('-')));
    if (schemas_ && (options_.topics.empty() || is_of_topic))
      schemas_->choose_subject(name.subject);
  }
  std::set<std::string> targets;
  for (const std::string& name : *chosen) {
    const std::string& target =
        options_.new_names.contains(name) ? options_.new_names.at(name) : name;
    if (!targets.insert(target).second) return client::wrong("two topics would be named " + target);
    TopicEntry& entry = manifest.topics[name];
    if (!options_.has_groups) entry.groups.clear();
    topics_.push_back({entry, std::nullopt, TargetTopic(client_, target, entry, options_.purpose),
                       NextRecords(entry.groups)});
    if (folder.files.contains(name)) {
      topics_.back().file = folder.files.at(name);
    } else if (!entry.key_field.empty()) {
      return client::wrong(
          fmt::format(R"(odradek.json has a "key" for the topic "{}", which has no file)", name));
    }
  }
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
    if (!described) return group_error(group, described.error());
    if (described->members.empty()) continue;
    return group_error(group, {wire::ErrorCode::kNonEmptyGroup,
                               "it has members, so its offsets cannot be set. Stop them, or give "
                               "--no-groups"});
  }
  return {};
}

wire::Status Import::for_each_record(const Topic& topic, Visit visit) {
  if (!topic.file) return {};
  auto bytes = open_for_reading(topic.file->path);
  if (!bytes) return bytes.error();
  RecordFile file(topic.file->path, *std::move(bytes), {topic.file->format, topic.entry.key_field});
  for (;;) {
    const auto next = file.next();
    if (!next) return next.error();
    if (*next == nullptr) return {};
    // The position of a group counts the records of a partition, so they must be known in advance.
    client::OutgoingRecord& record = (*next)->record;
    if (record.partition < 0 && !topic.entry.groups.empty()) {
      const auto count = static_cast<size_t>(topic.entry.partitions);
      record.partition =
          record.key ? client::partition_of_key(client::Partitioner::kMurmur2, *record.key, count)
                     : 0;
    }
    if (auto going = progress_.count_record(); !going) return going;
    if (auto visited = visit(**next, file); !visited) return visited;
  }
}

wire::Status Import::check_records(Topic& topic) {
  progress_.begin("checking " + topic.target.name());
  return for_each_record(topic, [&](FileRecord& next, const RecordFile& file) -> wire::Status {
    const FileFormat format = topic.file->format;
    if (topic.target.facts().count == 0 &&
        (format == FileFormat::kJson || format == FileFormat::kJsonLines) &&
        seems_to_be_whole_record(file.text())) {
      client_.caller().warn(fmt::format(
          "each object of {} becomes a value. If they are whole records, move the file to {}/",
          topic.file->path, kRecordsFolder));
    }
    topic.next_records.add(next.record.partition, next.notes.position);
    wire::Status status = topic.target.add(next.record);
    if (status && schemas_) status = schemas_->choose_for(next);
    return status ? status : file.error(status.error().detail);
  });
}

wire::Status Import::check_schemas() {
  if (auto checked = schemas_->check(); !checked || schemas_->count() == 0) return checked;
  auto registry = options_.find_registry();
  if (!registry) return registry.error();
  registry_ = *std::move(registry);
  summary_.schemas = schemas_->count();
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
  wire::Status status = registry_ ? schemas_->write(*registry_) : wire::Status();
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
  const auto options = topic.target.prepare();
  if (!options) return options.error();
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

wire::Status Import::write_records(const Topic& topic, const client::ProducerOptions& options,
                                   std::map<int64_t, wire::Offset>& offsets) {
  const std::string& name = topic.target.name();
  const auto opened = client::Producer::open(client_, options);
  if (!opened) return opened.error();
  client::Producer& producer = **opened;
  progress_.begin("writing " + name, topic.target.facts().count);
  int64_t count = 0;
  auto status =
      for_each_record(topic, [&](FileRecord& next, const RecordFile& file) -> wire::Status {
        if (const auto wanted = offsets.find(count++); wanted != offsets.end()) {
          if (auto flushed = producer.flush(); !flushed) return flushed;
          const client::TopicPartition partition{name, next.record.partition};
          const auto ends = end_offsets_of(client_, {partition});
          if (!ends) return ends.error();
          wanted->second = ends->at(partition);
        }
        const wire::Status rewritten = schemas_ ? schemas_->rewrite_ids(next) : wire::Status();
        return rewritten ? producer.add(next.record) : file.error(rewritten.error().detail);
      });
  if (status && count != topic.target.facts().count)
    status = file_error(topic.file->path + " has changed during the import");
  if (status) status = producer.flush();
  summary_.records[name] = static_cast<int64_t>(producer.written());
  return status ? status : topic_error(name, status.error());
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
  return registry_ && !leaves_records ? schemas_->undo(*registry_) : wire::Status();
}

}  // namespace dataset

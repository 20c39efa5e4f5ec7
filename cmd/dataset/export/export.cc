#include "cmd/dataset/export/export.h"

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <utility>

#include <fmt/core.h>

#include "cmd/client/admin/groups.h"
#include "cmd/client/admin/topics.h"
#include "cmd/client/records/open_transactions.h"
#include "cmd/client/records/reader.h"
#include "cmd/dataset/export/folder_writer.h"
#include "cmd/dataset/export/record_text.h"
#include "cmd/dataset/export/schema_export.h"
#include "cmd/dataset/topic_choice.h"
#include "cmd/dataset/topic_configs.h"
#include "cmd/dataset/topic_registry.h"
#include "cmd/services/registry/state/records.h"
#include "wire/base/log.h"

namespace dataset {
namespace {

constexpr size_t kExportBufferBytes = size_t{1} << 20;

bool is_vendor_topic(const std::string& name) {
  return name.starts_with("__") || name.starts_with("_confluent") || name.starts_with("_redpanda");
}

// Of the keys or the values of a topic.
struct PartCounts {
  int64_t all = 0;
  int64_t without_schema = 0;  // but with what may be its id
  int64_t likely = 0;          // of these, those that are not the 8 bytes of a number
  int64_t undecoded = 0;       // with a schema, and yet in base64
  bool is_denied = false;      // the registry has refused to show a schema
};

class Export {
 public:
  Export(client::Client& client, const ExportOptions& options, Progress& progress)
      : client_(client),
        options_(options),
        progress_(progress),
        reader_(client, options.selection, progress),
        warn_([&client](const std::string& text) { client.caller().warn(text); }),
        writer_(options.folder,
                options.overwrites ? FolderWriter::Losses::kAccept : FolderWriter::Losses::kRefuse,
                warn_) {}

  wire::Result<Summary> run() {
    wire::Status status = find_topics();
    if (status) status = writer_.open(topics_);
    // Before the ends of the partitions, so that no group is beyond them.
    if (status && options_.has_groups) status = find_groups();
    if (status) status = find_ranges();
    if (status && schemas_ && options_.topics.empty()) status = schemas_->add_all_subjects();
    for (const std::string& topic : topics_) {
      if (status) status = write_topic(topic);
    }
    if (status) status = finish();
    if (!status) return status.error();
    return std::move(summary_);
  }

 private:
  // `gap` says what the export would lack, and `remedy` how to get it.
  wire::Status check_gap(const std::string& gap, std::string_view remedy) const {
    if (options_.may_be_incomplete) {
      warn_(gap);
      return {};
    }
    return file_error(
        fmt::format("{}. Nothing is exported. {}, or give --allow-incomplete", gap, remedy));
  }

  wire::Status find_topics() {
    const auto all = client::list_topics(client_);
    if (!all) return all.error();
    const auto brokers = client_.brokers();
    if (!brokers) return brokers.error();
    if (options_.has_schemas && options_.registry) schemas_.emplace(*options_.registry, warn_);
    std::set<std::string> names;
    for (const client::TopicDescription& topic : *all) {
      if (topic.name == registry::kSchemasTopic && options_.has_schemas && !schemas_)
        schemas_.emplace(registry_on_topic(client_), warn_);
      wire::Status allowed = check_topic_name(topic.name);
      const bool is_named = std::ranges::count(options_.topics, topic.name) > 0;
      if (is_named && !allowed) return allowed;
      if (is_named || (allowed && !topic.internal && !is_vendor_topic(topic.name)))
        names.insert(topic.name);
    }
    if (schemas_) texts_.emplace(schemas_->schemas());
    auto chosen = choose_topics(names, options_.topics, "the cluster");
    if (!chosen) return chosen.error();
    topics_ = *std::move(chosen);
    // An export of the wrong, empty broker must not replace the last one.
    if (topics_.empty())
      return wire::Error{wire::ErrorCode::kUnknownTopicOrPartition, "the cluster has no topics"};
    for (const client::TopicDescription& topic : *all) {
      if (!topics_.contains(topic.name)) continue;
      if (auto added = add_topic(topic, brokers->size()); !added) return added;
    }
    return {};
  }

  wire::Status add_topic(const client::TopicDescription& topic, size_t brokers) {
    if (topic.partitions.empty())
      return topic_error(topic.name, {topic.error, client::describe(topic.error)});
    TopicEntry& entry = manifest_.topics[topic.name];
    entry.partitions = static_cast<int32_t>(topic.partitions.size());
    // With a single broker, one replica is nobody's choice.
    if (brokers > 1)
      entry.replication_factor = static_cast<int16_t>(topic.partitions.front().replicas.size());
    for (int32_t index = 0; index < entry.partitions; ++index)
      partitions_.insert({topic.name, index});
    auto configs = read_topic_configs(client_, topic.name);
    if (!configs && configs.error().code == wire::ErrorCode::kTopicAuthorizationFailed) {
      return check_gap(
          fmt::format("the configs of \"{}\", such as its cleanup.policy, cannot be read",
                      topic.name),
          "Use a login with the right DescribeConfigs");
    }
    if (!configs) return configs.error();
    entry.configs = std::move(configs->own);
    // A topic that is compacted by its brokers' default must be so anywhere.
    if (const std::string& policy = configs->in_force["cleanup.policy"];
        policy.find("compact") != std::string::npos)
      entry.configs["cleanup.policy"] = policy;
    return {};
  }

  wire::Status find_groups() {
    const auto failure = [](const wire::Error& error) {
      return wire::Error{error.code, fmt::format("the groups cannot be read, and --no-groups "
                                                 "leaves them out: {}",
                                                 error.detail)};
    };
    auto groups = client::list_groups(client_);
    if (!groups) return failure(groups.error());
    std::erase_if(*groups, [this](const client::GroupListing& group) {
      if (group.protocol_type != "share") return false;
      warn_(fmt::format("the share group \"{}\" is left out", wire::log::printable(group.id)));
      return true;
    });
    const auto read = client::for_committed_offsets(
        client_, *groups,
        [this](const std::string& group, const client::CommittedOffsets& offsets) {
          bool is_exported = false;
          for (const auto& [partition, committed] : offsets) {
            if (!partitions_.contains(partition)) continue;
            commits_[partition].emplace(committed.offset, group);
            is_exported = true;
          }
          summary_.groups += is_exported ? 1 : 0;
        });
    return read ? read : failure(read.error());
  }

  wire::Status find_ranges() {
    using client::Isolation;
    using Kind = client::StartPosition::Kind;
    const auto list = [this](client::StartPosition at, Isolation isolation) {
      return client::awaited_offsets(client_, partitions_, at, isolation);
    };
    const auto written = list({Kind::kLatest}, Isolation::kReadUncommitted);
    if (!written) return written.error();
    const auto open =
        client::find_open_transactions(client_, *written, [this](const wire::RecordView& record) {
          return options_.selection.has_time(record.timestamp);
        });
    if (!open) return open.error();
    for (const client::OpenTransaction& each : *open) {
      if (!each.hides_records) continue;
      wire::Status allowed = check_gap(
          fmt::format("{} has an open transaction, which hides the records from offset {} to {}. "
                      "`odradek txn list` shows it",
                      each.partition.to_string(), each.first_offset, each.high_watermark - 1),
          "Wait for its end with --wait 15m");
      if (!allowed) return allowed;
    }
    auto stable = list({Kind::kLatest}, Isolation::kReadCommitted);
    if (!stable) return stable.error();
    ends_ = *std::move(stable);
    const auto& since = options_.selection.since;
    auto begins = list({since ? Kind::kTimestamp : Kind::kEarliest, since.value_or(0)},
                       Isolation::kReadCommitted);
    if (!begins) return begins.error();
    begins_ = *std::move(begins);
    return {};
  }

  wire::Status write_topic(const std::string& topic) {
    wire::Status status;
    for (const char* const suffix : {"-key", "-value"}) {
      if (status && schemas_) status = schemas_->add_subject(topic + suffix);
    }
    progress_.begin("reading " + topic);
    keys_ = {};
    values_ = {};
    PartitioningSurvey survey(manifest_.topics.at(topic).partitions);
    for (int32_t index = 0; status && index < manifest_.topics.at(topic).partitions; ++index)
      status = write_partition({topic, index}, survey);
    if (status) status = check_missing_schemas(topic, values_, "value");
    if (status) status = check_missing_schemas(topic, keys_, "key");
    if (status) status = writer_.add_partitioning(topic, survey.result());
    return status ? flush(topic) : status;
  }

  // A few binary values may begin like an id by chance, but not most of a topic.
  wire::Status check_missing_schemas(const std::string& topic, const PartCounts& counts,
                                     const char* noun) const {
    if (counts.undecoded > 0) {
      warn_(
          fmt::format("topic \"{}\" has {} in base64, because the schema has rules or cannot show "
                      "the bytes as JSON. An edit of the schema does not reach such records",
                      topic, counted(counts.undecoded, noun)));
    }
    if (counts.without_schema == 0) return {};
    const std::string found = fmt::format("topic \"{}\" has {} with what may be a schema's id",
                                          topic, counted(counts.without_schema, noun));
    const char* const why = !schemas_          ? "no registry is named with --schema-registry"
                            : counts.is_denied ? "the registry denies access to that schema"
                                               : "the registry has no schema that decodes them";
    if (2 * counts.likely > counts.all) {
      return check_gap(fmt::format("{}, but {}", found, why),
                       "Name a registry that shows them, give --no-schemas for the bytes alone");
    }
    warn_(fmt::format("{}, but {}. An import leaves those bytes as they are", found, why));
    return {};
  }

  wire::Status write_partition(const client::TopicPartition& partition,
                               PartitioningSurvey& survey) {
    auto& groups = manifest_.topics.at(partition.topic).groups;
    const auto& commits = commits_[partition];
    auto commit = commits.begin();
    int64_t count = 0;
    const auto write = [&](const wire::RecordView& record) {
      RecordNotes notes;
      for (; commit != commits.end() && commit->first <= record.offset; ++commit)
        notes.position = groups[commit->second][partition.partition] = count;
      ++count;
      if (record.key) survey.add(*record.key, partition.partition);
      if (auto added = add_line(partition, record, notes); !added) return added;
      return lines_.size() < kExportBufferBytes ? wire::Status() : flush(partition.topic);
    };
    auto read = reader_.read({partition, begins_.at(partition), ends_.at(partition)}, write);
    for (; commit != commits.end(); ++commit)
      groups[commit->second][partition.partition] = kEndPosition;
    summary_.records[partition.topic] += count;
    return read;
  }

  wire::Status add_line(const client::TopicPartition& partition, const wire::RecordView& record,
                        RecordNotes& notes) {
    std::optional<wire::RecordView> decoded;
    std::array<std::optional<RecordText>, 2> texts;
    for (const Part part : kParts) {
      if (!schemas_) break;
      const auto name = schemas_->add_schema_of(partition.topic, record, part);
      if (!name) return name.error();
      if (part == Part::kKey && record.key) count_key(record);
      if (!*name) continue;
      std::optional<RecordText>& text = part == Part::kKey ? texts.front() : texts.back();
      text = texts_->of(record, part, **name);
      note_of(notes, part) = text ? std::move(text->note) : SchemaNote{.name = (*name)->text()};
      if (!text) {
        ++(part == Part::kKey ? keys_ : values_).undecoded;
        continue;
      }
      if (!decoded) decoded = record;
      (part == Part::kKey ? decoded->key : decoded->value) = text->json;
    }
    if (options_.has_schemas && record.value) count_value(record, notes);
    append_record_line(partition.partition, decoded ? *decoded : record, notes, lines_);
    return {};
  }

  // Many binary keys begin like an id, so only those count whose schema the registry denies.
  void count_key(const wire::RecordView& record) {
    ++keys_.all;
    if (!schemas_->was_denied() || !seems_to_have_schema(record, Part::kKey) ||
        record.key->size() == sizeof(int64_t))
      return;
    ++keys_.without_schema;
    ++keys_.likely;
    keys_.is_denied = true;
  }

  void count_value(const wire::RecordView& record, const RecordNotes& notes) {
    ++values_.all;
    if (notes.value_schema.name || !seems_to_have_schema(record, Part::kValue)) return;
    ++values_.without_schema;
    // A time in milliseconds begins like an id.
    if (record.value->size() != sizeof(int64_t)) ++values_.likely;
    values_.is_denied = values_.is_denied || (schemas_ && schemas_->was_denied());
  }

  wire::Status flush(const std::string& topic) {
    wire::Status written = writer_.append_records(topic, lines_);
    lines_.clear();
    return written;
  }

  wire::Status finish() {
    if (schemas_) {
      auto schemas = schemas_->finish();
      if (!schemas) return schemas.error();
      manifest_.schemas = *std::move(schemas);
      summary_.schemas = std::ssize(manifest_.schemas.versions);
    }
    using Others = FolderWriter::Others;
    return writer_.commit(std::move(manifest_),
                          options_.topics.empty() ? Others::kRemove : Others::kKeep);
  }

  client::Client& client_;
  const ExportOptions& options_;
  Progress& progress_;
  SelectionReader reader_;
  const Warn warn_;
  FolderWriter writer_;
  std::optional<SchemaExport> schemas_;
  std::optional<RecordTexts> texts_;

  std::set<std::string> topics_;
  std::set<client::TopicPartition> partitions_;
  client::Positions begins_;
  client::Positions ends_;
  // The groups by their committed offsets.
  std::map<client::TopicPartition, std::multimap<wire::Offset, std::string>> commits_;

  Manifest manifest_;
  Summary summary_;
  // Of the current topic.
  std::string lines_;
  PartCounts keys_;
  PartCounts values_;
};

}  // namespace

wire::Result<Summary> export_folder(client::Client& client, const ExportOptions& options,
                                    Progress& progress) {
  return Export(client, options, progress).run();
}

}  // namespace dataset

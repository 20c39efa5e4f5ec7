#include "cluster/membership/stored_features.h"

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <variant>

#include <fmt/core.h>

#include "cluster/membership/stored_metadata.h"
#include "cluster/metadata/record.h"
#include "cluster/metadata/tiered_topics.h"
#include "storage/directory/checkpoint_text.h"
#include "storage/directory/checkpoints.h"
#include "storage/directory/partition_directory.h"
#include "storage/segment/segment.h"

namespace cluster {
namespace {

// The values of Kafka's ZkMigrationState in which ZooKeeper has no part.
constexpr int8_t kNeverMigrated = 0;
constexpr int8_t kMigrationFinalized = 3;

// What the node's copy of the metadata log says at its end.
struct StoredFeatures {
  std::map<wire::Uuid, std::string> names;
  std::set<std::string> topics;
  std::set<std::string> tiered_topics;
  bool is_migrating = false;

  void replay(const metadata::MetadataRecord& record) {
    if (const auto* topic = std::get_if<wire::TopicRecord>(&record.message)) {
      names[topic->topic_id] = topic->name;
      topics.insert(topic->name);
    } else if (const auto* removal = std::get_if<wire::RemoveTopicRecord>(&record.message)) {
      tiered_topics.erase(names[removal->topic_id]);
    } else if (const auto* config = std::get_if<wire::ConfigRecord>(&record.message)) {
      replay_config(*config);
    } else if (const auto* state = std::get_if<wire::ZkMigrationStateRecord>(&record.message)) {
      is_migrating = state->zk_migration_state != kNeverMigrated &&
                     state->zk_migration_state != kMigrationFinalized;
    }
  }

  void replay_config(const wire::ConfigRecord& config) {
    if (config.resource_type != static_cast<int8_t>(metadata::ConfigResourceType::kTopic) ||
        config.name != metadata::kRemoteStorageEnable)
      return;
    if (metadata::is_tiered({{config.name, config.value.value_or("")}})) {
      tiered_topics.insert(config.resource_name);
    } else {
      tiered_topics.erase(config.resource_name);
    }
  }
};

struct StoredLogStarts {
  storage::OffsetCheckpoint offsets;
  bool is_own = false;  // Apache Kafka writes the file without a checksum
};

// A checkpoint that cannot be read vouches for no log.  Loading the logs reports it.
StoredLogStarts read_log_starts(storage::FileSystem& files, const std::string& directory) {
  const std::string path = storage::join_path(directory, storage::kLogStartOffsetFile);
  if (!files.exists(path)) return {};
  const auto text = storage::read_file(files, path);
  if (!text.ok()) return {};
  auto offsets = storage::parse_offset_checkpoint(text->view(), path);
  if (!offsets.ok()) return {};
  return {*std::move(offsets), storage::verify_checksum(text->view()) == storage::Checksum::kRight};
}

// False also if the log cannot be listed.
bool has_segments_from(storage::FileSystem& files, const std::string& log, wire::Offset start) {
  const auto entries = files.list(log);
  if (!entries.ok()) return false;
  for (const storage::DirectoryEntry& entry : *entries) {
    if (const auto base = storage::parse_segment_file_name(entry.name, storage::kLogSuffix))
      return *base <= start;
  }
  return true;
}

bool may_have_remote_records(storage::FileSystem& files, const std::string& log,
                             const storage::TopicPartition& name, const StoredFeatures& stored,
                             const StoredLogStarts& starts) {
  const auto start = starts.offsets.find(name);
  const bool has_start = start != starts.offsets.end();
  // If the topic became tiered while this program had the replica, the log has all records.
  if (stored.tiered_topics.contains(name.topic))
    return !starts.is_own || !has_segments_from(files, log, has_start ? start->second : 0);
  // The metadata log may be new or cut.  Apache Kafka checkpoints a start below the first segment
  // only for a tiered log.
  return !stored.topics.contains(name.topic) && !starts.is_own && has_start &&
         !has_segments_from(files, log, start->second);
}

wire::Status check_no_tiered_log(storage::FileSystem& files, const std::string& directory,
                                 const StoredFeatures& stored) {
  if (!files.exists(directory)) return {};
  const StoredLogStarts starts = read_log_starts(files, directory);
  if (starts.is_own && stored.tiered_topics.empty()) return {};
  const auto entries = files.list(directory);
  if (!entries.ok()) {
    // The directory goes offline when it is opened.
    if (stored.tiered_topics.empty()) return {};
    return wire::Error{wire::ErrorCode::kInvalidConfig,
                       fmt::format("{} may hold logs of tiered topics, and cannot be read: {}. "
                                   "Repair it, or remove it from log.dirs",
                                   directory, entries.error().detail)};
  }
  for (const storage::DirectoryEntry& entry : *entries) {
    const auto parsed = storage::parse_partition_directory(entry.name);
    if (!entry.is_directory || !parsed) continue;
    if (!parsed->suffix.empty() && parsed->suffix != storage::kFutureDirectorySuffix) continue;
    const std::string log = storage::join_path(directory, entry.name);
    if (!may_have_remote_records(files, log, parsed->name, stored, starts)) continue;
    return wire::Error{
        wire::ErrorCode::kInvalidConfig,
        fmt::format(
            "{} is a log of the tiered topic {} (remote.storage.enable=true). This version has no "
            "tiered storage and would lose the remote records, so nothing was changed. Start "
            "Apache "
            "Kafka on this node again, and move the replicas of all tiered topics to other "
            "brokers: "
            "see docs/operate/migrate.md#tiered-storage",
            log, parsed->name.topic)};
  }
  return {};
}

}  // namespace

wire::Status check_stored_features(storage::FileSystem& files, const config::BrokerConfig& config) {
  StoredFeatures stored;
  auto read =
      for_each_stored_record(files, config.metadata_log_dir(), [&](const wire::Bytes& frame) {
        // ImageLoader reports a record that does not decode.
        if (const auto record = metadata::decode_record(frame); record.ok()) stored.replay(*record);
      });
  if (!read.ok()) return read;
  if (stored.is_migrating && config.is_controller()) {
    return wire::Error{
        wire::ErrorCode::kInvalidConfig,
        fmt::format("the metadata log in {} is in a migration from ZooKeeper (KIP-866), which this "
                    "version cannot continue, so nothing was changed. Start Apache Kafka 3.9 on "
                    "this node again, and finalize the migration first",
                    config.metadata_log_dir())};
  }
  if (!config.is_broker()) return {};
  for (const std::string& directory : config.log_dirs()) {
    if (auto status = check_no_tiered_log(files, directory, stored); !status.ok()) return status;
  }
  return {};
}

}  // namespace cluster

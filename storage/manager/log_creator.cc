#include "storage/manager/log_creator.h"

#include <string>
#include <string_view>
#include <utility>

#include <fmt/core.h>

#include "storage/directory/partition_directory.h"
#include "wire/base/hash_map.h"
#include "wire/base/log.h"
#include "wire/base/text.h"

namespace storage {

using wire::ErrorCode;

namespace {

// Somebody has put it there since the start.
wire::Status set_unknown_aside(FileSystem& files, const std::string& path,
                               const std::string& stray) {
  if (!files.exists(path)) return {};
  wire::log::warn(
      "{} is in the way of a new log. It is now {}; delete it if its records are not needed", path,
      stray);
  return files.rename(path, stray);
}

}  // namespace

wire::Result<Log*> LogCreator::create(const TopicPartition& name, wire::Uuid topic_id,
                                      std::shared_ptr<const LogOptions> options,
                                      LogDirectory* directory) {
  if (table_.current.contains(name)) {
    return wire::Error{ErrorCode::kKafkaStorageError, name.to_string() + " is there already"};
  }
  wire::Error error{ErrorCode::kKafkaStorageError, "no log directory is online"};
  if (directory == nullptr || !directory->online() || !check_name_is_free(*directory, name))
    directory = emptiest(name);
  // Each failure takes one directory offline.
  for (; directory != nullptr; directory = emptiest(name)) {
    auto log = create_in(*directory, {.name = name,
                                      .path = join_path(directory->path(), name.to_string()),
                                      .options = options,
                                      .topic_id = topic_id});
    if (log) return (table_.current[name] = std::move(*log)).get();
    error = log.error();
  }
  for (const auto& each : directories_.all()) {
    if (!each->online()) continue;
    if (auto status = check_name_is_free(*each, name); !status) return status.error();
  }
  return error;
}

wire::Result<std::unique_ptr<Log>> LogCreator::create_in(LogDirectory& directory, LogOpen how) {
  if (!directory.online()) return directory.failure();
  // Another directory may have taken its place.
  wire::Status status =
      directory.change([lock = directory.lock()](FileSystem&) { return lock->check_in_place(); });
  if (status && directory.is_queuing()) {
    const std::string stray =
        renamed_partition_directory(how.name, kStrayDirectorySuffix, directory.services().random);
    status =
        directory.change([path = how.path, stray = join_path(directory.path(), stray)](
                             FileSystem& files) { return set_unknown_aside(files, path, stray); });
  }
  if (status) status = directories_.checkpoints(directory).prepare_new_log(how.name, how.path);
  if (!status) return directory.fail(status.error());
  how.keeps_manifest = true;
  how.role = LogRole::kFollower;
  auto log = Log::open(directory, std::move(how));
  if (!log) return directory.fail(log.error());
  return log;
}

wire::Status LogCreator::check_name_is_free(const LogDirectory& directory,
                                            const TopicPartition& name) const {
  if (!directories_.ignores_case(directory)) return {};
  const auto taken_by = [&](std::string_view other) {
    return wire::Error{
        ErrorCode::kInvalidTopicException,
        fmt::format("the disk of {} ignores case, so {} would share the folder of {}. Use another "
                    "topic name, or move one of the replicas to another disk or broker",
                    directory.path(), name.to_string(), other)};
  };
  if (wire::equals_ignore_case(name.to_string(), kMetadataLogDirectory))
    return taken_by(kMetadataLogDirectory);
  // A future log counts, because its promotion takes the name.
  for (const Log* const log : table_.open_logs(&directory)) {
    const TopicPartition& other = log->name();
    if (other.partition == name.partition && other.topic != name.topic &&
        wire::equals_ignore_case(other.topic, name.topic))
      return taken_by(other.to_string());
  }
  return {};
}

LogDirectory* LogCreator::emptiest(const TopicPartition& name) const {
  wire::HashMap<const LogDirectory*, size_t> counts;
  for (const auto& [each, log] : table_.current) ++counts[&log->directory()];
  const auto rank = [&counts](const LogDirectory* each) {
    return std::pair(each->health() != Health::kWorking, counts[each]);
  };
  LogDirectory* best = nullptr;
  LogDirectory* first = nullptr;
  for (const auto& each : directories_.all()) {
    if (!each->online() || !check_name_is_free(*each, name)) continue;
    if (first == nullptr) first = each.get();
    if (each->cordoned()) continue;
    if (best == nullptr || rank(each.get()) < rank(best)) best = each.get();
  }
  // The controller may have placed the partition before it heard that all are cordoned.
  return best != nullptr ? best : first;
}

}  // namespace storage

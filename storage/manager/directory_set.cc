#include "storage/manager/directory_set.h"

#include <algorithm>
#include <set>
#include <utility>

#include <fmt/core.h>

#include "wire/base/text.h"

namespace storage {

using wire::ErrorCode;

wire::Error last_directory_failure(const LogDirectory& directory) {
  return {
      directory.failure().code,
      fmt::format(
          "the log directory {} has failed, and no other is left: {}. Make room on it "
          "or repair it, and start the broker again. If reads fail after an error of the device, "
          "mount the disk anew",
          directory.path(), directory.failure().detail)};
}

wire::Result<LogDirectory*> DirectorySet::add(const std::string& path,
                                              const MetaProperties& owner) {
  wire::Uuid id;
  std::shared_ptr<const DirectoryLock> lock;
  wire::Status usable = lock_directory(path, owner, id, lock);
  // What cannot be read or written is one directory's trouble; one that is not ours stops the start.
  if (!usable && usable.error().code != ErrorCode::kKafkaStorageError) return usable.error();
  directories_.push_back(std::make_unique<LogDirectory>(services_, path, id));
  LogDirectory& directory = *directories_.back();
  directory.use(std::move(lock));
  checkpoints_[&directory] = std::make_unique<CheckpointWriter>(
      directory, [this, &directory] { return table_.open_logs(&directory); });
  if (!usable) {
    directory.fail(usable.error());
  } else if (services_.files.exists(join_path(path, wire::to_upper(kMetaPropertiesFile)))) {
    ignoring_case_.insert(&directory);
  }
  return &directory;
}

wire::Status DirectorySet::lock_directory(const std::string& path, const MetaProperties& owner,
                                          wire::Uuid& directory_id,
                                          std::shared_ptr<const DirectoryLock>& lock) {
  if (auto status = make_durable_directory(services_.files, path); !status) return status;
  auto taken = DirectoryLock::take(services_.files, path);
  if (!taken) return taken.error();
  lock = std::move(*taken);
  return check_meta_properties(path, owner, directory_id);
}

wire::Status DirectorySet::check_meta_properties(const std::string& path, MetaProperties wanted,
                                                 wire::Uuid& directory_id) {
  auto properties = read_meta_properties(services_.files, path);
  if (!properties) return properties.error();
  const std::string file = join_path(path, kMetaPropertiesFile);
  if (*properties) {
    const MetaProperties& found = **properties;
    if (found.cluster_id != wanted.cluster_id) {
      return wire::Error{ErrorCode::kInconsistentClusterId,
                         fmt::format("{} says cluster.id={}, this broker belongs to {}", file,
                                     found.cluster_id, wanted.cluster_id)};
    }
    if (found.node_id != wanted.node_id) {
      return wire::Error{ErrorCode::kInvalidConfig,
                         fmt::format("{} says node.id={}, this broker is {}", file, found.node_id,
                                     wanted.node_id)};
    }
    wanted.directory_id = found.directory_id;
  }
  const bool complete = wanted.directory_id.has_value();
  if (!complete) wanted.directory_id = wire::Uuid::random(services_.random);
  directory_id = *wanted.directory_id;
  return complete ? wire::Status() : write_meta_properties(services_.files, path, wanted);
}

wire::Status DirectorySet::check_usable() const {
  std::set<wire::Uuid> ids;
  for (const auto& directory : directories_) {
    if (!directory->online() || ids.insert(directory->id()).second) continue;
    return wire::Error{
        ErrorCode::kKafkaStorageError,
        fmt::format("{} has the directory.id {} of another log directory: one of them is a copy",
                    directory->path(), directory->id().to_string())};
  }
  if (ids.empty()) return last_directory_failure(*directories_.front());
  return {};
}

LogDirectory* DirectorySet::find(wire::Uuid directory_id) const {
  for (const auto& directory : directories_) {
    if (directory->id() == directory_id) return directory.get();
  }
  return nullptr;
}

LogDirectory* DirectorySet::find_path(std::string_view path) const {
  for (const auto& directory : directories_) {
    if (directory->path() == path) return directory.get();
  }
  return nullptr;
}

bool DirectorySet::are_all_online() const {
  return std::ranges::all_of(directories_, &LogDirectory::online);
}

}  // namespace storage

// The entries of log.dirs: locks each one, checks that it belongs to this broker, and owns its
// LogDirectory and its CheckpointWriter.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "storage/directory/log_directory.h"
#include "storage/directory/meta_properties.h"
#include "storage/manager/checkpoint_writer.h"
#include "storage/manager/log_table.h"
#include "wire/base/hash_map.h"

namespace storage {

class DirectorySet {
 public:
  DirectorySet(StorageServices& services, const LogTable& table)
      : services_(services), table_(table) {}

  // Writes what its meta.properties lacks.  A directory that cannot be used is added as offline.  An
  // error means that it is in use by another process, or belongs to another cluster or node.  Blocks.
  wire::Result<LogDirectory*> add(const std::string& path, const MetaProperties& owner);
  // An error if no directory is online, or one is a copy of another.
  wire::Status check_usable() const;

  const std::vector<std::unique_ptr<LogDirectory>>& all() const { return directories_; }
  LogDirectory* find(wire::Uuid directory_id) const;
  LogDirectory* find_path(std::string_view path) const;
  bool are_all_online() const;
  // Whether its disk takes `Orders-0` for `orders-0`, as a Mac's does.
  bool ignores_case(const LogDirectory& directory) const {
    return ignoring_case_.contains(&directory);
  }
  CheckpointWriter& checkpoints(const LogDirectory& directory) {
    return *checkpoints_.at(&directory);
  }

 private:
  wire::Status lock_directory(const std::string& path, const MetaProperties& owner,
                              wire::Uuid& directory_id, std::shared_ptr<const DirectoryLock>& lock);
  wire::Status check_meta_properties(const std::string& path, MetaProperties wanted,
                                     wire::Uuid& directory_id);

  StorageServices& services_;
  const LogTable& table_;
  std::vector<std::unique_ptr<LogDirectory>> directories_;
  wire::HashMap<const LogDirectory*, std::unique_ptr<CheckpointWriter>> checkpoints_;
  wire::HashSet<const LogDirectory*> ignoring_case_;
};

// Why a broker ends when `directory` has failed and no other is online.
wire::Error last_directory_failure(const LogDirectory& directory);

}  // namespace storage

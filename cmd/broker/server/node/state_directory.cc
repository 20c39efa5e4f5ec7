#include "cmd/broker/server/node/state_directory.h"

#include "storage/directory/partition_directory.h"

namespace server {

std::string state_directory(storage::FileSystem& files,
                            const cluster::config::BrokerConfig& config) {
  if (const auto told = config.find("odradek.state.dir")) return *told;
  const std::string logs = config.log_dirs().front();
  std::string beside = logs + ".odradek";
  const bool is_inside = logs == "." || logs.ends_with('/') || logs.ends_with("/.");
  // One deleted file does not move the database.
  const auto has = [&](std::string_view name) {
    return files.exists(storage::join_path(beside, name));
  };
  if (!is_inside && (has("CURRENT") || has("IDENTITY"))) return beside;
  return storage::join_path(
      storage::join_path(config.metadata_log_dir(), storage::kMetadataLogDirectory),
      "coordinators");
}

}  // namespace server

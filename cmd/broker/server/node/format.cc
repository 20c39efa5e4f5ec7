#include "cmd/broker/server/node/format.h"

#include <algorithm>
#include <filesystem>
#include <map>
#include <system_error>

#include <fmt/core.h>

#include "cluster/membership/known_directories.h"
#include "cluster/raft/log_view.h"
#include "cluster/raft/snapshot_store.h"
#include "cmd/broker/server/node/initial_voters.h"
#include "storage/directory/meta_properties.h"
#include "storage/directory/partition_directory.h"
#include "wire/base/log.h"

namespace server {
namespace {

std::vector<std::string> all_directories(const cluster::config::BrokerConfig& config) {
  std::vector<std::string> directories = config.log_dirs();
  const std::string metadata = config.metadata_log_dir();
  if (std::find(directories.begin(), directories.end(), metadata) == directories.end())
    directories.push_back(metadata);
  return directories;
}

wire::Error refuse(std::string detail) {
  return {wire::ErrorCode::kInconsistentClusterId, std::move(detail)};
}

// What a directory of the configuration holds.
struct Contents {
  std::optional<storage::MetaProperties> properties;
  std::vector<std::string> logs;  // directories of partitions
  bool has_metadata_log = false;  // one that says something
};

wire::Result<bool> is_metadata_log(storage::FileSystem& files, const std::string& directory) {
  const auto entries = files.list(directory);
  if (!entries.ok()) return entries.error();
  return std::any_of(entries->begin(), entries->end(), [](const storage::DirectoryEntry& entry) {
    const auto snapshot = cluster::raft::parse_snapshot_file_name(entry.name);
    // `storage format` leaves the snapshot that a quorum begins with.
    return entry.name.ends_with(".log") ||
           (snapshot && *snapshot != cluster::raft::kBootstrapSnapshot);
  });
}

// What may lie beside the logs: of metadata.log.dir only the metadata log is the broker's, unless it is among
// log.dirs.
enum class Holds : uint8_t { kLogsAlone, kAnything };

// Changes nothing.
wire::Result<Contents> read_contents(storage::FileSystem& files, const std::string& directory,
                                     Holds holds) {
  Contents contents;
  if (!files.exists(directory)) return contents;
  const auto entries = files.list(directory);
  if (!entries.ok()) return entries.error();
  for (const storage::DirectoryEntry& entry : *entries) {
    if (!entry.is_directory || storage::is_ignored_directory(entry.name) ||
        storage::is_misplaced_state(entry.name)) {
      continue;
    }
    if (holds == Holds::kAnything && entry.name != storage::kMetadataLogDirectory) continue;
    const std::string path = storage::join_path(directory, entry.name);
    const auto partition = storage::parse_partition_directory(entry.name);
    if (!partition) {
      return refuse(
          fmt::format("{} is not the log of a partition (TOPIC-NUMBER), and a log directory holds "
                      "nothing else: move it away, or set log.dirs to a folder for logs alone",
                      path));
    }
    if (entry.name == storage::kMetadataLogDirectory) {
      const auto found = is_metadata_log(files, path);
      if (!found.ok()) return found.error();
      contents.has_metadata_log = *found;
    } else if (partition->suffix.empty()) {
      contents.logs.push_back(path);
    }
  }
  auto properties = storage::read_meta_properties(files, directory);
  if (!properties.ok()) return properties.error();
  contents.properties = std::move(*properties);
  return contents;
}

// Of a directory without meta.properties.
wire::Status check_empty(const std::string& directory, const Contents& contents) {
  if (contents.logs.empty() && !contents.has_metadata_log) return {};
  return refuse(fmt::format(
      "{0} has no meta.properties, but has logs ({1}) that may be of another node, so nothing was "
      "changed. Restore {0}/meta.properties, or set log.dirs to an empty directory. If you have "
      "moved this node's partitions there, run `odradek storage format --ignore-formatted`",
      directory,
      contents.logs.empty() ? std::string(storage::kMetadataLogDirectory) : contents.logs.front()));
}

wire::Status check_identity(const std::string& directory, const storage::MetaProperties& properties,
                            wire::NodeId node_id, const std::string& cluster_id) {
  if (properties.node_id != node_id) {
    return refuse(
        fmt::format("{}/meta.properties is of node.id {}, and this node's is {}: correct "
                    "node.id, or log.dirs",
                    directory, properties.node_id, node_id));
  }
  if (!cluster_id.empty() && cluster_id != properties.cluster_id) {
    return refuse(
        fmt::format("{}/meta.properties is of cluster {}, and another log directory of cluster "
                    "{}: correct log.dirs",
                    directory, properties.cluster_id, cluster_id));
  }
  return {};
}

// What the directories say of this node, and those that say nothing yet.
struct Survey {
  Identity identity;
  std::vector<std::string> unformatted;
  cluster::KnownDirectories formatted;
  std::vector<std::string> unreadable;
};

// Of a node that has `log`, and no metadata log.
wire::Status check_can_get_metadata(storage::FileSystem& files,
                                    const cluster::config::BrokerConfig& config,
                                    const std::string& log) {
  if (names_other_controllers(config)) return {};
  const std::string directory = config.metadata_log_dir();
  const std::string metadata_log = storage::join_path(directory, storage::kMetadataLogDirectory);
  // A new metadata disk that is formatted to join a quorum has no logs on it.
  const bool is_same_disk =
      std::filesystem::path(log).parent_path() == std::filesystem::path(metadata_log).parent_path();
  if (!is_same_disk && is_formatted_to_join(files, config)) {
    wire::log::warn(
        "{} is there, but not the metadata log: this node waits for another controller to send "
        "it. If there is none, restore {}",
        log, metadata_log);
    return {};
  }
  return refuse(fmt::format(
      "{} is there, but not the metadata log, which says what topic it is: nothing was changed. "
      "Restore {}, or set log.dirs to an empty directory. If other controllers have the metadata, "
      "add them to controller.quorum.bootstrap.servers",
      log, metadata_log));
}

wire::Result<Survey> survey(storage::FileSystem& files,
                            const cluster::config::BrokerConfig& config) {
  Survey result;
  Identity& identity = result.identity;
  const std::string metadata_directory = config.metadata_log_dir();
  bool has_metadata_log = false;
  std::string log;
  std::map<wire::Uuid, std::string> ids;
  const std::vector<std::string> log_dirs = config.log_dirs();
  for (const std::string& directory : all_directories(config)) {
    const bool is_log_dir =
        std::find(log_dirs.begin(), log_dirs.end(), directory) != log_dirs.end();
    const auto contents =
        read_contents(files, directory, is_log_dir ? Holds::kLogsAlone : Holds::kAnything);
    if (!contents.ok()) {
      const bool is_broken = contents.error().code == wire::ErrorCode::kKafkaStorageError;
      if (!is_broken || directory == metadata_directory) return contents.error();
      // The others may do without it (storage::LogDirectories).
      wire::log::error("the log directory {} cannot be read: {}", directory,
                       contents.error().detail);
      result.unreadable.push_back(directory);
      continue;
    }
    if (!contents->logs.empty() && (log.empty() || directory == metadata_directory))
      log = contents->logs.front();
    if (!contents->properties) {
      if (auto empty = check_empty(directory, *contents); !empty.ok()) return empty.error();
      result.unformatted.push_back(directory);
      continue;
    }
    const storage::MetaProperties& properties = *contents->properties;
    auto checked = check_identity(directory, properties, config.node_id(), identity.cluster_id);
    if (!checked.ok()) return checked.error();
    const auto [other, is_new] =
        ids.try_emplace(properties.directory_id.value_or(wire::kZeroUuid), directory);
    if (!is_new && properties.directory_id) {
      return refuse(fmt::format(
          "{} has the directory.id of {}: one is a copy of the other, so take it out of log.dirs",
          directory, other->second));
    }
    if (contents->has_metadata_log && directory != metadata_directory) {
      return refuse(
          fmt::format("{0} holds the metadata log, but metadata.log.dir is {1}: set it to {0}",
                      directory, metadata_directory));
    }
    has_metadata_log = has_metadata_log || contents->has_metadata_log;
    identity.cluster_id = properties.cluster_id;
    result.formatted[directory] = properties.directory_id.value_or(wire::kZeroUuid);
  }
  if (!log.empty() && !has_metadata_log) {
    if (auto checked = check_can_get_metadata(files, config, log); !checked.ok())
      return checked.error();
  }
  return result;
}

std::string known_directories_path(const cluster::config::BrokerConfig& config) {
  return storage::join_path(config.metadata_log_dir(), cluster::kKnownDirectoriesFile);
}

// Empty if there is no such file, or it is of no use.
cluster::KnownDirectories read_known_directories(storage::FileSystem& files,
                                                 const cluster::config::BrokerConfig& config) {
  const std::string path = known_directories_path(config);
  if (!files.exists(path)) return {};
  const auto text = storage::read_file(files, path);
  auto known = text.ok() ? cluster::parse_known_directories(text->view(), path) : text.error();
  if (known.ok()) return *std::move(known);
  wire::log::warn("{}; it is written anew", known.error().detail);
  return {};
}

wire::Error refuse_empty(const cluster::config::BrokerConfig& config, const std::string& directory,
                         const std::string& had, const std::string& cluster_id) {
  const bool joins_quorum = config.is_controller() && config.quorum_voters().empty() &&
                            (names_other_controllers(config) || doubtful_bootstrap_server(config));
  return refuse(fmt::format(
      "{} has no meta.properties, but {}: nothing was changed. Mount its disk. To replace the disk "
      "by an empty one on purpose, run `odradek storage format --ignore-formatted -t {} -c FILE{}` "
      "with this node's configuration",
      directory, had, cluster_id, joins_quorum ? " --no-initial-controllers" : ""));
}

// One spelling for all paths of a directory.
std::filesystem::path resolved_path(const std::string& directory) {
  std::error_code error;
  std::filesystem::path path = std::filesystem::absolute(directory, error);
  if (!error) path = std::filesystem::weakly_canonical(path, error);
  if (error) path = directory;
  return (path / "").lexically_normal();
}

// A node that has run before formats only directories that it has never had.
// REQUIRES: some are formatted, and some are not.
wire::Status check_are_new(storage::FileSystem& files, const cluster::config::BrokerConfig& config,
                           const Survey& found, const cluster::KnownDirectories& known) {
  const std::string& cluster_id = found.identity.cluster_id;
  const std::string metadata_directory = config.metadata_log_dir();
  if (!found.formatted.contains(metadata_directory)) {
    return refuse_empty(config, metadata_directory,
                        fmt::format("it is for the metadata log, and {} is formatted",
                                    found.formatted.begin()->first),
                        cluster_id);
  }
  // A controller keeps nothing in log.dirs.
  if (!config.is_broker()) return {};
  const auto is_missing = [&](const wire::Uuid& id) {
    return id.is_zero() || std::none_of(found.formatted.begin(), found.formatted.end(),
                                        [&](const auto& entry) { return entry.second == id; });
  };
  for (const std::string& directory : found.unformatted) {
    for (const auto& [path, id] : known) {
      // The disk may be at another path now.
      if (is_missing(id) && resolved_path(path) == resolved_path(directory))
        return refuse_empty(config, directory, "this node has used it as a log directory",
                            cluster_id);
    }
  }
  if (!known.empty()) return {};
  const auto registered =
      cluster::registered_directories(files, metadata_directory, config.node_id());
  if (!registered.ok()) return registered.error();
  if (std::count_if(registered->begin(), registered->end(), is_missing) <=
      std::ssize(found.unreadable)) {
    return {};
  }
  return refuse_empty(config, found.unformatted.front(),
                      "this broker has registered a log directory that is missing now", cluster_id);
}

// The id of a cluster that no directory knows yet.
wire::Result<std::string> first_cluster_id(const cluster::config::BrokerConfig& config,
                                           wire::Random& random) {
  const auto wished = config.find("odradek.cluster.id");
  // Memory cannot be formatted before the start.
  const bool is_in_memory = config.durability() == cluster::config::Durability::kMemory;
  if (names_other_controllers(config) && !(is_in_memory && wished)) {
    return refuse(fmt::format(
        "{} is not formatted, and this node is one of several (controller.quorum.voters or "
        "controller.quorum.bootstrap.servers names another): run `odradek storage format` with "
        "the cluster's id on each of them first",
        config.metadata_log_dir()));
  }
  return wished ? *wished : wire::Uuid::random(random).to_string();
}

wire::Status format_rest(storage::FileSystem& files, const cluster::config::BrokerConfig& config,
                         Survey& found, wire::Random& random) {
  // The metadata directory first: then a start that is interrupted here can be repeated.
  std::stable_partition(found.unformatted.begin(), found.unformatted.end(),
                        [&](const std::string& path) { return path == config.metadata_log_dir(); });
  for (const std::string& directory : found.unformatted) {
    const storage::MetaProperties properties{.cluster_id = found.identity.cluster_id,
                                             .node_id = config.node_id(),
                                             .directory_id = wire::Uuid::random(random)};
    if (auto written = storage::write_meta_properties(files, directory, properties); !written.ok())
      return written;
    found.formatted[directory] = *properties.directory_id;
  }
  return {};
}

void remember_directories(storage::FileSystem& files, const cluster::config::BrokerConfig& config,
                          const Survey& found, const cluster::KnownDirectories& known) {
  cluster::KnownDirectories present = found.formatted;
  for (const std::string& directory : found.unreadable) {
    const auto had = known.find(directory);
    present[directory] = had == known.end() ? wire::kZeroUuid : had->second;
  }
  const std::string path = known_directories_path(config);
  if (present == known || (present.size() == 1 && !files.exists(path))) return;
  const auto written = storage::replace_file(
      files, path, wire::Bytes::adopt(cluster::known_directories_text(present)));
  // A full disk does not keep a broker from starting.
  if (!written.ok()) wire::log::warn("{}", written.error().detail);
}

}  // namespace

wire::Result<Identity> read_or_format(storage::FileSystem& files,
                                      const cluster::config::BrokerConfig& config,
                                      wire::Random& random) {
  auto found = survey(files, config);
  if (!found.ok()) return found.error();
  Identity& identity = found->identity;
  const auto wished = config.find("odradek.cluster.id");
  if (wished && !identity.cluster_id.empty() && identity.cluster_id != *wished) {
    wire::log::warn(
        "odradek.cluster.id is {}, and the log directories are of cluster {}: they keep it",
        *wished, identity.cluster_id);
  }
  const cluster::KnownDirectories known = read_known_directories(files, config);
  if (found->formatted.empty()) {
    auto cluster_id = first_cluster_id(config, random);
    if (!cluster_id.ok()) return cluster_id.error();
    identity.cluster_id = *std::move(cluster_id);
  } else if (!found->unformatted.empty()) {
    if (auto checked = check_are_new(files, config, *found, known); !checked.ok())
      return checked.error();
  }
  if (auto formatted = format_rest(files, config, *found, random); !formatted.ok())
    return formatted.error();
  if (config.is_broker()) remember_directories(files, config, *found, known);
  if (is_formatted_to_join(files, config)) {
    wire::log::info(
        "this controller has no metadata log and no voters, and waits for its quorum. The first "
        "controller of a new cluster is formatted with --standalone");
  }
  identity.metadata_directory_id = found->formatted.at(config.metadata_log_dir());
  return identity;
}

}  // namespace server

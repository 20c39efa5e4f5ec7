// The names of partition directories:
//
//   <topic>-<partition>
//   <topic>-<partition>.<32 hex digits>-delete    being removed
//   <topic>-<partition>.<32 hex digits>-stray     no partition of this broker; kept for a human
//   <topic>-<partition>.<32 hex digits>-future    a move between log dirs that was not finished
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "storage/fs/file_system.h"
#include "storage/topic_partition.h"
#include "wire/base/random.h"

namespace storage {

inline constexpr std::string_view kDeleteDirectorySuffix = "-delete";
inline constexpr std::string_view kStrayDirectorySuffix = "-stray";
inline constexpr std::string_view kFutureDirectorySuffix = "-future";

struct PartitionDirectory {
  TopicPartition name;
  std::string_view suffix;  // empty for a partition in use

  bool operator==(const PartitionDirectory&) const = default;
};

// Nothing if it is the name of no partition directory.
std::optional<PartitionDirectory> parse_partition_directory(std::string_view name);

// Returns the paths of the folders in a log directory that have the suffix -stray.
wire::Result<std::vector<std::string>> list_strays(FileSystem& files, const std::string& directory);

inline constexpr std::string_view kMetadataLogDirectory = "__cluster_metadata-0";

// Whether a folder beside the logs is never opened: the cache of Apache Kafka's tiered storage, and
// lost+found, which only root may read at the top of an ext4 volume.  Apache Kafka refuses the latter.
bool is_ignored_directory(std::string_view name);
// Version 1 left the coordinators' database (a copy of what the logs hold) in the log directory, and
// refused to start, where log.dirs was "." or ended with a slash.
bool is_misplaced_state(std::string_view name);

// A new name with the suffix; the topic is cut so that it is no longer than a file name may be.
std::string renamed_partition_directory(const TopicPartition& name, std::string_view suffix,
                                        wire::Random& random);

// A future copy's directory must say the whole topic, so that a restart knows it: a very long one
// leaves no room.
bool may_have_future_directory(const TopicPartition& name);

}  // namespace storage

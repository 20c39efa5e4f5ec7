// The log directories that a broker had when it last started.  An empty directory is a new disk, or the
// mount point of an old one that is not mounted; only this tells them apart.
//
// The file `directory-ids` in metadata.log.dir, in the form of Kafka's checkpoints:
//
//   0                                   version
//   2                                   count
//   mZ0Sc1XyQvW3kZq1Xo9T4g /disk1/logs  directory.id (zero if it is not known) and path
//   Qw8n2bJxT5uVd7Lr0aHcPA /disk2/logs
//
// Apache Kafka ignores the file.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "storage/fs/file_system.h"
#include "wire/base/result.h"
#include "wire/base/types.h"
#include "wire/base/uuid.h"

namespace cluster {

inline constexpr std::string_view kKnownDirectoriesFile = "directory-ids";

using KnownDirectories = std::map<std::string, wire::Uuid>;  // by path

std::string known_directories_text(const KnownDirectories& directories);
// `path` is named in the error.
wire::Result<KnownDirectories> parse_known_directories(std::string_view text,
                                                       const std::string& path);

// For directories without that file: the ids in the broker's last registration, as far as the metadata log
// in `metadata_directory` has it.  Changes nothing.
wire::Result<std::vector<wire::Uuid>> registered_directories(storage::FileSystem& files,
                                                             const std::string& metadata_directory,
                                                             wire::NodeId broker);

}  // namespace cluster

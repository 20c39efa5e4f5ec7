// Where the scrub of a log directory goes on after a restart.
//
// Two files at the root of the directory, in the format of directory/checkpoints.h.  Each exists only
// while it has an entry.  They are not synced: without them the scrub merely begins again.
#pragma once

#include <string>
#include <string_view>

#include "storage/directory/checkpoints.h"

namespace storage {

inline constexpr std::string_view kScrubOffsetFile = "scrub-offset-checkpoint";
inline constexpr std::string_view kScrubRereadFile = "scrub-reread-checkpoint";

struct ScrubCheckpoint {
  // Both block.
  static wire::Result<ScrubCheckpoint> read(FileSystem& files, const std::string& directory);
  wire::Status write(FileSystem& files, const std::string& directory) const;

  bool operator==(const ScrubCheckpoint&) const = default;

  OffsetCheckpoint pass;     // the one log that an unfinished pass has reached
  OffsetCheckpoint rereads;  // the logs that wait for a repair
};

}  // namespace storage

// The segments that a suspect log has dropped stay in its directory until it is whole again, as
// `<base offset>-<number>.kept`.  Only the directory lists them, so a start has nothing to recover.
#pragma once

#include <cstdint>
#include <string_view>

#include "storage/log/log_folder.h"
#include "storage/segment/segment.h"

namespace storage {

inline constexpr std::string_view kKeptSuffix = ".kept";

enum class KeptFiles : uint8_t { kDelete, kKeep };

// Renames the segment's data file, or removes an empty one.  Replaces no older kept file.
wire::Status keep_segment(LogFolder& folder, const Segment& segment);
// Deletes all kept segments, or renames them to *.damaged.
wire::Status release_kept_segments(LogFolder& folder, KeptFiles kept);

}  // namespace storage

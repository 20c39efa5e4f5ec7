// Empty files in a partition's directory, whose names tell a recovery what the checkpoints and the
// segments cannot tell yet.  They let a log go on at once where it would else wait for a sync.
//
//   <offset>-<log start offset>.truncated   the log was truncated to <offset>
//   <offset>-<log start offset>.rewound     the same, and its log start offset was lowered
//   <offset>.unsynced                       the log rolled at <offset>, with records below not synced
//   *.suspect                               see suspect_mark.h
//
// A marker is created before the segment that takes the next records.  File systems with a journal
// keep the order of changes within one directory, so no crash leaves these records without it.
//
// A truncation overwrites nothing.  It creates its marker, deletes the later segments, and starts a
// new segment at <offset>.  The next sync puts these names on the disk, and only then cuts the files
// of the segment before.  The marker is removed when the checkpoints have been written again.  A
// recovery that finds it trusts no checkpoint beyond <offset>, and makes the cut itself.
//
// A roll needs a marker only where segments may have gaps between them: it tells a gap that compaction
// left from records that a power cut took.  The next sync removes it.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "wire/base/types.h"

namespace storage {

inline constexpr std::string_view kRollMarkerSuffix = ".unsynced";

struct TruncationMarker {
  wire::Offset offset = 0;  // the lowest, of several truncations
  wire::Offset log_start_offset = 0;
  bool start_lowered = false;  // the checkpoint's log start offset may be too high

  std::string file_name() const;
  // Nothing for the name of another file.
  static std::optional<TruncationMarker> parse(std::string_view name);

  bool operator==(const TruncationMarker&) const = default;
};

}  // namespace storage

#include "cluster/raft/committed_marker.h"

#include <string_view>

#include <fmt/core.h>

#include "storage/segment/segment.h"

namespace cluster::raft {
namespace {

constexpr std::string_view kCommittedSuffix = ".committed";

}  // namespace

wire::Status mark_committed(storage::FileSystem& files, const std::string& log_path,
                            wire::Offset offset) {
  const std::string name = storage::segment_file_name(offset, kCommittedSuffix);
  const auto marker = files.open(storage::join_path(log_path, name), storage::OpenMode::kCreate);
  return marker.ok() ? wire::Status() : marker.error();
}

wire::Status check_unmarked(storage::FileSystem& files, const std::string& log_path) {
  const auto entries = files.list(log_path);
  if (!entries.ok()) return entries.error();
  for (const storage::DirectoryEntry& entry : *entries) {
    if (!entry.name.ends_with(kCommittedSuffix)) continue;
    return wire::Error{
        wire::ErrorCode::kOffsetOutOfRange,
        fmt::format(
            "this node has found that the controllers lost metadata, and {0} may be the last copy. "
            "When they have their latest data again, remove {1} there. To follow them as they are, "
            "move {0} away. See docs/operate/recover.md, \"Restore controllers from a backup\"",
            log_path, entry.name)};
  }
  return {};
}

}  // namespace cluster::raft

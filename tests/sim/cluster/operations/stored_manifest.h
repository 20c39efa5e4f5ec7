// What the next start will compare the files of a log with.  It is put on the disk, as Linux would in time.
#pragma once

#include <algorithm>
#include <optional>
#include <string>

#include "storage/directory/checkpoint_text.h"
#include "storage/directory/checkpoints.h"
#include "storage/log/manifest_format.h"
#include "storage/segment/segment.h"
#include "tests/unit/storage/faulty/faulty_file_system.h"

namespace sim {

inline std::optional<storage::Manifest> stored_manifest(storage::FaultyFileSystem& files,
                                                        const std::string& folder) {
  const auto starts = storage::read_file(
      files, storage::join_path(storage::parent_path(folder), storage::kLogStartOffsetFile));
  if (!starts || storage::verify_checksum(starts->view()) == storage::Checksum::kNone)
    return std::nullopt;
  // A start that completes a compaction drops the manifest.
  const auto entries = files.list(folder);
  const auto is_swap = [](const auto& entry) { return entry.name.ends_with(storage::kSwapSuffix); };
  if (!entries || std::ranges::any_of(*entries, is_swap)) return std::nullopt;
  const std::string path = storage::join_path(folder, storage::kManifestFile);
  const auto file = files.open(path, storage::OpenMode::kUpdate);
  if (!file || !(*file)->sync().ok() || !files.sync_directory(folder).ok()) return std::nullopt;
  (*file)->forget_failed_writes();
  const auto text = storage::read_file(**file);
  return text ? storage::Manifest::parse(text->view()) : std::nullopt;
}

}  // namespace sim

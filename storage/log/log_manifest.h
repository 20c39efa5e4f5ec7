// Keeps the manifest of one log (manifest_format.h) up to date.
//
// It names only what is synced, so it needs no sync of its own: an older one says less, and a torn one
// nothing.  Whoever deletes or cuts a segment empties it first, by LogFolder::clear_manifest().
#pragma once

#include <cstdint>

#include "storage/log/leader_epochs.h"
#include "storage/log/log_segments.h"
#include "storage/log/manifest_format.h"

namespace storage {

class LogManifest {
 public:
  LogManifest(LogFolder& folder, LogSegments& segments, const LeaderEpochs& epochs)
      : folder_(folder), segments_(segments), epochs_(epochs) {}

  // A start has read it.
  void note_found(const Manifest& manifest);
  // Writes it if it has changed.
  // REQUIRES: segments, indexes and epochs are synced below `recovery_point`.
  void update(wire::Offset recovery_point);

 private:
  Manifest describe(wire::Offset recovery_point) const;

  LogFolder& folder_;
  LogSegments& segments_;
  const LeaderEpochs& epochs_;
  uint64_t fingerprint_ = 0;  // of the file, if the folder has one
};

}  // namespace storage

// The markers of one log that a recovery may still need: see recovery_markers.h.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "storage/log/log_folder.h"
#include "storage/log/recovery_markers.h"
#include "storage/log/suspect_mark.h"

namespace storage {

class LogMarkers {
 public:
  explicit LogMarkers(LogFolder& folder) : folder_(folder) {}

  // --- Rolls.

  const std::vector<wire::Offset>& rolls() const { return rolls_; }
  void note_found_roll(wire::Offset offset) { rolls_.push_back(offset); }
  // Nothing happens if it is there.
  wire::Status mark_roll(wire::Offset offset);
  // Those in (above, up_to].
  wire::Status remove_rolls(wire::Offset above, wire::Offset up_to);

  // --- The truncation.
  //
  //   marked --its sync--> synced --the directory's checkpoints--> removed

  // Null if there is none.
  const TruncationMarker* truncation() const {
    return truncation_ ? &truncation_->marker : nullptr;
  }
  // The files of the truncated segment are not cut yet.
  bool has_unsynced_truncation() const {
    return truncation_ && truncation_->stage == Truncation::Stage::kUnsynced;
  }
  void note_found_truncation(const TruncationMarker& marker);
  // Creates the marker, or renames the one that is there.
  wire::Status mark_truncation(TruncationMarker marker);
  // The log start offset has risen.
  wire::Status follow_log_start(wire::Offset offset);
  void note_truncation_synced() { truncation_->stage = Truncation::Stage::kSynced; }
  // False while the directory's logs are loaded or closed: its checkpoints would lack the others.
  void allow_checkpoints(bool may_checkpoint) {
    if (truncation_) truncation_->may_checkpoint = may_checkpoint;
  }
  // Asks for the checkpoints once the truncation is on the disk, and then removes the marker.
  void checkpoint_truncation();
  wire::Status remove_truncation();

  // --- The mark of a suspect log.

  const std::optional<SuspectMark>& suspect() const { return suspect_; }
  void note_found_suspect(const SuspectMark& mark) { suspect_ = mark; }
  int ended_copies() const { return ended_copies_; }
  // Adds a finding to the mark.
  wire::Status mark_suspect(SuspectMark::Cause cause, wire::Offset first_offset,
                            wire::Offset end_offset);
  // Creates, renames or removes the file.
  wire::Status set_suspect(const std::optional<SuspectMark>& mark);

 private:
  struct Truncation {
    enum class Stage : uint8_t { kUnsynced, kSynced, kCheckpointing };
    TruncationMarker marker;
    Stage stage = Stage::kUnsynced;
    bool may_checkpoint = true;
  };

  wire::Status rename_truncation(const TruncationMarker& marker);

  LogFolder& folder_;
  std::vector<wire::Offset> rolls_;
  std::optional<SuspectMark> suspect_;
  int ended_copies_ = 0;
  std::shared_ptr<Truncation> truncation_;  // another object after each truncation
};

}  // namespace storage

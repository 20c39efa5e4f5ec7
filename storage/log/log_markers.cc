#include "storage/log/log_markers.h"

#include <algorithm>
#include <utility>

namespace storage {

wire::Status LogMarkers::mark_roll(wire::Offset offset) {
  if (std::ranges::find(rolls_, offset) != rolls_.end()) return {};
  wire::Status status = folder_.create_marker(folder_.path_of(offset, kRollMarkerSuffix));
  if (status) rolls_.push_back(offset);
  return status;
}

wire::Status LogMarkers::remove_rolls(wire::Offset above, wire::Offset up_to) {
  for (auto marker = rolls_.begin(); marker != rolls_.end();) {
    if (*marker <= above || *marker > up_to) {
      ++marker;
      continue;
    }
    wire::Status status = folder_.directory().remove(folder_.path_of(*marker, kRollMarkerSuffix));
    if (!status) return status;
    marker = rolls_.erase(marker);
  }
  return {};
}

void LogMarkers::note_found_truncation(const TruncationMarker& marker) {
  truncation_ = std::make_shared<Truncation>(Truncation{.marker = marker, .may_checkpoint = false});
  folder_.unsynced().truncation = true;
}

wire::Status LogMarkers::mark_truncation(TruncationMarker marker) {
  if (truncation_) {
    marker.offset = std::min(marker.offset, truncation_->marker.offset);
    marker.start_lowered |= truncation_->marker.start_lowered;
  }
  wire::Status status = truncation_ ? rename_truncation(marker)
                                    : folder_.create_marker(folder_.path_of(marker.file_name()));
  if (!status) return status;
  truncation_ = std::make_shared<Truncation>(Truncation{.marker = marker});
  folder_.unsynced().truncation = folder_.unsynced().names = true;
  return {};
}

wire::Status LogMarkers::follow_log_start(wire::Offset offset) {
  if (!truncation_ || !truncation_->marker.start_lowered) return {};
  // A recovery would take the log start offset from there.
  TruncationMarker marker = truncation_->marker;
  marker.log_start_offset = offset;
  return rename_truncation(marker);
}

wire::Status LogMarkers::rename_truncation(const TruncationMarker& marker) {
  if (marker == truncation_->marker) return {};
  auto status = folder_.directory().rename(folder_.path_of(truncation_->marker.file_name()),
                                           folder_.path_of(marker.file_name()));
  if (!status) return status;
  truncation_->marker = marker;
  folder_.unsynced().names = true;
  return {};
}

void LogMarkers::checkpoint_truncation() {
  if (!truncation_ || truncation_->stage != Truncation::Stage::kSynced) return;
  if (!truncation_->may_checkpoint) return;
  truncation_->stage = Truncation::Stage::kCheckpointing;
  // Expires with the log, and with the next truncation, which these checkpoints may not know of.
  folder_.directory().write_checkpoints(
      [this, truncation = std::weak_ptr(truncation_)](wire::Status status) {
        if (truncation.expired() || folder_.is_closed() || !folder_.directory().online()) return;
        if (status) status = remove_truncation();
        if (!status) folder_.fail(status.error());
      });
}

wire::Status LogMarkers::remove_truncation() {
  const std::string path = folder_.path_of(truncation_->marker.file_name());
  truncation_.reset();
  folder_.unsynced().names = true;
  folder_.activity().take();
  return folder_.directory().remove(path);
}

wire::Status LogMarkers::mark_suspect(SuspectMark::Cause cause, wire::Offset first_offset,
                                      wire::Offset end_offset) {
  // The name has no room for a sign.
  const SuspectMark finding{.cause = cause,
                            .first_offset = std::max<wire::Offset>(first_offset, 0),
                            .end_offset = std::max<wire::Offset>(end_offset, 0)};
  return set_suspect(suspect_ ? suspect_->merged_with(finding) : finding);
}

wire::Status LogMarkers::set_suspect(const std::optional<SuspectMark>& mark) {
  const auto old = std::exchange(suspect_, mark);
  if (old == mark) return {};
  if (old && old->is_copying && !(mark && mark->is_copying)) ++ended_copies_;
  folder_.unsynced().names = folder_.unsynced().suspect_mark = true;
  folder_.activity().take();
  if (!old) return folder_.create_marker(folder_.path_of(mark->file_name()));
  const std::string path = folder_.path_of(old->file_name());
  return mark ? folder_.directory().rename(path, folder_.path_of(mark->file_name()))
              : folder_.directory().remove(path);
}

}  // namespace storage

// The leader epochs of one log, and what leader-epoch-checkpoint lacks of them.
#pragma once

#include <optional>
#include <utility>

#include "storage/log/leader_epochs.h"
#include "storage/log/log_folder.h"

namespace storage {

class LogEpochs {
 public:
  explicit LogEpochs(LogFolder& folder) : folder_(folder) {}

  const LeaderEpochs& table() const { return epochs_; }
  // For a recovery, which says itself what is unsynced.
  LeaderEpochs& recovered() { return epochs_; }

  // The last epoch that the log knows of.  One whose records are all deleted has none in its table, but
  // must not be mistaken for a log that has taken no part in them.
  std::optional<wire::Epoch> last_known() const {
    return epochs_.empty() ? of_empty_log_ : epochs_.latest_epoch();
  }
  // REQUIRES: the log has no records.
  void note_empty(std::optional<wire::Epoch> last_known) { of_empty_log_ = last_known; }

  void assign(wire::Epoch epoch, wire::Offset offset) {
    of_empty_log_.reset();
    has_grown_ |= epochs_.assign(epoch, offset);
  }
  // Takes those from the source that begin in the gap from `from` up to a batch of `epoch` at `to`.
  void assign_in_gap(wire::Offset from, wire::Offset to, wire::Epoch epoch) {
    if (source_ && source_->epoch_of(to) == epoch) has_grown_ |= epochs_.extend(*source_, from, to);
  }
  void truncate_from_start(wire::Offset offset) {
    folder_.unsynced().epochs |= epochs_.truncate_from_start(offset);
  }
  void truncate_from_end(wire::Offset offset) {
    folder_.unsynced().epochs |= epochs_.truncate_from_end(offset);
  }
  void clear() {
    epochs_.clear();
    of_empty_log_.reset();
    folder_.unsynced().epochs = true;
  }

  // The epochs of the log that this one copies, or nothing.  The file has the later ones, too.
  const std::optional<LeaderEpochs>& source() const { return source_; }
  void set_source(std::optional<LeaderEpochs> epochs) {
    if (!source_ && !epochs) return;
    source_ = std::move(epochs);
    // Also when they go: the recovery point must not pass epochs of another leader in the file.
    folder_.unsynced().epochs = true;
  }
  // A recovery finds the epochs in a gap only if the disk had them before the batch behind it.
  bool has_unsynced_source() const {
    return source_ && (folder_.unsynced().epochs || folder_.syncing().epochs) &&
           source_->latest_epoch() > epochs_.latest_epoch();
  }

  // The file lacks epochs that began behind the recovery point, where a recovery finds them: they may
  // wait for the next checkpoint.
  bool has_grown() const { return has_grown_; }
  // What the file is to hold, for a log that ends at `end_offset`.
  std::string take_text(wire::Offset end_offset) {
    has_grown_ = false;
    LeaderEpochs epochs = epochs_;
    if (source_) epochs.extend(*source_, end_offset, INT64_MAX);
    if (epochs.empty() && of_empty_log_) epochs.assign(*of_empty_log_, end_offset);
    return epochs.to_text();
  }

 private:
  LogFolder& folder_;
  LeaderEpochs epochs_;
  std::optional<LeaderEpochs> source_;
  std::optional<wire::Epoch> of_empty_log_;
  bool has_grown_ = false;
};

}  // namespace storage

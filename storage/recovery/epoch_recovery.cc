#include "storage/recovery/epoch_recovery.h"

#include <string>
#include <utility>

#include "storage/log/checked_scanner.h"
#include "wire/base/log.h"

namespace storage {
namespace {

// No checksum covers the epoch of a batch.  One that is higher than those of both neighbours is damaged, and
// would hide all later epochs.
void forget_damaged_epoch(LeaderEpochs& epochs, wire::Offset previous_base, wire::Epoch epoch) {
  const std::vector<EpochEntry>& entries = epochs.entries();
  if (entries.empty() || entries.back().start_offset != previous_base) return;
  const wire::Epoch before = entries.size() > 1 ? entries[entries.size() - 2].epoch : 0;
  if (before <= epoch && epoch < entries.back().epoch) epochs.truncate_from_end(previous_base);
}

}  // namespace

wire::Status EpochRecovery::read_checkpoint() {
  if (!log_.listing.has(kEpochsFile)) return {};
  const std::string path = log_.folder.path_of(kEpochsFile);
  const auto text = read_file(log_.files(), path);
  if (!text) return text.error();
  if (auto parsed = LeaderEpochs::parse(*text, path)) {
    epochs_ = stored_ = std::move(*parsed);
    return {};
  }
  wire::log::warn("{} is damaged, and is ignored", path);
  log_.folder.unsynced().epochs = is_file_damaged_ = true;
  return {};
}

void EpochRecovery::rewind() {
  stored_ = epochs_;
  last_batch_end_ = log_.segments[0].base_offset();
  // The file may know more than the records: of a truncation that a power cut has undone.
  log_.epochs.truncate_from_end(log_.known.recovery_point);
  if (const TruncationMarker* const truncation = log_.markers.truncation()) {
    // The file may be that of the log that was dropped.
    if (truncation->offset <= log_.segments[0].base_offset()) epochs_.clear();
    log_.folder.unsynced().epochs = true;
  }
}

void EpochRecovery::note_batch(const wire::RecordBatchView& batch) {
  const wire::Offset next = batch.next_offset();
  // The file has the epochs below the recovery point, and the batch may be damaged.
  auto epoch = next <= log_.known.recovery_point ? stored_.epoch_of(next - 1) : std::nullopt;
  // The file has dropped the epochs of deleted batches, so no read finds their damage.  None of them is
  // higher than its first epoch.
  if (const auto first = stored_.earliest();
      first && next <= std::min(first->start_offset, log_.segments.start_offset))
    epoch = std::min(first->epoch, batch.partition_leader_epoch());
  note_epoch({epoch.value_or(batch.partition_leader_epoch()), batch.base_offset()}, next);
}

wire::Status EpochRecovery::finish(uint32_t listed_checksum) {
  const LogSegments& segments = log_.segments;
  if (auto status = recover_epoch_of_first_gap(); !status) return status;
  log_.epochs.truncate_from_end(segments.end_offset);
  log_.epochs.truncate_from_start(segments.start_offset);
  if (auto status = verify_epochs(listed_checksum); !status) return status;
  if (is_file_damaged_) replace_damaged_file();
  // After a truncation the file may name the epoch of records that were dropped.
  if (segments.start_offset == segments.end_offset && log_.markers.truncation() == nullptr)
    log_.epochs.note_empty(stored_.epoch_of(segments.end_offset));
  return log_.mark_wrong_state(misleading_);
}

void EpochRecovery::note_epoch(EpochEntry batch, wire::Offset next_offset) {
  const auto [epoch, base] = batch;
  const wire::Offset gap_start = std::exchange(last_batch_end_, next_offset);
  const EpochEntry previous = std::exchange(last_batch_, batch);
  if (previous.start_offset < base && epoch < previous.epoch && epoch != wire::kNoEpoch) {
    forget_damaged_epoch(epochs_, previous.start_offset, epoch);
    // Either batch may be the damaged one.  That does not matter if both are deleted.
    if (next_offset > log_.segments.start_offset) note_misleading(previous.start_offset);
  }
  if (epoch <= epochs_.latest_epoch().value_or(wire::kNoEpoch)) return;
  // Two logs with the same epoch at an offset have the same epochs before it.
  if (base > gap_start && stored_.epoch_of(base) == epoch) epochs_.extend(stored_, gap_start, base);
  epochs_.assign(epoch, base);
  log_.folder.unsynced().epochs = true;
}

wire::Status EpochRecovery::verify_epochs(uint32_t listed_checksum) {
  // The file is lost, and a recovery has guessed where epochs begin in the gaps.
  if (stored_.empty() && !epochs_.empty() && log_.folder.options().compact &&
      (log_.listing.has(kEpochsFile) || log_.known.recovery_point > log_.segments.start_offset)) {
    epochs_.clear();
    return rebuild_epochs();
  }
  const bool is_stored = !stored_.empty() && !epochs_.empty();
  // A damaged batch must not be believed more than a file that is known to be right.
  if (is_stored && epochs_.checksum(log_.known.recovery_point) == listed_checksum) {
    const auto has_moved = has_epoch_moved_after_checkpoint();
    if (!has_moved) return has_moved.error();
    if (!*has_moved) return {};
  }
  wire::Offset first = log_.segments.start_offset;
  // A kill can take back a new log start offset, but not the removal of the epochs below it.
  if (is_stored && !log_.known.is_clean && stored_.earliest()->start_offset > first) {
    if (auto status = extend_first_epoch(); !status) return status;
    first = epochs_.earliest()->start_offset;
  }
  std::vector<wire::Offset> borders{first, log_.known.recovery_point - 1};
  for (const EpochEntry& entry : epochs_.entries())
    borders.insert(borders.end(), {entry.start_offset - 1, entry.start_offset});
  const size_t border_count = borders.size();
  for (size_t i = 0; i < borders.size(); ++i) {
    const wire::Offset offset = borders[i];
    if (offset < first || offset >= log_.known.recovery_point) continue;
    const auto batch = read_epoch_from(offset);
    if (!batch) return batch.error();
    // A border that is lost or damaged confirms nothing, so each segment is looked at.
    if (!*batch && borders.size() == border_count) {
      for (const auto& segment : log_.segments.all()) borders.push_back(segment->base_offset());
    }
    if (!*batch || epochs_.epoch_of((*batch)->start_offset) == (*batch)->epoch) continue;
    wire::log::warn("{} does not fit the batch at offset {}, and is rebuilt from all segments",
                    log_.folder.path_of(kEpochsFile), offset);
    return rebuild_epochs();
  }
  return {};
}

// It does not wait for the next checkpoint.  After a crash before that, the log may have only one batch
// left that contradicts the file, and a start could not tell which of the two is damaged.  Or compaction
// has removed the batch with which an epoch began.
void EpochRecovery::replace_damaged_file() const {
  // A suspect mark or the edits of a truncation must reach the disk first.
  if (misleading_ != INT64_MAX || log_.markers.truncation() != nullptr) return;
  const wire::Status status = replace_file(log_.files(), log_.folder.path_of(kEpochsFile),
                                           wire::Bytes::adopt(epochs_.to_text()));
  // A full disk must not keep the broker from starting.
  if (!status) wire::log::warn("{}. The next checkpoint writes it", status.error().detail);
}

// The manifest would not show it if it is older than that epoch.
wire::Result<bool> EpochRecovery::has_epoch_moved_after_checkpoint() const {
  const auto& entries = stored_.entries();
  const auto later =
      std::ranges::lower_bound(entries, log_.known.recovery_point, {}, &EpochEntry::start_offset);
  if (log_.known.is_clean || later == entries.end() ||
      log_.known.recovery_point <= log_.segments.start_offset)
    return false;
  const auto batch = read_epoch_from(log_.known.recovery_point - 1);
  if (!batch) return batch.error();
  return *batch && (*batch)->start_offset < log_.known.recovery_point &&
         (*batch)->epoch == later->epoch;
}

// Its start may be damaged just as well.  Earlier epochs stay unknown: no batch tells where one begins in a gap.
wire::Status EpochRecovery::extend_first_epoch() {
  const auto batch = read_epoch_from(log_.segments.start_offset);
  if (!batch) return batch.error();
  if (!*batch || (*batch)->epoch != epochs_.earliest()->epoch) return {};
  begin_epochs_with(std::min(**batch, *epochs_.earliest()));
  return {};
}

// The file has each epoch that begins in a gap.  Any other has begun in a segment that is deleted by now.
wire::Status EpochRecovery::recover_epoch_of_first_gap() {
  const wire::Offset start = log_.segments[0].base_offset();
  const auto filled = std::ranges::find_if(log_.segments.all(),
                                           [](const auto& segment) { return segment->size() > 0; });
  if (log_.known.is_clean || log_.known.recovery_point > start ||
      filled == log_.segments.all().end())
    return {};
  const auto batch = read_epoch_from((*filled)->base_offset());
  if (!batch) return batch.error();
  if (!*batch || stored_.epoch_of((*batch)->start_offset) == (*batch)->epoch ||
      std::ranges::count(epochs_.entries(), **batch) == 0)
    return {};
  begin_epochs_with({(*batch)->epoch, start});
  return {};
}

void EpochRecovery::begin_epochs_with(EpochEntry first) {
  LeaderEpochs extended;
  extended.assign(first.epoch, first.start_offset);
  extended.extend(epochs_, 0, INT64_MAX);
  epochs_ = std::move(extended);
  log_.folder.unsynced().epochs = true;
}

wire::Result<std::optional<EpochEntry>> EpochRecovery::read_epoch_from(wire::Offset offset) const {
  const auto found = log_.segments[log_.segments.index_of(offset)].find(offset);
  // Damage is reported when it is read.
  if (!found && found.error().code != wire::ErrorCode::kCorruptMessage) return found.error();
  if (!found || !*found || (*found)->leader_epoch < 0) return std::optional<EpochEntry>();
  return std::optional(EpochEntry{(*found)->leader_epoch, std::max(offset, (*found)->base_offset)});
}

wire::Status EpochRecovery::rebuild_epochs() {
  stored_ = std::exchange(epochs_, {});
  log_.folder.unsynced().epochs = is_file_damaged_ = true;
  last_batch_end_ = log_.segments[0].base_offset();
  std::vector<wire::Offset> contradicted;
  for (const auto& segment : log_.segments.all()) {
    if (auto status = read_epochs(*segment, contradicted); !status) return status;
  }
  // That one batch may be damaged just as well as the file.
  if (contradicted.size() == 1) note_misleading(contradicted.front());
  epochs_.truncate_from_end(log_.segments.end_offset);
  epochs_.truncate_from_start(log_.segments.start_offset);
  return {};
}

wire::Status EpochRecovery::read_epochs(Segment& segment, std::vector<wire::Offset>& contradicted) {
  const auto file = segment.file();
  if (!file) return file.error();
  for (int64_t from = 0;;) {
    SegmentScanner scanner(**file, from, segment.size(), SegmentScanner::Read::kHeaders);
    auto more = scanner.next();
    for (; more && *more; more = scanner.next()) {
      const LogEntry& batch = scanner.entry();
      // No batch tells where an epoch begins in a gap.
      const wire::Offset gap_start = std::max(last_batch_end_, log_.segments.start_offset);
      if (batch.base_offset > gap_start &&
          batch.leader_epoch > epochs_.latest_epoch().value_or(0) &&
          stored_.epoch_of(batch.base_offset) != batch.leader_epoch)
        note_misleading(gap_start);
      // Its offset may be what is damaged, and lie after the log end.
      if (contradicted.size() < 2 && !has_expected_epoch(batch, stored_))
        contradicted.push_back(std::min(batch.base_offset, gap_start));
      note_epoch({batch.leader_epoch, batch.base_offset}, batch.last_offset + 1);
    }
    if (!more) return more.error();
    if (!scanner.invalid()) return {};
    // An epoch may begin within the damage.
    note_misleading(std::max(last_batch_end_, segment.base_offset()));
    const auto indexed = segment.indexed_offsets();
    if (!indexed) return indexed.error();
    const auto next = std::ranges::upper_bound(indexed->entries, scanner.position(), {},
                                               &OffsetIndexEntry::position);
    if (next == indexed->entries.end() || next->position >= segment.size()) return {};
    from = next->position;
  }
}

}  // namespace storage

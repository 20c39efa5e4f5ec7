#include "storage/log/log.h"

#include <algorithm>
#include <utility>

#include <fmt/core.h>

#include "storage/log/retention.h"
#include "storage/log/retention_hint.h"
#include "wire/base/elapsed.h"
#include "wire/base/log.h"

namespace storage {

Log::Log(LogDirectory& directory, LogOpen how)
    : folder_(directory, *this, std::move(how.name), std::move(how.path), std::move(how.options)) {
  folder_.expiry().set_role(how.role);
  segments_.start_offset = how.log_start_offset;
  segments_.high_watermark = how.high_watermark;
  if (how.keeps_manifest) folder_.set_manifest_state(LogFolder::ManifestState::kAbsent);
  folder_.activity().take();
}

Log::~Log() = default;

wire::Status Log::rename_directory(std::string path) {
  CHECK(!syncs_.sync_in_progress());
  if (auto status = folder_.rename(std::move(path)); !status) return status;
  for (const auto& segment : segments_.all()) segment->set_folder(folder_.path());
  segments_.note_renamed();
  return {};
}

std::optional<wire::Offset> Log::first_unstable_offset() const {
  const auto first = producers().first_unstable_offset();
  // The start of a transaction may have been deleted.
  return first ? std::optional(std::max(*first, log_start_offset())) : std::nullopt;
}

void Log::note_high_watermark(wire::Offset offset) {
  folder_.activity().take();
  segments_.high_watermark = offset;
  producers_.states().on_high_watermark(offset);
}

// --- Appends -------------------------------------------------------------------------------------

wire::Result<VerificationGuard> Log::begin_verification(wire::ProducerId producer_id,
                                                        const VerifiedBatch& batch) {
  if (auto status = folder_.check_appendable(); !status) return status.error();
  return producers_.states().begin_verification(producer_id, batch, folder_.clock().wall_ms());
}

wire::Status Log::assign_epoch(wire::Epoch epoch) {
  if (auto status = folder_.check_appendable(); !status) return status;
  epochs_.set_source(std::nullopt);
  epochs_.assign(epoch, log_end_offset());
  checks_.set_unconfirmed(std::nullopt);
  return {};
}

wire::Status Log::roll() {
  if (auto status = folder_.check_appendable(); !status) return status;
  return segments_.active().size() == 0 ? wire::Status() : roller_.roll_to(log_end_offset());
}

// --- Offsets by time -----------------------------------------------------------------------------

wire::Result<std::optional<TimestampOffset>> Log::offset_for_timestamp(
    wire::TimestampMs timestamp) {
  if (auto status = folder_.check_online(); !status) return status.error();
  if (auto status = write_gathered(); !status) return status.error();
  folder_.activity().take();  // so that the next sweeps release the indexes and files
  return find_offset_for_timestamp(segments_, checks_, timestamp);
}

wire::Result<std::optional<TimestampOffset>> Log::offset_of_max_timestamp() {
  if (auto status = folder_.check_online(); !status) return status.error();
  if (auto status = write_gathered(); !status) return status.error();
  folder_.activity().take();
  return find_max_timestamp(segments_, checks_);
}

wire::Result<std::vector<wire::Offset>> Log::segment_offsets_before(
    std::optional<wire::TimestampMs> timestamp, size_t limit) {
  if (auto status = folder_.check_online(); !status) return status.error();
  return find_segment_offsets(segments_, timestamp, limit, folder_.clock().wall_ms());
}

TimestampOffset Log::earliest() const {
  const auto epoch = leader_epochs().earliest();
  const bool is_known = epoch && epoch->start_offset <= log_start_offset();
  return {.offset = log_start_offset(), .leader_epoch = is_known ? epoch->epoch : wire::kNoEpoch};
}

// --- Deletion ------------------------------------------------------------------------------------

wire::Result<bool> Log::truncate_to(wire::Offset offset) {
  if (auto status = folder_.check_appendable(); !status) return status.error();
  return truncator_.truncate_to(offset);
}

wire::Status Log::truncate_fully_and_start_at(wire::Offset offset) {
  if (auto status = folder_.check_appendable(); !status) return status;
  return truncator_.restart_at(offset, offset);
}

wire::Result<bool> Log::increment_log_start_offset(wire::Offset offset) {
  if (auto status = folder_.check_appendable(); !status) return status.error();
  if (offset > noted_high_watermark()) {
    return wire::Error{wire::ErrorCode::kOffsetOutOfRange,
                       fmt::format("log start offset {} of {} would exceed the high watermark {}",
                                   offset, name().to_string(), noted_high_watermark())};
  }
  if (offset <= log_start_offset()) return false;
  if (auto status = markers_.follow_log_start(offset); !status) return folder_.fail(status.error());
  segments_.start_offset = offset;
  epochs_.truncate_from_start(offset);
  return true;
}

wire::Result<size_t> Log::apply_retention() {
  if (auto status = folder_.check_appendable(); !status) return status.error();
  const auto count = count_expired_segments(folder_, segments_);
  if (!count) return count.error();
  // The metadata log has no other occasion to remove what it deleted before.
  sweep();
  if (*count == 0) return *count;
  // The log must go on somewhere.
  if (*count == segments_.size()) {
    if (auto status = roller_.roll_to(log_end_offset()); !status) return status.error();
  }
  const wire::Offset start = log_start_offset();
  const wire::Offset limit = producers_.limit_retention(segments_.end_of(*count - 1));
  const size_t expired = std::min(*count, segments_.index_of(limit));
  if (expired == 0) return expired;
  const wire::Offset base = segments_[expired].base_offset();
  if (auto status = producers_.prepare_deletion_below(base); !status) return status.error();
  const auto deleted = delete_expired_below(base);
  if (deleted) hint_at_retention(folder_, start, base);
  return deleted;
}

wire::Status Log::continue_retention() {
  const wire::Offset expired_below = std::exchange(expired_below_, 0);
  // The cleaner does this for compacted logs, between two compactions.
  if (expired_below == 0 || options().compact || !folder_.check_appendable()) return {};
  // A truncation may have lowered the start since.
  const auto deleted = delete_expired_below(std::min(expired_below, log_start_offset()));
  return deleted ? wire::Status() : deleted.error();
}

wire::Result<size_t> Log::delete_expired_below(wire::Offset offset) {
  const wire::Offset synced = producers_.limit_to_synced(offset);
  const size_t count = segments_.index_of(synced);
  if (auto status = delete_first_segments(count); !status) return status.error();
  if (synced == offset) return count;
  if (!options().compact) expired_below_ = offset;
  const auto moved = increment_log_start_offset(offset);
  if (!moved) return moved.error();
  return count;
}

wire::Status Log::delete_first_segments(size_t count) {
  if (count == 0) return {};
  const wire::Offset base = segments_[count].base_offset();
  wire::log::info("{}: deleting {} segments below offset {}", name().to_string(), count, base);
  if (auto status = producers_.prepare_deletion_below(base); !status) return status;
  for (size_t i = 0; i < count; ++i) {
    if (auto status = segments_.delete_files(segments_[i]); !status)
      return folder_.fail(status.error());
  }
  segments_.erase(0, count);
  segments_.start_offset = std::max(log_start_offset(), base);
  epochs_.truncate_from_start(log_start_offset());
  producers_.keep_snapshots(base - 1, INT64_MAX);
  // While it is empty, a start takes a lost first segment for one that was deleted here.
  syncs_.update_manifest();
  return {};
}

wire::Status Log::force_log_start(wire::Offset offset) {
  if (offset > noted_high_watermark()) note_high_watermark(offset);
  const auto moved = increment_log_start_offset(offset);
  return moved ? wire::Status() : moved.error();
}

// --- Suspect logs --------------------------------------------------------------------------------

void Log::mark_suspect(SuspectMark::Cause cause, wire::Offset first_offset,
                       wire::Offset end_offset) {
  if (end_offset == wire::kNoOffset) end_offset = log_end_offset();
  if (auto status = markers_.mark_suspect(cause, first_offset, end_offset); !status)
    folder_.fail(status.error());
}

std::vector<OffsetRange> Log::missing_offsets() const {
  std::vector<OffsetRange> missing;
  const auto add = [&](wire::Offset first, wire::Offset end) {
    first = std::max(first, log_start_offset());
    if (first >= end) return;
    if (missing.empty() || missing.back().end != first) missing.push_back({.first = first});
    missing.back().end = end;
  };
  for (size_t i = 0; i < segments_.size(); ++i) {
    if (const auto& loss = segments_[i].loss()) add(loss->first_offset, segments_.end_of(i));
  }
  if (suspect_mark()) add(log_end_offset(), suspect_mark()->end_offset);
  return missing;
}

// The mark changes last.  After a crash before that, more is copied than is needed.
wire::Status Log::follow_leader_start(wire::Offset leader_start) {
  if (auto status = folder_.check_appendable(); !status) return status;
  CHECK(suspect_mark().has_value());
  if (leader_start <= log_start_offset()) return {};
  const SuspectMark mark = truncator_.mark_from(leader_start);
  wire::Status status = force_log_start(std::min(leader_start, log_end_offset()));
  if (!status) return status;
  status = empty() ? truncator_.restart_at(leader_start, leader_start)
                   : delete_first_segments(segments_.index_of(leader_start));
  if (!status) return status;
  status = markers_.set_suspect(mark);
  return status ? status : folder_.fail(status.error());
}

// After an accepted loss, the segments below the leader's start may be the last copy of their records.
wire::Status Log::pass_deleted_losses(wire::Offset leader_start) {
  if (leader_start <= log_start_offset() || leader_start >= log_end_offset() ||
      truncator_.mark_from(leader_start).first_offset == suspect_mark()->first_offset)
    return {};
  for (size_t i = 0; i < segments_.index_of(leader_start); ++i) {
    if (auto status = keep_segment(folder_, segments_[i]); !status)
      return folder_.fail(status.error());
  }
  return follow_leader_start(leader_start);
}

wire::Status Log::begin_copy(wire::Offset leader_start) {
  if (auto status = folder_.check_appendable(); !status) return status;
  CHECK(suspect_mark().has_value());
  if (auto status = pass_deleted_losses(leader_start); !status) return status;
  if (suspect_mark()->is_copying) return {};
  wire::Status status = truncator_.begin_copy(leader_start);
  return status || is_being_read(status.error()) ? status : folder_.fail(status.error());
}

wire::Status Log::end_copy(KeptFiles kept) {
  if (auto status = folder_.check_appendable(); !status) return status;
  CHECK(suspect_mark().value_or(SuspectMark{}).is_copying);
  return remove_mark(kept);
}

wire::Status Log::accept_damage() {
  if (!suspect_mark()) return {};
  if (auto status = folder_.check_appendable(); !status) return status;
  // As in Apache Kafka, the log starts with the first segment that is left.
  size_t first = segments_.index_of(log_start_offset());
  while (first + 1 < segments_.size() && segments_[first].loss() && segments_[first].size() == 0)
    ++first;
  if (auto status = force_log_start(segments_[first].base_offset()); !status) return status;
  // The next start must not find the losses in the manifest, nor replay producers from the damage.
  for (const auto& segment : segments_.all()) segment->set_loss(std::nullopt);
  if (auto status = folder_.clear_manifest(); !status) return folder_.fail(status.error());
  syncs_.update_manifest();
  if (auto status = producers_.take_snapshot(); !status) return status;
  const SuspectMark::Cause cause = suspect_mark()->cause;
  if (cause == SuspectMark::Cause::kDamagedBatch || cause == SuspectMark::Cause::kWrongState) {
    if (auto status = checks_.remember_damage(); !status) return status;
  }
  return remove_mark(KeptFiles::kKeep);
}

// The mark goes last, so that a crash leaves no kept segment without it.
wire::Status Log::remove_mark(KeptFiles kept) {
  wire::Status status = release_kept_segments(folder_, kept);
  if (status) status = markers_.set_suspect(std::nullopt);
  // Before later records: a power cut must not bring the mark back to a replica that is in sync.
  if (status && directory().is_queuing()) {
    status = directory().change(
        [folder = path()](FileSystem& files) { return files.sync_directory(folder); });
  }
  return status ? status : folder_.fail(status.error());
}

// --- Upkeep --------------------------------------------------------------------------------------

wire::Status Log::on_time_skipped() {
  if (auto status = folder_.check_appendable(); !status) return status;
  producers_.remove_expired();
  if (segments_.active().size() == 0) return {};
  const auto first = segments_.active().first_timestamp();
  if (!first) return first.error();
  const wire::DurationMs segment_ms = options().max_segment_ms();
  const wire::TimestampMs now_ms = folder_.clock().expiry_now_ms(segment_ms);
  return wire::elapsed_ms(*first, now_ms) > segment_ms ? roll() : wire::Status();
}

void Log::sweep() {
  const bool does_reader_rest = reader_.sweep();
  if (folder_.is_closed() || !directory().online()) return folder_.activity().leave();
  markers_.allow_checkpoints(true);
  markers_.checkpoint_truncation();
  syncs_.update_manifest();
  syncs_.cut_idle_padding();
  const bool are_files_released = release_unused_files();
  const bool do_producers_rest = producers_.sweep();
  folder_.remove_due(folder_.clock().monotonic_ms());
  const bool rests = are_files_released && do_producers_rest && !folder_.has_removals() &&
                     does_reader_rest && !syncs_.sync_in_progress() && !syncs_.needs_checkpoint() &&
                     is_checkpointed();
  rests ? folder_.activity().leave() : folder_.activity().take();
}

bool Log::release_unused_files() {
  // The index files of a truncated segment are not to be read before the sync has cut them.
  if (markers_.has_unsynced_truncation()) return false;
  bool are_all_released = true;
  for (const auto& segment : segments_.all()) {
    const bool is_active = segment.get() == &segments_.active();
    if (is_active && syncs_.needs_active_file()) continue;
    if (!segment->release_unused(is_active)) are_all_released = false;
  }
  return are_all_released;
}

wire::Status Log::close() {
  if (folder_.is_closed()) return {};
  auto work = syncs_.begin_close();
  if (!work) return work.error();
  work->run();
  if (auto status = syncs_.complete_close(*work); !status) return status;
  // With everything synced, only a log start offset that is too high would mislead a recovery.  That
  // does not hold for the logs of LogDirectories, which removes their markers itself.
  if (markers_.truncation() == nullptr || markers_.truncation()->start_lowered) return {};
  const wire::Status status = markers_.remove_truncation();
  return status ? status : folder_.fail(status.error());
}

}  // namespace storage

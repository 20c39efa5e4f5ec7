#include "storage/log/log_producers.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "wire/base/log.h"

namespace storage {

namespace {

// A recovery replays the producers of at most so many bytes below the recovery point.
constexpr int64_t kBytesPerSnapshot = int64_t{8} << 20;
// A start removes it.
constexpr std::string_view kSlicedSnapshotFile = "producers.snapshot.tmp";

}  // namespace

wire::Status LogProducers::note_completed(Segment& segment,
                                          const CompletedTransaction& transaction) {
  return transaction.aborted ? segment.note_aborted(to_index_entry(transaction)) : wire::Status();
}

void LogProducers::remove_expired() {
  const wire::DurationMs expiration_ms = folder_.options().producer_id_expiration_ms;
  states_.remove_expired(folder_.expiry().expiry_now_ms(expiration_ms), expiration_ms);
  room_.count();
}

bool LogProducers::sweep() {
  const wire::DurationMs interval_ms = folder_.options().producer_id_expiration_check_ms;
  const wire::TimestampMs now_ms = folder_.clock().monotonic_ms();
  if (now_ms - checked_ms_ >= interval_ms) {
    checked_ms_ = now_ms;
    remove_expired();
  }
  const ProducerRoom::Swept swept = room_.sweep(segments_.high_watermark, holds_retention_);
  // Without a new snapshot, the next start would bring the forgotten producers back.  The flag of
  // the names makes a checkpoint due, which takes it.
  if (swept == ProducerRoom::Swept::kAll) is_snapshot_owed_ = folder_.unsynced().names = true;
  return swept != ProducerRoom::Swept::kPart && (interval_ms >= kRestingSweepMs || states_.empty());
}

bool LogProducers::has_snapshot_at(wire::Offset offset) const {
  return std::ranges::binary_search(snapshots_, offset);
}

int64_t LogProducers::snapshot_bytes() const {
  return static_cast<int64_t>(states_.size() * kSnapshotEntrySize);
}

bool LogProducers::fits_one_slice() const {
  return states_.size() <= folder_.directory().services().producers_per_slice;
}

bool LogProducers::has_state_to_keep() const {
  return folder_.directory().services().has_lasting_files &&
         !(states_.empty() && states_.table().forgotten().empty());
}

bool LogProducers::needs_batches_below(wire::Offset offset) const {
  return has_state_to_keep() && (snapshots_.empty() || snapshots_.back() < offset);
}

// A write that finds no room takes the directory offline.
bool LogProducers::has_room_for_snapshot() const {
  const auto space = folder_.directory().space();
  return !space ||
         std::cmp_greater(space->free_bytes, states_.size() * kSnapshotBytesOfProducerMax);
}

bool LogProducers::needs_snapshot() const {
  // Snapshots of many producers must not take more of the disk's time than the records do.
  return sliced_ == nullptr &&
         (is_snapshot_owed_ ||
          bytes_since_snapshot_ >= std::max(kBytesPerSnapshot, 2 * snapshot_bytes()));
}

wire::Result<std::shared_ptr<File>> LogProducers::create_file(const std::string& path) {
  auto file = folder_.directory().open(path, OpenMode::kCreate);
  if (!file) return file;
  if (auto status = (*file)->truncate(0); !status) return status.error();
  return file;
}

wire::Status LogProducers::take_snapshot() {
  abandon_snapshot();
  is_snapshot_owed_ = false;
  const wire::Offset offset = segments_.end_offset;
  if (offset == 0) return {};
  bytes_since_snapshot_ = 0;
  if (has_snapshot_at(offset)) return {};
  auto file = create_file(folder_.path_of(offset, kSnapshotSuffix));
  if (!file) return folder_.fail(file.error());
  wire::Status status;
  if (fits_one_slice()) {
    status = (*file)->write(0, encode_producer_snapshot(states_));
  } else {
    SlicedSnapshot snapshot{offset, SnapshotEncoder(states_.table()), *file};
    while (status && !snapshot.encoder.is_done()) status = write_slice(snapshot);
  }
  if (!status) return folder_.fail(status.error());
  note_snapshot(offset, std::move(*file));
  return {};
}

wire::Status LogProducers::begin_snapshot() {
  if (holds_retention_ && !has_room_for_snapshot()) {
    is_snapshot_owed_ = true;
    return {};
  }
  const LogDirectory& directory = folder_.directory();
  // Another thread than the shard loads and closes the logs.
  const bool has_turns = directory.is_queuing() || !directory.services().queues_calls;
  if (fits_one_slice() || !has_turns || has_snapshot_at(segments_.end_offset))
    return take_snapshot();
  is_snapshot_owed_ = sliced_ != nullptr || !has_room_for_snapshot();
  if (is_snapshot_owed_) return {};
  auto file = create_file(folder_.path_of(kSlicedSnapshotFile));
  if (!file) return folder_.fail(file.error());
  bytes_since_snapshot_ = 0;
  sliced_ = std::make_shared<SlicedSnapshot>(
      SlicedSnapshot{segments_.end_offset, SnapshotEncoder(states_.table()), std::move(*file)});
  continue_snapshot();
  return {};
}

wire::Status LogProducers::prepare_deletion_below(wire::Offset offset) {
  return needs_batches_below(offset) && has_room_for_snapshot() ? take_snapshot() : wire::Status();
}

wire::Offset LogProducers::limit_retention(wire::Offset wanted) {
  const bool was_held = holds_retention_;
  // Whoever deletes records on a full disk needs the room, so those do not wait.
  holds_retention_ =
      wanted > segments_.start_offset && needs_batches_below(wanted) && !has_room_for_snapshot();
  if (!holds_retention_) return wanted;
  if (!was_held) {
    wire::log::warn(
        "{}: retention keeps the last segments, because the disk has no room for the snapshot of "
        "their {} producers. Free {} KiB, or delete these records with `odradek topic trim`",
        folder_.name().to_string(), states_.size(),
        states_.size() * kSnapshotBytesOfProducerMax / 1024 + 1);
  }
  return std::max(segments_.start_offset, snapshots_.empty() ? 0 : snapshots_.back());
}

wire::Offset LogProducers::limit_to_synced(wire::Offset wanted) const {
  if (!has_state_to_keep() || needs_batches_below(wanted)) return wanted;
  const auto unsynced = std::ranges::lower_bound(
      snapshots_, std::min(folder_.unsynced().first_snapshot, folder_.syncing().first_snapshot));
  return unsynced == snapshots_.begin() ? 0 : std::min(wanted, *std::prev(unsynced));
}

wire::Status LogProducers::write_slice(SlicedSnapshot& snapshot) {
  const int64_t position = snapshot.encoder.position();
  const size_t count = folder_.directory().services().producers_per_slice;
  wire::Status status = snapshot.file->write(position, snapshot.encoder.next_entries(count));
  if (!status || !snapshot.encoder.is_done()) return status;
  return snapshot.file->write(0, snapshot.encoder.header());
}

// The empty job ends when the slice before it has left the directory's queue.
void LogProducers::continue_snapshot() {
  auto on_turn = [this, weak = std::weak_ptr(sliced_)] {
    if (weak.expired()) return;
    if (!folder_.check_appendable()) return sliced_.reset();
    wire::Status status = write_slice(*sliced_);
    if (status && !sliced_->encoder.is_done()) return continue_snapshot();
    const auto written = std::exchange(sliced_, nullptr);
    if (status) {
      status = folder_.directory().rename(folder_.path_of(kSlicedSnapshotFile),
                                          folder_.path_of(written->offset, kSnapshotSuffix));
    }
    if (status) return note_snapshot(written->offset, std::move(written->file));
    folder_.fail(status.error());
  };
  folder_.directory().jobs(LogDirectory::Job::kBackground).run([] {}, std::move(on_turn));
}

void LogProducers::abandon_snapshot() {
  if (std::exchange(sliced_, nullptr) == nullptr) return;
  is_snapshot_owed_ = true;
  if (auto status = folder_.directory().remove(folder_.path_of(kSlicedSnapshotFile)); !status)
    folder_.fail(status.error());
}

void LogProducers::note_snapshot(wire::Offset offset, std::shared_ptr<File> file) {
  // One that stands at no segment's base was for a checkpoint; this one replaces it.
  // The oldest stays if segments were deleted, because a power cut may tear this one.
  const size_t kept = segments_[0].base_offset() > 0 ? 1 : 0;
  if (snapshots_.size() > kept &&
      segments_[segments_.index_of(snapshots_.back())].base_offset() != snapshots_.back()) {
    keep_snapshots(INT64_MIN, snapshots_.back() - 1);
  }
  snapshots_.push_back(offset);
  holds_retention_ = false;
  Unsynced& unsynced = folder_.unsynced();
  unsynced.files.push_back(std::move(file));
  unsynced.first_snapshot = std::min(unsynced.first_snapshot, offset);
  unsynced.names = true;
}

void LogProducers::keep_snapshots(wire::Offset above, wire::Offset up_to) {
  if (sliced_ != nullptr && (sliced_->offset <= above || sliced_->offset > up_to))
    abandon_snapshot();
  std::erase_if(snapshots_, [&](wire::Offset offset) {
    if (offset > above && offset <= up_to) return false;
    delete_snapshot(offset);
    return true;
  });
}

void LogProducers::remove_snapshot_at(wire::Offset offset) {
  const auto found = std::find(snapshots_.begin(), snapshots_.end(), offset);
  // The newest one is what a start begins with.
  if (found == snapshots_.end() || found + 1 == snapshots_.end()) return;
  delete_snapshot(offset);
  snapshots_.erase(found);
}

// The next snapshot at this offset is another file.
void LogProducers::delete_snapshot(wire::Offset offset) {
  const std::string from = folder_.path_of(offset, kSnapshotSuffix);
  const std::string to = from + std::string(kDeletedSuffix);
  folder_.unsynced().names = true;
  segments_.note_renamed();
  (void)folder_.directory().change([from, to](FileSystem& files) {
    if (auto status = files.rename(from, to); !status) wire::log::warn("{}", status.error().detail);
    return wire::Status();
  });
  folder_.remove_later({to});
}

ProducerSources LogProducers::sources(wire::Offset end_offset, size_t last, int64_t last_size,
                                      wire::Offset first_marker) const {
  const wire::DurationMs expiration_ms = folder_.options().producer_id_expiration_ms;
  ProducerSources sources{.folder = folder_.path(),
                          .start_offset = segments_.start_offset,
                          .end_offset = end_offset,
                          .now_ms = folder_.expiry().wall_ms(),
                          .expiration_ms = expiration_ms};
  for (const wire::Offset offset : snapshots_) {
    // A later snapshot does not know where the marker's transaction began.
    if (offset >= segments_[0].base_offset() && offset <= std::min(end_offset, first_marker))
      sources.snapshots.push_back(offset);
  }
  for (size_t i = 0; i <= last; ++i) {
    const Segment& segment = segments_[i];
    sources.segments.push_back(
        {segment.base_offset(), i == last ? last_size : segment.size(), segment.suffix()});
  }
  return sources;
}

wire::Result<ReplayedProducers> LogProducers::replay(wire::Offset end_offset, size_t last,
                                                     int64_t last_size, wire::Offset first_marker) {
  LogDirectory& directory = folder_.directory();
  FileSystem& files = directory.services().files;
  ProducerSources all = sources(end_offset, last, last_size, first_marker);
  if (!directory.is_queuing()) return replay_producers(files, all);
  std::erase_if(replays_,
                [this](const auto& each) { return each.second->renames != segments_.renames(); });
  std::shared_ptr<Replay>& job = replays_[first_marker];
  if (!job || (job->is_done && job->end_offset != end_offset)) {
    job = std::make_shared<Replay>(Replay{end_offset, segments_.renames()});
    segments_.active().queue_deferred_writes();
    directory.jobs(LogDirectory::Job::kRead)
        .run([job, &files,
              all = std::move(all)] { job->result.emplace(replay_producers(files, all)); },
             [job] { job->is_done = true; });
  }
  if (!job->is_done) return being_read(folder_.path());
  return *std::move(replays_.extract(first_marker).mapped()->result);
}

void LogProducers::adopt(ReplayedProducers replayed) {
  keep_snapshots(segments_[0].base_offset() - 1, segments_.end_offset);
  for (const wire::Error& error : replayed.unreadable_snapshots) {
    // A power cut tears the newest, and nothing is lost with any.
    wire::log::info("dropping a producer snapshot: {}", error.detail);
    keep_snapshots(INT64_MIN, snapshots_.back() - 1);
  }
  states_.clear();
  states_.restore(std::move(replayed.states));
  states_.on_high_watermark(segments_.high_watermark);
  bytes_since_snapshot_ = replayed.bytes;
  room_.restart_at(std::min(segments_.high_watermark, segments_.end_offset));
}

wire::Result<ReplayedProducers> LogProducers::replay_into_indexes(wire::Offset recovery_point,
                                                                  wire::Offset first_marker) {
  ProducerSources all =
      sources(segments_.end_offset, segments_.size() - 1, segments_.active().size(), first_marker);
  all.recovered_from = recovery_point;
  auto replayed = replay_producers(folder_.directory().services().files, all);
  if (!replayed) return replayed;
  // The index of a segment that was recovered lacks them.
  for (const CompletedTransaction& transaction : replayed->aborted) {
    Segment& segment = segments_[segments_.index_of(transaction.last_offset)];
    if (auto status = note_completed(segment, transaction); !status) return status.error();
  }
  return replayed;
}

wire::Result<wire::Offset> LogProducers::recover(wire::Offset recovery_point,
                                                 wire::Offset first_marker) {
  auto replayed = replay_into_indexes(recovery_point, first_marker);
  if (!replayed) return replayed.error();
  wire::Offset damage = replayed->first_damage;
  // The producers come from the newest snapshot, which also knows those whose batches are gone.
  if (!snapshots_.empty() && snapshots_.back() > first_marker)
    replayed = replay_into_indexes(recovery_point, INT64_MAX);
  if (!replayed) return replayed.error();
  if (damage == wire::kNoOffset) damage = replayed->first_damage;
  adopt(std::move(*replayed));
  return damage;
}

void LogProducers::clear() {
  keep_snapshots(INT64_MAX, INT64_MAX);
  states_.clear();
  bytes_since_snapshot_ = 0;
  room_.restart_at(0);
}

}  // namespace storage

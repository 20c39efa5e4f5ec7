#include "sim/cluster/operations/segment_damage.h"

#include <algorithm>
#include <optional>

#include "sim/cluster/operations/stored_manifest.h"
#include "sim/cluster/stored_batches.h"
#include "storage/directory/checkpoints.h"
#include "storage/log/checked_scanner.h"

namespace sim {
namespace {

// The offset of the first damage in the files.
std::optional<wire::Offset> find_damage(SimNode& broker, storage::Log& log) {
  const storage::LogSegments& segments = log.segments();
  for (size_t i = 0; i < segments.size(); ++i) {
    const storage::Segment& segment = segments[i];
    const auto file =
        broker.files().open(segment.path(storage::kLogSuffix), storage::OpenMode::kRead);
    if (!file) continue;  // still in the queue
    const storage::SegmentBounds bounds{segment.base_offset(), segments.end_of(i),
                                        std::min(segment.size(), *(*file)->size())};
    storage::OffsetIndex index;
    if (!index.load(broker.files(), segment.path(storage::kOffsetIndexSuffix))) continue;
    storage::CheckedScanner scanner(**file, bounds, log.leader_epochs(),
                                    {bounds.base_offset, index.entries()}, 0, bounds.size);
    while (*scanner.next()) continue;
    if (scanner.damage().empty()) continue;
    if (scanner.next_offset() >= log.log_start_offset()) return scanner.next_offset();
    // Among deleted records it matters only if it is in the way.
    if (log.empty()) continue;
    const auto read = log.read({.offset = log.log_start_offset(), .max_bytes = 1});
    if (!read || read->cold) return log.log_start_offset();
    // That read may have come from memory.
    const auto on_disk = log.checks().locate_damage(log.log_start_offset());
    if (on_disk && *on_disk) return log.log_start_offset();
  }
  return std::nullopt;
}

// A compaction renames the old segments before the new one, so find_damage() may see neither.
bool has_swap_file(SimNode& broker, const storage::Log& log) {
  const auto entries = broker.files().list(log.path());
  return entries && std::ranges::any_of(*entries, [](const storage::DirectoryEntry& entry) {
           return entry.name.ends_with(storage::kSwapSuffix);
         });
}

}  // namespace

std::string SegmentDamage::repair() {
  if (damaged_.empty()) return {};
  return fmt::format("node {} has not repaired its damaged segment of {}", damaged_.begin()->first,
                     partition_.name());
}

std::vector<SegmentDamage::Batch> SegmentDamage::list_batches(SimNode& broker,
                                                              const std::string& folder) {
  storage::FileSystem& files = broker.files();
  std::vector<Batch> batches;
  const auto entries = files.list(folder);
  if (!entries) return batches;
  for (const storage::DirectoryEntry& entry : *entries) {
    if (!entry.name.ends_with(storage::kLogSuffix)) continue;
    const std::string path = storage::join_path(folder, entry.name);
    const auto file = files.open(path, storage::OpenMode::kRead);
    if (!file) return {};
    storage::SegmentScanner scanner(**file, 0, *(*file)->size(),
                                    storage::SegmentScanner::Read::kHeaders);
    for (auto more = scanner.next(); more && *more; more = scanner.next()) {
      if (scanner.entry().magic == 2) batches.push_back({path, scanner.entry()});
    }
  }
  return batches;
}

storage::Log* SegmentDamage::choose_log(SimNode& broker) {
  const auto& image = broker.services().image;
  const auto partition = any_partition(image.get());
  if (!partition) return nullptr;
  partition_ = *partition;
  replicas_ = image->topic(partition_.key.topic)->partition(partition_.key.index)->replicas;
  return log_of(broker);
}

wire::Offset SegmentDamage::recovery_point(SimNode& broker, const std::string& directory) const {
  auto points = storage::read_offset_checkpoint(
      broker.files(), storage::join_path(directory, storage::kRecoveryPointFile));
  return points ? (*points)[{partition_.topic, partition_.key.index}] : 0;
}

bool SegmentDamage::lose_segment(SimNode& broker, const std::string& folder) {
  storage::FaultyFileSystem& files = broker.files();
  const auto manifest = stored_manifest(files, folder);
  if (!manifest || manifest->segments.size() < 2) return false;
  const auto& lost = manifest->segments[random_.below(manifest->segments.size() - 1)];
  const auto path = [&](std::string_view suffix) {
    return storage::join_path(folder, storage::segment_file_name(lost.base_offset, suffix));
  };
  if (!files.remove(path(storage::kLogSuffix)).ok()) return false;
  if (random_.chance(50)) {
    for (const auto suffix : {storage::kOffsetIndexSuffix, storage::kTimeIndexSuffix,
                              storage::kTransactionIndexSuffix}) {
      (void)files.remove(path(suffix));  // it may not exist
    }
  }
  (void)files.sync_directory(folder);
  world_.trace("{} of node {} is lost", path(storage::kLogSuffix), broker.id());
  ++lost_segments_;
  return true;
}

void SegmentDamage::begin_damage(const SimNode& broker) {
  damaged_.try_emplace(broker.id());
  world_.model.begin_damage(broker.id(), partition_.topic);
}

void SegmentDamage::end_damage(const SimNode& broker) {
  damaged_.erase(broker.id());
  world_.model.end_damage(broker.id(), partition_.topic);
}

void SegmentDamage::watch(SimNode& broker, const std::string& folder, wire::DurationMs delay_ms) {
  const CommittedLog& committed = world_.history.log(partition_);
  if (world_.settings.is_protected() && !committed.is_compacted()) {
    const SimDisks::Inspection inspection(disks_);
    // A move between log directories leaves a second folder, which would hide the damaged batch.
    std::set<wire::Offset>& kept = damaged_[broker.id()] =
        stored_batches_in(folder, disks_, broker, committed);
    wire::Offset checkpoint = 0;
    for (const std::string& directory : disks_.log_directories())
      checkpoint = std::max(checkpoint, recovery_point(broker, directory));
    // Behind the checkpoint, a start may take damage for an interrupted write, and end the log there.
    const auto later = committed.from(checkpoint);
    const auto damage = std::ranges::find_if(
        later, [&kept](const auto& entry) { return !kept.contains(entry.base); });
    if (damage != later.end()) kept.erase(kept.lower_bound(damage->base), kept.end());
  }
  after(delay_ms, [this, &broker] { look_at(broker); });
}

void SegmentDamage::look_at(SimNode& broker) {
  if (broker.is_running() && !broker.is_paused()) {
    check_kept_batches(broker);
    // For a second the broker may still have the damaged bytes in its memory.
    if (is_mended(broker)) {
      return after(1'500, [this, &broker] {
        // A paused broker has not saved its log start, so a kill would bring deleted damage back.
        const bool is_whole =
            !broker.is_paused() && is_whole_replica(world_, broker, partition_.key);
        is_whole ? end_damage(broker) : look_at(broker);
      });
    }
  }
  after(100, [this, &broker] { look_at(broker); });
}

bool SegmentDamage::is_mended(SimNode& broker) {
  const SimDisks::Inspection inspection(disks_);
  storage::Log* const log = log_of(broker);
  if (log != nullptr && (log->suspect_mark() || has_swap_file(broker, *log))) return false;
  // A start takes a damaged epoch into its table, and then the batch agrees with that.
  const auto topic = broker.services().image->topic(partition_.key.topic);
  if (log != nullptr && topic != nullptr &&
      log->leader_epochs().latest_epoch() > topic->partition(partition_.key.index)->leader_epoch)
    return false;
  const auto offset = log == nullptr ? std::nullopt : find_damage(broker, *log);
  if (!offset) return is_whole_replica(world_, broker, partition_.key);
  if (world_.settings.scrubs) {
    ++left_to_scrub_;
    return false;
  }
  const auto read = log->read({.offset = *offset, .max_bytes = 1});
  if (read && !read->cold) supervisor_.restart(broker);  // it has come from memory
  return false;
}

void SegmentDamage::check_kept_batches(SimNode& broker) {
  std::set<wire::Offset>& kept = damaged_[broker.id()];
  const auto topic = broker.services().image->topic(partition_.key.topic);
  if (topic == nullptr || topic->partition(partition_.key.index)->replicas != replicas_)
    kept.clear();
  if (kept.empty() || log_of(broker) == nullptr) return;
  const CommittedLog& committed = world_.history.log(partition_);
  const std::set<wire::Offset> stored = stored_batches(disks_, broker, committed);
  for (const wire::Offset offset : kept) {
    if (offset < committed.highest_start || stored.contains(offset)) continue;
    return world_.history.fail("{}: node {} has damage, and has deleted its copy of offset {}",
                               committed.name(), broker.id(), offset);
  }
}

}  // namespace sim

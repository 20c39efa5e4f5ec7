// A bit turns, or a sector is cleared, in an old segment of one replica. Nobody may be given a wrong
// record, and the replica must get the right bytes back from the others.
#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "cluster/replica/replica_set.h"
#include "sim/cluster/operations/kinds.h"
#include "storage/directory/checkpoints.h"
#include "storage/log/checked_scanner.h"

namespace sim {
namespace {

class DiskRot final : public Operation {
 public:
  using Operation::Operation;

  void act() override {
    SimNode* const broker = running_broker();
    if (broker == nullptr || !may_lose_disk(*broker)) return;
    index_ = static_cast<wire::PartitionIndex>(world_.up_to(2));
    const storage::Log* const log = log_of(*broker);
    if (log == nullptr) return;
    const size_t old_segments = log->segments().index_of(log->syncs().synced_offset());
    if (old_segments == 0) return;
    const SimDisks::Inspection inspection(disks_);
    const storage::Segment& segment = log->segments()[world_.random.below(old_segments)];
    const auto file =
        broker->files().open(segment.path(storage::kLogSuffix), storage::OpenMode::kUpdate);
    const bool is_checkpointed = log->segments().index_of(segment.base_offset()) <
                                 log->segments().index_of(recovery_point(*broker, *log));
    // Behind the checkpoint a recovery believes headers: all of them without syncs (decision 11), else those
    // parts that no checksum covers.
    if (!is_checkpointed && !world_.settings.syncs) return;
    if (!file || segment.size() == 0 || !damage(**file, segment, !is_checkpointed)) return;
    world_.rotten_node = broker->id();
    broker->files().evict_all();
    // Otherwise its newest records are served from memory.
    if (world_.chance(50)) supervisor_.restart(*broker);
    after(world_.up_to(3'000), [this, broker] { watch(*broker); });
  }

  std::string repair() override {
    if (world_.rotten_node == wire::kNoNode) return {};
    return fmt::format("node {} has not repaired its damaged segment", world_.rotten_node);
  }

 private:
  static constexpr int64_t kSectorBytes = 512;
  static constexpr int64_t kUncheckedHeaderBytes = 17;  // offset, length, leader epoch, magic

  // Null if it has no online replica.
  storage::Log* log_of(SimNode& broker) const {
    const auto partition = broker.services().records.replicas->find(kLastingTopic, index_);
    storage::Log* const log = partition == nullptr ? nullptr : partition->log();
    return log != nullptr && log->directory().online() ? log : nullptr;
  }

  static wire::Offset recovery_point(SimNode& broker, const storage::Log& log) {
    auto points = storage::read_offset_checkpoint(
        broker.files(), storage::join_path(log.directory().path(), storage::kRecoveryPointFile));
    return points ? (*points)[log.name()] : 0;
  }

  // False if a planned failure of the disk has come first.
  bool damage(storage::File& file, const storage::Segment& segment, bool spares_headers) {
    int64_t position = world_.up_to(static_cast<uint64_t>(segment.size()));
    std::vector<uint8_t> bytes(1);
    const bool clears_sector = world_.chance(30);
    if (clears_sector) {
      position -= position % kSectorBytes;
      bytes.resize(static_cast<size_t>(std::min(kSectorBytes, segment.size() - position)));
    } else {
      const int64_t batch = batch_at(file, position);
      if (world_.chance(50)) position = batch + world_.up_to(kUncheckedHeaderBytes);
      if (spares_headers) position = std::max(position, batch + kUncheckedHeaderBytes);
      CHECK(file.read(position, bytes).ok());
      bytes.front() ^= static_cast<uint8_t>(1U << world_.random.below(8));
    }
    if (!file.write(position, wire::Bytes::copy(bytes)).ok()) return false;
    (void)file.sync();
    ++(clears_sector ? sectors_ : bits_);
    world_.trace("{} rots at byte {}, {} bytes", segment.path(storage::kLogSuffix), position,
                 bytes.size());
    return true;
  }

  static int64_t batch_at(const storage::File& file, int64_t position) {
    storage::SegmentScanner scanner(file, 0, *file.size(), storage::SegmentScanner::Read::kHeaders);
    while (*scanner.next() && scanner.entry().end() <= position) continue;
    return scanner.entry().position;
  }

  // The offset of the first damage in the files.
  static std::optional<wire::Offset> find_damage(SimNode& broker, const storage::Log& log) {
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
      if (!scanner.damage().empty()) return scanner.next_offset();
    }
    return std::nullopt;
  }

  // Reads at the damage, as a consumer would, until it is gone.
  void watch(SimNode& broker) {
    if (broker.is_running() && !broker.is_paused()) {
      const SimDisks::Inspection inspection(disks_);
      storage::Log* const log = log_of(broker);
      const auto offset = log == nullptr ? std::nullopt : find_damage(broker, *log);
      const bool is_offline = log == nullptr && has_offline_directory(broker);
      // For a second the broker may still have the damaged bytes in its memory.
      if (!offset && !is_offline)
        return after(1'500, [this] { world_.rotten_node = wire::kNoNode; });
      if (offset) {
        const auto read = log->read({.offset = *offset, .max_bytes = 1});
        if (read && !read->cold) supervisor_.restart(broker);  // it has come from memory
      }
    }
    after(250, [this, &broker] { watch(broker); });
  }

  wire::PartitionIndex index_ = 0;
  uint64_t& bits_ = counter("turn a bit in an old segment");
  uint64_t& sectors_ = counter("clear a sector in an old segment");
};

}  // namespace

std::unique_ptr<Operation> make_disk_rot(const OperationContext& context) {
  return std::make_unique<DiskRot>(context);
}

}  // namespace sim

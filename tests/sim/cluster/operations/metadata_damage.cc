// A node is killed, and committed records in its metadata log are damaged. It must not start with a log that
// ends at the damage. The operator then restores the file.
#include <algorithm>
#include <string>
#include <vector>

#include "cluster/raft/synced_marker.h"
#include "sim/cluster/operations/kinds.h"
#include "storage/directory/partition_directory.h"
#include "storage/segment/segment.h"

namespace sim {
namespace {

class MetadataDamage final : public Operation {
 public:
  using Operation::Operation;

  void act() override {
    SimNode& node = any_member();
    if (!node.is_up() || disks_.has_fault(node) || supervisor_.hides_data_loss()) return;
    supervisor_.stop(node, SimNode::Stop::kKill);
    const std::optional<Place> place = choose_place(node);
    if (!place) return supervisor_.start_within(node, 150);
    std::vector<uint8_t> bytes(place->bytes.size());
    if (bytes.size() == 1)
      bytes.front() = static_cast<uint8_t>(place->bytes.front() ^ (1U << random_.below(8)));
    world_.trace("{} of node {} is damaged at byte {}", place->path, node.id(), place->position);
    ++damages_;
    write(node, *place, bytes);
    supervisor_.start(node);
    if (node.is_up()) return world_.history.fail("node {} starts with damaged metadata", node.id());
    supervisor_.allow_exit(node);
    // Before the supervisor starts it again.
    after(0, [this, &node, place] { write(node, *place, place->bytes); });
  }

 private:
  static constexpr int64_t kSectorBytes = 512;
  static constexpr int64_t kCheckedFrom = 17;  // of a batch: its checksum, and what that covers

  struct Place {
    std::string path;
    int64_t position = 0;
    std::vector<uint8_t> bytes;
  };

  // A byte or a sector of a batch below the marker.
  std::optional<Place> choose_place(SimNode& node) {
    const SimDisks::Inspection inspection(disks_);
    const std::string folder =
        storage::join_path(disks_.metadata_directory(), storage::kMetadataLogDirectory);
    auto entries = node.files().list(folder);
    const auto marked = cluster::raft::read_synced_marker(node.files(), folder);
    if (!entries || !marked) return std::nullopt;
    std::erase_if(*entries, [](const auto& each) { return !each.name.ends_with(".log"); });
    if (entries->empty()) return std::nullopt;
    Place place{storage::join_path(folder, entries->back().name), 0, std::vector<uint8_t>(1)};
    const auto file = *node.files().open(place.path, storage::OpenMode::kRead);
    const int64_t size = *file->size();
    std::vector<storage::LogEntry> batches;
    storage::SegmentScanner scanner(*file, 0, size, storage::SegmentScanner::Read::kHeaders);
    while (*scanner.next() && scanner.entry().last_offset < *marked)
      batches.push_back(scanner.entry());
    if (batches.empty()) return std::nullopt;
    const storage::LogEntry batch = random_.pick(batches);
    place.position = batch.position + kCheckedFrom;
    if (random_.chance(50)) {
      place.position += random_.up_to(static_cast<uint64_t>(batch.size - kCheckedFrom));
    } else {
      place.position -= place.position % kSectorBytes;
      place.bytes.resize(static_cast<size_t>(std::min(kSectorBytes, size - place.position)));
    }
    CHECK(file->read(place.position, place.bytes).ok());
    return place;
  }

  void write(SimNode& node, const Place& place, const std::vector<uint8_t>& bytes) {
    const SimDisks::Inspection inspection(disks_);
    const auto file = node.files().open(place.path, storage::OpenMode::kUpdate);
    CHECK(file.ok() && (*file)->write(place.position, wire::Bytes::copy(bytes)).ok());
  }

  uint64_t& damages_ = counter("damage a metadata log");
};

}  // namespace

std::unique_ptr<Operation> make_metadata_damage(const OperationContext& context) {
  return std::make_unique<MetadataDamage>(context);
}

}  // namespace sim

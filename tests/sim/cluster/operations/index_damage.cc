// A broker is killed, and its indexes of aborted transactions are gone or wrong. They can be derived from the
// segments, so no consumer may get an aborted record.
#include <string>

#include "cluster/replica/replica_set.h"
#include "sim/cluster/operations/kinds.h"
#include "sim/cluster/operations/stored_manifest.h"
#include "storage/log/log.h"

namespace sim {
namespace {

class IndexDamage final : public Operation {
 public:
  using Operation::Operation;

  void act() override {
    SimNode* const broker = running_broker();
    if (broker == nullptr || !may_fail_disk(*broker)) return;
    const auto index = static_cast<wire::PartitionIndex>(random_.up_to(2));
    // Not a share of it, which would outlive the process.
    const auto* const partition =
        broker->services().records.replicas->find(kLastingTopic, index).get();
    if (partition == nullptr || partition->log() == nullptr) return;
    const std::string folder = partition->log()->path();
    supervisor_.stop(*broker, SimNode::Stop::kKill);
    random_.chance(30) ? damage(broker->files(), folder) : falsify(broker->files(), folder);
    supervisor_.start_within(*broker, 150);
  }

 private:
  void damage(storage::FaultyFileSystem& files, const std::string& folder) {
    const SimDisks::Inspection inspection(disks_);
    const auto entries = files.list(folder);
    if (!entries) return;
    for (const storage::DirectoryEntry& entry : *entries) {
      if (!entry.name.ends_with(storage::kTransactionIndexSuffix)) continue;
      const std::string path = storage::join_path(folder, entry.name);
      const auto file = *files.open(path, storage::OpenMode::kUpdate);
      if (*file->size() == 0) continue;
      world_.trace("{} is damaged", path);
      ++damages_;
      CHECK(file->write(0, wire::Bytes::copy("?")).ok());  // the version of its first entry
    }
  }

  // It still decodes.
  void falsify(storage::FaultyFileSystem& files, const std::string& folder) {
    const SimDisks::Inspection inspection(disks_);
    const auto manifest = stored_manifest(files, folder);
    if (!manifest) return;
    for (const storage::Manifest::Entry& segment : manifest->segments) {
      if (segment.aborted.count == 0 || random_.chance(50)) continue;
      const std::string path = storage::join_path(
          folder,
          storage::segment_file_name(segment.base_offset, storage::kTransactionIndexSuffix));
      const auto file = files.open(path, storage::OpenMode::kUpdate);
      if (!file) continue;
      world_.trace("{} is wrong", path);
      ++damages_;
      constexpr int64_t kInProducerId = 5;
      const wire::Status status = random_.chance(50)
                                      ? files.remove(path)
                                      : (*file)->write(kInProducerId, wire::Bytes::copy("?"));
      CHECK(status.ok());
    }
  }

  uint64_t& damages_ = counter("damage a transaction index");
};

}  // namespace

std::unique_ptr<Operation> make_index_damage(const OperationContext& context) {
  return std::make_unique<IndexDamage>(context);
}

}  // namespace sim

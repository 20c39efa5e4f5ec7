// A broker starts while one of its disks is dead or not mounted. It may refuse to start, or serve
// without the disk, but it must not take the mount point for a new disk.
#include <utility>

#include "sim/cluster/operations/kinds.h"

namespace sim {
namespace {

class DiskMissing final : public Operation {
 public:
  using Operation::Operation;

  void act() override {
    SimNode* const broker = running_broker();
    const std::string directory = random_.pick(disks_.log_directories());
    // Where the controller does not know the directory of a replica, Kafka creates it anew, too.
    if (broker_ != nullptr || broker == nullptr || world_.settings.log_directories == 1 ||
        directory == disks_.metadata_directory() || supervisor_.hides_data_loss() ||
        disks_.has_fault(*broker) || !why_not_placed(*broker).empty())
      return;
    broker_ = broker;
    directory_ = directory;
    supervisor_.stop(*broker, crash());
    supervisor_.allow_exits(*broker, true);
    is_unmounted_ = random_.chance(50);
    world_.trace("{} of node {} is {}", directory, broker->id(),
                 is_unmounted_ ? "not mounted" : "dead");
    if (is_unmounted_) {
      ++unmounted_;
      unmount();
    } else {
      ++dead_;
      disks_.add(
          *broker,
          {.kind = DiskFault::Kind::kDead, .directory = directory, .survives_restart = true});
    }
    supervisor_.start_within(*broker, 150);
    after(500 + random_.up_to(3'000), [this] { heal(); });
  }

  void heal() override {
    if (broker_ == nullptr) return;
    if (supervisor_.hides_data_loss() && !world_.is_healed) return after(100, [this] { heal(); });
    world_.trace("{} of node {} is back", directory_, broker_->id());
    supervisor_.stop(*broker_, SimNode::Stop::kKill);
    disks_.repair(*broker_);
    if (is_unmounted_) mount();
    supervisor_.allow_exits(*broker_, false);
    supervisor_.start_within(*std::exchange(broker_, nullptr), 150);
  }

 private:
  static constexpr char kShelf[] = "/unmounted";

  void unmount() {
    const SimDisks::Inspection inspection(disks_);
    storage::FileSystem& files = broker_->files();
    CHECK(files.rename(directory_, kShelf).ok());
    CHECK(files.make_directory(directory_).ok());
    CHECK(files.sync_directory("/").ok());
  }

  void mount() {
    const SimDisks::Inspection inspection(disks_);
    storage::FileSystem& files = broker_->files();
    if (files.exists(storage::join_path(directory_, "meta.properties")))
      world_.history.fail("node {} has formatted the mount point {}", broker_->id(), directory_);
    CHECK(storage::remove_tree(files, directory_).ok());
    CHECK(files.rename(kShelf, directory_).ok());
    CHECK(files.sync_directory("/").ok());
  }

  SimNode* broker_ = nullptr;
  std::string directory_;
  bool is_unmounted_ = false;
  uint64_t& unmounted_ = counter("start without a mounted disk");
  uint64_t& dead_ = counter("start with a dead disk");
};

}  // namespace

std::unique_ptr<Operation> make_disk_missing(const OperationContext& context) {
  return std::make_unique<DiskMissing>(context);
}

}  // namespace sim

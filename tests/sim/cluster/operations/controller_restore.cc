// The only controller is restored from a backup while the brokers run on. They know metadata that it has
// lost, and may exit. They must not repeat their error without end.
#include "sim/cluster/operations/kinds.h"

namespace sim {
namespace {

class ControllerRestore final : public Operation {
 public:
  using Operation::Operation;

  void act() override {
    if (world_.settings.controllers > 1 || world_.settings.combined || !backup_.empty()) return;
    const SimDisks::Inspection inspection(disks_);
    copy(world_.members.front()->files(), disks_.metadata_directory());
  }

  bool begin_finale() override {
    if (backup_.empty()) return false;
    ++restores_;
    world_.model.note_restored_controller();
    SimNode& controller = *world_.members.front();
    world_.trace("node {} is restored from a backup", controller.id());
    supervisor_.stop(controller, SimNode::Stop::kKill);
    const SimDisks::Inspection inspection(disks_);
    storage::FileSystem& files = controller.files();
    CHECK(storage::remove_tree(files, disks_.metadata_directory()).ok());
    for (const auto& [path, content] : backup_) {
      CHECK(storage::make_durable_directory(files, storage::parent_path(path)).ok());
      CHECK(storage::replace_file(files, path, content).ok());
    }
    for (SimNode* node : world_.members) supervisor_.allow_exits(*node, node != &controller);
    supervisor_.start_within(controller, 100);
    return true;
  }

 private:
  void copy(storage::FileSystem& files, const std::string& directory) {
    const auto entries = files.list(directory);
    for (const storage::DirectoryEntry& entry : *entries) {
      const std::string path = storage::join_path(directory, entry.name);
      if (entry.is_directory) {
        copy(files, path);
      } else {
        backup_[path] = *storage::read_file(files, path);
      }
    }
  }

  std::map<std::string, wire::Bytes> backup_;
  uint64_t& restores_ = counter("restore a controller from a backup");
};

}  // namespace

std::unique_ptr<Operation> make_controller_restore(const OperationContext& context) {
  return std::make_unique<ControllerRestore>(context);
}

}  // namespace sim

// One of the disks of a broker is replaced by an empty one, which the operator formats.
#include "sim/cluster/operations/kinds.h"

namespace sim {
namespace {

class DiskReplacement final : public Operation {
 public:
  using Operation::Operation;

  void act() override {
    SimNode* const broker = running_broker();
    const std::string directory = random_.pick(disks_.log_directories());
    if (broker == nullptr || directory == disks_.metadata_directory() || !may_damage(*broker))
      return;
    ++replacements_;
    world_.trace("{} of node {} is replaced", directory, broker->id());
    supervisor_.stop(*broker, SimNode::Stop::kKill);
    supervisor_.note_data_loss(*broker);
    const SimDisks::Inspection inspection(disks_);
    CHECK(storage::remove_tree(broker->files(), directory).ok());
    if (const wire::Status formatted = broker->format(SimNode::Format::kPlain); !formatted.ok())
      world_.history.fail("a new disk cannot be formatted: {}", formatted.error().detail);
    supervisor_.start_within(*broker, 1'000);
  }

 private:
  uint64_t& replacements_ = counter("replace one disk of a broker");
};

}  // namespace

std::unique_ptr<Operation> make_disk_replacement(const OperationContext& context) {
  return std::make_unique<DiskReplacement>(context);
}

}  // namespace sim

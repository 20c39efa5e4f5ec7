// A disk fails or fills up while its node runs: for one call, or until the next start of the process. A broker
// with other disks goes on without it, often until the cluster has shown that it copes.
#include <utility>

#include "sim/cluster/operations/kinds.h"

namespace sim {
namespace {

class DiskFailure final : public Operation {
 public:
  using Operation::Operation;

  void act() override {
    SimNode& node = any_member();
    if (!node.is_up() || !may_fail_disk(node)) return;
    supervisor_.allow_exit(node);
    if (random_.chance(30)) {
      ++single_calls_;
      world_.trace("one call on a disk of node {} will fail", node.id());
      node.fail_disk(1 + random_.up_to(40));
    } else {
      break_directory(node);
    }
    if (random_.chance(60)) return;
    after(500 + random_.up_to(4'000), [this, &node, incarnation = node.incarnation()] {
      if (node.incarnation() == incarnation && !world_.is_healed) node.shut_down();
    });
  }

  void heal() override {
    for (SimNode* node : world_.members) node->heal_disk();
  }

 private:
  void break_directory(const SimNode& node) {
    DiskFault fault;
    constexpr DiskFault::Kind kKinds[] = {DiskFault::Kind::kReadOnly, DiskFault::Kind::kDead,
                                          DiskFault::Kind::kFull};
    fault.kind = random_.pick(kKinds);
    fault.directory = random_.chance(90) && node.is_broker()
                          ? random_.pick(disks_.log_directories())
                          : disks_.metadata_directory();
    // A new partition, a move or a deletion is the first to notice.
    constexpr const char* kTriggers[] = {"", "", "mkdir", "mkdir", "rename", "fsync"};
    fault.trigger = random_.pick(kTriggers);
    ++directories_;
    if (fault.kind == DiskFault::Kind::kDead) world_.model.note_disk_fault(node.id());
    world_.trace("{} of node {} breaks at the next {} call", fault.directory, node.id(),
                 fault.trigger);
    disks_.add(node, std::move(fault));
  }

  uint64_t& single_calls_ = counter("fail one call of a disk");
  uint64_t& directories_ = counter("break a disk");
};

}  // namespace

std::unique_ptr<Operation> make_disk_failure(const OperationContext& context) {
  return std::make_unique<DiskFailure>(context);
}

}  // namespace sim

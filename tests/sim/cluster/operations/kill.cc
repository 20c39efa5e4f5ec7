// A process is killed or loses its power, or all do at once. A broker may come back with new disks.
#include "sim/cluster/operations/kinds.h"

namespace sim {
namespace {

class Kill final : public Operation {
 public:
  using Operation::Operation;

  void configure() override { new_disk_percent_ = random_.chance(50) ? random_.below(81) : 0; }

  void act() override {
    if (!supervisor_.may_crash()) return;
    const SimNode::Stop how = crash();
    if (random_.chance(15)) {
      ++all_;
      for (SimNode* node : world_.members) stop(*node, how);
      return;
    }
    SimNode& node = any_member();
    const bool loses_disk =
        random_.chance(new_disk_percent_) && !node.is_controller() && may_damage(node);
    stop(node, loses_disk ? SimNode::Stop::kNewDisk : how);
  }

 private:
  void stop(SimNode& node, SimNode::Stop how) {
    if (!node.is_up()) return;
    ++(how == SimNode::Stop::kKill       ? kills_
       : how == SimNode::Stop::kPowerCut ? cuts_
                                         : disks_lost_);
    supervisor_.stop(node, how);
    // Half of them are back before anybody has missed them.
    supervisor_.start_within(node, random_.chance(50) ? 150 : 2'500);
  }

  uint64_t new_disk_percent_ = 0;
  uint64_t& kills_ = counter("kill a process");
  uint64_t& cuts_ = counter("cut the power");
  uint64_t& all_ = counter("stop all nodes at once");
  uint64_t& disks_lost_ = counter("replace all disks of a broker");
};

}  // namespace

std::unique_ptr<Operation> make_kill(const OperationContext& context) {
  return std::make_unique<Kill>(context);
}

}  // namespace sim

// The leader of a partition is cut off from all other nodes until it has been replaced. Clients
// still reach it, so it comes back with records that it must truncate.
#include "sim/cluster/operations/kinds.h"

namespace sim {
namespace {

class LeaderCutOff final : public Operation {
 public:
  using Operation::Operation;

  void act() override {
    const auto image = metadata();
    const auto chosen = any_partition(image.get());
    if (!chosen || world_.cut_off_leader || world_.scheduler.now() < rested_at_ms_) return;
    const auto& partition = *image->topic(chosen->key.topic)->partition(chosen->key.index);
    if (!partition.has_leader() || partition.isr.size() < 2) return;
    ++cuts_;
    world_.trace("node {}, the leader of {}, is cut off", partition.leader, chosen->name());
    world_.cut_off_leader = CutOffLeader{.node = partition.leader, .partition = *chosen};
    for (const SimNode* other : world_.members) {
      if (other->address() == partition.leader) continue;
      world_.network.cut(partition.leader, other->address());
      world_.network.cut(other->address(), partition.leader);
    }
    after(world_.settings.session_timeout_ms + random_.up_to(2'000), [this] { heal(); });
  }

  void heal() override {
    if (!world_.cut_off_leader) return;
    const wire::NodeId leader = world_.cut_off_leader->node;
    world_.cut_off_leader.reset();
    world_.trace("node {} is connected again", leader);
    for (const SimNode* other : world_.members) {
      world_.network.mend(leader, other->address());
      world_.network.mend(other->address(), leader);
    }
    rested_at_ms_ = world_.scheduler.now() + kRestMs;
  }

 private:
  // For the former leader to get in sync again.
  static constexpr wire::DurationMs kRestMs = 1'000;

  wire::DurationMs rested_at_ms_ = 0;
  uint64_t& cuts_ = counter("cut a leader off");
};

}  // namespace

std::unique_ptr<Operation> make_leader_cut_off(const OperationContext& context) {
  return std::make_unique<LeaderCutOff>(context);
}

}  // namespace sim

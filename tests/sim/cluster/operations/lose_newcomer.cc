// A follower that is about to join the in-sync replicas gets a new disk, and its leader ends, before
// the controller hears of the proposal. Only the broker epoch tells then that the newcomer is no
// longer the one that had the records.
#include "sim/cluster/operations/kinds.h"

namespace sim {
namespace {

class LoseNewcomer final : public Operation {
 public:
  using Operation::Operation;

  void begin() override {
    world_.delay_proposal = [this](SimNode& leader, const wire::AlterPartitionRequest& proposal) {
      if (world_.is_healed || !random_.chance(percent_)) return wire::DurationMs{0};
      leader_ = &leader;
      lost_ = world_.node(newcomer(*leader.services().image, proposal));
      if (!is_possible()) return wire::DurationMs{0};
      act();
      return kLateMs;
    };
  }

  void act() override {
    ++lost_newcomers_;
    world_.network.cut(lost_->id(), leader_->id());
    world_.network.cut(leader_->id(), lost_->id());
    after(0, [this, lost = lost_] {
      supervisor_.stop(*lost, SimNode::Stop::kNewDisk);
      supervisor_.start_within(*lost, 10);
    });
    after(kLateMs + 50, [this, leader = leader_] {
      if (world_.is_healed) return;
      supervisor_.stop(*leader, SimNode::Stop::kKill);
      supervisor_.start_within(*leader, 2'500);
    });
  }

  void heal() override { world_.network.heal(); }

 private:
  static constexpr wire::DurationMs kLateMs = 300;

  static wire::NodeId newcomer(const cluster::metadata::MetadataImage& image,
                               const wire::AlterPartitionRequest& proposal) {
    for (const auto& topic : proposal.topics) {
      const auto known = image.topic(topic.topic_id);
      if (known == nullptr) continue;
      for (const auto& change : topic.partitions) {
        const auto* const partition = known->partition(change.partition_index);
        for (const auto& member : change.new_isr_with_epochs) {
          if (partition != nullptr && !partition->is_in_sync(member.broker_id))
            return member.broker_id;
        }
      }
    }
    return wire::kNoNode;
  }

  bool is_possible() {
    SimNode* const controller = active_controller(world_);
    if (lost_ == nullptr || lost_ == leader_ || lost_->is_controller() || controller == nullptr ||
        controller == leader_ || supervisor_.hides_data_loss() ||
        world_.model.has_damage_beside(lost_->id()))
      return false;
    for (SimNode* node : world_.members) {
      if (node->is_broker() && !node->is_running()) return false;
      if (disks_.has_fault(*node) || has_offline_directory(*node)) return false;
    }
    for (const auto& [id, topic] : controller->services().image->topics().by_id()) {
      for (const auto& partition : topic->partitions) {
        if (!survives(*partition)) return false;
      }
    }
    return true;
  }

  // All replicas but the lost one are in sync. Of two replicas the controller knows then which one
  // it has to wait for; of three it does not.
  bool survives(const cluster::metadata::PartitionImage& partition) const {
    const bool has_lost = partition.has_replica(lost_->id());
    // It may become the only replica.
    if (has_lost && !partition.removing_replicas.empty()) return false;
    size_t others = 0;
    for (const wire::NodeId replica : partition.replicas) {
      if (replica == lost_->id()) continue;
      if (!partition.is_in_sync(replica)) return false;
      if (replica != leader_->id()) ++others;
    }
    return !has_lost || others > 0 || partition.replicas.size() == 2;
  }

  SimNode* leader_ = nullptr;
  SimNode* lost_ = nullptr;
  uint64_t& lost_newcomers_ = counter("wipe a follower that is about to be in sync");
};

}  // namespace

std::unique_ptr<Operation> make_lose_newcomer(const OperationContext& context) {
  return std::make_unique<LoseNewcomer>(context);
}

}  // namespace sim

// All nodes lose power, and one broker stays away. The others have synced every record, so each partition
// that has a replica among them must get a leader without an operator.
#include <algorithm>
#include <utility>

#include "cluster/replica/replica_set.h"
#include "sim/cluster/operations/kinds.h"

namespace sim {
namespace {

class PowerOutage final : public Operation {
 public:
  using Operation::Operation;

  void act() override {}

  std::string why_not_coping() override {
    if (!std::exchange(has_looked_, true)) cut_power();
    if (absent_ == nullptr) return {};
    const auto image = metadata();
    if (image == nullptr) return "no broker serves after the outage";
    for (const auto& [id, topic] : image->topics().by_id()) {
      for (size_t index = 0; index < topic->partitions.size(); ++index) {
        const auto& partition = topic->partitions[index];
        if (!partition->has_leader() && may_wait(fmt::format("{}-{}", topic->name, index)))
          continue;
        if (!partition->has_leader() || partition->leader == absent_->id())
          return fmt::format("{} has no leader after the outage", topic->name);
      }
    }
    return why_not_serving();
  }

  std::string repair() override {
    if (absent_ != nullptr) supervisor_.release(*std::exchange(absent_, nullptr));
    return {};
  }

 private:
  // A formerly eligible replica in another directory might be on a new disk, so it does not count.
  bool may_wait(const std::string& partition) const {
    return has_lost_epochs_ && world_.model.has_been_in_other_directory(partition);
  }

  // Two of three replicas are enough, unless the fault model allows both to be damaged.
  std::string why_not_serving() const {
    if (world_.settings.replication_factor() < 3 ||
        (world_.settings.is_protected() && world_.settings.min_insync_replicas > 2))
      return {};
    for (SimNode* node : world_.members) {
      if (!node->is_running()) continue;
      for (const auto& replica : node->services().records.replicas->all()) {
        if (replica->leader() != node->id() || replica->is_leader()) continue;
        // The second replica may end a move between the election and its response to the leader.
        const std::string name = replica->name().to_string();
        if (!may_wait(name)) return fmt::format("{} is not served after the outage", name);
      }
    }
    return {};
  }

  // Each partition has two replicas beside the absent one.
  bool has_three_replicas_everywhere() const {
    for (const auto& [id, topic] : active_controller(world_)->services().image->topics().by_id()) {
      const auto has_fewer = [](const auto& partition) { return partition->isr.size() < 3; };
      if (std::ranges::any_of(topic->partitions, has_fewer)) return false;
    }
    return true;
  }

  void cut_power() {
    SimNode* const broker = running_broker();
    if (broker == nullptr || !world_.settings.syncs || world_.has_lasting_fault ||
        world_.has_dynamic_quorum || !may_lose_disk(*broker) ||
        (broker->is_controller() && world_.settings.controllers < 3)) {
      return;
    }
    world_.has_lasting_fault = true;
    ++outages_;
    absent_ = broker;
    supervisor_.hold(*broker);
    has_lost_epochs_ = world_.settings.is_protected() && world_.settings.min_insync_replicas == 2 &&
                       has_three_replicas_everywhere() && random_.chance(50);
    for (SimNode* node : world_.members) supervisor_.stop(*node, SimNode::Stop::kPowerCut);
    if (has_lost_epochs_) {
      ++epochs_;
      for (SimNode* node : world_.members) disks_.remove_epoch(*node);
    }
    for (SimNode* node : world_.members) supervisor_.start_within(*node, 500);
  }

  bool has_looked_ = false;
  bool has_lost_epochs_ = false;
  SimNode* absent_ = nullptr;
  uint64_t& epochs_ = counter("lose the epochs of all brokers while one stays away");
  uint64_t& outages_ = counter("cut the power of all nodes, and of one for good");
};

}  // namespace

std::unique_ptr<Operation> make_power_outage(const OperationContext& context) {
  return std::make_unique<PowerOutage>(context);
}

}  // namespace sim

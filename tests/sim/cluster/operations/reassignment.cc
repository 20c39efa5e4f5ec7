// Partitions move to other brokers and back, and such moves are cancelled.
//
// The number of replicas stays: a partition with fewer replicas than the first one of its topic may
// lose its leader for good, as in Apache Kafka.
#include <utility>

#include "sim/cluster/operations/kinds.h"

namespace sim {
namespace {

class Reassignment final : public Operation {
 public:
  using Operation::Operation;

  void act() override {
    const auto image = metadata();
    const auto chosen = any_partition(image.get());
    if (!chosen || is_waiting_) return;
    const auto& partition = *image->topic(chosen->key.topic)->partition(chosen->key.index);
    if (partition.is_reassigning()) {
      if (random_.chance(30)) send(*chosen, std::nullopt, cancellations_);
      return;
    }
    std::vector<wire::NodeId> before = std::exchange(former_[chosen->key], partition.replicas);
    if (before.size() == partition.replicas.size() && random_.chance(50))
      return send(*chosen, std::move(before), returns_);
    std::vector<wire::NodeId> brokers;
    for (const auto& [id, broker] : image->cluster().brokers) {
      if (broker->active()) brokers.insert(brokers.begin() + random_.up_to(brokers.size() + 1), id);
    }
    if (brokers.size() < partition.replicas.size()) return;
    brokers.resize(partition.replicas.size());
    send(*chosen, std::move(brokers), moves_);
  }

 private:
  void send(const ChosenPartition& partition, std::optional<std::vector<wire::NodeId>> replicas,
            uint64_t& count) {
    is_waiting_ = true;
    reassign(partition, std::move(replicas), [this, &count](bool succeeded) {
      is_waiting_ = false;
      count += succeeded ? 1 : 0;
    });
  }

  bool is_waiting_ = false;
  std::map<PartitionKey, std::vector<wire::NodeId>> former_;
  uint64_t& moves_ = counter("reassign a partition");
  uint64_t& returns_ = counter("reassign a partition back");
  uint64_t& cancellations_ = counter("cancel a reassignment");
};

}  // namespace

std::unique_ptr<Operation> make_reassignment(const OperationContext& context) {
  return std::make_unique<Reassignment>(context);
}

}  // namespace sim

// A replica is reassigned to another broker. Some seconds later it comes back, and becomes the
// leader. Whatever its broker has kept of the partition is out of date by then.
#include <set>
#include <utility>

#include "sim/cluster/operations/kinds.h"
#include "wire/api/elect_leaders.h"

namespace sim {
namespace {

class ReplicaReturn final : public Operation {
 public:
  using Operation::Operation;

  void act() override {
    const auto image = metadata();
    const auto chosen = any_partition(image.get());
    if (!chosen || away_.contains(chosen->key)) return;
    const auto& partition = *image->topic(chosen->key.topic)->partition(chosen->key.index);
    std::vector<wire::NodeId> spares;
    for (const auto& [id, broker] : image->cluster().brokers) {
      if (broker->active() && !partition.has_replica(id)) spares.push_back(id);
    }
    if (spares.empty() || partition.is_reassigning()) return;
    // The first replica is the preferred leader.
    std::vector<wire::NodeId> home = partition.replicas;
    std::swap(home.front(), home[random_.below(home.size())]);
    std::vector<wire::NodeId> away(home.begin() + 1, home.end());
    away.push_back(random_.pick(spares));
    away_.insert(chosen->key);
    reassign(*chosen, std::move(away), [this, chosen = *chosen, home](bool /*succeeded*/) {
      after(1'500 + random_.up_to(3'000), [this, chosen, home] { bring_back(chosen, home); });
    });
  }

 private:
  static constexpr int kElections = 5;

  void bring_back(const ChosenPartition& partition, const std::vector<wire::NodeId>& home) {
    // A topic of the same name may have another number of replicas.
    if (world_.is_healed || world_.history.deleted_topics.contains(partition.key.topic)) return;
    // A broker stays in sync for some time after it has lost its disk.  As the only replica it would
    // lose the partition, as in Apache Kafka.
    if (home.size() == 1 && supervisor_.hides_data_loss())
      return after(100, [this, partition, home] { bring_back(partition, home); });
    reassign(partition, home, [this, partition](bool succeeded) {
      returns_ += succeeded ? 1 : 0;
      elect(partition, kElections);
    });
  }

  // Only a replica that is in sync again can be elected.
  void elect(const ChosenPartition& partition, int attempts) {
    if (world_.is_healed || attempts == 0) {
      away_.erase(partition.key);
      return;
    }
    wire::ElectLeadersRequest request;
    request.timeout_ms = 800;
    request.topic_partitions.emplace().push_back({partition.topic, {partition.key.index}});
    call<wire::ElectLeadersResponse>(
        any_broker(), std::move(request), [this, partition, attempts](const auto& /*response*/) {
          after(300, [this, partition, attempts] { elect(partition, attempts - 1); });
        });
  }

  std::set<PartitionKey> away_;
  uint64_t& returns_ = counter("bring a replica back to its former broker");
};

}  // namespace

std::unique_ptr<Operation> make_replica_return(const OperationContext& context) {
  return std::make_unique<ReplicaReturn>(context);
}

}  // namespace sim

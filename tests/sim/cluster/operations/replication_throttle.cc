// Replicas that are not in sync are throttled (KIP-73), as by kafka-reassign-partitions --throttle.
#include "sim/cluster/operations/kinds.h"

namespace sim {
namespace {

class ReplicationThrottle final : public Operation {
 public:
  using Operation::Operation;

  void configure() override {
    for (SimNode* node : world_.members) node->properties()["replication.quota.window.num"] = "2";
  }

  void act() override {
    if (random_.chance(25)) {
      repair();
      return;
    }
    const auto chosen = any_partition(metadata().get());
    if (!chosen) return;
    const std::string side = random_.chance(50) ? "leader" : "follower";
    alter_configs(
        "", {{side + ".replication.throttled.rate", std::to_string(100 + random_.up_to(3'000))}},
        rates_);
    alter_configs(chosen->topic, {{side + ".replication.throttled.replicas", "*"}}, topics_);
  }

  std::string repair() override {
    return remove_configs(
        {"leader.replication.throttled.rate", "follower.replication.throttled.rate"});
  }

 private:
  uint64_t& rates_ = counter("set a replication throttle");
  uint64_t& topics_ = counter("throttle the replicas of a topic");
};

}  // namespace

std::unique_ptr<Operation> make_replication_throttle(const OperationContext& context) {
  return std::make_unique<ReplicationThrottle>(context);
}

}  // namespace sim

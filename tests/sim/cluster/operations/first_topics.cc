// Creates the topics that a run begins with, as soon as enough brokers serve.
#include <algorithm>

#include "cluster/groups/group_coordinator.h"
#include "cluster/transactions/transaction_coordinator.h"
#include "sim/cluster/operations/kinds.h"

namespace sim {
namespace {

class FirstTopics final : public Operation {
 public:
  using Operation::Operation;

  void begin() override { act(); }
  void act() override {
    create(std::string(cluster::groups::kOffsetsTopic), 2);
    create(std::string(cluster::transactions::kTransactionTopic), 2);
    create(kLastingTopic, 2);
    if (world_.settings.has_share_group) create(kShareStateTopic, 2);
    for (const std::string& topic : world_.settings.topics) create(topic, 1);
  }

 private:
  void create(const std::string& name, int32_t partitions) {
    const auto retry = [this, name, partitions] {
      after(50, [this, name, partitions] { create(name, partitions); });
    };
    const auto image = metadata();
    if (image == nullptr) return retry();
    if (image->topic(name) != nullptr) return;
    const int replicas = world_.settings.replication_factor();
    const auto is_active = [](const auto& broker) { return broker.second->active(); };
    const auto& brokers = image->cluster().brokers;
    if (std::count_if(brokers.begin(), brokers.end(), is_active) < replicas) return retry();
    create_topic(name, partitions, replicas, [retry](bool created) {
      if (!created) retry();
    });
  }
};

}  // namespace

std::unique_ptr<Operation> make_first_topics(const OperationContext& context) {
  return std::make_unique<FirstTopics>(context);
}

}  // namespace sim

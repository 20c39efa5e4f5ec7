#include "cluster/metadata/formerly_eligible.h"

#include <algorithm>
#include <memory>
#include <utility>
#include <vector>

#include "cluster/metadata/registration.h"
#include "wire/base/number.h"
#include "wire/base/text.h"

namespace cluster::metadata {
namespace {

bool names_feature(const BrokerImage& broker, std::string_view feature) {
  return std::ranges::count(broker.features, feature, &SupportedFeature::name) > 0;
}

}  // namespace

int32_t recorded_min_isr(const ConfigsImage& configs, std::string_view topic) {
  int32_t value = 1;
  for (const ConfigMap* const layer : {&configs.cluster_default(), &configs.topic(topic)}) {
    const auto found = layer->find(kMinIsrConfig);
    if (found == layer->end()) continue;
    value = wire::leading_number<int32_t>(wire::java_trim(found->second)).value_or(value);
  }
  return value;
}

bool commits_alone(const MetadataImage& image, std::string_view topic) {
  return image.features().elr_enabled() && recorded_min_isr(image.configs(), topic) < 2;
}

bool syncs_records(const BrokerImage* broker) {
  return broker != nullptr && names_feature(*broker, kSyncedReplicasFeature);
}

std::vector<wire::Uuid> topics_with_formerly_eligible(const TopicsImage& topics,
                                                      wire::NodeId broker) {
  const auto lists_it = [broker](const PartitionPtr& partition) {
    return std::ranges::count(partition->formerly_eligible, broker) > 0;
  };
  std::vector<wire::Uuid> ids;
  for (const auto& [id, topic] : topics.by_id()) {
    if (std::ranges::any_of(topic->partitions, lists_it)) ids.push_back(id);
  }
  return ids;
}

void forget_formerly_eligible(
    TopicImage& topic, absl::FunctionRef<bool(const PartitionImage&, wire::NodeId)> is_outdated) {
  for (PartitionPtr& partition : topic.partitions) {
    const auto goes = [&](wire::NodeId id) { return is_outdated(*partition, id); };
    if (std::ranges::none_of(partition->formerly_eligible, goes)) continue;
    auto next = std::make_shared<PartitionImage>(*partition);
    std::erase_if(next->formerly_eligible, goes);
    partition = std::move(next);
  }
}

bool has_synced_committed_records(const MetadataImage& image, std::string_view topic,
                                  const PartitionImage& partition, wire::NodeId broker) {
  if (std::ranges::count(partition.formerly_eligible, broker) == 0) return false;
  // Otherwise the elected broker asks no second replica for what damage has taken.
  if (!image.features().elr_enabled() || recorded_min_isr(image.configs(), topic) < 2 ||
      partition.replicas.size() < partition.adding_replicas.size() + 2)
    return false;
  const auto gives_last_records = [&](wire::NodeId id) {
    const BrokerImage* const other = image.broker(id);
    return other == nullptr || names_feature(*other, kSuspectReplicasFeature);
  };
  return syncs_records(image.broker(broker)) &&
         std::ranges::all_of(partition.replicas, gives_last_records);
}

bool may_lose_records(const MetadataImage& image, std::string_view topic,
                      const PartitionImage& partition, wire::NodeId leader,
                      LeaderRecoveryState state) {
  if (partition.is_eligible(leader)) return false;
  const bool is_recovered = state == LeaderRecoveryState::kRecovered;
  // A reassignment may elect a replica in the change that adds it to the ISR.
  if (is_recovered && partition.is_reassigning()) return false;
  // A replica that an operator has elected waits for no other one.
  const bool asks_second_replica = is_recovered || partition.last_known_elr == std::vector{leader};
  return !asks_second_replica || !has_synced_committed_records(image, topic, partition, leader);
}

}  // namespace cluster::metadata

#include "cluster/replica/repair/protection.h"

#include <algorithm>

#include "cluster/metadata/registration.h"

namespace cluster::replica {

bool is_protected(const Partition& partition, const PartitionServices& services,
                  const metadata::PartitionImage& image) {
  // Apache Kafka, or Odradek before 0.3.0.
  const auto is_other_program = [&](wire::NodeId id) {
    const metadata::BrokerImage* const broker = services.image->broker(id);
    return broker != nullptr &&
           std::ranges::count(broker->features, metadata::kSuspectReplicasFeature,
                              &metadata::SupportedFeature::name) == 0;
  };
  return services.sync_queue != nullptr && partition.options().min_insync_replicas > 1 &&
         image.replicas.size() > image.adding_replicas.size() + 1 &&
         !partition.options().unclean_leader_election &&
         services.image->features().metadata_version().directory_assignment_supported() &&
         std::ranges::none_of(image.replicas, is_other_program);
}

const metadata::PartitionImage* image_of(const Partition& partition,
                                         const PartitionServices& services) {
  const auto topic = services.image ? services.image->topic(partition.topic_id()) : nullptr;
  const auto* const image = topic ? topic->partition(partition.name().partition) : nullptr;
  return image != nullptr && image->has_replica(services.node_id) ? image : nullptr;
}

std::vector<wire::NodeId> other_whole_replicas(const PartitionServices& services,
                                               const metadata::PartitionImage& image) {
  std::vector<wire::NodeId> others = image.replicas;
  std::erase_if(others, [&](wire::NodeId id) {
    const metadata::BrokerImage* const broker = services.image->broker(id);
    return id == services.node_id || broker == nullptr ||
           !broker->has_online_dir(image.directory(id));
  });
  return others;
}

std::vector<wire::NodeId> without_fenced(std::vector<wire::NodeId> brokers,
                                         const metadata::MetadataImage& image) {
  std::erase_if(brokers, [&](wire::NodeId id) {
    const metadata::BrokerImage* const broker = image.broker(id);
    return broker == nullptr || broker->fenced;
  });
  return brokers;
}

}  // namespace cluster::replica

#include "cmd/broker/api/topics/zookeeper_sizes.h"

#include <algorithm>

#include <fmt/core.h>

#include "cluster/config/broker_config.h"
#include "cluster/metadata/image.h"
#include "cmd/broker/api/topics/refused_topics.h"
#include "wire/base/result.h"

namespace api {
namespace {

wire::Status check_zookeeper_size(const cluster::config::Release& release, const Services& services,
                                  const wire::CreateTopicsRequest::CreatableTopic& topic) {
  // From 2.3 on, that the topic exists comes first.
  if (!topic.assignments.empty() ||
      (services.image->topic(topic.name) != nullptr && !is_before(release, "2.3")))
    return {};
  if (is_before(release, "2.4")) {  // KIP-464
    constexpr const char* kNoDefault =
        "{} must be above 0. Only Kafka 2.4 and later take -1 for the broker's default.";
    if (topic.num_partitions <= 0)
      return wire::Error{wire::ErrorCode::kInvalidPartitions,
                         fmt::format(kNoDefault, "The number of partitions")};
    if (topic.replication_factor <= 0)
      return wire::Error{wire::ErrorCode::kInvalidReplicationFactor,
                         fmt::format(kNoDefault, "The replication factor")};
  }
  const int32_t replicas = topic.replication_factor == -1
                               ? services.config->get_int("default.replication.factor")
                               : topic.replication_factor;
  const int32_t brokers = count_live_brokers(services);
  if (replicas <= brokers) return {};
  return wire::Error{
      wire::ErrorCode::kInvalidReplicationFactor,
      fmt::format("Replication factor: {} larger than available brokers: {}.", replicas, brokers)};
}

}  // namespace

int32_t count_live_brokers(const Services& services) {
  const auto& brokers = services.image->cluster().brokers;
  return static_cast<int32_t>(std::count_if(
      brokers.begin(), brokers.end(), [](const auto& entry) { return !entry.second->fenced; }));
}

void refuse_zookeeper_sizes(const cluster::config::Release& release, const Services& services,
                            wire::CreateTopicsRequest& request,
                            wire::Reply<wire::CreateTopicsResponse>& reply) {
  refuse_topics(request, reply,
                [&](const auto& topic) { return check_zookeeper_size(release, services, topic); });
}

}  // namespace api

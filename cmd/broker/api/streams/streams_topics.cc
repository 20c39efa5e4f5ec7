#include "cmd/broker/api/streams/streams_topics.h"

#include <cstddef>
#include <cstdint>
#include <set>
#include <utility>

#include "cluster/groups/cluster_metadata.h"
#include "cluster/groups/group_coordinator.h"
#include "cluster/metadata/topic_name.h"
#include "cmd/broker/api/access/access.h"
#include "cmd/broker/api/internal_topics.h"
#include "wire/base/text.h"

namespace api {

wire::Status check_topology_topics(const wire::StreamsGroupHeartbeatRequest& request) {
  if (!request.topology) return {};
  std::set<std::string> refused;
  std::vector<std::string> internal;
  std::vector<std::string> invalid;
  for (const std::string_view name : topics_of_topology(request.topology->subtopologies)) {
    const bool is_internal = is_internal_topic(name);
    if ((is_internal || cluster::metadata::invalid_topic_name(name)) &&
        refused.insert(std::string(name)).second)
      (is_internal ? internal : invalid).push_back(std::string(name));
  }
  if (refused.empty()) return {};
  std::string message =
      internal.empty() ? "Topic names " + wire::join(invalid, ",") + " are not valid topic names."
                       : "Use of Kafka internal topics " + wire::join(internal, ",") +
                             " in a Kafka Streams topology is prohibited.";
  return wire::Error{wire::ErrorCode::kStreamsInvalidTopology, std::move(message)};
}

std::string StreamsTopicCreation::prepare(
    const RequestContext& context, const std::string& group_id,
    const std::vector<wire::StreamsGroupTopologyValue::TopicInfo>& missing) {
  constexpr size_t kFailuresShown = 3;

  std::vector<std::string> shown;
  if (const Access access(context); !access.may(Operation::kCreate, Audit::kSilent)) {
    for (const auto& topic : missing) {
      if (!access.may(Operation::kCreate, ResourceType::kTopic, topic.name))
        shown.push_back(topic.name);
    }
  }
  if (!shown.empty()) return "; Unauthorized to CREATE on topics " + wire::join(shown, ", ") + ".";

  principal_ = context.connection.principal;
  client_host_ = context.connection.client_host;
  client_id_ = context.client_id;
  set_charge(context.slot.charge());
  const auto& config = context.services.coordinators.groups->metadata().config_of(group_id);
  retry_ms_ = wire::DurationMs{2} * config.streams.heartbeat_interval_ms;

  size_t failures = 0;
  for (const auto& info : missing) {
    TopicCreator::Topic& topic = topics_.emplace_back();
    topic.name = info.name;
    topic.num_partitions = info.partitions;
    topic.replication_factor = info.replication_factor == 0 ? int16_t{-1} : info.replication_factor;
    for (const auto& [key, value] : info.topic_configs) {
      topic.configs.emplace_back().name = key;
      topic.configs.back().value = value;
    }
    const std::string failure = context.services.topic_creator->streams_failure(info.name);
    if (!failure.empty() && ++failures <= kFailuresShown)
      shown.push_back(info.name + " (" + failure + ")");
  }
  if (failures == 0) return "";
  const size_t more = failures - shown.size();
  return "; Creation failed: " + wire::join(shown, ", ") +
         (more == 0 ? "." : " and " + std::to_string(more) + " more.");
}

void StreamsTopicCreation::start(Services& services) {
  if (topics_.empty()) return;
  ConnectionInfo connection;
  connection.principal = principal_;
  connection.client_host = client_host_;
  RequestContext context{services,
                         connection,
                         *this,
                         wire::CreateTopicsRequest::kApiKey,
                         wire::CreateTopicsRequest::kMaxVersion,
                         0,
                         client_id_};
  services.topic_creator->create_for_streams(context, std::move(topics_), retry_ms_);
}

}  // namespace api

// The topics of a streams group's topology: which names it may have, and the creation of the
// internal ones with the rights of the client whose heartbeat finds them missing.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cmd/broker/api/request_context.h"
#include "cmd/broker/api/topics/topic_creator.h"
#include "wire/api/streams_group_heartbeat.h"
#include "wire/base/result.h"
#include "wire/coordinator/streams_group_topology.h"

namespace api {

// Each topic of the subtopologies, of a heartbeat or of a description, as often as it is named.
template <typename Subtopology>
std::vector<std::string_view> topics_of_topology(const std::vector<Subtopology>& subtopologies) {
  std::vector<std::string_view> names;
  for (const Subtopology& subtopology : subtopologies) {
    for (const auto& name : subtopology.source_topics) names.push_back(name);
    for (const auto& name : subtopology.repartition_sink_topics) names.push_back(name);
    for (const auto& topic : subtopology.repartition_source_topics) names.push_back(topic.name);
    for (const auto& topic : subtopology.state_changelog_topics) names.push_back(topic.name);
  }
  return names;
}

// Refuses invalid names, and the topics of the coordinators.
wire::Status check_topology_topics(const wire::StreamsGroupHeartbeatRequest& request);

// Two steps, because the controller must not run within a turn of the group coordinator. By the
// second, the heartbeat may have its response, and its context may be gone.
class StreamsTopicCreation final : private ResponseSlot {
 public:
  // Returns what the client is told beside the names of the missing topics.
  std::string prepare(const RequestContext& context, const std::string& group_id,
                      const std::vector<wire::StreamsGroupTopologyValue::TopicInfo>& missing);
  // Does nothing unless prepare() has found topics that the client may create.
  void start(Services& services);

 private:
  // The creation has no response. The slot carries the client's quota.
  void fill() override {}
  void fail(std::string_view) override {}

  std::vector<TopicCreator::Topic> topics_;
  std::string principal_;
  std::string client_host_;
  std::optional<std::string> client_id_;
  wire::DurationMs retry_ms_ = 0;
};

}  // namespace api

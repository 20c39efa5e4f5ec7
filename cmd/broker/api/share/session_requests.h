// What ShareFetch and ShareAcknowledge have in common: the checks of the member, the acknowledgements,
// and the layout of the response.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "cluster/share/share_sessions.h"
#include "cmd/broker/api/access/access.h"
#include "cmd/broker/api/leader_hint.h"
#include "cmd/broker/api/request_context.h"
#include "wire/base/callback.h"
#include "wire/base/result.h"

namespace api::share_session {

using cluster::share::TopicIdPartition;

// The feature, the ids, and READ on the group.
wire::ErrorCode check_member(const Access& access, const std::optional<std::string>& group_id,
                             const std::optional<std::string>& member_id);

// Checks the partitions of a request.  It asks once for each topic if they come in order.
class PartitionCheck {
 public:
  // REQUIRES: `access` outlives this.
  explicit PartitionCheck(const Access& access) : access_(access) {}

  // UNKNOWN_TOPIC_ID, TOPIC_AUTHORIZATION_FAILED without READ, UNKNOWN_TOPIC_OR_PARTITION.
  wire::ErrorCode operator()(const TopicIdPartition& id);

 private:
  const Access& access_;
  cluster::metadata::TopicPtr topic_;
  bool may_read_ = false;
};

struct PartitionAcknowledgement {
  std::vector<cluster::share::AcknowledgementBatch> batches;
  wire::ErrorCode error = wire::ErrorCode::kNone;
  std::optional<std::string> message;
};
using Acknowledgements = std::map<TopicIdPartition, PartitionAcknowledgement>;

struct AcknowledgeOptions {
  bool may_have_renewals = false;
  bool closes_session = false;  // after the acknowledgements
};

// Calls `done` with the results when all are written, perhaps at once.  REQUIRES: the session is open.
void acknowledge(const Access& access, cluster::share::ShareSession& session,
                 Acknowledgements acknowledgements, AcknowledgeOptions options,
                 wire::Callback<void(Acknowledgements)> done);

// REQUIRES: partitions are added in order.
template <typename Response>
auto& add_partition(Response& response, const TopicIdPartition& id) {
  if (response.responses.empty() || response.responses.back().topic_id != id.topic_id)
    response.responses.emplace_back().topic_id = id.topic_id;
  auto& data = response.responses.back().partitions.emplace_back();
  data.partition_index = id.partition;
  return data;
}

// Names the leader of each partition that has NOT_LEADER_OR_FOLLOWER (KIP-951).
template <typename Response>
void add_leaders(Response& response, const cluster::metadata::MetadataImage& image,
                 const AdvertisedView& view) {
  for (auto& topic : response.responses) {
    for (auto& data : topic.partitions) {
      if (data.error_code != wire::ErrorCode::kNotLeaderOrFollower) continue;
      const auto known = image.topic(topic.topic_id);
      const LeaderHint hint =
          known ? leader_of(image, known->name, data.partition_index) : LeaderHint();
      data.current_leader = {hint.leader_id, hint.leader_epoch};
      add_endpoint(response.node_endpoints, image, hint.leader_id, view);
    }
  }
}

template <typename Response>
Response refusal(wire::ErrorCode code) {
  Response response;
  response.error_code = code;
  return response;
}

}  // namespace api::share_session

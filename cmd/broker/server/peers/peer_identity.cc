#include "cmd/broker/server/peers/peer_identity.h"

#include <algorithm>
#include <variant>

#include "cmd/broker/api/response_errors.h"

namespace server {
namespace {

using wire::ErrorCode;

// What a node answers that is not the leader, controller or coordinator that it is taken for.
bool denies_role(const api::ErrorCount& error) {
  switch (error.code) {
    case ErrorCode::kNotController:
    case ErrorCode::kNotCoordinator:
    case ErrorCode::kNotLeaderOrFollower:
    case ErrorCode::kFencedLeaderEpoch:
    case ErrorCode::kUnknownLeaderEpoch:
    case ErrorCode::kUnknownTopicId:
    case ErrorCode::kUnknownTopicOrPartition:
    case ErrorCode::kInconsistentTopicId:
    case ErrorCode::kInvalidRequest:
      return true;
    default:
      return false;
  }
}

// Mostly the first partition settles it.
bool serves_any_partition(const wire::FetchResponse& response) {
  for (const auto& topic : response.responses) {
    for (const auto& partition : topic.partitions) {
      if (partition.error_code == ErrorCode::kNone) return true;
    }
  }
  return false;
}

}  // namespace

PeerIdentity::Verdict PeerIdentity::judge(const cluster::PeerResponse& response,
                                          wire::DurationMs now_ms) {
  if (std::holds_alternative<wire::ApiVersionsResponse>(response)) return Verdict::kUnknown;
  const auto* const fetched = std::get_if<wire::FetchResponse>(&response);
  api::ErrorCounts errors;
  if (fetched == nullptr || !serves_any_partition(*fetched)) {
    std::visit([&](const auto& message) { api::add_errors(message, errors); }, response);
    // A fetch session leaves out the partitions that have nothing new.
    if (fetched != nullptr && errors.empty()) return Verdict::kUnknown;
  }
  if (errors.has(ErrorCode::kInconsistentClusterId)) {
    reason_ = "it has another cluster.id than this node";
    return Verdict::kWrongNode;
  }
  if (errors.has(ErrorCode::kInvalidVoterKey)) {
    reason_ = "it has another node.id than that voter, or a metadata disk that was replaced";
    return Verdict::kWrongNode;
  }
  if (std::none_of(errors.all().begin(), errors.all().end(), denies_role)) {
    denied_since_ms_.reset();
    return Verdict::kPlausible;
  }
  if (!denied_since_ms_) denied_since_ms_ = now_ms;
  return now_ms - *denied_since_ms_ >= kPatienceMs ? Verdict::kReconnect : Verdict::kUnknown;
}

}  // namespace server

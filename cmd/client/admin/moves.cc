#include "cmd/client/admin/moves.h"

#include <optional>
#include <utility>

#include "cmd/client/response_error.h"
#include "wire/api/alter_partition_reassignments.h"
#include "wire/api/elect_leaders.h"

namespace client {
namespace {

using wire::NodeId;

using Outcomes = std::map<TopicPartition, Outcome>;
template <typename Result>
void add_outcome(const TopicPartition& partition, const Result& result, Outcomes& outcomes) {
  outcomes[partition] = {partition.to_string(), result.error_code,
                         result.error_message.value_or("")};
}

using Targets = std::map<TopicPartition, std::optional<std::vector<NodeId>>>;

wire::Result<Outcomes> reassign(Client& client, const Targets& targets,
                                FactorChange factor_change) {
  Outcomes outcomes;
  if (targets.empty()) return outcomes;
  wire::AlterPartitionReassignmentsRequest request;
  request.allow_replication_factor_change = factor_change == FactorChange::kAllowed;
  for (const auto& [partition, replicas] : targets) {
    if (request.topics.empty() || request.topics.back().name != partition.topic)
      request.topics.emplace_back().name = partition.topic;
    request.topics.back().partitions.push_back({partition.partition, replicas});
  }
  const auto response = checked(client.call_controller<wire::AlterPartitionReassignmentsResponse>(
      request, [](const auto& each) { return each.error_code; }));
  if (!response.ok()) return response.error();
  for (const auto& topic : response->responses) {
    for (const auto& result : topic.partitions) {
      add_outcome({topic.name, result.partition_index}, result, outcomes);
    }
  }
  return outcomes;
}

}  // namespace

std::map<NodeId, size_t> replicas_by_broker(const std::vector<TopicDescription>& topics) {
  std::map<NodeId, size_t> counts;
  for (const TopicDescription& topic : topics) {
    for (const PartitionState& partition : topic.partitions) {
      for (const NodeId replica : partition.replicas) ++counts[replica];
    }
  }
  return counts;
}

wire::Result<std::map<TopicPartition, Outcome>> elect_leaders(
    Client& client, ElectionType type, const std::optional<std::set<TopicPartition>>& partitions) {
  wire::ElectLeadersRequest request;
  request.election_type = static_cast<int8_t>(type);
  request.topic_partitions.reset();
  if (partitions) {
    auto& topics = request.topic_partitions.emplace();
    for (const TopicPartition& partition : *partitions) {
      if (topics.empty() || topics.back().topic != partition.topic)
        topics.emplace_back().topic = partition.topic;
      topics.back().partitions.push_back(partition.partition);
    }
  }
  const auto response =
      checked(client.call_controller<wire::ElectLeadersResponse>(request, [](const auto& each) {
        const auto& topics = each.replica_election_results;
        return topics.empty() || each.error_code != wire::ErrorCode::kNone
                   ? each.error_code
                   : first_error_code(topics.front().partition_result);
      }));
  if (!response.ok()) return response.error();
  Outcomes outcomes;
  for (const auto& topic : response->replica_election_results) {
    for (const auto& result : topic.partition_result) {
      add_outcome({topic.topic, result.partition_id}, result, outcomes);
    }
  }
  return outcomes;
}

wire::Result<std::map<TopicPartition, Outcome>> move_replicas(Client& client, const Moves& moves,
                                                              FactorChange factor_change) {
  return reassign(client, Targets(moves.begin(), moves.end()), factor_change);
}

wire::Result<std::map<TopicPartition, Outcome>> cancel_moves(
    Client& client, const std::set<TopicPartition>& partitions) {
  Targets none;
  for (const TopicPartition& partition : partitions) none[partition] = std::nullopt;
  return reassign(client, none, FactorChange::kAllowed);
}

}  // namespace client

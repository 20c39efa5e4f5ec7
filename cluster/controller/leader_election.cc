#include "cluster/controller/leader_election.h"

#include <numeric>
#include <string>
#include <utility>

#include "cluster/controller/api_error.h"
#include "cluster/controller/partition_change.h"
#include "cluster/controller/refusals.h"

namespace cluster::controller {

using metadata::MetadataRecord;
using metadata::PartitionImage;
using wire::ErrorCode;

namespace {

constexpr int8_t kPreferredElection = 0;
constexpr int8_t kUncleanElection = 1;

ApiError elect_leader(const ControllerState& state, const std::string& name,
                      wire::PartitionIndex index, int8_t type,
                      std::vector<MetadataRecord>& records) {
  const metadata::TopicPtr topic = state.topics().find(name);
  if (topic == nullptr) {
    return {ErrorCode::kUnknownTopicOrPartition, "No such topic as " + name};
  }
  const PartitionImage* partition = topic->partition(index);
  if (partition == nullptr) {
    return {ErrorCode::kUnknownTopicOrPartition,
            "No such partition as " + name + "-" + std::to_string(index)};
  }
  if (type == kLeaderRotation) {
    if (!partition->has_leader()) return default_error(ErrorCode::kLeaderNotAvailable);
    records.push_back(*PartitionChange(state, *topic, index).elect(Election::kRotation).build());
    return {};
  }
  const bool unclean = type == kUncleanElection;
  if (unclean ? partition->has_leader() : partition->has_preferred_leader()) {
    return {ErrorCode::kElectionNotNeeded, "Leader election not needed for topic partition."};
  }
  auto record = PartitionChange(state, *topic, index)
                    .elect(unclean ? Election::kUnclean : Election::kPreferred)
                    .build();
  if (!record) {
    return default_error(unclean ? ErrorCode::kEligibleLeadersNotAvailable
                                 : ErrorCode::kPreferredLeaderNotAvailable);
  }
  records.push_back(std::move(*record));
  return {};
}

}  // namespace

LeaderElection::LeaderElection(const ControllerState& state, wire::ElectLeadersRequest request)
    : request_(std::move(request)) {
  // With nothing to elect, any type will do.
  if (request_.topic_partitions && request_.topic_partitions->empty()) return;
  const int8_t type = request_.election_type;
  if (type != kPreferredElection && type != kUncleanElection &&
      !(type == kLeaderRotation && state.options.rotates_leaders)) {
    response_ = refused(request_, ErrorCode::kInvalidRequest,
                        "Unknown election type " + std::to_string(type));
    return;
  }
  if (request_.topic_partitions) {
    topics_ = *request_.topic_partitions;
  } else {
    for (const auto& [name, id] : state.topics().by_name()) {
      auto& topic = topics_.emplace_back();
      topic.topic = name;
      topic.partitions.resize(state.topics().find(id)->partitions.size());
      std::iota(topic.partitions.begin(), topic.partitions.end(), 0);
    }
  }
  for (const auto& topic : topics_)
    response_.replica_election_results.emplace_back().topic = topic.topic;
}

std::vector<MetadataRecord> LeaderElection::decide(const ControllerState& state, size_t count) {
  std::vector<MetadataRecord> records;
  for (; next_topic_ < topics_.size(); ++next_topic_, next_partition_ = 0) {
    const auto& topic = topics_[next_topic_];
    for (; next_partition_ < topic.partitions.size(); ++next_partition_) {
      if (records.size() == count) return records;
      const wire::PartitionIndex index = topic.partitions[next_partition_];
      const ApiError error =
          elect_leader(state, topic.topic, index, request_.election_type, records);
      // Of partitions that the request does not name, those that need nothing are left out.
      const bool needs_nothing = error.code == ErrorCode::kElectionNotNeeded ||
                                 error.code == ErrorCode::kUnknownTopicOrPartition;
      if (needs_nothing && !request_.topic_partitions) continue;
      auto& result =
          response_.replica_election_results[next_topic_].partition_result.emplace_back();
      result.partition_id = index;
      result.error_code = error.code;
      result.error_message = error.message;
    }
  }
  return records;
}

wire::ElectLeadersResponse LeaderElection::refusal() const {
  return refused(request_, ErrorCode::kNotController);
}

}  // namespace cluster::controller

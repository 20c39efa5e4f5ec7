#include "cluster/controller/topic_growth.h"

#include <algorithm>

#include "cluster/controller/configs.h"
#include "cluster/controller/placement.h"
#include "cluster/controller/reassignments.h"
#include "wire/base/log.h"

namespace cluster::controller {
namespace {

// Returns whether no partition has to wait.
bool add_replicas(const ControllerState& state, const metadata::TopicImage& topic, size_t factor,
                  const std::vector<PlaceableBroker>& brokers,
                  std::vector<metadata::MetadataRecord>& records) {
  bool is_complete = true;
  std::vector<TopicAssignment> assignments(1);
  for (const auto& partition : topic.partitions) {
    std::vector<wire::NodeId>& replicas = assignments.front().emplace_back(partition->replicas);
    if (replicas.size() >= factor) continue;
    if (partition->has_leader() && !partition->is_reassigning()) {
      replicas.resize(factor, wire::kNoNode);
    } else {
      is_complete = false;
    }
  }
  fill_replicas(brokers, {}, assignments);
  wire::AlterPartitionReassignmentsRequest request;
  auto& moves = request.topics.emplace_back();
  moves.name = topic.name;
  for (size_t index = 0; index < topic.partitions.size(); ++index) {
    std::vector<wire::NodeId>& replicas = assignments.front()[index];
    std::erase(replicas, wire::kNoNode);
    if (replicas == topic.partitions[index]->replicas) continue;
    auto& move = moves.partitions.emplace_back();
    move.partition_index = static_cast<wire::PartitionIndex>(index);
    move.replicas = std::move(replicas);
  }
  if (moves.partitions.empty()) return is_complete;
  auto decision = alter_partition_reassignments(state, {}, request);
  for (const auto& result : decision.response.responses.front().partitions) {
    if (result.error_code == wire::ErrorCode::kNone) continue;
    wire::log::warn("{}-{} gets no more replicas: {}", topic.name, result.partition_index,
                    result.error_message.value_or(""));
  }
  wire::log::info("{} partitions of {} get more replicas (odradek.internal.topics.grow)",
                  decision.records.size(), topic.name);
  records.insert(records.end(), decision.records.begin(), decision.records.end());
  return is_complete;
}

bool has_grown(const metadata::TopicImage& topic, size_t factor) {
  return std::all_of(topic.partitions.begin(), topic.partitions.end(), [&](const auto& partition) {
    return partition->replicas.size() >= factor && !partition->is_reassigning();
  });
}

void raise_min_isr(const ControllerState& state, const metadata::TopicImage& topic, int32_t wanted,
                   std::vector<metadata::MetadataRecord>& records) {
  if (state.min_isr(topic) >= wanted) return;
  const ApiError error =
      alter_resource(state, {metadata::ConfigResourceType::kTopic, topic.name},
                     {{"min.insync.replicas", ConfigOperation::kSet, std::to_string(wanted)}},
                     /*new_resource=*/false, records);
  if (error.ok()) {
    wire::log::info("{} has all its replicas, and gets min.insync.replicas={}", topic.name, wanted);
  } else {
    wire::log::warn("{} keeps its min.insync.replicas: {}", topic.name, error.message.value_or(""));
  }
}

}  // namespace

std::vector<metadata::MetadataRecord> TopicGrowth::next_records(const ControllerState& state) {
  std::vector<PlaceableBroker> brokers;
  for (const auto& [id, broker] : state.cluster().brokers) {
    if (broker->active() && broker->has_uncordoned_dirs()) brokers.push_back({id, broker->rack});
  }
  std::vector<metadata::MetadataRecord> records;
  for (const auto& [name, goal] : state.options.growing_topics) {
    const metadata::TopicPtr topic = state.topics().find(name);
    if (topic == nullptr) continue;
    Progress& progress = topics_[topic->id];
    const bool has_new_broker = std::any_of(brokers.begin(), brokers.end(), [&](const auto& each) {
      return !progress.brokers.contains(each.id);
    });
    if (has_new_broker &&
        add_replicas(state, *topic, std::min(goal.replicas, brokers.size()), brokers, records)) {
      for (const PlaceableBroker& broker : brokers) progress.brokers.insert(broker.id);
    }
    if (!progress.has_min_isr && has_grown(*topic, goal.replicas)) {
      raise_min_isr(state, *topic, goal.min_isr, records);
      progress.has_min_isr = true;
    }
  }
  return records;
}

}  // namespace cluster::controller

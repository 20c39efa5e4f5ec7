#include "cmd/metrics/group_metrics.h"

#include <algorithm>
#include <array>

namespace metrics {
namespace {

constexpr size_t kSeriesOfOffset = 2;

struct StateFamily {
  std::string_view state;  // as ListGroups names it
  std::string_view name;
  std::string_view help;
};
constexpr std::array<StateFamily, 5> kStates = {{
    {"Stable", "kafka_coordinator_group_groupmetadatamanager_numgroupsstable",
     "Groups whose members have their partitions."},
    {"PreparingRebalance",
     "kafka_coordinator_group_groupmetadatamanager_numgroupspreparingrebalance",
     "Groups that wait for their members to join."},
    {"CompletingRebalance",
     "kafka_coordinator_group_groupmetadatamanager_numgroupscompletingrebalance",
     "Groups that wait for their leader's assignment."},
    {"Empty", "kafka_coordinator_group_groupmetadatamanager_numgroupsempty",
     "Groups without members."},
    {"Dead", "kafka_coordinator_group_groupmetadatamanager_numgroupsdead",
     "Groups that are being removed."},
}};

}  // namespace

void GroupMetrics::add(const wire::ListGroupsResponse::ListedGroup& group) {
  ++of_state_[group.group_state];
  ++of_type_and_state_[group.group_type + ' ' + group.group_state];
}

void GroupMetrics::add_offset(const std::string& group, const std::string& topic, int32_t partition,
                              int64_t offset, int64_t lag) {
  if (!budget_.take(kSeriesOfOffset)) return;
  const std::string index = std::to_string(partition);
  const Labels labels = {{"consumergroup", group}, {"topic", topic}, {"partition", index}};
  committed_.sample(labels, offset);
  if (lag >= 0) lag_.sample(labels, lag);
}

void GroupMetrics::add_offsets(const wire::OffsetFetchResponse::OffsetFetchResponseGroup& group,
                               const cluster::replica::ReplicaSet& replicas) {
  for (const auto& topic : group.topics) {
    for (const auto& partition : topic.partitions) {
      const wire::Offset offset = partition.committed_offset;
      if (offset < 0) continue;
      ++offsets_;
      const auto replica = replicas.find(topic.name, partition.partition_index);
      add_offset(group.group_id, topic.name, partition.partition_index, offset,
                 replica ? std::max<int64_t>(replica->high_watermark() - offset, 0) : -1);
    }
  }
}

void GroupMetrics::add_offsets(const wire::DescribeShareGroupOffsetsResponse& response) {
  for (const auto& group : response.groups) {
    for (const auto& topic : group.topics) {
      for (const auto& partition : topic.partitions) {
        if (partition.error_code != wire::ErrorCode::kNone || partition.start_offset < 0) continue;
        add_offset(group.group_id, topic.topic_name, partition.partition_index,
                   partition.start_offset, partition.lag);
      }
    }
  }
}

void GroupMetrics::finish(std::vector<std::string>& page) {
  uint64_t groups = 0;
  for (const auto& [state, count] : of_state_) groups += count;
  write_metric("kafka_coordinator_group_groupmetadatamanager_numgroups", MetricType::kGauge,
               "Groups that this broker coordinates.", groups, page);
  for (const StateFamily& family : kStates)
    write_metric(family.name, MetricType::kGauge, family.help, of_state_[std::string(family.state)],
                 page);
  write_metric("kafka_coordinator_group_groupmetadatamanager_numoffsets", MetricType::kGauge,
               "Offsets that these groups have committed.", offsets_, page);
  Family of_type("odradek_groups", MetricType::kGauge, "These groups, by type and state.");
  for (const auto& [both, count] : of_type_and_state_) {
    const size_t blank = both.find(' ');
    of_type.sample({{"type", both.substr(0, blank)}, {"state", both.substr(blank + 1)}}, count);
  }
  page.push_back(of_type.take());
  page.push_back(committed_.take());
  page.push_back(lag_.take());
}

}  // namespace metrics

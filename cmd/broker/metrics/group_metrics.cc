#include "cmd/broker/metrics/group_metrics.h"

#include <algorithm>
#include <array>
#include <utility>

namespace metrics {
namespace {

constexpr size_t kSeriesOfOffset = 2;
constexpr int64_t kUnknownShareLag = -1;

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

bool GroupMetrics::add_offset(const std::string& group, const Commit& commit) {
  if (!budget_.take(kSeriesOfOffset)) return false;
  committed_.sample({{"consumergroup", group},
                     {"topic", commit.partition.topic},
                     {"partition", std::to_string(commit.partition.partition)}},
                    commit.offset);
  return true;
}

void GroupMetrics::add_lag(const std::string& group, const storage::TopicPartition& partition,
                           int64_t lag) {
  // A group may commit any offset, also one beyond the end.
  lag_.sample({{"consumergroup", group},
               {"topic", partition.topic},
               {"partition", std::to_string(partition.partition)}},
              std::max<int64_t>(lag, 0));
}

void GroupMetrics::add_offsets(const wire::OffsetFetchResponse::OffsetFetchResponseGroup& group,
                               const cluster::metadata::MetadataImage& image) {
  PendingGroup pending{.id = group.group_id,
                       .is_complete = group.error_code == wire::ErrorCode::kNone};
  for (const auto& topic : group.topics) {
    // The offsets of a deleted topic stay for a moment, and have no lag.
    const auto known = image.topic(topic.name);
    for (const auto& partition : topic.partitions) {
      if (partition.committed_offset < 0) continue;
      ++offsets_;
      Commit commit{{topic.name, partition.partition_index}, partition.committed_offset};
      if (!add_offset(group.group_id, commit)) {
        pending.is_complete = false;
      } else if (known != nullptr && known->partition(partition.partition_index) != nullptr) {
        high_watermarks_.add(commit.partition);
        pending.commits.push_back(std::move(commit));
      }
    }
  }
  if (!pending.commits.empty()) {
    pending_.push_back(std::move(pending));
  } else if (pending.is_complete) {
    ++complete_groups_;
  }
}

bool GroupMetrics::add_lags(size_t count) {
  for (; count > 0 && !pending_.empty(); --count) {
    PendingGroup& group = pending_.front();
    const Commit& commit = group.commits[group.next_commit++];
    if (const auto end = high_watermarks_.find(commit.partition)) {
      add_lag(group.id, commit.partition, *end - commit.offset);
    } else {
      group.is_complete = false;
    }
    if (group.next_commit < group.commits.size()) continue;
    if (group.is_complete) ++complete_groups_;
    pending_.pop_front();
  }
  return !pending_.empty();
}

void GroupMetrics::add_offsets(const wire::DescribeShareGroupOffsetsResponse& response) {
  for (const auto& group : response.groups) {
    bool is_complete = group.error_code == wire::ErrorCode::kNone;
    for (const auto& topic : group.topics) {
      for (const auto& partition : topic.partitions) {
        const bool has_failed = partition.error_code != wire::ErrorCode::kNone;
        if (!has_failed && partition.start_offset < 0) continue;
        const Commit start{{topic.topic_name, partition.partition_index}, partition.start_offset};
        if (!has_failed && add_offset(group.group_id, start) && partition.lag != kUnknownShareLag) {
          add_lag(group.group_id, start.partition, partition.lag);
        } else {
          is_complete = false;
        }
      }
    }
    if (is_complete) ++complete_groups_;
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
  if (knows_offsets_) {
    write_metric("kafka_coordinator_group_groupmetadatamanager_numoffsets", MetricType::kGauge,
                 "Committed offsets of the groups that this broker coordinates.", offsets_, page);
  }
  write_metric("odradek_groups_with_unknown_lag", MetricType::kGauge,
               "Groups for which the lag of a partition is unknown, so that the sum of their lag "
               "is too low.",
               groups - complete_groups_, page);
  Family of_type("odradek_groups", MetricType::kGauge,
                 "Groups that this broker coordinates, by type and state.");
  for (const auto& [both, count] : of_type_and_state_) {
    const size_t blank = both.find(' ');
    of_type.sample({{"type", both.substr(0, blank)}, {"state", both.substr(blank + 1)}}, count);
  }
  page.push_back(of_type.take());
  page.push_back(committed_.take());
  page.push_back(lag_.take());
}

}  // namespace metrics

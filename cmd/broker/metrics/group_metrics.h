// The families of groups: how many in which state, and how far each is behind.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <string>
#include <vector>

#include "cluster/metadata/image.h"
#include "cmd/broker/metrics/exposition.h"
#include "cmd/broker/metrics/high_watermarks.h"
#include "cmd/broker/metrics/partition_metrics.h"
#include "wire/api/describe_share_group_offsets.h"
#include "wire/api/list_groups.h"
#include "wire/api/offset_fetch.h"

namespace metrics {

class GroupMetrics {
 public:
  // REQUIRES: both outlive this.
  GroupMetrics(SeriesBudget& budget, HighWatermarks& high_watermarks)
      : budget_(budget), high_watermarks_(high_watermarks) {}

  void add(const wire::ListGroupsResponse::ListedGroup& group);
  // What a group has committed.  Adds its partitions to the high watermarks.
  void add_offsets(const wire::OffsetFetchResponse::OffsetFetchResponseGroup& group,
                   const cluster::metadata::MetadataImage& image);
  // After the high watermarks are fetched: writes the lag of so many offsets.  False if none is left.
  bool add_lags(size_t count);
  // A share group's start offsets stand for its commits.
  void add_offsets(const wire::DescribeShareGroupOffsetsResponse& response);
  // No offsets will be added, so their number is unknown.
  void skip_offsets() { knows_offsets_ = false; }
  // The lag of a group whose offsets were not added counts as unknown.
  void finish(std::vector<std::string>& page);

 private:
  struct Commit {
    storage::TopicPartition partition;
    wire::Offset offset = 0;
  };
  struct PendingGroup {
    std::string id;
    std::vector<Commit> commits = {};
    size_t next_commit = 0;
    bool is_complete = true;
  };

  // False if the page has no room for the offset and its lag.
  bool add_offset(const std::string& group, const Commit& commit);
  void add_lag(const std::string& group, const storage::TopicPartition& partition, int64_t lag);

  SeriesBudget& budget_;
  HighWatermarks& high_watermarks_;
  std::deque<PendingGroup> pending_;  // the budget limits their commits
  uint64_t complete_groups_ = 0;      // with a lag for each of their offsets
  std::map<std::string, uint64_t> of_state_;
  std::map<std::string, uint64_t> of_type_and_state_;  // "share Stable"
  uint64_t offsets_ = 0;
  bool knows_offsets_ = true;
  Family committed_{"kafka_consumergroup_current_offset", MetricType::kGauge,
                    "The offset that the group has committed."};
  Family lag_{"kafka_consumergroup_lag", MetricType::kGauge,
              "Records between what the group has committed and the high watermark."};
};

}  // namespace metrics

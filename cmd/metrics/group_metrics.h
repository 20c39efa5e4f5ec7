// The families of groups: how many in which state, and how far each is behind.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "cluster/replica/replica_set.h"
#include "cmd/metrics/exposition.h"
#include "cmd/metrics/partition_metrics.h"
#include "wire/api/describe_share_group_offsets.h"
#include "wire/api/list_groups.h"
#include "wire/api/offset_fetch.h"

namespace metrics {

class GroupMetrics {
 public:
  explicit GroupMetrics(SeriesBudget& budget) : budget_(budget) {}

  void add(const wire::ListGroupsResponse::ListedGroup& group);
  // What a group has committed.  Lag is known where this broker has the partition.
  void add_offsets(const wire::OffsetFetchResponse::OffsetFetchResponseGroup& group,
                   const cluster::replica::ReplicaSet& replicas);
  // A share group's start offsets stand for its commits.
  void add_offsets(const wire::DescribeShareGroupOffsetsResponse& response);
  void finish(std::vector<std::string>& page);

 private:
  // `lag` is negative if it is not known.
  void add_offset(const std::string& group, const std::string& topic, int32_t partition,
                  int64_t offset, int64_t lag);

  SeriesBudget& budget_;
  std::map<std::string, uint64_t> of_state_;
  std::map<std::string, uint64_t> of_type_and_state_;  // "share Stable"
  uint64_t offsets_ = 0;
  Family committed_{"kafka_consumergroup_current_offset", MetricType::kGauge,
                    "The offset that the group has committed."};
  Family lag_{"kafka_consumergroup_lag", MetricType::kGauge,
              "Records between what the group has committed and the high watermark."};
};

}  // namespace metrics

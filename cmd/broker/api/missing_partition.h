// The error of a partition of which this broker has no replica.
#pragma once

#include <string_view>

#include "cluster/metadata/image.h"
#include "wire/base/types.h"
#include "wire/error_code.h"

namespace api {

// NOT_LEADER_OR_FOLLOWER lets the client look for the leader; it must not do so for a partition
// that does not exist.
inline wire::ErrorCode missing_partition_error(const cluster::metadata::MetadataImage& image,
                                               std::string_view topic, wire::PartitionIndex index) {
  const auto known = image.topic(topic);
  return known != nullptr && known->partition(index) != nullptr
             ? wire::ErrorCode::kNotLeaderOrFollower
             : wire::ErrorCode::kUnknownTopicOrPartition;
}

}  // namespace api

#include "cluster/groups/consumer/member.h"

#include <algorithm>
#include <utility>

namespace cluster::groups::consumer {

const MemberMetadataPtr& blank_metadata() {
  static const MemberMetadataPtr kBlank = [] {
    MemberMetadata blank;
    blank.instance_id.reset();
    blank.rack_id.reset();
    blank.server_assignor.reset();
    blank.classic_member_metadata.reset();
    return std::make_shared<const MemberMetadata>(std::move(blank));
  }();
  return kBlank;
}

void sort_topic_names(std::vector<std::string>& names) {
  std::sort(names.begin(), names.end());
  names.erase(std::unique(names.begin(), names.end()), names.end());
}

std::string_view regex_of(const MemberMetadata& metadata) {
  return metadata.subscribed_topic_regex ? *metadata.subscribed_topic_regex : std::string_view();
}

OwnedPartitions OwnedPartitions::since(int32_t epoch, PartitionSet partitions) {
  std::vector<int32_t> epochs(partitions.size(), epoch);
  return {std::move(partitions), std::move(epochs)};
}

int32_t OwnedPartitions::epoch_of(const TopicIdPartition& partition, int32_t otherwise) const {
  const size_t index = partitions.index_of(partition);
  return index < epochs.size() ? epochs[index] : otherwise;
}

}  // namespace cluster::groups::consumer

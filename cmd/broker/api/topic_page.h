// The topics that one page of DescribeTopicPartitions needs, if the request asks for all.
#pragma once

#include <algorithm>
#include <cstddef>
#include <string>
#include <vector>

#include "cluster/metadata/image.h"
#include "wire/api/describe_topic_partitions.h"

namespace api {

// In order, from the cursor's on.  `is_visible` gets a name.
template <typename IsVisible>
std::vector<std::string> topics_of_page(const wire::DescribeTopicPartitionsRequest& request,
                                        const cluster::metadata::MetadataImage& image,
                                        IsVisible is_visible) {
  // Each topic adds a partition, except perhaps the cursor's.  One more topic is the next cursor.
  const size_t count = static_cast<size_t>(std::max(request.response_partition_limit, 1)) + 2;
  std::vector<std::string> names;
  for (const auto& [name, id] : image.topics().by_name()) {
    if (request.cursor && name < request.cursor->topic_name) continue;
    if (is_visible(name)) names.push_back(name);
    if (names.size() == count) break;
  }
  return names;
}

}  // namespace api

// What groups need of the cluster's metadata: topics and their hashes, features and group configs.
//
// One for each coordinator, on its shard.  References are valid until the next image.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/coordinator/string_map.h"
#include "cluster/groups/group.h"
#include "cluster/groups/group_config.h"
#include "cluster/groups/group_options.h"
#include "cluster/metadata/image.h"

namespace cluster::groups {

class ClusterMetadata {
 public:
  // Begins with an empty image.  REQUIRES: options outlive this.
  explicit ClusterMetadata(const GroupOptions& options);

  void on_image(const metadata::ImageChanges& changes, metadata::ImagePtr image);

  const metadata::MetadataImage& image() const { return *image_; }

  // Rises when the hash of any topic may have changed.  A group that has seen this number need not
  // compute its hash again.  It is never 0.
  uint64_t topics_version() const { return topics_version_; }
  // Rises when topics are created: regular expressions may match more.  It is never 0.
  uint64_t created_topics_version() const { return created_topics_version_; }
  // The hash of the ids, partition counts and racks of those topics that exist, as Apache Kafka
  // computes it (KIP-1101); 0 if none does.  The order of the names and repetitions do not matter.
  int64_t metadata_hash(std::vector<std::string_view> topic_names) const;

  // The group's configs over the broker's, within the broker's bounds.
  const GroupConfig& config_of(std::string_view group_id) const;

  // Whether the protocol's feature and group.coordinator.rebalance.protocols allow it.
  bool is_enabled(GroupType type) const;
  // The same for a client that needs it.  The first refusal logs how to enable it.
  bool admits(GroupType type) const;

 private:
  int64_t topic_hash(const metadata::TopicImage& topic) const;

  const GroupOptions& options_;
  metadata::ImagePtr image_;
  uint64_t topics_version_ = 1;
  uint64_t created_topics_version_ = 1;
  GroupConfig default_config_;
  bool has_feature_[kGroupTypeCount] = {};
  // Of topics and of groups with configs that are in the image and were asked for.
  mutable coordinator::StringMap<int64_t> topic_hashes_;
  mutable std::map<std::string, GroupConfig, std::less<>> configs_;
  mutable bool has_logged_[kGroupTypeCount] = {};
};

}  // namespace cluster::groups

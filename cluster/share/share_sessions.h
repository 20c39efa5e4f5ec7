// The share sessions of this broker (KIP-932), and the share partitions that they use.
//
// A session belongs to one member and names the partitions that it fetches here.  It ends with epoch -1
// or with its connection, and then the member's records are released.  A group's share partitions are
// dropped with its last session: the offsets of an empty group can be altered, and the next session
// must read them again.
//
// On the partitions' shard.  It gets each image after the ReplicaSet and the group coordinator.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "cluster/groups/assignment/partition_set.h"
#include "cluster/groups/cluster_metadata.h"
#include "cluster/metadata/image.h"
#include "cluster/share/share_partition.h"

namespace cluster::share {

using groups::TopicIdPartition;

inline constexpr int32_t kInitialEpoch = 0;
inline constexpr int32_t kFinalEpoch = -1;

struct ShareSession;

// What this broker has of a share group.
struct GroupSessions {
  std::string group_id;
  groups::GroupConfig config;
  std::vector<std::shared_ptr<ShareSession>> sessions = {};
  std::map<TopicIdPartition, std::shared_ptr<SharePartition>> partitions = {};
};

struct SessionPartition {
  std::shared_ptr<SharePartition> state = {};  // null until it is fetched; may be closed
  bool has_existed = false;
  // The next response names it even without records: it is new, or its last response had an error.
  bool is_due = true;
};

struct ShareSession {
  GroupSessions* group = nullptr;  // null: the session is closed
  std::string member_id;
  Owner owner = 0;
  uint64_t connection_id = 0;
  int32_t epoch = 1;  // of the next request
  std::map<TopicIdPartition, SessionPartition> partitions = {};
  // The first that had records for the last fetch.  The next one begins behind it, so that each comes first
  // in turn: only there a batch of any size fits.
  TopicIdPartition first_offered = {};
};

class ShareSessions final : public metadata::ImageListener {
 public:
  using Found = wire::Result<std::shared_ptr<ShareSession>>;

  // `sessions_max`: group.share.max.share.sessions.  REQUIRES: the ports and `cluster` outlive this.
  ShareSessions(const SharePorts& ports, size_t sessions_max,
                const groups::ClusterMetadata& cluster);
  ~ShareSessions() override;

  // A request with kInitialEpoch.  Replaces the member's session, and keeps its locks.
  // SHARE_SESSION_LIMIT_REACHED.
  Found open(const std::string& group_id, const std::string& member_id, uint64_t connection_id);
  // A request with any other epoch, which it counts.  After kFinalEpoch the caller closes the session.
  // SHARE_SESSION_NOT_FOUND, INVALID_SHARE_SESSION_EPOCH.
  Found resume(const std::string& group_id, const std::string& member_id, int32_t epoch);
  void close(ShareSession& session);
  void on_connection_closed(uint64_t connection_id);
  // The monotonic clock has jumped: a test has skipped time.
  void on_time_skipped();

  // Null unless the group has an open share partition for it.
  static std::shared_ptr<SharePartition> find(const GroupSessions& group,
                                              const TopicIdPartition& id);
  // Begins to load it otherwise.  REQUIRES: this broker leads the partition.
  std::shared_ptr<SharePartition> find_or_load(GroupSessions& group,
                                               std::shared_ptr<replica::Partition> partition);

  void on_image(const metadata::ImageChanges& changes, const metadata::ImagePtr& previous,
                const metadata::ImagePtr& image) override;

  // Whether share groups are enabled.  The first refusal logs how to enable them.
  bool admits() const { return metadata_.admits(groups::GroupType::kShare); }
  // On the clock of the locks.
  wire::DurationMs now_ms() const { return ports_.clock.monotonic_ms(); }
  size_t size() const { return size_; }

 private:
  groups::GroupConfig config_of(const std::string& group_id) const;
  // Writes nothing.
  void close_all();

  const SharePorts ports_;
  const size_t sessions_max_;
  const groups::ClusterMetadata& metadata_;
  std::map<std::string, GroupSessions> groups_;
  size_t size_ = 0;
  Owner last_owner_ = 0;
};

}  // namespace cluster::share

// The group coordinator: groups of all types and their committed offsets (Kafka's
// GroupCoordinatorService).
//
// A group belongs to one partition of `__consumer_offsets`, and the leader of that partition
// coordinates it.  Every method answers through its Reply: at once, when a rebalance ends, or when
// what it wrote is committed (the high watermark has passed it).  Requests for a partition not led
// here are answered NOT_COORDINATOR, while it loads COORDINATOR_LOAD_IN_PROGRESS.  Authorisation
// and the existence of topics are the handlers' business.
//
// Lives on the shard that owns the offsets partitions; not thread-safe.
#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/backlog.h"
#include "cluster/coordinator/leadership.h"
#include "cluster/coordinator/partition_writer.h"
#include "cluster/groups/group_options.h"
#include "cluster/groups/group_protocol.h"
#include "cluster/timers.h"
#include "storage/kv/key_value_store.h"
#include "wire/api/delete_groups.h"
#include "wire/api/describe_groups.h"
#include "wire/api/heartbeat.h"
#include "wire/api/join_group.h"
#include "wire/api/leave_group.h"
#include "wire/api/list_groups.h"
#include "wire/api/offset_commit.h"
#include "wire/api/offset_delete.h"
#include "wire/api/offset_fetch.h"
#include "wire/api/sync_group.h"
#include "wire/api/txn_offset_commit.h"
#include "wire/base/clock.h"
#include "wire/base/random.h"
#include "wire/base/reply.h"
#include "wire/base/result.h"
#include "wire/base/types.h"
#include "wire/records/control_record.h"

namespace cluster::metadata {
class MetadataImage;
struct ImageChanges;
}  // namespace cluster::metadata

namespace cluster::share_state {
class Persister;
}

namespace cluster::groups {
class GroupShard;
}
extern template class cluster::coordinator::Leadership<cluster::groups::GroupShard>;

namespace cluster::groups {

inline constexpr std::string_view kOffsetsTopic = "__consumer_offsets";

struct GroupPorts {
  const wire::Clock& clock;
  wire::Random& random;  // member ids
  Timers& timers;
  coordinator::PartitionWriter& writer;
  coordinator::PartitionReader& reader;
  storage::KeyValueStore& store;
  // For assignments and regular expressions.  If null, they run on the shard, in a later turn.
  storage::DiskExecutor* background = nullptr;
  // If null, the partitions of share groups cannot be initialized or deleted.
  share_state::Persister* persister = nullptr;
};

// The partition of `__consumer_offsets` that a group belongs to.
wire::PartitionIndex partition_for_group(std::string_view group_id, int32_t partition_count);

class GroupCoordinator final : public coordinator::Leadership<GroupShard> {
 public:
  // REQUIRES: every port outlives this.
  GroupCoordinator(GroupOptions options, GroupPorts ports);
  ~GroupCoordinator() override;

  GroupCoordinator(const GroupCoordinator&) = delete;
  GroupCoordinator& operator=(const GroupCoordinator&) = delete;

  // How many partitions the offsets topic really has, once the metadata image says so.
  void set_partition_count(int32_t count) { partition_count_ = count; }
  wire::PartitionIndex partition_for(std::string_view group_id) const;

  void on_image(const metadata::ImageChanges& changes,
                std::shared_ptr<const metadata::MetadataImage> image);
  // Forgets the offsets committed for topics that no longer exist.
  void on_topics_deleted(std::span<const DeletedTopic> topics);
  // Before the broker gives up its partitions: ends that work, however long it takes.
  void finish_deletions();

  // A test has skipped time: sessions, rebalances and offsets expire.  That is over with is_settled().
  void on_time_skipped(wire::DurationMs duration_ms);
  bool is_settled() const;

  const GroupOptions& options() const { return options_; }
  const ClusterMetadata& metadata() const { return *metadata_; }

  // The protocol object of the group's partition, for use during this call; or null and the error
  // to respond.  T derives from GroupProtocol and has a constant kType.
  enum class Access { kRead, kWrite };
  template <typename T>
  T* protocol_for(std::string_view group_id, Access access, wire::ErrorCode& error) {
    return static_cast<T*>(protocol_for(T::kType, group_id, access, error));
  }

  void join_group(wire::JoinGroupRequest request, const RequestIdentity& identity,
                  wire::Reply<wire::JoinGroupResponse> reply);
  void sync_group(wire::SyncGroupRequest request, const RequestIdentity& identity,
                  wire::Reply<wire::SyncGroupResponse> reply);
  void heartbeat(wire::HeartbeatRequest request, const RequestIdentity& identity,
                 wire::Reply<wire::HeartbeatResponse> reply);
  // Versions 0 to 2 name one member at the top of the request: it is taken as the only entry of
  // `members`.
  void leave_group(wire::LeaveGroupRequest request, const RequestIdentity& identity,
                   wire::Reply<wire::LeaveGroupResponse> reply);
  wire::DescribeGroupsResponse::DescribedGroup describe_group(const std::string& group_id,
                                                              int16_t api_version);
  void list_groups(wire::ListGroupsRequest request, const RequestIdentity& identity,
                   wire::Reply<wire::ListGroupsResponse> reply);
  void delete_groups(wire::DeleteGroupsRequest request, const RequestIdentity& identity,
                     wire::Reply<wire::DeleteGroupsResponse> reply);

  // To these four, a group that is not served here now has no members.
  std::vector<MemberStatus> member_statuses(std::string_view group_id);
  bool has_session(std::string_view group_id, std::string_view member_id);
  // The session times out in the next turn.
  void expire_session(std::string_view group_id, std::string_view member_id);
  // The session times out before this returns, which may send the responses of pending requests.
  void end_session(std::string_view group_id, std::string_view member_id);

  // REQUIRES: every topic has its name and id (zero if unknown); the handler resolves one from the
  // other.
  void commit_offsets(wire::OffsetCommitRequest request, const RequestIdentity& identity,
                      wire::Reply<wire::OffsetCommitResponse> reply);
  // REQUIRES: every topic has its name and its id, and the transaction has been asked whether it holds
  // the group's partition: `guard` is what that was asked under.
  void commit_offsets_in_transaction(wire::TxnOffsetCommitRequest request, int16_t version,
                                     storage::VerificationGuard guard,
                                     wire::Reply<wire::TxnOffsetCommitResponse> reply);
  // A marker of the transaction coordinator's: the offsets that the producer has committed in this
  // partition count, or are forgotten.  Answered when the marker is committed.
  void end_transaction(wire::PartitionIndex partition, const wire::EndTransactionMarker& marker,
                       int16_t transaction_version, wire::Callback<void(wire::ErrorCode)> done);
  // One group of an OffsetFetch (the handler turns versions below 8 into one group).  Topics
  // absent: all of them.
  void fetch_offsets(wire::OffsetFetchRequest::OffsetFetchRequestGroup group, bool require_stable,
                     const RequestIdentity& identity,
                     wire::Reply<wire::OffsetFetchResponse::OffsetFetchResponseGroup> reply);
  void delete_offsets(wire::OffsetDeleteRequest request, const RequestIdentity& identity,
                      wire::Reply<wire::OffsetDeleteResponse> reply);

  // For tests: see wire/base/invariant.h.  Includes those of each group that is in use.
  wire::Status check_invariants() const;

 private:
  struct Listing;
  std::unique_ptr<GroupShard> make_shard(wire::PartitionIndex partition,
                                         wire::Epoch leader_epoch) override;

  // The shard of a group, or why there is none to ask.
  struct Lookup {
    GroupShard* shard;
    wire::ErrorCode error;
  };
  Lookup shard_for(std::string_view group_id, Access access = Access::kWrite);
  GroupProtocol* protocol_for(GroupType type, std::string_view group_id, Access access,
                              wire::ErrorCode& error);
  void list_slice(const std::shared_ptr<Listing>& listing);
  void end_listings();

  std::vector<std::shared_ptr<Listing>> listings_;  // those that wait for a slice
  GroupOptions options_;
  GroupPorts ports_;
  Backlog deletions_{ports_.timers, "deleting groups"};
  std::unique_ptr<ClusterMetadata> metadata_;
  int32_t partition_count_;
};

}  // namespace cluster::groups

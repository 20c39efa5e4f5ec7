// One partition of `__consumer_offsets` on its leader: its groups, their offsets, and what keeps
// them.
//
// The parts refer to each other; this is where they are put together and where a request's turn
// begins.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "cluster/coordinator/keyed_timers.h"
#include "cluster/coordinator/outbox.h"
#include "cluster/coordinator/partition_runtime.h"
#include "cluster/groups/group_coordinator.h"
#include "cluster/groups/group_offsets.h"
#include "cluster/groups/group_options.h"
#include "cluster/groups/group_table.h"
#include "cluster/groups/group_upkeep.h"
#include "wire/base/lifetime.h"
#include "wire/base/result.h"

namespace cluster::groups {

class GroupShard {
 public:
  // REQUIRES: options, ports and metadata outlive this.
  GroupShard(const GroupOptions& options, const GroupPorts& ports, const ClusterMetadata& metadata,
             wire::PartitionIndex partition, wire::Epoch leader_epoch);
  ~GroupShard();

  void load();
  void continue_in(wire::Epoch leader_epoch) { runtime_.continue_in(leader_epoch); }
  // kNone, or what to respond (PartitionRuntime).
  wire::ErrorCode availability() { return runtime_.availability(); }
  wire::ErrorCode read_availability() { return runtime_.read_availability(); }
  // Answers everyone who waits with NOT_COORDINATOR; the shard is to be destroyed next.
  void close();
  bool is_loading() {
    return runtime_.availability() == wire::ErrorCode::kCoordinatorLoadInProgress;
  }
  // Whether anything is known of a group, in the rows or in memory.
  bool has_group(std::string_view group_id) const;
  GroupProtocol& protocol(GroupType type) { return groups_.protocol(type); }

  void on_high_watermark(wire::Offset high_watermark);
  void on_topics_deleted(std::vector<DeletedTopic> topics);
  void finish_deletions();
  void on_time_skipped(wire::DurationMs duration_ms);
  bool is_settled() const { return runtime_.is_settled() && !timers_.has_due(); }

  // REQUIRES of all below: availability() is kNone; of fetch(), describe() and list():
  // read_availability().
  void join(wire::JoinGroupRequest request, const RequestIdentity& identity,
            wire::Reply<wire::JoinGroupResponse> reply);
  void sync(wire::SyncGroupRequest request, wire::Reply<wire::SyncGroupResponse> reply);
  wire::ErrorCode heartbeat(const wire::HeartbeatRequest& request);
  void leave(const wire::LeaveGroupRequest& request, wire::Reply<wire::LeaveGroupResponse> reply);
  void commit(wire::OffsetCommitRequest request, const RequestIdentity& identity,
              wire::Reply<wire::OffsetCommitResponse> reply);
  void commit_in_transaction(wire::TxnOffsetCommitRequest request, int16_t version,
                             storage::VerificationGuard guard,
                             wire::Reply<wire::TxnOffsetCommitResponse> reply);
  void end_transaction(const wire::EndTransactionMarker& marker, int16_t transaction_version,
                       wire::Callback<void(wire::ErrorCode)> done);
  void fetch(GroupOffsets::FetchGroup group, bool require_stable,
             wire::Reply<GroupOffsets::FetchedGroup> reply);
  void delete_offsets(wire::OffsetDeleteRequest request,
                      wire::Reply<wire::OffsetDeleteResponse> reply);
  wire::DescribeGroupsResponse::DescribedGroup describe(const std::string& group_id,
                                                        int16_t api_version);
  std::vector<MemberStatus> member_statuses(std::string_view group_id);
  bool has_session(std::string_view group_id, std::string_view member_id);
  void expire_session(std::string_view group_id, std::string_view member_id);
  void end_session(std::string_view group_id, std::string_view member_id);
  // Adds groups to the response while `budget` lasts.  True when it has added the last.
  bool list(const wire::ListGroupsRequest& request, GroupTable::IdSearch& search, int& budget,
            wire::ListGroupsResponse& response);
  using DeleteResults = std::vector<wire::DeleteGroupsResponse::DeletableGroupResult>;
  void delete_groups(const std::vector<std::string>& group_ids,
                     wire::Callback<void(DeleteResults)> done);

  wire::Status check_invariants() const;

 private:
  // Drops the groups and their timers, as when the partition moves to another broker.
  void unload();
  // Deletes the groups whose result has no error yet.
  void write_deletions(DeleteResults results, wire::Callback<void(DeleteResults)> done);

  coordinator::Outbox outbox_;
  coordinator::KeyedTimers timers_;
  coordinator::PartitionRuntime runtime_;
  ShardParts parts_;
  GroupTable groups_;
  GroupOffsets offsets_;
  GroupUpkeep upkeep_;
  wire::Lifetime lifetime_;
};

}  // namespace cluster::groups

#include "cluster/groups/group_coordinator.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "cluster/coordinator/partition_hash.h"
#include "cluster/groups/cluster_metadata.h"
#include "cluster/groups/group_records.h"
#include "cluster/groups/group_shard.h"
#include "cluster/groups/member_status.h"
#include "wire/base/iterable_map.h"
#include "wire/base/log.h"
#include "wire/base/utf8.h"

template class cluster::coordinator::Leadership<cluster::groups::GroupShard>;

namespace cluster::groups {
namespace {

using wire::ErrorCode;

// Versions below name the one member that leaves at the top of the request, and its error at the
// top of the answer.
constexpr int16_t kLeaveBatchVersion = 3;
// KIP-559: since this version a sync must say which protocol it follows.
constexpr int16_t kSyncProtocolVersion = 5;
constexpr size_t kGroupsDeletedAtOnce = 8;
// With 50 offsets that are not in the cache.
constexpr Backlog::Micros kGroupDeletionMicros = 350;

}  // namespace

wire::PartitionIndex partition_for_group(std::string_view group_id, int32_t partition_count) {
  return coordinator::partition_for_key(group_id, partition_count);
}

GroupCoordinator::GroupCoordinator(GroupOptions options, GroupPorts ports)
    : Leadership({ports.clock, ports.timers, ports.reader, ports.store},
                 coordinator::CoordinatorKind::kGroup, inspect_record),
      options_(std::move(options)),
      ports_(ports),
      metadata_(std::make_unique<ClusterMetadata>(options_)),
      partition_count_(options_.offsets_topic_num_partitions) {}

GroupCoordinator::~GroupCoordinator() {
  end_listings();
  resign_all();
  deletions_.finish();  // with NOT_COORDINATOR
}

std::unique_ptr<GroupShard> GroupCoordinator::make_shard(wire::PartitionIndex partition,
                                                         wire::Epoch leader_epoch) {
  return std::make_unique<GroupShard>(options_, ports_, *metadata_, partition, leader_epoch);
}

void GroupCoordinator::on_time_skipped(wire::DurationMs duration_ms) {
  for (const auto& [partition, shard] : shards()) shard->on_time_skipped(duration_ms);
}

bool GroupCoordinator::is_settled() const {
  for (const auto& [partition, shard] : shards()) {
    if (!shard->is_settled()) return false;
  }
  return true;
}

void GroupCoordinator::on_image(const metadata::ImageChanges& changes, metadata::ImagePtr image) {
  metadata_->on_image(changes, std::move(image));
}

void GroupCoordinator::on_topics_deleted(std::span<const DeletedTopic> topics) {
  for (const auto& [partition, shard] : shards()) {
    shard->on_topics_deleted({topics.begin(), topics.end()});
  }
}

void GroupCoordinator::finish_deletions() {
  for (const auto& [partition, shard] : shards()) shard->finish_deletions();
}

// Earlier releases chose the partition by the bytes of the id, even where they were no UTF-8: such a
// group stays where it is.
wire::PartitionIndex GroupCoordinator::partition_for(std::string_view group_id) const {
  const wire::PartitionIndex own = partition_for_group(group_id, partition_count_);
  if (wire::is_ascii(group_id) || group_id.find(wire::kReplacementUtf8) == std::string_view::npos)
    return own;
  const GroupShard* const led = find_shard(own);
  if (led != nullptr && led->has_group(group_id)) return own;
  for (const auto& [partition, shard] : shards()) {
    if (partition != own && (shard->has_group(group_id) || shard->is_loading())) return partition;
  }
  return own;
}

GroupCoordinator::Lookup GroupCoordinator::shard_for(std::string_view group_id, Access access) {
  GroupShard* const led = find_shard(partition_for(group_id));
  if (led == nullptr) return {nullptr, ErrorCode::kNotCoordinator};
  const ErrorCode error = access == Access::kRead ? led->read_availability() : led->availability();
  if (error != ErrorCode::kNone) return {nullptr, error};
  return {led, ErrorCode::kNone};
}

GroupProtocol* GroupCoordinator::protocol_for(GroupType type, std::string_view group_id,
                                              Access access, ErrorCode& error) {
  const Lookup found = shard_for(group_id, access);
  error = found.error;
  return found.shard == nullptr ? nullptr : &found.shard->protocol(type);
}

void GroupCoordinator::join_group(wire::JoinGroupRequest request, const RequestIdentity& identity,
                                  wire::Reply<wire::JoinGroupResponse> reply) {
  // Version 0 has one timeout for both.
  if (identity.api_version == 0) request.rebalance_timeout_ms = request.session_timeout_ms;
  wire::JoinGroupResponse response;
  response.member_id = request.member_id;
  if (request.group_id.empty()) {
    response.error_code = ErrorCode::kInvalidGroupId;
  } else if (request.session_timeout_ms < options_.group_min_session_timeout_ms ||
             request.session_timeout_ms > options_.group_max_session_timeout_ms) {
    response.error_code = ErrorCode::kInvalidSessionTimeout;
  } else {
    const Lookup found = shard_for(request.group_id);
    if (found.shard != nullptr) {
      return found.shard->join(std::move(request), identity, std::move(reply));
    }
    response.error_code = found.error;
    response.member_id.clear();
  }
  reply(std::move(response));
}

void GroupCoordinator::sync_group(wire::SyncGroupRequest request, const RequestIdentity& identity,
                                  wire::Reply<wire::SyncGroupResponse> reply) {
  wire::SyncGroupResponse response;
  if (identity.api_version >= kSyncProtocolVersion &&
      (!request.protocol_type || !request.protocol_name)) {
    response.error_code = ErrorCode::kInconsistentGroupProtocol;
  } else if (request.group_id.empty()) {
    response.error_code = ErrorCode::kInvalidGroupId;
  } else {
    const Lookup found = shard_for(request.group_id);
    if (found.shard != nullptr) return found.shard->sync(std::move(request), std::move(reply));
    response.error_code = found.error;
  }
  reply(std::move(response));
}

void GroupCoordinator::heartbeat(wire::HeartbeatRequest request, const RequestIdentity&,
                                 wire::Reply<wire::HeartbeatResponse> reply) {
  wire::HeartbeatResponse response;
  if (request.group_id.empty()) {
    response.error_code = ErrorCode::kInvalidGroupId;
  } else {
    const Lookup found = shard_for(request.group_id);
    const ErrorCode error = found.shard != nullptr ? found.shard->heartbeat(request) : found.error;
    // While the group loads, or can only be read, nobody loses its membership for it.
    const bool waits = error == ErrorCode::kCoordinatorLoadInProgress ||
                       error == ErrorCode::kCoordinatorNotAvailable;
    response.error_code = waits ? ErrorCode::kNone : error;
  }
  reply(std::move(response));
}

void GroupCoordinator::leave_group(wire::LeaveGroupRequest request, const RequestIdentity& identity,
                                   wire::Reply<wire::LeaveGroupResponse> reply) {
  if (identity.api_version < kLeaveBatchVersion) {
    request.members.clear();
    request.members.emplace_back().member_id = request.member_id;
    reply = wire::Reply<wire::LeaveGroupResponse>(
        [inner = std::move(reply)](std::optional<wire::LeaveGroupResponse> response) mutable {
          if (!response) return;  // the inner one is dropped with this
          if (response->error_code == ErrorCode::kNone && !response->members.empty()) {
            response->error_code = response->members.front().error_code;
          }
          response->members.clear();
          inner(std::move(*response));
        });
  }
  wire::LeaveGroupResponse response;
  if (request.group_id.empty()) {
    response.error_code = ErrorCode::kInvalidGroupId;
  } else {
    const Lookup found = shard_for(request.group_id);
    if (found.shard != nullptr) return found.shard->leave(request, std::move(reply));
    response.error_code = found.error;
  }
  reply(std::move(response));
}

wire::DescribeGroupsResponse::DescribedGroup GroupCoordinator::describe_group(
    const std::string& group_id, int16_t api_version) {
  const Lookup found = shard_for(group_id, Access::kRead);
  if (found.shard != nullptr) return found.shard->describe(group_id, api_version);
  wire::DescribeGroupsResponse::DescribedGroup failed;
  failed.group_id = group_id;
  failed.error_code = found.error;
  return failed;
}

void GroupCoordinator::delete_groups(wire::DeleteGroupsRequest request, const RequestIdentity&,
                                     wire::Reply<wire::DeleteGroupsResponse> reply) {
  // The answer is given by the last of the partitions concerned.
  struct Gathered {
    explicit Gathered(wire::Reply<wire::DeleteGroupsResponse> to) : reply(std::move(to)) {}
    ~Gathered() { reply(std::move(response)); }

    wire::Reply<wire::DeleteGroupsResponse> reply;
    wire::DeleteGroupsResponse response;
  };
  const auto gathered = std::make_shared<Gathered>(std::move(reply));
  wire::IterableMap<GroupShard*, std::vector<std::string>> by_shard;
  const auto add_step = [&](std::vector<std::string> group_ids) {
    const Backlog::Micros cost = group_ids.size() * kGroupDeletionMicros;
    deletions_.add(cost, [this, gathered, group_ids = std::move(group_ids)] {
      auto& results = gathered->response.results;
      const Lookup found = shard_for(group_ids.front());
      if (found.shard == nullptr) {
        for (const std::string& id : group_ids) results.push_back({id, found.error, std::nullopt});
        return;
      }
      found.shard->delete_groups(group_ids, [gathered](GroupShard::DeleteResults deleted) {
        for (auto& result : deleted) gathered->response.results.push_back(std::move(result));
      });
    });
  };
  std::set<std::string_view> named;  // a name counts once
  for (const std::string& group_id : request.groups_names) {
    const Lookup found = shard_for(group_id);
    if (found.shard == nullptr) {
      gathered->response.results.push_back({group_id, found.error, std::nullopt});
    } else if (named.insert(group_id).second) {
      auto& of_shard = by_shard[found.shard];
      of_shard.push_back(group_id);
      if (of_shard.size() == kGroupsDeletedAtOnce) add_step(std::exchange(of_shard, {}));
    }
  }
  for (auto& [shard, group_ids] : by_shard) {
    if (!group_ids.empty()) add_step(std::move(group_ids));
  }
  deletions_.start();
}

void GroupCoordinator::commit_offsets(wire::OffsetCommitRequest request,
                                      const RequestIdentity& identity,
                                      wire::Reply<wire::OffsetCommitResponse> reply) {
  const Lookup found = shard_for(request.group_id);
  if (found.shard == nullptr) return reply(failed_commit(request, found.error));
  found.shard->commit(std::move(request), identity, std::move(reply));
}

void GroupCoordinator::commit_offsets_in_transaction(
    wire::TxnOffsetCommitRequest request, int16_t version, storage::VerificationGuard guard,
    wire::Reply<wire::TxnOffsetCommitResponse> reply) {
  const Lookup found = shard_for(request.group_id);
  if (found.shard == nullptr) return reply(failed_commit(request, found.error));
  found.shard->commit_in_transaction(std::move(request), version, guard, std::move(reply));
}

void GroupCoordinator::end_transaction(wire::PartitionIndex partition,
                                       const wire::EndTransactionMarker& marker,
                                       int16_t transaction_version,
                                       wire::Callback<void(ErrorCode)> done) {
  GroupShard* const led = find_shard(partition);
  if (led == nullptr) return done(ErrorCode::kNotCoordinator);
  const ErrorCode error = led->availability();
  if (error != ErrorCode::kNone) return done(error);
  led->end_transaction(marker, transaction_version, std::move(done));
}

void GroupCoordinator::fetch_offsets(
    wire::OffsetFetchRequest::OffsetFetchRequestGroup group, bool require_stable,
    const RequestIdentity&,
    wire::Reply<wire::OffsetFetchResponse::OffsetFetchResponseGroup> reply) {
  const Lookup found = shard_for(group.group_id, Access::kRead);
  if (found.shard != nullptr) {
    return found.shard->fetch(std::move(group), require_stable, std::move(reply));
  }
  wire::OffsetFetchResponse::OffsetFetchResponseGroup response;
  response.group_id = std::move(group.group_id);
  response.error_code = found.error;
  reply(std::move(response));
}

void GroupCoordinator::delete_offsets(wire::OffsetDeleteRequest request, const RequestIdentity&,
                                      wire::Reply<wire::OffsetDeleteResponse> reply) {
  wire::OffsetDeleteResponse response;
  if (request.group_id.empty()) {
    response.error_code = ErrorCode::kInvalidGroupId;
  } else {
    const Lookup found = shard_for(request.group_id);
    if (found.shard != nullptr) {
      return found.shard->delete_offsets(std::move(request), std::move(reply));
    }
    response.error_code = found.error;
  }
  reply(std::move(response));
}

std::vector<MemberStatus> GroupCoordinator::member_statuses(std::string_view group_id) {
  GroupShard* const shard = shard_for(group_id).shard;
  return shard == nullptr ? std::vector<MemberStatus>() : shard->member_statuses(group_id);
}

bool GroupCoordinator::has_session(std::string_view group_id, std::string_view member_id) {
  GroupShard* const shard = shard_for(group_id).shard;
  return shard != nullptr && shard->has_session(group_id, member_id);
}

void GroupCoordinator::expire_session(std::string_view group_id, std::string_view member_id) {
  if (GroupShard* const shard = shard_for(group_id).shard)
    shard->expire_session(group_id, member_id);
}

void GroupCoordinator::end_session(std::string_view group_id, std::string_view member_id) {
  if (GroupShard* const shard = shard_for(group_id).shard) shard->end_session(group_id, member_id);
}

}  // namespace cluster::groups

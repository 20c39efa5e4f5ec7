// The requests of share groups (KIP-932) in one coordinator partition.
//
//   share_heartbeat.cc   members, epochs and assignments
//   share_offsets.cc     what changes the state of share partitions at their share coordinators
//
// Such a change has three steps: a record says that it begins, the share coordinators make it, and a
// record says that it is done.  So no state is forgotten if the group's coordinator moves in between.
#pragma once

#include <memory>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "cluster/groups/members/heartbeat_protocol.h"
#include "cluster/groups/share/share_group.h"
#include "cluster/share_state/persister.h"
#include "wire/api/alter_share_group_offsets.h"
#include "wire/api/delete_share_group_offsets.h"
#include "wire/api/share_group_describe.h"
#include "wire/api/share_group_heartbeat.h"

namespace cluster::groups::share {

// One operation on some partitions of a group.  The group owns it until it is done.
struct StateCall {
  share_state::Operation operation = share_state::Operation::kInitialize;
  PartitionSet partitions;
  std::vector<wire::Offset> start_offsets;  // for each partition; if empty, -1
  // With an error, the operation did not begin, or the group is about to be dropped.  Otherwise
  // `errors` has the result of each partition.
  wire::Callback<void(ShareGroup&, const StateCall&, wire::ErrorCode)> done;
  std::vector<wire::Error> errors;
  size_t missing = 0;
};

class ShareProtocol final : public HeartbeatProtocol {
 public:
  static constexpr GroupType kType = GroupType::kShare;

  explicit ShareProtocol(const ShardParts& parts) : HeartbeatProtocol(kType, parts) {}

  // REQUIRES: the request is valid by itself (see its handler).
  void share_heartbeat(wire::ShareGroupHeartbeatRequest request, const RequestIdentity& identity,
                       wire::Reply<wire::ShareGroupHeartbeatResponse> reply);
  wire::ShareGroupDescribeResponse::DescribedGroup describe(const std::string& group_id);
  // Empty if there is no such share group.
  wire::ErrorCode initialized_partitions(const std::string& group_id, PartitionSet& partitions);
  void alter_offsets(const wire::AlterShareGroupOffsetsRequest& request,
                     wire::Reply<wire::AlterShareGroupOffsetsResponse> reply);
  void delete_offsets(const wire::DeleteShareGroupOffsetsRequest& request,
                      wire::Reply<wire::DeleteShareGroupOffsetsResponse> reply);

  std::unique_ptr<Group> restore(const GroupRows& rows) const override;
  void on_restored(Group& group) override;
  std::vector<MemberStatus> member_statuses(const Group& group) const override;
  void on_dropped(Group& group, wire::ErrorCode error) override;
  void on_topics_deleted(std::span<const DeletedTopic> topics) override;
  void prepare_delete(Group& group, wire::Callback<void(wire::ErrorCode)> done) override;

 private:
  // Null, and an error, if the id is another type's or the rows are damaged.  Null without an error
  // if there is no such group.
  ShareGroup* find(const std::string& group_id, wire::Error& error);
  template <typename Response>
  void refuse(const wire::Error& error, wire::Reply<Response> reply) {
    Response response;
    response.error_code = error.code;
    response.error_message = error.detail;
    parts_.outbox.send(std::move(reply), std::move(response));
  }
  void on_session_timeout(Group& group, const std::string& member_id) override;

  wire::Error check_heartbeat(const wire::ShareGroupHeartbeatRequest& request,
                              const ShareGroup* group) const;
  void remove_member(ShareGroup& group, const std::string& member_id, Records& records);
  // Bumps the epoch and assigns, if that is due.  Returns the partitions to initialize.
  PartitionSet refresh(ShareGroup& group, bool has_new_subscription, Records& records);
  void initialize(ShareGroup& group, PartitionSet partitions);

  // Writes the records, and then makes the call.  The group may be gone when this returns.
  void call_coordinators(ShareGroup& group, Records records, StateCall call);
  void submit(ShareGroup& group, const std::shared_ptr<StateCall>& call, int32_t state_epoch);
  Records end_initializing(ShareGroup& group, PartitionSet done);
  // All partitions of the topics that exist.
  PartitionSet partitions_of(const std::vector<wire::Uuid>& topic_ids) const;
  void drop_deleted_topics(const std::string& from);
};

}  // namespace cluster::groups::share

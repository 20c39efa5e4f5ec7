// What a coordinator partition asks of the protocol of one type of groups.
//
// Each partition has one object of each protocol (protocols.cc).  The requests of a protocol are
// methods of its own class, which handlers get from GroupCoordinator::protocol_for().
#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/groups/group.h"
#include "wire/base/callback.h"
#include "wire/base/reply.h"

namespace wire {
class Clock;
class Random;
struct HeartbeatRequest;
struct JoinGroupRequest;
struct JoinGroupResponse;
struct LeaveGroupRequest;
struct LeaveGroupResponse;
struct SyncGroupRequest;
struct SyncGroupResponse;
}  // namespace wire

namespace storage {
class DiskExecutor;
}

namespace cluster::coordinator {
class KeyedTimers;
class Outbox;
class PartitionRuntime;
}  // namespace cluster::coordinator

namespace cluster::groups {

class ClusterMetadata;
class GroupRows;
class GroupTable;
struct GroupOptions;
struct GroupPorts;
struct MemberStatus;

// Who sent a request, as members remember it.
struct RequestIdentity {
  std::string client_id;
  std::string client_host;  // as Java prints an address: "/127.0.0.1"
  int16_t api_version = 0;
};

struct DeletedTopic {
  wire::Uuid id;
  std::string name;
};

// The parts of one coordinator partition.  They outlive its protocols.
struct ShardParts {
  const GroupOptions& options;
  const GroupPorts& ports;
  const wire::Clock& clock;
  wire::Random& random;
  const ClusterMetadata& metadata;
  coordinator::KeyedTimers& timers;  // all are cancelled when the partition unloads
  coordinator::Outbox& outbox;
  coordinator::PartitionRuntime& runtime;
  GroupTable& groups;
};

// Every method is called within an Outbox::Turn, with a group of the protocol's own type.
class GroupProtocol {
 public:
  virtual ~GroupProtocol() = default;

  // Makes the group of its rows, and has no other effect: a listing does this, too.
  virtual std::unique_ptr<Group> restore(const GroupRows& rows) const = 0;
  // A restored group is now in the table: the sessions of its members begin.  Must not write.
  virtual void on_restored(Group& group) = 0;
  // The object is destroyed next.  Pending requests fail with `error`.
  virtual void on_dropped(Group&, wire::ErrorCode /*error*/) {}
  // A member's OffsetCommit is valid.
  virtual void on_commit(Group&, std::string_view /*member_id*/) {}
  virtual void on_topics_deleted(std::span<const DeletedTopic>) {}
  // DeleteGroups has found the group empty.  The protocol deletes what it keeps elsewhere, and calls
  // `done` once, also if the partition unloads.  With kNone the tombstones follow.
  virtual void prepare_delete(Group&, wire::Callback<void(wire::ErrorCode)> done) {
    done(wire::ErrorCode::kNone);
  }

  virtual std::vector<MemberStatus> member_statuses(const Group& group) const = 0;
  // The name of the timer that ends the member's session.
  virtual std::string session_timer(const Group& group, std::string_view member_id) const = 0;

  // Requests of the classic protocol.  By default they are refused.  A join of an empty consumer or
  // streams group does not arrive here: it replaces the group.
  virtual void join(Group& group, const wire::JoinGroupRequest& request,
                    const RequestIdentity& identity, wire::Reply<wire::JoinGroupResponse> reply);
  virtual void sync(Group& group, const wire::SyncGroupRequest& request,
                    wire::Reply<wire::SyncGroupResponse> reply);
  virtual wire::ErrorCode heartbeat(Group& group, const wire::HeartbeatRequest& request);
  virtual void leave(Group& group, const wire::LeaveGroupRequest& request,
                     wire::Reply<wire::LeaveGroupResponse> reply);

 protected:
  explicit GroupProtocol(const ShardParts& parts) : parts_(parts) {}

  ShardParts parts_;
};

// The response to a LeaveGroup of a group that has no classic members.
wire::LeaveGroupResponse unknown_members(const wire::LeaveGroupRequest& request);

std::unique_ptr<GroupProtocol> make_protocol(GroupType type, const ShardParts& parts);

}  // namespace cluster::groups

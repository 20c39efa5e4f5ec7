// The consumer protocol (KIP-848): what heartbeats and the passing of time do to consumer groups.
//
// One for each coordinator partition, on its shard.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/groups/consumer/consumer_group.h"
#include "cluster/groups/consumer/regex_scan.h"
#include "cluster/groups/members/heartbeat_protocol.h"
#include "wire/api/consumer_group_describe.h"
#include "wire/api/consumer_group_heartbeat.h"
#include "wire/base/reply.h"
#include "wire/base/result.h"

namespace cluster::groups {
class ClassicGroup;
}

namespace cluster::groups::consumer {

class AssignmentJob;

// What is wrong with a request whatever the state of its group.
wire::Status validate_heartbeat(const wire::ConsumerGroupHeartbeatRequest& request,
                                int16_t api_version, const GroupOptions& options);

class ConsumerProtocol final : public HeartbeatProtocol {
 public:
  static constexpr GroupType kType = GroupType::kConsumer;

  struct Heartbeat {
    wire::ConsumerGroupHeartbeatRequest request;
    RequestIdentity identity;
    MayDescribe may_describe;
  };
  using HeartbeatReply = wire::Reply<wire::ConsumerGroupHeartbeatResponse>;

  explicit ConsumerProtocol(const ShardParts& parts) : HeartbeatProtocol(kType, parts) {}

  // REQUIRES: validate_heartbeat() has accepted the request.
  void consumer_heartbeat(Heartbeat heartbeat, HeartbeatReply reply);
  wire::ConsumerGroupDescribeResponse::DescribedGroup describe(const std::string& group_id);

  std::unique_ptr<Group> restore(const GroupRows& rows) const override;
  void on_restored(Group& group) override;
  std::vector<MemberStatus> member_statuses(const Group& group) const override;

  // The requests of members that use the classic protocol.
  void join(Group& group, const wire::JoinGroupRequest& request, const RequestIdentity& identity,
            wire::Reply<wire::JoinGroupResponse> reply) override;
  void sync(Group& group, const wire::SyncGroupRequest& request,
            wire::Reply<wire::SyncGroupResponse> reply) override;
  wire::ErrorCode heartbeat(Group& group, const wire::HeartbeatRequest& request) override;
  void leave(Group& group, const wire::LeaveGroupRequest& request,
             wire::Reply<wire::LeaveGroupResponse> reply) override;

 private:
  // consumer_heartbeat.cc
  struct HeldHeartbeat;
  void check_regex_then_serve(Heartbeat heartbeat, HeartbeatReply reply);
  void serve(Heartbeat& heartbeat, const std::string& regex_problem, HeartbeatReply reply);
  void serve_leave(const wire::ConsumerGroupHeartbeatRequest& request, HeartbeatReply reply);
  wire::ConsumerGroupHeartbeatResponse apply(ConsumerGroup& group, Heartbeat& heartbeat,
                                             const PartitionSet* owned, Records& records);
  void refuse(wire::Error error, HeartbeatReply reply);

  // consumer_protocol.cc: the steps of a heartbeat or of a classic join, in their order.  Each
  // changes the group and adds its records.
  bool is_full(const ConsumerGroup& group, std::string_view member_id,
               const std::optional<std::string>& instance_id) const;
  // The new member gets all that the old one had, at epoch 0.  `old` is destroyed.
  const Member& replace_static_member(ConsumerGroup& group, const Member& old,
                                      const std::string& member_id, Records& records);
  enum class SubscriptionChange {
    kNone,
    kUnresolvedRegex,  // the epoch rises when the topics are known
    kTopics,
  };
  SubscriptionChange update_member(ConsumerGroup& group, const Member& member,
                                   MemberMetadata metadata, Records& records);
  // Raises the group epoch if `must_rise`, or if the subscribed topics have changed.
  void update_epoch(ConsumerGroup& group, bool must_rise, Records& records);
  // The target may stay behind the epoch: for the assignment interval, or for a large group.
  void update_target(ConsumerGroup& group, Records& records);
  // `owned` is what the member reports, or null.  True if its assigned partitions have changed.
  bool reconcile(ConsumerGroup& group, const Member& member, const PartitionSet* owned,
                 bool has_new_subscription, Records& records);
  void keep_alive(const ConsumerGroup& group, const Member& member);

  // Removes the members and writes that, as write() does.  The group's object may be destroyed.
  // REQUIRES: they are members, each once, in ascending order.
  void fence(ConsumerGroup& group, const std::vector<std::string>& member_ids,
             wire::Callback<void(wire::ErrorCode)> done);
  void remove_member(ConsumerGroup& group, const Member& member, Records& records);
  void drop_unused_regexes(ConsumerGroup& group, Records& records);
  void apply_target(ConsumerGroup& group, AssignmentJob& job, Records& records);
  // Fences the member, if it still is one.
  void expel(ConsumerGroup& group, const std::string& member_id, std::string_view why);
  void on_session_timeout(Group& group, const std::string& member_id) override;
  void on_rebalance_timeout(Group& group, const std::string& member_id,
                            int32_t member_epoch) override;
  // Null unless its object is in use.
  ConsumerGroup* group_in_use(std::string_view group_id);

  // classic_members.cc
  wire::ErrorCode check_join(const ConsumerGroup& group,
                             const wire::JoinGroupRequest& request) const;
  void expect_join(const ConsumerGroup& group, const Member& member);
  // Fences the member unless it takes the step in time: "join" or "sync".
  void start_deadline(const char* step, const std::string& group_id, const std::string& member_id,
                      int32_t timeout_ms);
  void cancel_classic_deadlines(const ConsumerGroup& group, const std::string& member_id);

  // migration.cc
  // Fills a new group with the members of the classic group `found`, if that may be upgraded.
  wire::Status copy_classic_group(const Group& found, ConsumerGroup& group) const;
  // Adds the records of that copy and starts its sessions, once it is in the table.
  void complete_upgrade(ConsumerGroup& group, Records& records);
  // The classic group of the members that stay.  Null if the group cannot be downgraded.
  std::unique_ptr<ClassicGroup> downgraded(const ConsumerGroup& group,
                                           const std::vector<std::string>& leaving) const;
  // Destroys `group`.
  void downgrade(ConsumerGroup& group, std::unique_ptr<ClassicGroup> replacement,
                 bool needs_rebalance, Records& records);

  // run_in_background() with a limit.  A job that finds no room begins with a later heartbeat.
  bool has_room_for_job() const;
  void start_job(wire::Callback<void()> work, wire::Callback<void()> done);
  // write() for the result of a job, whose failure no client hears of.
  void write_result(const std::string& group_id, Records records);

  // consumer_regexes.cc
  struct RegexJob;
  // Takes `may_describe` if it begins a scan.
  void refresh_regexes(ConsumerGroup& group, MayDescribe& may_describe);
  void continue_scan(std::shared_ptr<RegexJob> job);
  void apply_scan(ConsumerGroup& group, RegexJob& job);

  uint64_t last_job_ = 0;
  // Each job shares it, until it is done or dropped.
  std::shared_ptr<int> job_ticket_ = std::make_shared<int>();
};

}  // namespace cluster::groups::consumer

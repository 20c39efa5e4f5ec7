#include "sim/cluster/group_member.h"

#include <utility>

#include "cluster/coordinator/partition_hash.h"
#include "cluster/groups/group_coordinator.h"

namespace sim {

using wire::ErrorCode;

GroupMember::GroupMember(SimWorld& world, int number, std::string group)
    : SimClient(world, number),
      group_(std::move(group)),
      member_id_(fmt::format("member-{}-0.", number)),
      fenced_(world.coverage.situation("a member of the " + group_ + " group is fenced")),
      leaves_(world.coverage.operation("leave the " + group_ + " group")),
      crashes_(world.coverage.operation("crash in the " + group_ + " group")) {}

std::vector<std::string> GroupMember::first_topics() const {
  std::vector<std::string> topics = world_.settings.topics;
  topics.emplace_back(kLastingTopic);
  return topics;
}

void GroupMember::take_part(const cluster::metadata::MetadataImage& image) {
  const wire::NodeId coordinator = coordinator_of(image, cluster::groups::kOffsetsTopic, group_);
  if (coordinator == wire::kNoNode) return again();
  if (epoch_ > 0 && !world_.is_healed && random_.chance(2)) {
    lose_partitions();
    if (random_.chance(60)) {
      ++leaves_;
      epoch_ = -1;
    } else {
      ++crashes_;
      become_new_member();
    }
  }
  if (epoch_ == 0) {
    const auto topic = image.topic(cluster::groups::kOffsetsTopic);
    const auto count = static_cast<int32_t>(topic->partitions.size());
    coordinator_log_ = &world_.history.log(
        {topic->id, cluster::coordinator::partition_for_key(group_, count)}, topic->name);
    joined_at_ = coordinator_log_->end();
  }
  heartbeat(coordinator);
}

void GroupMember::become_new_member() {
  // The full stop keeps an id from being a part of another.
  member_id_ = fmt::format("member-{}-{}.", number_, ++incarnation_);
  epoch_ = 0;
  sends_all_ = true;
}

bool GroupMember::on_heartbeat(ErrorCode error, int32_t epoch, const std::string& message) {
  sends_all_ = error != ErrorCode::kNone;
  if (epoch_ < 0) {
    become_new_member();
    return false;
  }
  switch (error) {
    case ErrorCode::kNone:
      if (epoch < epoch_ || epoch <= 0)
        world_.history.fail("{} goes from epoch {} to {}", member_id_, epoch_, epoch);
      epoch_ = epoch;
      got_on();
      return true;
    case ErrorCode::kUnknownMemberId:
      // The record that ends a session may not be committed yet.
      if (!is_removed() && standstill_ms() < world_.settings.request_timeout_ms)
        world_.history.fail("the {} group has lost {}: {}", group_, member_id_, message);
      [[fallthrough]];
    case ErrorCode::kFencedMemberEpoch:
      ++fenced_;
      world_.trace("{} is fenced: {}", member_id_, message);
      lose_partitions();
      epoch_ = 0;
      return false;
    case ErrorCode::kNetworkException:
    case ErrorCode::kNotCoordinator:
    case ErrorCode::kCoordinatorNotAvailable:
    case ErrorCode::kCoordinatorLoadInProgress:
      return false;
    default:
      // Clients give up after any other error.
      world_.history.fail("{} of the {} group gets {}: {}", member_id_, group_,
                          wire::error_name(error), message);
      return false;
  }
}

bool GroupMember::is_removed() const {
  for (const CommittedEntry& entry : coordinator_log_->from(joined_at_)) {
    for (const KeyedRecord& record : entry.records) {
      if (!record.value && record.key.find(member_id_) != std::string::npos) return true;
    }
  }
  return false;
}

}  // namespace sim

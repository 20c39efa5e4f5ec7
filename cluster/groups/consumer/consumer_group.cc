#include "cluster/groups/consumer/consumer_group.h"

#include <algorithm>
#include <limits>

namespace cluster::groups::consumer {
namespace {

using wire::ErrorCode;

// Earlier versions of OffsetCommit cannot respond STALE_MEMBER_EPOCH.
constexpr int16_t kMemberEpochCommitVersion = 9;

ErrorCode wrong_epoch_error(const Member& member) {
  return member.is_classic() ? ErrorCode::kIllegalGeneration : ErrorCode::kStaleMemberEpoch;
}

bool has_name(const std::vector<std::string>& sorted, std::string_view name) {
  return std::binary_search(sorted.begin(), sorted.end(), name);
}

}  // namespace

std::string_view ConsumerGroup::state_name() const {
  if (members_.empty()) return "Empty";
  if (epoch > assignment_epoch) return "Assigning";
  return is_stable() ? "Stable" : "Reconciling";
}

bool ConsumerGroup::is_stable() const {
  for (const auto& [id, each] : members_) {
    if (!each.is_reconciled_to(assignment_epoch)) return false;
  }
  return epoch <= assignment_epoch;
}

ErrorCode ConsumerGroup::validate_commit(const Committer& committer) const {
  // An admin client, or a consumer that assigns its partitions itself.
  if (committer.epoch < 0 && members_.empty()) return ErrorCode::kNone;
  // A producer need not name a member (KIP-447).
  if (committer.is_transactional && committer.epoch == -1 && committer.member_id.empty() &&
      !committer.instance_id) {
    return ErrorCode::kNone;
  }
  const Member* found = member(committer.member_id);
  if (found == nullptr) return ErrorCode::kUnknownMemberId;
  if (!committer.is_transactional && !found->is_classic() &&
      committer.api_version < kMemberEpochCommitVersion) {
    return ErrorCode::kUnsupportedVersion;
  }
  return committer.epoch > found->current.epoch ? wrong_epoch_error(*found) : ErrorCode::kNone;
}

ErrorCode ConsumerGroup::validate_commit_of(const Committer& committer, std::string_view,
                                            const wire::Uuid& topic_id,
                                            wire::PartitionIndex partition) const {
  const Member* found = member(committer.member_id);
  if (found == nullptr || committer.epoch == found->current.epoch) return ErrorCode::kNone;
  constexpr int32_t kNotOwned = std::numeric_limits<int32_t>::max();
  const TopicIdPartition committed = {topic_id, partition};
  const int32_t owned_since = found->current.assigned.epoch_of(
      committed, found->current.revoking.epoch_of(committed, kNotOwned));
  return committer.epoch < owned_since ? wrong_epoch_error(*found) : ErrorCode::kNone;
}

ErrorCode ConsumerGroup::validate_fetch(const std::optional<std::string>& member_id,
                                        int32_t member_epoch) const {
  if (!member_id && member_epoch < 0) return ErrorCode::kNone;
  const Member* found = member_id ? member(*member_id) : nullptr;
  if (found == nullptr) return ErrorCode::kUnknownMemberId;
  return member_epoch == found->current.epoch ? ErrorCode::kNone : wrong_epoch_error(*found);
}

bool ConsumerGroup::is_subscribed_to(std::string_view topic) const {
  for (const auto& [pattern, each] : regexes_) {
    if (has_name(each.resolved.topics, topic)) return true;
  }
  return subscribers_.contains(topic);
}

const Member* ConsumerGroup::member(std::string_view member_id) const {
  const auto found = members_.find(member_id);
  return found == members_.end() ? nullptr : &found->second;
}

const Member* ConsumerGroup::static_member(std::string_view instance_id) const {
  const auto found = static_members_.find(instance_id);
  return found == static_members_.end() ? nullptr : member(found->second);
}

const Member& ConsumerGroup::add_member(const std::string& member_id) {
  Member& added = members_[member_id];
  added.id = member_id;
  return added;
}

void ConsumerGroup::remove_member(const Member& member) {
  set_metadata(member, blank_metadata());
  set_current(member, {});
  members_.erase(members_.find(member.id));
}

void ConsumerGroup::set_metadata(const Member& member, MemberMetadataPtr metadata) {
  if (const auto& old = member.metadata->instance_id; old && static_member(*old) == &member) {
    static_members_.erase(*old);
  }
  if (metadata->instance_id) static_members_[*metadata->instance_id] = member.id;
  count_subscription(*metadata, 1);
  count_subscription(*member.metadata, -1);
  own(member).metadata = std::move(metadata);
}

void ConsumerGroup::count_subscription(const MemberMetadata& metadata, int32_t change) {
  for (const std::string& topic : metadata.subscribed_topic_names) {
    if ((subscribers_[topic] += change) == 0) subscribers_.erase(topic);
  }
  if (!regex_of(metadata).empty()) regexes_[*metadata.subscribed_topic_regex].subscribers += change;
}

void ConsumerGroup::set_current(const Member& member, CurrentAssignment current) {
  const PartitionSet before = member.current.held();
  const PartitionSet after = current.held();
  for (const TopicIdPartition& released : before - after) {
    if (--holders_[released] == 0) holders_.erase(released);
  }
  for (const TopicIdPartition& taken : after - before) ++holders_[taken];
  own(member).current = std::move(current);
}

void ConsumerGroup::set_target(const Member& member, PartitionSet target) {
  Member& changed = own(member);
  changed.target = std::move(target);
  changed.has_target_record = true;
}

const SubscribedRegex* ConsumerGroup::regex(std::string_view pattern) const {
  const auto found = regexes_.find(pattern);
  return found == regexes_.end() ? nullptr : &found->second;
}

void ConsumerGroup::resolve_regex(const std::string& pattern,
                                  wire::ConsumerGroupRegularExpressionValue value) {
  SubscribedRegex& entry = regexes_[pattern];
  entry.is_resolved = true;
  entry.resolved = std::move(value);
}

bool ConsumerGroup::subscribes(const Member& member, const std::string& topic) const {
  if (has_name(member.metadata->subscribed_topic_names, topic)) return true;
  const SubscribedRegex* subscribed = regex(regex_of(*member.metadata));
  return subscribed != nullptr && has_name(subscribed->resolved.topics, topic);
}

std::vector<std::string_view> ConsumerGroup::subscribed_topics() const {
  std::vector<std::string_view> topics;
  for (const auto& [topic, count] : subscribers_) topics.emplace_back(topic);
  for (const auto& [pattern, each] : regexes_) {
    for (const std::string& topic : each.resolved.topics) topics.emplace_back(topic);
  }
  return topics;
}

const std::string& ConsumerGroup::preferred_assignor(
    const std::vector<std::string>& supported) const {
  const std::string* preferred = &supported.front();
  size_t most_votes = 0;
  for (const std::string& name : supported) {
    size_t votes = 0;
    for (const auto& [id, each] : members_) {
      if (each.metadata->server_assignor == name) ++votes;
    }
    if (votes <= most_votes) continue;
    most_votes = votes;
    preferred = &name;
  }
  return *preferred;
}

}  // namespace cluster::groups::consumer

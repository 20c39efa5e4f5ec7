#include "cluster/groups/consumer/assignment_job.h"

#include <algorithm>
#include <functional>
#include <map>
#include <string_view>
#include <utility>

#include "cluster/groups/assignment/assignors.h"

namespace cluster::groups::consumer {
namespace {

// Members, subscribed topics of each member, and partitions, together.
constexpr size_t kSmallJobMax = 5'000;

// Adds each topic to the spec when a subscription first names it.
class TopicIndexes {
 public:
  TopicIndexes(const metadata::TopicsImage& topics, AssignmentSpec& spec)
      : topics_(topics), spec_(spec) {}

  void add(const std::vector<std::string>& names, std::vector<uint32_t>& subscription) {
    for (const std::string& name : names) {
      int32_t& number = numbers_[name];
      if (number == 0) {
        const metadata::TopicPtr topic = topics_.find(name);
        if (topic == nullptr) continue;
        spec_.topics.push_back({topic->id, static_cast<int32_t>(topic->partitions.size())});
        number = static_cast<int32_t>(spec_.topics.size());
      }
      subscription.push_back(static_cast<uint32_t>(number - 1));
    }
  }

 private:
  const metadata::TopicsImage& topics_;
  AssignmentSpec& spec_;
  std::map<std::string, int32_t, std::less<>> numbers_;  // index + 1; 0: not in the spec
};

bool subscribe_alike(const MemberMetadata& a, const MemberMetadata& b) {
  return regex_of(a) == regex_of(b) && a.subscribed_topic_names == b.subscribed_topic_names;
}

}  // namespace

AssignmentJob::AssignmentJob(const ConsumerGroup& group, metadata::TopicsImage topics,
                             std::string assignor)
    : epoch_(group.epoch),
      topics_(std::move(topics)),
      assignor_(std::move(assignor)),
      regexes_(group.regexes()) {
  size_t size = group.members().size();
  members_.reserve(size);
  for (const auto& [id, member] : group.members()) {
    members_.push_back({id, member.metadata, {}, member.target});
    size += member.metadata->subscribed_topic_names.size();
  }
  for (const auto& [pattern, regex] : regexes_) {
    size += regex.resolved.topics.size() * static_cast<size_t>(regex.subscribers);
  }
  if (size <= kSmallJobMax) {
    for (const std::string_view name : group.subscribed_topics()) {
      if (const metadata::TopicPtr topic = topics_.find(name)) size += topic->partitions.size();
    }
  }
  is_large_ = size > kSmallJobMax;
}

void AssignmentJob::run() {
  AssignmentSpec spec;
  TopicIndexes indexes(topics_, spec);
  const MemberMetadata* last = nullptr;
  for (const Member& member : members_) {
    const MemberMetadata& metadata = *member.metadata;
    if (last == nullptr || !subscribe_alike(*last, metadata)) {
      std::vector<uint32_t>& subscription = spec.subscriptions.emplace_back();
      indexes.add(metadata.subscribed_topic_names, subscription);
      if (const auto regex = regexes_.find(regex_of(metadata)); regex != regexes_.end()) {
        indexes.add(regex->second.resolved.topics, subscription);
      }
      std::sort(subscription.begin(), subscription.end());
      subscription.erase(std::unique(subscription.begin(), subscription.end()), subscription.end());
    }
    last = &metadata;
    spec.members.push_back({member.id, metadata.instance_id,
                            static_cast<uint32_t>(spec.subscriptions.size() - 1), &member.target});
  }
  TargetAssignment targets =
      assignor_ == kRangeAssignor ? assign_range(spec) : assign_uniform(spec);
  for (size_t i = 0; i < members_.size(); ++i) members_[i].target = std::move(targets[i]);
}

}  // namespace cluster::groups::consumer

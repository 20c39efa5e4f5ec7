// Groups commit an offset and are deleted. No coordinator may know the offset again, whatever has
// become of its replica and of the tombstones meanwhile.
#include <set>
#include <utility>

#include "cluster/coordinator/partition_hash.h"
#include "cluster/groups/group_coordinator.h"
#include "sim/cluster/operations/kinds.h"
#include "wire/api/delete_groups.h"
#include "wire/api/offset_commit.h"
#include "wire/api/offset_fetch.h"

namespace sim {
namespace {

class GroupDeletion final : public Operation {
 public:
  using Operation::Operation;

  void act() override {
    if (!deleted_.empty()) look_up(random_.pick(deleted_));
    if (random_.chance(50)) commit(fmt::format("passing-group-{}", groups_++));
  }

  std::string repair() override {
    if (confirmed_.size() == deleted_.size()) return {};
    for (const std::string& group : deleted_) {
      if (!confirmed_.contains(group)) look_up(group);
    }
    return "the offsets of deleted groups cannot be looked up";
  }

 private:
  wire::NodeId coordinator(const std::string& group) {
    const auto image = metadata();
    return image ? coordinator_of(*image, cluster::groups::kOffsetsTopic, group) : wire::kNoNode;
  }

  void commit(const std::string& group) {
    wire::OffsetCommitRequest request;
    request.group_id = group;
    auto& topic = request.topics.emplace_back();
    topic.name = kLastingTopic;
    topic.partitions.emplace_back().committed_offset = 1;
    call<wire::OffsetCommitResponse>(
        coordinator(group), std::move(request),
        [this, group](auto response) {
          if (response &&
              response->topics.at(0).partitions.at(0).error_code == wire::ErrorCode::kNone)
            after(random_.up_to(3'000), [this, group] { remove(group); });
        },
        {.version = 9});
  }

  void remove(const std::string& group) {
    if (world_.is_healed) return;
    wire::DeleteGroupsRequest request;
    request.groups_names = {group};
    call<wire::DeleteGroupsResponse>(
        coordinator(group), std::move(request), [this, group](auto response) {
          if (!response || response->results.at(0).error_code != wire::ErrorCode::kNone) return;
          ++deletions_;
          world_.trace("{} is deleted", group);
          deleted_.push_back(group);
        });
  }

  // A coordinator that has been replaced answers from what it knew, until it hears of that.
  wire::NodeId latest_coordinator(const std::string& group) {
    const auto image = metadata();
    const auto topic = image ? image->topic(cluster::groups::kOffsetsTopic) : nullptr;
    if (topic == nullptr) return wire::kNoNode;
    const auto count = static_cast<int32_t>(topic->partitions.size());
    const PartitionKey key{topic->id, cluster::coordinator::partition_for_key(group, count)};
    const auto& leaders = world_.history.log(key, topic->name).leaders;
    return leaders.empty() ? wire::kNoNode : leaders.rbegin()->second;
  }

  void look_up(const std::string& group) {
    wire::OffsetFetchRequest request;
    auto& asked = request.groups.emplace_back();
    asked.group_id = group;
    auto& topic = asked.topics.emplace().emplace_back();
    topic.name = kLastingTopic;
    topic.partition_indexes = {0};
    const wire::NodeId node = latest_coordinator(group);
    call<wire::OffsetFetchResponse>(
        node, std::move(request),
        [this, group, node](auto response) {
          if (!response || response->groups.at(0).error_code != wire::ErrorCode::kNone) return;
          if (world_.is_healed) confirmed_.insert(group);
          if (response->groups.at(0).topics.at(0).partitions.at(0).committed_offset != -1)
            world_.history.fail("{} was deleted, and node {} has its offset again", group, node);
        },
        {.version = 9});
  }

  int groups_ = 0;
  std::vector<std::string> deleted_;
  std::set<std::string> confirmed_;  // since the cluster has healed
  uint64_t& deletions_ = counter("delete a group");
};

}  // namespace

std::unique_ptr<Operation> make_group_deletion(const OperationContext& context) {
  return std::make_unique<GroupDeletion>(context);
}

}  // namespace sim

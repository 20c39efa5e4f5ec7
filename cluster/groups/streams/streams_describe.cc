// StreamsGroupDescribe at the group's coordinator.

#include <algorithm>
#include <cstddef>

#include "cluster/groups/member_status.h"
#include "cluster/groups/streams/streams_protocol.h"
#include "cluster/groups/streams/task_ids.h"

namespace cluster::groups::streams {
namespace {

using Description = wire::StreamsGroupDescribeResponse;

// In the order of their names. With a layout, they have the partition counts that were found.
void describe_topics(const std::vector<Topology::Value::TopicInfo>& topics,
                     const Topology::Indexes& indexes, const Layout* layout,
                     std::vector<Description::TopicInfo>& described) {
  Topology::Indexes order;
  for (const size_t index : indexes) order.push_back(index * indexes.size() + order.size());
  std::sort(order.begin(), order.end());
  for (const size_t entry : order) {
    const auto& topic = topics[entry % indexes.size()];
    auto& info = described.emplace_back();
    info.name = topic.name;
    info.partitions =
        layout != nullptr ? layout->partition_counts[entry / indexes.size()] : topic.partitions;
    info.replication_factor = topic.replication_factor;
    for (const auto& config : topic.topic_configs)
      info.topic_configs.push_back({config.key, config.value});
  }
}

std::vector<std::string> sorted_names(std::vector<std::string> names, bool is_set) {
  std::sort(names.begin(), names.end());
  if (is_set) names.erase(std::unique(names.begin(), names.end()), names.end());
  return names;
}

void describe_topology(const StreamsGroup& group, Description::Topology& described) {
  const Topology& topology = *group.topology;
  const auto& known = group.transient.layout;
  const Layout* layout = known && known->is_ready() ? &*known : nullptr;
  described.epoch = topology.epoch();
  described.subtopologies.emplace();
  for (size_t index = 0; index < topology.subtopologies().size(); ++index) {
    const auto& from = topology.subtopologies()[index];
    auto& to = described.subtopologies->emplace_back();
    to.subtopology_id = from.subtopology_id;
    to.source_topics = sorted_names(from.source_topics, layout != nullptr);
    to.repartition_sink_topics = sorted_names(from.repartition_sink_topics, layout != nullptr);
    describe_topics(from.state_changelog_topics, topology.links(index).changelogs, layout,
                    to.state_changelog_topics);
    describe_topics(from.repartition_source_topics, topology.links(index).repartition_sources,
                    layout, to.repartition_source_topics);
  }
}

void describe_member(const StreamsGroup& group, const StreamsMember& member,
                     Description::Member& described) {
  const auto& metadata = member.metadata;
  described.member_epoch = member.current.epoch;
  described.instance_id = metadata.instance_id;
  described.rack_id = metadata.rack_id;
  described.client_id = metadata.client_id;
  described.client_host = metadata.client_host;
  described.topology_epoch = metadata.topology_epoch;
  described.process_id = metadata.process_id;
  if (const auto& endpoint = metadata.user_endpoint)
    described.user_endpoint = {endpoint->host, endpoint->port};
  for (const auto& tag : metadata.client_tags)
    described.client_tags.push_back({tag.key, tag.value});
  for (const auto& [id, partition, offset] : member.task_offsets)
    described.task_offsets.push_back({id, partition, offset});
  for (const auto& [id, partition, offset] : member.task_end_offsets)
    described.task_end_offsets.push_back({id, partition, offset});
  if (!group.topology) return;
  const auto describe_tasks = [&](const Tasks& tasks, Description::Assignment& to) {
    write_task_ids(*group.topology, tasks, to.active_tasks, to.standby_tasks, to.warmup_tasks);
  };
  describe_tasks(member.current.tasks, described.assignment);
  describe_tasks(member.target, described.target_assignment);
}

}  // namespace

void StreamsProtocol::describe(Description::DescribedGroup& described) {
  const std::string id = described.group_id;
  const bool exists = parts_.groups.view(id, [&](const Group& found) {
    const auto* group = group_as<StreamsGroup>(&found);
    if (group == nullptr) return;
    described.group_state = group->state_name();
    described.group_epoch = group->metadata.epoch;
    described.assignment_epoch = group->target.assignment_epoch;
    described.assignor_name = "sticky";
    if (group->topology) {
      described.topology = wire::StreamsGroupDescribeResponse::Topology();
      describe_topology(*group, *described.topology);
    }
    for (const auto& [member_id, member] : group->members) {
      described.members.emplace_back().member_id = member_id;
      describe_member(*group, member, described.members.back());
    }
  });
  if (const auto error = parts_.runtime.read_availability(); error != wire::ErrorCode::kNone) {
    described = {};
    described.group_id = id;
    described.error_code = error;
  } else if (described.group_state.empty()) {
    described.error_code = wire::ErrorCode::kGroupIdNotFound;
    described.error_message = "Group " + id + (exists ? " is not a streams group." : " not found.");
  }
}

std::vector<MemberStatus> StreamsProtocol::member_statuses(const Group& group) const {
  std::vector<MemberStatus> statuses;
  for (const auto& [id, member] : static_cast<const StreamsGroup&>(group).members) {
    MemberStatus& status = statuses.emplace_back(status_of(group, id));
    status.client_id = member.metadata.client_id;
    status.client_host = member.metadata.client_host;
    status.is_static = member.metadata.instance_id.has_value();
    status.rebalance.timeout_ms = member.metadata.rebalance_timeout_ms;
  }
  return statuses;
}

}  // namespace cluster::groups::streams

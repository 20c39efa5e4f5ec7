#include "cmd/client/admin/share_positions.h"

#include <algorithm>
#include <set>
#include <vector>

#include <fmt/core.h>

#include "cluster/share_state/state_batches.h"
#include "cmd/client/admin/offsets.h"
#include "cmd/client/admin/topics.h"
#include "cmd/client/response_error.h"
#include "wire/api/find_coordinator.h"
#include "wire/api/read_share_group_state.h"

namespace client {
namespace {

constexpr int8_t kShareCoordinatorKeyType = 2;
// This delivery state and those above it are final.
constexpr int8_t kAcknowledgedState = 2;

wire::Result<wire::NodeId> find_share_coordinator(Client& client, const std::string& key) {
  wire::FindCoordinatorRequest request;
  request.key_type = kShareCoordinatorKeyType;
  request.coordinator_keys.push_back(key);
  const auto response = client.call<wire::FindCoordinatorResponse>(request);
  if (!response.ok()) return response.error();
  if (response->coordinators.empty())
    return wire::Error{wire::ErrorCode::kUnknownServerError, "the response has no coordinator"};
  const auto& found = response->coordinators.front();
  if (found.error_code == wire::ErrorCode::kNone) return found.node_id;
  return error_in(found);
}

wire::Result<SharePosition> read_share_position(Client& client, const std::string& group,
                                                const TopicDescription& topic,
                                                wire::PartitionIndex index) {
  const auto partition = std::ranges::find(topic.partitions, index, &PartitionState::index);
  if (partition == topic.partitions.end())
    return wire::Error{wire::ErrorCode::kUnknownTopicOrPartition, "the partition is gone"};
  const auto coordinator =
      find_share_coordinator(client, fmt::format("{}:{}:{}", group, topic.id.to_string(), index));
  if (!coordinator.ok()) return coordinator.error();
  wire::ReadShareGroupStateRequest request;
  request.group_id = group;
  // A read fences the leaders of earlier epochs, so the current leader is not disturbed.
  request.topics.push_back({topic.id, {{index, partition->leader_epoch}}});
  const auto response = client.call_node<wire::ReadShareGroupStateResponse>(*coordinator, request);
  if (!response.ok()) return response.error();
  if (response->results.empty() || response->results.front().partitions.empty())
    return wire::Error{wire::ErrorCode::kUnknownServerError, "the response has no partition"};
  const auto& state = response->results.front().partitions.front();
  if (state.error_code != wire::ErrorCode::kNone) return error_in(state);
  std::vector<cluster::share_state::StateBatch> batches;
  cluster::share_state::copy_batches(state.state_batches, batches);
  return share_position(state.start_offset,
                        cluster::share_state::combine_batches(batches, state.start_offset));
}

}  // namespace

SharePosition share_position(wire::Offset start_offset,
                             std::span<const cluster::share_state::StateBatch> batches) {
  SharePosition position{.next = start_offset, .done_end = start_offset};
  for (const auto& batch : batches) {
    if (batch.delivery_state < kAcknowledgedState) continue;
    position.done_end = std::max(position.done_end, std::min(batch.last_offset, INT64_MAX - 1) + 1);
    if (batch.first_offset <= position.next) position.next = position.done_end;
  }
  return position;
}

wire::Result<std::map<TopicPartition, SharePosition>> share_positions(
    Client& client, const std::string& group, const CommittedOffsets& starts) {
  std::set<TopicPartition> partitions;
  for (const auto& [partition, start] : starts) partitions.insert(partition);
  const auto ends = list_offsets(client, partitions, kLatestTime);
  if (!ends.ok()) return ends.error();
  std::map<TopicPartition, SharePosition> positions;
  TopicDescription topic;
  for (const TopicPartition& partition : partitions) {
    const CommittedOffset& start = starts.at(partition);
    // The end is newer than the lag, so appends in between cannot hide a record that is done.
    if (start.lag >= 0 && start.lag == ends->at(partition).offset - start.offset) {
      positions[partition] = share_position(start.offset, {});
      continue;
    }
    if (topic.name != partition.topic) {
      const auto found = find_topics(client, {partition.topic});
      if (!found.ok()) return found.error();
      topic = found->front();
    }
    const auto position = client.retry(
        [&] { return read_share_position(client, group, topic, partition.partition); });
    if (!position.ok()) {
      return wire::Error{
          position.error().code,
          fmt::format(
              "share group \"{}\" may have finished records of {} after its start offset {}, "
              "and its state cannot be read ({}). That needs the operation ClusterAction on "
              "the cluster; a reset to an offset or a time does not",
              group, partition.to_string(), start.offset, position.error().detail)};
    }
    positions[partition] = *position;
  }
  return positions;
}

}  // namespace client

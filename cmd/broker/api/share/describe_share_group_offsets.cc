// DescribeShareGroupOffsets (key 90), v0-v1.  v1: the lag.  KIP-932.
//
// Asks the share coordinators for the start offsets, and then the partitions' leaders for their high
// watermarks.  The group's coordinator is only needed to list all of the group's partitions.
#include "wire/api/describe_share_group_offsets.h"

#include <algorithm>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "cluster/groups/group_coordinator.h"
#include "cluster/groups/share/share_protocol.h"
#include "cluster/transport.h"
#include "cmd/broker/api/leader_hint.h"
#include "cmd/broker/api/share/group_handlers.h"

namespace api {
namespace {

using wire::ErrorCode;

// One request, until each of its partitions has a result.
class ShareOffsetsQuery : public std::enable_shared_from_this<ShareOffsetsQuery> {
 public:
  using Request = wire::DescribeShareGroupOffsetsRequest;
  using Response = wire::DescribeShareGroupOffsetsResponse;

  ShareOffsetsQuery(Services& services, wire::Reply<Response> reply)
      : services_(services), reply_(std::move(reply)) {}

  void start(Request request);

 private:
  using Topics = std::vector<Request::DescribeShareGroupOffsetsRequestTopic>;
  using Partition = Response::DescribeShareGroupOffsetsResponsePartition;
  // A partition with a lag.  The pointers are into the response.
  struct Lagging {
    const std::string* topic;
    Partition* partition;
    int32_t completed;  // records from the start offset on that are acknowledged or archived
  };

  using EndOffsets = std::map<std::pair<std::string_view, wire::PartitionIndex>,
                              const wire::ListOffsetsResponse::ListOffsetsPartitionResponse*>;

  static EndOffsets end_offsets_of(const wire::ListOffsetsResponse& response);
  static void fail(Partition& partition, ErrorCode error);
  static ErrorCode set_lag(const Lagging& lagging, const EndOffsets& ends);
  ErrorCode list_initialized(const std::string& group_id, Topics& topics) const;
  ErrorCode add_topics(const std::string& group_id, const Topics& topics);
  void read_summary(cluster::share_state::ShareKey key, const std::string& topic,
                    Partition& partition);
  void on_summary();
  void list_offsets(wire::NodeId leader, std::vector<Lagging> partitions);
  void on_offsets();

  Services& services_;
  wire::Reply<Response> reply_;
  Response response_;
  size_t pending_ = 1;  // summaries, then leaders; and the caller that counts them
  std::map<wire::NodeId, std::vector<Lagging>> by_leader_;
};

void ShareOffsetsQuery::fail(Partition& partition, ErrorCode error) {
  partition.start_offset = 0;
  partition.leader_epoch = 0;
  partition.error_code = error;
  partition.error_message = std::string(wire::error_message(error));
}

void ShareOffsetsQuery::start(Request request) {
  for (auto& asked : request.groups) {
    response_.groups.emplace_back().group_id = asked.group_id;
    ErrorCode& error = response_.groups.back().error_code;
    if (!services_.coordinators.groups->metadata().admits(cluster::groups::GroupType::kShare)) {
      error = ErrorCode::kUnsupportedVersion;
      continue;
    }
    if (!asked.topics) error = list_initialized(asked.group_id, asked.topics.emplace());
    if (error == ErrorCode::kNone) error = add_topics(asked.group_id, *asked.topics);
    if (error == ErrorCode::kNone) continue;
    response_.groups.back().topics.clear();
    response_.groups.back().error_message = std::string(wire::error_message(error));
  }
  for (auto& group : response_.groups) {
    for (auto& topic : group.topics) {
      const auto known = services_.image->topic(topic.topic_id);
      for (Partition& partition : topic.partitions) {
        if (known == nullptr || known->partition(partition.partition_index) == nullptr) continue;
        read_summary({group.group_id, topic.topic_id, partition.partition_index}, topic.topic_name,
                     partition);
      }
    }
  }
  on_summary();
}

ErrorCode ShareOffsetsQuery::list_initialized(const std::string& group_id, Topics& topics) const {
  using cluster::groups::GroupCoordinator;
  ErrorCode error = ErrorCode::kNone;
  auto* const protocol =
      services_.coordinators.groups->protocol_for<cluster::groups::share::ShareProtocol>(
          group_id, GroupCoordinator::Access::kRead, error);
  if (protocol == nullptr) return error;
  cluster::groups::PartitionSet partitions;
  error = protocol->initialized_partitions(group_id, partitions);
  for (const wire::Uuid& id : partitions.topic_ids()) {
    if (const auto topic = services_.image->topic(id))
      topics.push_back({topic->name, partitions.partitions_of(id)});
  }
  return error;
}

ErrorCode ShareOffsetsQuery::add_topics(const std::string& group_id, const Topics& topics) {
  if (group_id.size() > cluster::share_state::kGroupIdBytesMax) return ErrorCode::kInvalidGroupId;
  for (const auto& asked : topics) {
    auto& result = response_.groups.back().topics.emplace_back();
    result.topic_name = asked.topic_name;
    if (const auto topic = services_.image->topic(asked.topic_name)) {
      result.topic_id = topic->id;
      // Apache Kafka's error for these.
      if (group_id.empty() || asked.partitions.empty() ||
          *std::min_element(asked.partitions.begin(), asked.partitions.end()) < 0) {
        return ErrorCode::kUnknownServerError;
      }
    }
    for (const int32_t index : asked.partitions) {
      Partition& partition = result.partitions.emplace_back();
      partition.partition_index = index;
      partition.start_offset = wire::kNoOffset;
    }
  }
  return ErrorCode::kNone;
}

void ShareOffsetsQuery::read_summary(cluster::share_state::ShareKey key, const std::string& topic,
                                     Partition& partition) {
  ++pending_;
  auto done = [this, self = shared_from_this(), &topic,
               &partition](const cluster::share_state::StateResult& state) {
    if (state.ok()) {
      partition.start_offset = state->start_offset;
      partition.leader_epoch = state->leader_epoch;
      if (state->start_offset != wire::kNoOffset && state->delivery_complete_count != -1) {
        const auto leader = leader_of(*services_.image, topic, partition.partition_index).leader_id;
        by_leader_[leader].push_back({&topic, &partition, state->delivery_complete_count});
      }
    } else if (state.error().code != ErrorCode::kUnknownTopicOrPartition) {
      fail(partition, state.error().code);
    }
    on_summary();
  };
  services_.coordinators.share_persister->submit(cluster::share_state::Operation::kSummarize,
                                                 std::move(key), {}, std::move(done));
}

void ShareOffsetsQuery::on_summary() {
  if (--pending_ > 0) return;
  pending_ = 1;
  for (auto& [leader, partitions] : by_leader_) {
    if (leader != wire::kNoNode) {
      list_offsets(leader, std::move(partitions));
    } else {
      for (const Lagging& each : partitions) fail(*each.partition, ErrorCode::kLeaderNotAvailable);
    }
  }
  on_offsets();
}

void ShareOffsetsQuery::list_offsets(wire::NodeId leader, std::vector<Lagging> partitions) {
  constexpr wire::TimestampMs kLatest = -1;
  // Several groups may read a partition, and ListOffsets refuses one that is named twice.
  std::sort(partitions.begin(), partitions.end(), [](const Lagging& left, const Lagging& right) {
    return *left.topic != *right.topic
               ? *left.topic < *right.topic
               : left.partition->partition_index < right.partition->partition_index;
  });
  wire::ListOffsetsRequest request;
  request.replica_id = wire::kNoNode;  // as a consumer
  for (const Lagging& each : partitions) {
    if (request.topics.empty() || request.topics.back().name != *each.topic)
      request.topics.emplace_back().name = *each.topic;
    auto& asked = request.topics.back().partitions;
    if (!asked.empty() && asked.back().partition_index == each.partition->partition_index) continue;
    asked.emplace_back().partition_index = each.partition->partition_index;
    asked.back().timestamp = kLatest;
  }
  ++pending_;
  auto done = [self = shared_from_this(), partitions = std::move(partitions)](
                  const wire::Result<cluster::PeerResponse>& response) {
    const EndOffsets ends = response.ok()
                                ? end_offsets_of(std::get<wire::ListOffsetsResponse>(*response))
                                : EndOffsets();
    for (const Lagging& each : partitions) {
      const ErrorCode error = response.ok() ? set_lag(each, ends) : response.error().code;
      if (error != ErrorCode::kNone) fail(*each.partition, error);
    }
    self->on_offsets();
  };
  services_.coordinators.transport->send(cluster::broker_peer(leader), std::move(request),
                                         std::move(done));
}

ShareOffsetsQuery::EndOffsets ShareOffsetsQuery::end_offsets_of(
    const wire::ListOffsetsResponse& response) {
  EndOffsets ends;
  for (const auto& topic : response.topics) {
    for (const auto& listed : topic.partitions)
      ends[{topic.name, listed.partition_index}] = &listed;
  }
  return ends;
}

ErrorCode ShareOffsetsQuery::set_lag(const Lagging& lagging, const EndOffsets& ends) {
  Partition& partition = *lagging.partition;
  const auto found = ends.find({*lagging.topic, partition.partition_index});
  if (found == ends.end()) return ErrorCode::kUnknownTopicOrPartition;
  const auto& listed = *found->second;
  // An altered start offset is any number, so this may wrap around.
  if (listed.error_code == ErrorCode::kNone) {
    partition.lag = static_cast<int64_t>(static_cast<uint64_t>(listed.offset - lagging.completed) -
                                         static_cast<uint64_t>(partition.start_offset));
  }
  return listed.error_code;
}

void ShareOffsetsQuery::on_offsets() {
  if (--pending_ == 0) reply_(std::move(response_));
}

}  // namespace

void describe_share_group_offsets(Services& services,
                                  wire::DescribeShareGroupOffsetsRequest request,
                                  wire::Reply<wire::DescribeShareGroupOffsetsResponse> reply) {
  std::make_shared<ShareOffsetsQuery>(services, std::move(reply))->start(std::move(request));
}

void handle_describe_share_group_offsets(
    RequestContext& context, wire::DescribeShareGroupOffsetsRequest request,
    wire::Reply<wire::DescribeShareGroupOffsetsResponse> reply) {
  describe_share_group_offsets(context.services, std::move(request), std::move(reply));
}

}  // namespace api

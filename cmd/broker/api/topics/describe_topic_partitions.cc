// DescribeTopicPartitions (key 75), v0: topics in pages of partitions (KIP-966).
#include "wire/api/describe_topic_partitions.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "cluster/config/broker_config.h"
#include "cluster/metadata/image.h"
#include "cluster/metadata/topic_name.h"
#include "cmd/broker/api/authorized_operations.h"
#include "cmd/broker/api/internal_topics.h"
#include "cmd/broker/api/partition_view.h"
#include "cmd/broker/api/races/races.h"
#include "cmd/broker/api/topic_page.h"
#include "cmd/broker/api/topics/handlers.h"

namespace api {
namespace {

using cluster::metadata::MetadataImage;
using wire::DescribeTopicPartitionsResponse;
using wire::ErrorCode;

DescribeTopicPartitionsResponse::DescribeTopicPartitionsResponsePartition describe_partition(
    const MetadataImage& image, std::string_view listener, int32_t index,
    const cluster::metadata::PartitionImage& partition) {
  DescribeTopicPartitionsResponse::DescribeTopicPartitionsResponsePartition described;
  described.partition_index = index;
  described.error_code = leader_error(image, partition, listener, ListenerError::kKnownToClient);
  described.leader_id = described.error_code == ErrorCode::kNone ? partition.leader : wire::kNoNode;
  described.leader_epoch = partition.leader_epoch;
  described.replica_nodes = partition.replicas;
  described.isr_nodes = partition.isr;
  described.eligible_leader_replicas = partition.elr;
  described.last_known_elr = partition.last_known_elr;
  described.offline_replicas = offline_replicas(image, partition, listener);
  return described;
}

// Names asked for (or all there are), from the cursor's on, in order.
std::vector<std::string> topics_from(const wire::DescribeTopicPartitionsRequest& request,
                                     const MetadataImage& image,
                                     const cluster::metadata::TopicsImage& seen) {
  if (request.topics.empty()) {
    return topics_of_page(request, image,
                          [&seen](const std::string& name) { return seen.find(name) != nullptr; });
  }
  std::vector<std::string> names;
  for (const auto& topic : request.topics) names.push_back(topic.name);
  std::sort(names.begin(), names.end());
  names.erase(std::unique(names.begin(), names.end()), names.end());
  if (request.cursor)
    std::erase_if(names,
                  [&](const std::string& name) { return name < request.cursor->topic_name; });
  return names;
}

// `names` are those that topics_from() found.
ErrorCode why_refused(const wire::DescribeTopicPartitionsRequest& request,
                      const std::vector<std::string>& names) {
  if (request.cursor) {
    const std::string& from = request.cursor->topic_name;
    const bool listed = std::find(names.begin(), names.end(), from) != names.end();
    if (!request.topics.empty() && !listed) return ErrorCode::kInvalidRequest;
    if (request.cursor->partition_index < 0) return ErrorCode::kInvalidRequest;
  }
  // Without a cursor Apache takes an empty name for the cursor's, and fails.
  const bool nameless = !request.cursor && !names.empty() && names.front().empty();
  return nameless ? ErrorCode::kUnknownServerError : ErrorCode::kNone;
}

DescribeTopicPartitionsResponse refused(const wire::DescribeTopicPartitionsRequest& request,
                                        ErrorCode error) {
  DescribeTopicPartitionsResponse response;
  for (const auto& topic : request.topics) {
    auto& described = response.topics.emplace_back();
    described.name = topic.name;
    described.error_code = error;
  }
  return response;
}

}  // namespace

void handle_describe_topic_partitions(RequestContext& context,
                                      wire::DescribeTopicPartitionsRequest request,
                                      wire::Reply<wire::DescribeTopicPartitionsResponse> reply) {
  const MetadataImage& image = *context.services.image;
  const std::string& listener = context.connection.view->listener;
  const auto raced = raced_topics(context);
  const cluster::metadata::TopicsImage& seen = raced == nullptr ? image.topics() : raced->topics;
  const std::vector<std::string> names = topics_from(request, image, seen);
  if (const ErrorCode error = why_refused(request, names); error != ErrorCode::kNone) {
    return reply(refused(request, error));
  }
  DescribeTopicPartitionsResponse response;
  const int32_t limit = context.services.config->get_int("max.request.partition.size.limit");
  int32_t left = std::max(1, std::min(request.response_partition_limit, limit));
  for (const std::string& name : names) {
    if (left == 0) {
      response.next_cursor = DescribeTopicPartitionsResponse::Cursor{};
      response.next_cursor->topic_name = name;
      break;
    }
    auto& described = response.topics.emplace_back();
    described.name = name;
    described.is_internal = is_internal_topic(name);
    described.topic_authorized_operations = kTopicOperations;
    const auto topic = seen.find(name);
    if (topic == nullptr) {
      described.error_code = cluster::metadata::invalid_topic_name(name)
                                 ? ErrorCode::kInvalidTopicException
                                 : ErrorCode::kUnknownTopicOrPartition;
      continue;
    }
    described.topic_id = topic->id;
    const bool resumed = request.cursor && request.cursor->topic_name == name;
    const auto count = static_cast<int32_t>(topic->partitions.size());
    int32_t index = resumed ? request.cursor->partition_index : 0;
    if (int64_t{index} + left > INT32_MAX) {
      // The sum overflows in Apache, too: the page has no partition of the topic, and the next page
      // begins there.
      response.next_cursor = DescribeTopicPartitionsResponse::Cursor{};
      response.next_cursor->topic_name = name;
      response.next_cursor->partition_index =
          static_cast<int32_t>(static_cast<uint32_t>(index) + static_cast<uint32_t>(left));
      break;
    }
    for (; index < count && left > 0; ++index, --left) {
      described.partitions.push_back(
          describe_partition(image, listener, index, *topic->partition(index)));
    }
    if (index < count) {
      response.next_cursor = DescribeTopicPartitionsResponse::Cursor{};
      response.next_cursor->topic_name = name;
      response.next_cursor->partition_index = index;
      break;
    }
  }
  reply(std::move(response));
}

}  // namespace api

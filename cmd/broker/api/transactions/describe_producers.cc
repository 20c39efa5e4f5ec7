// DescribeProducers (key 61), v0: the producers of a partition and their open transactions
// (KIP-664).
#include "wire/api/describe_producers.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "cluster/metadata/image.h"
#include "cluster/metadata/topic_name.h"
#include "cluster/replica/replica_set.h"
#include "cmd/broker/api/description.h"
#include "cmd/broker/api/missing_partition.h"
#include "cmd/broker/api/transactions/handlers.h"

namespace api {
namespace {

using wire::ErrorCode;
using PartitionResponse = wire::DescribeProducersResponse::PartitionResponse;

void describe(const cluster::replica::Partition& partition, PartitionResponse& described) {
  // Followers know them, too.
  if (partition.log() == nullptr) {
    described.error_code = partition.check_epoch(wire::kNoEpoch);
    return;
  }
  partition.log()->producers().for_each(
      [&](wire::ProducerId id, const storage::ProducerState& state) {
        auto& producer = described.active_producers.emplace_back();
        producer.producer_id = id;
        producer.producer_epoch = state.epoch;
        producer.last_sequence = state.last_sequence();
        producer.last_timestamp = state.last_timestamp;
        producer.coordinator_epoch = state.coordinator_epoch;
        producer.current_txn_start_offset = state.open_transaction_offset;
      });
}

PartitionResponse describe_producers(const Services& services, const std::string& topic,
                                     wire::PartitionIndex index) {
  PartitionResponse described;
  described.partition_index = index;
  if (const auto invalid = cluster::metadata::invalid_topic_name(topic)) {
    described.error_code = ErrorCode::kInvalidTopicException;
    described.error_message = *invalid;
  } else if (const auto partition = services.records.replicas->find(topic, index)) {
    describe(*partition, described);
  } else {
    described.error_code = missing_partition_error(*services.image, topic, index);
    if (!services.image->topic(topic))
      described.error_message = std::string(wire::error_message(described.error_code));
  }
  return described;
}

}  // namespace

void handle_describe_producers(RequestContext& context, wire::DescribeProducersRequest request,
                               wire::Reply<wire::DescribeProducersResponse> reply) {
  wire::DescribeProducersResponse response;
  for (const auto& topic : request.topics) response.topics.emplace_back().name = topic.name;
  auto step = [&services = context.services, topics = std::move(request.topics),
               response = std::move(response), reply = std::move(reply),
               next = size_t{0}]() mutable -> std::optional<Micros> {
    for (; next < topics.size(); ++next) {
      const auto& asked = topics[next].partition_indexes;
      auto& described = response.topics[next].partitions;
      if (described.size() == asked.size()) continue;
      described.push_back(describe_producers(services, topics[next].name, asked[described.size()]));
      return 1 + described.back().active_producers.size();
    }
    reply(std::move(response));
    return std::nullopt;
  };
  describe_in_steps(context.services, std::move(step));
}

}  // namespace api

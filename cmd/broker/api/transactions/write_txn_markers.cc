// WriteTxnMarkers (key 27), v0-v2.  v1: flexible.  v2: the transaction.version (KIP-1228).
// Sent by transaction coordinators, and by a tool that ends a hanging transaction.
#include "wire/api/write_txn_markers.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <tuple>
#include <utility>

#include "cluster/config/broker_config.h"
#include "cluster/groups/group_coordinator.h"
#include "cluster/replica/leader/leader.h"
#include "cluster/replica/replica_set.h"
#include "cmd/broker/api/transactions/handlers.h"
#include "wire/records/control_record.h"

namespace api {
namespace {

using cluster::replica::AppendOutcome;
using wire::ErrorCode;
using wire::WriteTxnMarkersRequest;
using wire::WriteTxnMarkersResponse;

// A pending WriteTxnMarkers: responds when every partition has reported the outcome of its marker,
// and the last reference to this goes.
class PendingMarkers {
 public:
  explicit PendingMarkers(wire::Reply<WriteTxnMarkersResponse> reply) : reply_(std::move(reply)) {}
  ~PendingMarkers() { reply_(std::move(response_)); }

  // The outcome of the request's `marker`th marker in a partition.  If a producer has several
  // there, the response has the outcome of the last one in the request, whichever is written first.
  void add(size_t marker, wire::ProducerId producer, const std::string& topic,
           wire::PartitionIndex partition, ErrorCode error) {
    size_t& reported = reported_[{producer, topic, partition}];
    if (marker < reported) return;
    reported = marker;
    auto& topics = of(producer).topics;
    auto found = std::find_if(topics.begin(), topics.end(),
                              [&](const auto& each) { return each.name == topic; });
    if (found == topics.end()) {
      topics.emplace_back().name = topic;
      found = std::prev(topics.end());
    }
    for (auto& known : found->partitions) {
      if (known.partition_index == partition) {
        known.error_code = error;
        return;
      }
    }
    found->partitions.push_back({partition, error});
  }

 private:
  WriteTxnMarkersResponse::WritableTxnMarkerResult& of(wire::ProducerId producer) {
    for (auto& marker : response_.markers) {
      if (marker.producer_id == producer) return marker;
    }
    response_.markers.emplace_back().producer_id = producer;
    return response_.markers.back();
  }

  wire::Reply<WriteTxnMarkersResponse> reply_;
  WriteTxnMarkersResponse response_;
  // The number of the marker whose outcome the response has of a partition.
  std::map<std::tuple<wire::ProducerId, std::string, wire::PartitionIndex>, size_t> reported_;
};

// Transaction coordinators retry on NOT_LEADER_OR_FOLLOWER.
ErrorCode for_transaction_coordinator(ErrorCode error) {
  switch (error) {
    case ErrorCode::kCoordinatorNotAvailable:
    case ErrorCode::kCoordinatorLoadInProgress:
    case ErrorCode::kNotCoordinator:
      return ErrorCode::kNotLeaderOrFollower;
    default:
      return error;
  }
}

constexpr int8_t kUnknownTransactionVersion = -1;

// No batch can have such a marker.  Kafka refuses an epoch below -1 only when it appends the
// marker.
bool lacks_producer(const WriteTxnMarkersRequest::WritableTxnMarker& marker) {
  return marker.producer_id < 0 || marker.producer_epoch == wire::kNoProducerEpoch;
}

// Kafka fails to build the batch of such a marker, and fails the whole request with that.
bool fails_to_build(const Services& services,
                    const WriteTxnMarkersRequest::WritableTxnMarker& marker) {
  if (!lacks_producer(marker)) return false;
  for (const auto& topic : marker.topics) {
    if (topic.name == cluster::groups::kOffsetsTopic) continue;
    for (const wire::PartitionIndex index : topic.partition_indexes) {
      if (services.records.replicas->find(topic.name, index)) return true;
    }
  }
  return false;
}

}  // namespace

WriteTxnMarkersResponse refused_markers(const WriteTxnMarkersRequest& request, ErrorCode error) {
  // Of several markers for one producer the last counts, and a partition is there once.
  std::map<wire::ProducerId, std::map<std::string, std::set<wire::PartitionIndex>>> refused;
  for (const auto& marker : request.markers) {
    auto& partitions = refused[marker.producer_id];
    partitions.clear();
    for (const auto& topic : marker.topics) {
      for (const wire::PartitionIndex index : topic.partition_indexes)
        partitions[topic.name].insert(index);
    }
  }
  WriteTxnMarkersResponse response;
  for (const auto& [producer, topics] : refused) {
    auto& result = response.markers.emplace_back();
    result.producer_id = producer;
    for (const auto& [name, partitions] : topics) {
      auto& topic = result.topics.emplace_back();
      topic.name = name;
      for (const wire::PartitionIndex index : partitions)
        topic.partitions.push_back({index, error});
    }
  }
  return response;
}

void handle_write_txn_markers(RequestContext& context, WriteTxnMarkersRequest request,
                              wire::Reply<WriteTxnMarkersResponse> reply) {
  Services& services = context.services;
  const auto failing =
      std::find_if(request.markers.begin(), request.markers.end(),
                   [&](const auto& marker) { return fails_to_build(services, marker); });
  if (failing != request.markers.end()) {
    reply(refused_markers(request, ErrorCode::kUnknownServerError));
    // As in Kafka, the markers before it are written nevertheless.
    reply =
        wire::Reply<WriteTxnMarkersResponse>([](const std::optional<WriteTxnMarkersResponse>&) {});
    request.markers.erase(failing, request.markers.end());
  }
  const auto pending = std::make_shared<PendingMarkers>(std::move(reply));
  const wire::DurationMs timeout_ms = services.config->get_int("request.timeout.ms");
  for (size_t number = 0; number < request.markers.size(); ++number) {
    const auto& each = request.markers[number];
    const wire::EndTransactionMarker marker{.producer_id = each.producer_id,
                                            .producer_epoch = each.producer_epoch,
                                            .committed = each.transaction_result,
                                            .coordinator_epoch = each.coordinator_epoch};
    for (const auto& topic : each.topics) {
      for (const wire::PartitionIndex index : topic.partition_indexes) {
        const auto done = [pending, number, producer = each.producer_id, name = topic.name,
                           index](ErrorCode error) {
          pending->add(number, producer, name, index, error);
        };
        const auto partition = services.records.replicas->find(topic.name, index);
        if (!partition) {
          done(ErrorCode::kUnknownTopicOrPartition);
        } else if (lacks_producer(each)) {
          done(ErrorCode::kUnknownServerError);  // of __consumer_offsets: it fails alone
        } else if (each.transaction_version == kUnknownTransactionVersion &&
                   partition->is_leader()) {
          done(ErrorCode::kUnknownServerError);
        } else if (topic.name == cluster::groups::kOffsetsTopic) {
          services.coordinators.groups->end_transaction(
              index, marker, each.transaction_version,
              [done](ErrorCode error) { done(for_transaction_coordinator(error)); });
        } else if (!partition->is_leader()) {
          done(partition->check_leader(wire::kNoEpoch));
        } else {
          partition->as_leader()->append_marker(
              marker, each.transaction_version, timeout_ms,
              [done](const AppendOutcome& outcome) { done(outcome.error); });
        }
      }
    }
  }
}

}  // namespace api

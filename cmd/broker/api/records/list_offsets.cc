// ListOffsets (key 2), v0-v11.  v0: a list of offsets.  v1: KIP-79.  v2: isolation level.  v4: leader epochs.  v6: flexible.  v7: max
// timestamp (KIP-734). v8: earliest local (KIP-405).  v9: latest tiered (KIP-1005).  v10: timeout.
// v11: earliest pending upload (KIP-1023).
#include "wire/api/list_offsets.h"

#include <map>
#include <memory>
#include <utility>
#include <vector>

#include "cluster/metadata/image.h"
#include "cluster/replica/pending_lookups.h"
#include "cluster/replica/replica_set.h"
#include "cmd/broker/api/listing.h"
#include "cmd/broker/api/missing_partition.h"
#include "cmd/broker/api/records/handlers.h"
#include "cmd/broker/api/records/isolation_level.h"
#include "cmd/broker/api/records/sync_wait.h"

namespace api {

namespace {

using cluster::replica::Isolation;
using cluster::replica::Responder;
using wire::ErrorCode;

constexpr wire::NodeId kConsumer = -1;
constexpr int16_t kVersionOfLists = 0;

// What a pending request keeps of its context.
struct ListContext {
  Services& services;
  int16_t api_version;
};

// Special timestamps that the version of the request does not have.
bool timestamp_is_unsupported(wire::TimestampMs timestamp, int16_t version) {
  switch (timestamp) {
    case cluster::replica::kMaxTimestamp:
      return version < 7;
    case cluster::replica::kEarliestLocalTimestamp:
      return version < 8;
    case cluster::replica::kLatestTieredTimestamp:
      return version < 9;
    case cluster::replica::kEarliestPendingUploadTimestamp:
      return version < 11;
    default:
      return timestamp < cluster::replica::kEarliestTimestamp;
  }
}

// Consumers see no further than their isolation allows; replicas (and the debugging id -2) see all.
std::optional<Isolation> isolation_of(const wire::ListOffsetsRequest& request) {
  if (request.replica_id != kConsumer) return std::nullopt;
  return static_cast<Isolation>(request.isolation_level);
}

// Kafka's tools ask a follower for its own offsets with this id.
Responder responder_of(const wire::ListOffsetsRequest& request) {
  constexpr wire::NodeId kDebuggingConsumer = -2;
  return request.replica_id == kDebuggingConsumer ? Responder::kAnyReplica : Responder::kLeader;
}

// The partition, or why there is none here.
wire::Result<std::shared_ptr<cluster::replica::Partition>> find_partition(
    const ListContext& context, const std::string& topic, wire::PartitionIndex index) {
  if (auto partition = context.services.records.replicas->find(topic, index)) return partition;
  return wire::Error{missing_partition_error(*context.services.image, topic, index), {}};
}

// v0: where segments begin.
ErrorCode list_segments(const ListContext& context, const wire::ListOffsetsRequest& request,
                        const std::string& topic,
                        const wire::ListOffsetsRequest::ListOffsetsPartition& asked,
                        wire::ListOffsetsResponse::ListOffsetsPartitionResponse& result) {
  if (asked.timestamp < cluster::replica::kEarliestTimestamp) {
    return ErrorCode::kUnsupportedVersion;
  }
  const auto partition = find_partition(context, topic, asked.partition_index);
  if (!partition.ok()) return partition.error().code;
  // Apache makes an array of that size.
  if (asked.max_num_offsets < 0) return ErrorCode::kUnknownServerError;
  auto offsets =
      (*partition)
          ->segment_offsets_before(asked.timestamp, static_cast<size_t>(asked.max_num_offsets),
                                   request.replica_id == kConsumer, responder_of(request));
  if (!offsets.ok()) return offsets.error().code;
  result.old_style_offsets = *std::move(offsets);
  return ErrorCode::kNone;
}

// v0: topics and partitions as they were asked for.
wire::ListOffsetsResponse list_segments_of_all(const ListContext& context,
                                               const wire::ListOffsetsRequest& request) {
  wire::ListOffsetsResponse response;
  for (const auto& topic : request.topics) {
    auto& listed = response.topics.emplace_back();
    listed.name = topic.name;
    for (const auto& asked : topic.partitions) {
      auto& result = listed.partitions.emplace_back();
      result.partition_index = asked.partition_index;
      result.error_code = list_segments(context, request, topic.name, asked, result);
    }
  }
  return response;
}

// A request of v1 or later, until each of its partitions has a result.
class PendingListOffsets : public std::enable_shared_from_this<PendingListOffsets> {
 public:
  PendingListOffsets(ListContext context, wire::ListOffsetsRequest request,
                     wire::Reply<wire::ListOffsetsResponse> reply)
      : context_(context), request_(std::move(request)), reply_(std::move(reply)) {}

  void start();

 private:
  using Asked = wire::ListOffsetsRequest::ListOffsetsPartition;
  using Listed = wire::ListOffsetsResponse::ListOffsetsPartitionResponse;
  // By the path of the log directory, so that a disk that hangs fails no lookup on another.
  using Lookups = std::map<std::string, std::shared_ptr<cluster::replica::PendingLookups>>;

  struct Entry {
    const std::string& topic;
    const Asked& asked;
    Listed& result;
  };

  // False once all entries are listed, or left to their lookups.
  bool list_next(size_t count);
  void list(const std::string& topic, const Asked& asked, Listed& result);
  // False if the disk is reading for it.
  bool try_lookup(const std::string& topic, const Asked& asked, Listed& result) const;
  // OFFSET_NOT_AVAILABLE is of v5; before, a consumer retried on LEADER_NOT_AVAILABLE (KIP-207).
  ErrorCode for_version(ErrorCode code) const {
    const bool is_unknown = code == ErrorCode::kOffsetNotAvailable && context_.api_version < 5;
    return is_unknown ? ErrorCode::kLeaderNotAvailable : code;
  }

  const ListContext context_;
  const wire::ListOffsetsRequest request_;
  wire::Reply<wire::ListOffsetsResponse> reply_;
  wire::ListOffsetsResponse response_;
  std::vector<Entry> entries_;
  size_t next_entry_ = 0;
  Lookups lookups_;
  size_t pending_directories_ = 0;
};

// Apache keeps the partitions in a map.  Each is in the response once, with an error if it was named twice;
// a topic without partitions is not in the response.
void PendingListOffsets::start() {
  std::map<std::string, std::map<wire::PartitionIndex, const Asked*>> topics;  // null: named twice
  for (const auto& topic : request_.topics) {
    for (const Asked& asked : topic.partitions) {
      const auto [entry, is_new] = topics[topic.name].emplace(asked.partition_index, &asked);
      if (!is_new) entry->second = nullptr;
    }
  }
  // The entries refer to the response, so its parts must not move.
  response_.topics.reserve(topics.size());
  for (const auto& [topic, partitions] : topics) {
    auto& listed = response_.topics.emplace_back();
    listed.name = topic;
    listed.partitions.reserve(partitions.size());
    for (const auto& [index, asked] : partitions) {
      Listed& result = listed.partitions.emplace_back();
      result.partition_index = index;
      if (asked == nullptr) {
        result.error_code = ErrorCode::kInvalidRequest;
      } else if (timestamp_is_unsupported(asked->timestamp, context_.api_version)) {
        result.error_code = ErrorCode::kUnsupportedVersion;
      } else {
        entries_.push_back({listed.name, *asked, result});
      }
    }
  }
  auto slice = [self = shared_from_this()](size_t count) { return self->list_next(count); };
  // Lag exporters ask for every partition of the broker.
  if (entries_.size() > listed_at_once(context_.services))
    return list_in_slices(context_.services, std::move(slice));
  slice(entries_.size());
}

bool PendingListOffsets::list_next(size_t count) {
  for (; count > 0 && next_entry_ < entries_.size(); --count) {
    const Entry& entry = entries_[next_entry_++];
    list(entry.topic, entry.asked, entry.result);
  }
  if (next_entry_ < entries_.size()) return true;
  const Lookups lookups = std::exchange(lookups_, {});  // they own this from now on
  if (lookups.empty()) reply_(std::move(response_));
  pending_directories_ = lookups.size();
  for (const auto& [path, of_directory] : lookups) {
    of_directory->start([self = shared_from_this()] {
      if (--self->pending_directories_ == 0) self->reply_(std::move(self->response_));
    });
  }
  return false;
}

void PendingListOffsets::list(const std::string& topic, const Asked& asked, Listed& result) {
  const Services& services = context_.services;
  const bool reads_log = asked.timestamp >= 0 || asked.timestamp == cluster::replica::kMaxTimestamp;
  const auto partition =
      reads_log ? services.records.replicas->find(topic, asked.partition_index) : nullptr;
  if (partition == nullptr || partition->log() == nullptr) {
    try_lookup(topic, asked, result);
    return;
  }
  result.error_code = for_version(ErrorCode::kOffsetNotAvailable);  // stays if the disk hangs
  storage::LogDirectory& directory = partition->log()->directory();
  auto& of_directory = lookups_[directory.path()];
  if (of_directory == nullptr)
    of_directory = std::make_shared<cluster::replica::PendingLookups>(*services.timers, directory);
  of_directory->add([this, &topic, &asked, &result] { return try_lookup(topic, asked, result); });
}

bool PendingListOffsets::try_lookup(const std::string& topic, const Asked& asked,
                                    Listed& result) const {
  const auto partition = find_partition(context_, topic, asked.partition_index);
  const auto found = partition.ok()
                         ? (*partition)
                               ->offset_for(asked.timestamp, asked.current_leader_epoch,
                                            isolation_of(request_), responder_of(request_))
                         : partition.error();
  if (!found.ok()) {
    result.error_code = for_version(found.error().code);
    return true;
  }
  if (found->is_cold) return false;
  result.error_code = ErrorCode::kNone;
  result.offset = found->offset;
  result.timestamp = found->timestamp;
  result.leader_epoch = found->leader_epoch;
  return true;
}

// Every partition gets the code, as often as it was named.
wire::ListOffsetsResponse refuse_all(const wire::ListOffsetsRequest& request, ErrorCode code) {
  wire::ListOffsetsResponse response;
  for (const auto& topic : request.topics) {
    auto& listed = response.topics.emplace_back();
    listed.name = topic.name;
    for (const auto& asked : topic.partitions) {
      auto& result = listed.partitions.emplace_back();
      result.partition_index = asked.partition_index;
      result.error_code = code;
    }
  }
  return response;
}

std::vector<std::shared_ptr<cluster::replica::Partition>> partitions_of(
    const Services& services, const wire::ListOffsetsRequest& request) {
  std::vector<std::shared_ptr<cluster::replica::Partition>> partitions;
  for (const auto& topic : request.topics) {
    for (const auto& asked : topic.partitions)
      partitions.push_back(services.records.replicas->find(topic.name, asked.partition_index));
  }
  return partitions;
}

void respond(ListContext context, wire::ListOffsetsRequest request,
             wire::Reply<wire::ListOffsetsResponse> reply) {
  if (context.api_version == kVersionOfLists) return reply(list_segments_of_all(context, request));
  std::make_shared<PendingListOffsets>(context, std::move(request), std::move(reply))->start();
}

}  // namespace

void handle_list_offsets(RequestContext& context, wire::ListOffsetsRequest request,
                         wire::Reply<wire::ListOffsetsResponse> reply) {
  if (!is_isolation_level(request.isolation_level)) {
    return reply(refuse_all(request, ErrorCode::kUnknownServerError));
  }
  std::vector<std::shared_ptr<cluster::replica::Partition>> unsynced;
  if (request.replica_id == kConsumer) unsynced = partitions_of(context.services, request);
  wait_for_sync(context.services, unsynced,
                [list = ListContext{context.services, context.api_version},
                 request = std::move(request), reply = std::move(reply)]() mutable {
                  respond(list, std::move(request), std::move(reply));
                });
}

}  // namespace api

// DeleteRecords (key 21), v0-v2.  v2: flexible.  Moves the log start; offset -1 is the high
// watermark.  Responds when the followers have moved theirs, too (pending_deletes.h).
//
// Apache keeps the partitions of a request in a map: one that is named twice is in the
// response once, for the last offset, and a topic without partitions is not in it.
#include "wire/api/delete_records.h"

#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "cluster/metadata/image.h"
#include "cluster/replica/leader/leader.h"
#include "cluster/replica/replica_set.h"
#include "cmd/broker/api/internal_topics.h"
#include "cmd/broker/api/missing_partition.h"
#include "cmd/broker/api/records/handlers.h"
#include "cmd/broker/api/records/sync_wait.h"

namespace api {
namespace {

using cluster::replica::DeleteDone;
using cluster::replica::DeleteOutcome;
using wire::ErrorCode;

constexpr wire::Offset kHighWatermark = -1;

// By topic and partition: before which offset.
using OffsetsByTopic = std::map<std::string, std::map<wire::PartitionIndex, wire::Offset>>;

// One request, until each of its partitions has a result.
class PendingDelete : public std::enable_shared_from_this<PendingDelete> {
 public:
  PendingDelete(const Services& services, wire::DurationMs timeout_ms,
                wire::Reply<wire::DeleteRecordsResponse> reply)
      : services_(services),
        deadline_ms_(services.clock->monotonic_ms() + timeout_ms),
        reply_(std::move(reply)) {}

  void start(const OffsetsByTopic& asked);

 private:
  void delete_before(const std::string& topic, wire::PartitionIndex index, wire::Offset offset,
                     DeleteDone done);
  void complete_one() {
    if (--pending_ == 0) reply_(std::move(response_));
  }

  const Services& services_;
  const wire::TimestampMs deadline_ms_;  // monotonic
  wire::Reply<wire::DeleteRecordsResponse> reply_;
  wire::DeleteRecordsResponse response_;
  size_t pending_ = 1;  // the partitions without a result, and start()
};

void PendingDelete::start(const OffsetsByTopic& asked) {
  for (const auto& [topic, partitions] : asked) {
    response_.topics.emplace_back().name = topic;
    for (const auto& [index, offset] : partitions) {
      auto& results = response_.topics.back().partitions;
      results.emplace_back().partition_index = index;
      ++pending_;
      delete_before(topic, index, offset,
                    [self = shared_from_this(), topic_at = response_.topics.size() - 1,
                     partition_at = results.size() - 1](DeleteOutcome outcome) {
                      auto& result = self->response_.topics[topic_at].partitions[partition_at];
                      result.error_code = outcome.error;
                      result.low_watermark = outcome.low_watermark;
                      self->complete_one();
                    });
    }
  }
  complete_one();
}

void PendingDelete::delete_before(const std::string& topic, wire::PartitionIndex index,
                                  wire::Offset offset, DeleteDone done) {
  const auto partition = services_.records.replicas->find(topic, index);
  if (partition == nullptr)
    return done({.error = missing_partition_error(*services_.image, topic, index)});
  if (is_internal_topic(topic)) return done({.error = ErrorCode::kInvalidTopicException});
  cluster::replica::Leader* const leader = partition->as_leader();
  if (leader == nullptr) return done({.error = partition->check_leader(wire::kNoEpoch)});
  const auto target = leader->delete_records_before(offset);
  if (!target.ok()) return done({.error = target.error().code});
  leader->pending_deletes().add(*target, deadline_ms_ - services_.clock->monotonic_ms(),
                                std::move(done));
}

}  // namespace

void handle_delete_records(RequestContext& context, wire::DeleteRecordsRequest request,
                           wire::Reply<wire::DeleteRecordsResponse> reply) {
  OffsetsByTopic asked;
  std::vector<std::shared_ptr<cluster::replica::Partition>> unsynced;
  for (const auto& topic : request.topics) {
    for (const auto& each : topic.partitions) {
      asked[topic.name][each.partition_index] = each.offset;
      auto partition = context.services.records.replicas->find(topic.name, each.partition_index);
      const bool to_end = each.offset == kHighWatermark ||
                          (partition != nullptr && each.offset > partition->high_watermark());
      if (to_end) unsynced.push_back(std::move(partition));
    }
  }
  auto pending =
      std::make_shared<PendingDelete>(context.services, request.timeout_ms, std::move(reply));
  wait_for_sync(
      context.services, unsynced,
      [pending = std::move(pending), asked = std::move(asked)] { pending->start(asked); });
}

}  // namespace api

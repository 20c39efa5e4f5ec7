// OffsetForLeaderEpoch (key 23), v0-v4.  v1: the epoch that was found.  v2: the client's epoch.
// v3: the replica's id (KIP-392).  v4: flexible.
#include "wire/api/offset_for_leader_epoch.h"

#include <utility>

#include "cluster/metadata/image.h"
#include "cluster/replica/replica_set.h"
#include "cmd/broker/api/missing_partition.h"
#include "cmd/broker/api/records/handlers.h"

namespace api {

void handle_offset_for_leader_epoch(RequestContext& context,
                                    wire::OffsetForLeaderEpochRequest request,
                                    wire::Reply<wire::OffsetForLeaderEpochResponse> reply) {
  wire::OffsetForLeaderEpochResponse response;
  for (const auto& topic : request.topics) {
    auto& epochs = response.topics.emplace_back();
    epochs.topic = topic.topic;
    for (const auto& asked : topic.partitions) {
      auto& end = epochs.partitions.emplace_back();
      end.partition = asked.partition;
      const auto partition = context.services.records.replicas->find(topic.topic, asked.partition);
      if (!partition) {
        end.error_code =
            missing_partition_error(*context.services.image, topic.topic, asked.partition);
        continue;
      }
      end.error_code = partition->check_leader(asked.current_leader_epoch);
      if (end.error_code != wire::ErrorCode::kNone) continue;
      const storage::Log& log = *partition->log();
      const auto found =
          log.leader_epochs().end_offset_for(asked.leader_epoch, log.log_end_offset());
      end.leader_epoch = found.epoch;
      end.end_offset = found.end_offset;
    }
  }
  reply(std::move(response));
}

}  // namespace api

// Deletes the first records of a partition, often up to an offset within a batch. Once the leader
// confirms that, no in-sync replica may serve them again, not after a crash either.
#include "wire/api/delete_records.h"

#include <algorithm>
#include <utility>

#include "sim/cluster/operations/kinds.h"

namespace sim {
namespace {

class DeleteRecords final : public Operation {
 public:
  using Operation::Operation;

  void act() override {
    const auto image = metadata();
    const auto chosen = choose_partition(image.get(), may_delete_records, 60);
    if (!chosen) return;
    CommittedLog& log = world_.history.log(*chosen);
    SimNode* const leader = world_.node(leader_of(*image, chosen->key));
    if (leader == nullptr || log.end() <= log.highest_start) return;
    const auto count = static_cast<uint64_t>(log.end() - log.highest_start);
    const wire::Offset offset =
        log.end() - random_.up_to(random_.chance(50) ? count : std::min<uint64_t>(count, 4));
    wire::Offset& deletable = world_.history.deletable_below[log.name()];
    deletable = std::max(deletable, offset);
    send(*leader, *chosen, offset);
  }

 private:
  // As the broker knows it; null if it does not run.
  static cluster::metadata::PartitionPtr state_at(SimNode& broker, const PartitionKey& key) {
    const auto topic = broker.is_running() ? broker.services().image->topic(key.topic) : nullptr;
    if (topic == nullptr || topic->partition(key.index) == nullptr) return nullptr;
    return topic->partitions[static_cast<size_t>(key.index)];
  }

  void send(SimNode& leader, const ChosenPartition& chosen, wire::Offset offset) {
    world_.trace("records of {} are deleted below {}", chosen.name(), offset);
    wire::DeleteRecordsRequest request;
    request.timeout_ms = 800;
    request.topics.push_back({chosen.topic, {{chosen.key.index, offset}}});
    call<wire::DeleteRecordsResponse>(
        leader.id(), std::move(request),
        [this, &leader, chosen, offset, before = state_at(leader, chosen.key)](auto response) {
          if (!response || world_.history.deleted_topics.contains(chosen.key.topic)) return;
          const auto& result = response->topics.at(0).partitions.at(0);
          if (result.error_code != wire::ErrorCode::kNone) return;
          ++deletions_;
          world_.trace("{} starts at {}", chosen.name(), result.low_watermark);
          if (result.low_watermark < offset)
            world_.history.fail("{}: records below {} are deleted, and the low watermark is {}",
                                chosen.name(), offset, result.low_watermark);
          // Otherwise it is not known which replicas the leader had to wait for.
          if (before == nullptr || state_at(leader, chosen.key) != before) return;
          for (const wire::NodeId replica : before->isr)
            check_.on_records_deleted(replica, chosen.key, offset);
        });
  }

  uint64_t& deletions_ = counter("delete records");
};

}  // namespace

std::unique_ptr<Operation> make_delete_records(const OperationContext& context) {
  return std::make_unique<DeleteRecords>(context);
}

}  // namespace sim

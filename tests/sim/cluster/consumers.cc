#include "sim/cluster/consumers.h"

#include <algorithm>
#include <set>

#include "cluster/groups/group_coordinator.h"
#include "wire/records/control_record.h"
#include "wire/records/record.h"

namespace sim {

using wire::ErrorCode;

void Consumer::next() {
  const auto image = metadata();
  const auto chosen = choose_busy_partition(image.get());
  if (!chosen) return later(pause());
  const wire::NodeId leader = leader_of(*image, chosen->key);
  if (leader == wire::kNoNode) return later(pause());
  const wire::Epoch epoch =
      image->topic(chosen->key.topic)->partition(chosen->key.index)->leader_epoch;
  if (random_.chance(10)) return ask_for_latest(*chosen, leader, epoch);
  // As a new consumer would. Older records come from the files, not from memory.
  if (random_.chance(3)) go_to_start(*chosen);
  if (epoch < positions_[chosen->key].leader_epoch) return later(pause());
  fetch(*chosen, leader, epoch);
}

void Consumer::go_to_start(const ChosenPartition& chosen) {
  Position& position = positions_[chosen.key];
  const CommittedLog& log = world_.history.log(chosen);
  position.offset = log.highest_start;
  if (!log.leaders.empty()) position.leader_epoch = log.leaders.rbegin()->first;
  position.last_epoch = wire::kNoEpoch;
}

void Consumer::fetch(const ChosenPartition& chosen, wire::NodeId leader, wire::Epoch leader_epoch) {
  const Position& position = positions_[chosen.key];
  wire::FetchRequest request;
  request.max_wait_ms = 100;
  request.min_bytes = 1;
  const bool shows_aborted = world_.settings.fault == PlantedFault::kShowsAborted;
  request.isolation_level = read_committed_ && !shows_aborted ? 1 : 0;
  auto& topic = request.topics.emplace_back();
  topic.topic_id = chosen.key.topic;
  auto& asked = topic.partitions.emplace_back();
  asked.partition = chosen.key.index;
  asked.current_leader_epoch = leader_epoch;
  asked.fetch_offset = position.offset;
  // A leader does not know epochs whose records were deleted or compacted before it copied them.
  if (chosen.topic == kLastingTopic) asked.last_fetched_epoch = position.last_epoch;
  asked.partition_max_bytes = 1 << 20;
  call<wire::FetchResponse>(leader, std::move(request),
                            [this, chosen](std::optional<wire::FetchResponse> response) {
                              if (response && response->error_code == ErrorCode::kNone)
                                on_fetched(chosen, response->responses.at(0).partitions.at(0));
                              later(pause());
                            },
                            {.version = 16});
}

void Consumer::on_fetched(const ChosenPartition& chosen,
                          const wire::FetchResponse::PartitionData& data) {
  const Position& position = positions_[chosen.key];
  if (data.error_code == ErrorCode::kOffsetOutOfRange) {
    if (position.offset < world_.history.log(chosen).highest_start) return go_to_start(chosen);
    world_.history.fail("{}-{}: a consumer has read up to {}, and that is out of range",
                        chosen.topic, chosen.key.index, position.offset);
  }
  if (data.error_code != ErrorCode::kNone) return;
  got_on();
  if (data.diverging_epoch.epoch != wire::kNoEpoch) {
    world_.history.fail("{}-{}: a consumer has read up to {} of epoch {}, and is told to go back",
                        chosen.topic, chosen.key.index, position.offset, position.last_epoch);
    return;
  }
  if (data.last_stable_offset > data.high_watermark)
    world_.history.fail("{}-{}: last stable offset {} above the high watermark {}", chosen.topic,
                        chosen.key.index, data.last_stable_offset, data.high_watermark);
  if (data.records) take_records(chosen, data);
}

void Consumer::take_records(const ChosenPartition& chosen,
                            const wire::FetchResponse::PartitionData& data) {
  Position& position = positions_[chosen.key];
  // As Kafka's clients leave out what was aborted.
  std::vector<wire::FetchResponse::AbortedTransaction> listed;
  if (data.aborted_transactions) listed = *data.aborted_transactions;
  std::sort(listed.begin(), listed.end(),
            [](const auto& a, const auto& b) { return a.first_offset < b.first_offset; });
  auto next_listed = listed.begin();
  std::set<wire::ProducerId> aborted;
  CommittedLog& committed = world_.history.log(chosen);
  for (const LogEntry& entry : parse_entries(*data.records)) {
    world_.history.on_committed(address(), committed, entry);
    if (entry.base > position.offset && !committed.is_compacted())
      world_.history.fail("{}: a consumer at {} is given offset {}", committed.name(),
                          position.offset, entry.base);
    position.offset = entry.next;
    position.last_epoch = entry.epoch;
    if (!read_committed_ || !entry.batch) continue;
    const wire::RecordBatchView& batch = *entry.batch;
    for (; next_listed != listed.end() && next_listed->first_offset <= batch.last_offset();
         ++next_listed) {
      aborted.insert(next_listed->producer_id);
    }
    if (batch.is_control()) {
      const auto marker = wire::parse_end_transaction_batch(batch);
      if (marker.ok() && marker->has_value() && !(*marker)->committed)
        aborted.erase((*marker)->producer_id);
      continue;
    }
    if (batch.is_transactional() && aborted.contains(batch.producer_id())) continue;
    (void)wire::for_each_record_view(batch, wire::kDefaultInflateLimit,
                                     [this](const wire::RecordView& record) {
                                       const size_t number = record_number(record);
                                       if (number < world_.history.records.size())
                                         world_.history.records[number].read_committed = true;
                                       return true;
                                     });
  }
}

void Consumer::ask_for_latest(const ChosenPartition& chosen, wire::NodeId leader,
                              wire::Epoch leader_epoch) {
  wire::ListOffsetsRequest request;
  request.replica_id = -1;
  auto& topic = request.topics.emplace_back();
  topic.name = chosen.topic;
  auto& asked = topic.partitions.emplace_back();
  asked.partition_index = chosen.key.index;
  asked.current_leader_epoch = leader_epoch;
  asked.timestamp = -1;
  call<wire::ListOffsetsResponse>(
      leader, std::move(request),
      [this, chosen](std::optional<wire::ListOffsetsResponse> response) {
        if (response) {
          const auto& told = response->topics.at(0).partitions.at(0);
          wire::Offset& latest = positions_[chosen.key].latest;
          // Asked by name, a topic that was made again has another end.
          const bool is_same = !chosen.topic.starts_with(kPassingPrefix);
          if (is_same && told.error_code == ErrorCode::kNone && told.offset < latest)
            world_.history.fail("{}-{}: the latest offset goes back from {} to {} (epoch {})",
                                chosen.topic, chosen.key.index, latest, told.offset,
                                told.leader_epoch);
          latest = std::max(latest, told.offset);
        }
        later(pause());
      });
}

// --- Offsets -------------------------------------------------------------------------------------

std::string OffsetCommitter::group_of(wire::Offset offset) const {
  return fmt::format("group-{}-{}", number_, std::clamp<wire::Offset>(offset, 0, kQuietGroups));
}

void OffsetCommitter::next() {
  std::optional<wire::Offset> to_check;
  if (acknowledged_ == tried_) {
    if (!is_checked_ && (is_winding_down() || random_.chance(30))) {
      to_check = acknowledged_;
    } else if (!is_winding_down()) {
      ++tried_;
    } else if (quiet_checked_ < std::min(kQuietGroups, acknowledged_)) {
      to_check = quiet_checked_;
    } else {
      return later(1);
    }
  }
  const auto image = metadata();
  const wire::NodeId coordinator = image && image->topic(kLastingTopic) != nullptr
                                       ? coordinator_of(*image, cluster::groups::kOffsetsTopic,
                                                        group_of(to_check.value_or(tried_)))
                                       : wire::kNoNode;
  if (coordinator == wire::kNoNode) return again();
  to_check ? fetch(coordinator, *to_check) : commit(coordinator);
}

void OffsetCommitter::commit(wire::NodeId coordinator) {
  is_checked_ = false;
  wire::OffsetCommitRequest request;
  request.group_id = group_of(tried_);
  auto& topic = request.topics.emplace_back();
  topic.name = kLastingTopic;
  topic.partitions.emplace_back().committed_offset = tried_;
  call<wire::OffsetCommitResponse>(
      coordinator, std::move(request),
      [this](std::optional<wire::OffsetCommitResponse> response) {
        if (response && response->topics.at(0).partitions.at(0).error_code == ErrorCode::kNone) {
          acknowledged_ = tried_;
          got_on();
        }
        again();
      },
      {.version = 9});
}

void OffsetCommitter::fetch(wire::NodeId coordinator, wire::Offset expected) {
  wire::OffsetFetchRequest request;
  auto& group = request.groups.emplace_back();
  group.group_id = group_of(expected);
  auto& topic = group.topics.emplace().emplace_back();
  topic.name = kLastingTopic;
  topic.partition_indexes = {0};
  call<wire::OffsetFetchResponse>(
      coordinator, std::move(request),
      [this, expected](std::optional<wire::OffsetFetchResponse> response) {
        if (response && response->groups.at(0).error_code == ErrorCode::kNone)
          on_fetched(response->groups.at(0), expected);
        again();
      },
      {.version = 9});
}

void OffsetCommitter::on_fetched(const wire::OffsetFetchResponse::OffsetFetchResponseGroup& group,
                                 wire::Offset expected) {
  const auto& partition = group.topics.at(0).partitions.at(0);
  if (partition.error_code != ErrorCode::kNone) return;
  is_checked_ = true;
  if (expected != acknowledged_) ++quiet_checked_;
  if (partition.committed_offset != expected)
    world_.history.fail("{} has committed {}, and is told {}", group_of(expected), expected,
                        partition.committed_offset);
}

}  // namespace sim

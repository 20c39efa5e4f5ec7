#include "cluster/replica/repair/batch_repairs.h"

#include <algorithm>
#include <utility>

#include "storage/log/log.h"
#include "wire/base/log.h"

namespace cluster::replica {
namespace {

constexpr size_t kRepairsMax = 8;  // a connection each
constexpr size_t kUnmendedMax = 64;
constexpr wire::DurationMs kPauseAfterFailureMs = 1'000;
constexpr wire::DurationMs kRetryUnreadMs = 10'000;

wire::FetchRequest repair_request(const ReplicaFetchers& fetchers, const Partition& partition,
                                  wire::Offset offset, bool as_consumer) {
  const ReplicaFetchOptions& options = fetchers.options();
  wire::FetchRequest request =
      as_consumer ? wire::FetchRequest() : ReplicaFetcher::request(fetchers.ports(), options);
  request.max_wait_ms = request.min_bytes = 0;
  request.max_bytes = options.response_max_bytes;
  FetchPartition asked;
  asked.target.topic_id = partition.topic_id();
  asked.target.partition = partition.name().partition;
  asked.fetch_offset = std::max(offset, partition.log()->log_start_offset());
  asked.current_leader_epoch = as_consumer ? wire::kNoEpoch : partition.leader_epoch();
  asked.max_bytes = options.partition_max_bytes;
  FetchSessionHandler session(FetchSessionHandler::Kind::kSessionless);
  session.put(std::move(asked));
  session.next(request);
  return request;
}

// It repeats only its own read.  A read before it would take the error of a failed open each time.
void log_damage(const std::weak_ptr<Partition>& handle, wire::Offset offset) {
  const auto partition = handle.lock();
  if (partition == nullptr || !is_in_service(partition->state()) ||
      !partition->log()->directory().online())
    return;
  storage::Log& log = *partition->log();
  if (log.checks().has_other_replicas()) {
    return wire::log::error(
        "{} has a damaged batch at offset {}. Check the disk, and `odradek cluster damage`",
        log.path(), offset);
  }
  const auto next_offset = log.checks().offset_after_damage(offset);
  if (!next_offset)
    return log.directory().after_reads([handle, offset] { log_damage(handle, offset); });
  wire::log::error(
      "{} has a damaged batch at offset {}, and no other replica, so consumers stop there. Check "
      "the disk. Restore a backup, or give the batch up: `odradek group reset-offsets` can move "
      "a group to offset {}. See \"Get past a damaged batch\" in docs/operate/recover.md",
      log.path(), offset, *next_offset);
}

}  // namespace

void remember_damage(storage::Log& log) {
  if (const wire::Status status = log.checks().remember_damage(); !status) {
    wire::log::warn("{}: the next start will not know of the damage: {}", log.name().to_string(),
                    status.error().detail);
  }
}

void BatchRepairs::add(const std::shared_ptr<Partition>& partition, wire::Offset offset) {
  const Key key{partition->topic_id(), partition->name().partition};
  std::shared_ptr<Repair>& repair = repairs_[key];
  if (repair == nullptr) repair = std::make_shared<Repair>(Repair{key, partition});
  if (!repair->is_busy) enqueue(repair, offset);
}

bool BatchRepairs::is_repairing(const Partition& partition) const {
  const auto found = repairs_.find({partition.topic_id(), partition.name().partition});
  return found != repairs_.end() && found->second->is_busy;
}

std::optional<wire::Offset> BatchRepairs::first_unmended(const Partition& partition) const {
  const auto found = repairs_.find({partition.topic_id(), partition.name().partition});
  if (found == repairs_.end() || found->second->unmended.empty()) return std::nullopt;
  return *found->second->unmended.begin();
}

std::shared_ptr<Partition> BatchRepairs::partition_of(const Repair& repair) const {
  auto partition = repair.partition.lock();
  if (partition == nullptr || !is_in_service(partition->state()) ||
      !partition->log()->directory().online() || image_of(*partition, services_) == nullptr)
    return nullptr;
  const auto& mark = partition->log()->suspect_mark();
  return !mark || mark->is_copying || partition->is_leader() ? partition : nullptr;
}

void BatchRepairs::enqueue(const Handle& handle, wire::Offset offset) {
  Repair& repair = *handle.lock();
  repair.timer.cancel();
  repair.is_busy = true;
  repair.offset = offset;
  repair.sources.clear();
  repair.useless.clear();
  queued_.push_back(handle);
  begin_queued();
}

void BatchRepairs::begin_queued() {
  for (; running_ < kRepairsMax && !queued_.empty(); ++running_) {
    const Handle handle = std::move(queued_.front());
    queued_.pop_front();
    handle.lock()->timer.set(services_.timers, 0, [this, handle] { locate(handle); });
  }
}

void BatchRepairs::locate(const Handle& handle) {
  Repair& repair = *handle.lock();
  const auto partition = partition_of(repair);
  if (partition == nullptr) return end_attempt(handle);
  const auto found = partition->log()->checks().locate_damage(repair.offset);
  if (!found) {
    return partition->log()->directory().after_reads([this, handle] {
      if (!handle.expired()) locate(handle);
    });
  }
  if (*found != repair.offset) repair.unmended.erase(repair.offset);
  if (!*found) return end_attempt(handle);
  repair.offset = **found;
  remember_damage(*partition->log());
  if (repair.unmended.size() < kUnmendedMax && repair.unmended.insert(repair.offset).second) {
    ++services_.repair_counts.damaged_batches;
    log_damage(partition, repair.offset);
  }
  auto others = without_fenced(image_of(*partition, services_)->replicas, *services_.image);
  std::erase(others, services_.node_id);
  // A follower serves its leader as a replica, which needs no right to read the topic.  Apache's do not.
  for (const bool as_consumer : {false, true}) {
    for (const wire::NodeId broker : others) repair.sources.push_back({broker, as_consumer});
  }
  ask_next(handle);
}

void BatchRepairs::ask_next(const Handle& handle) {
  Repair& repair = *handle.lock();
  const auto partition = partition_of(repair);
  if (partition == nullptr) return end_attempt(handle);
  // A fetch of a follower as a replica would tell its leader that its log ends at the damage.
  if (!partition->is_leader())
    std::erase_if(repair.sources, [](const Source& each) { return !each.is_asked_as_consumer; });
  if (repair.sources.empty()) return give_up(handle, *partition);
  const Source source = repair.sources.front();
  repair.sources.pop_front();
  fetchers_.ports().transport.send(
      broker_peer(source.broker),
      repair_request(fetchers_, *partition, repair.offset, source.is_asked_as_consumer),
      [this, handle, source](const wire::Result<PeerResponse>& result) {
        if (handle.expired()) return;
        const auto* const response = result ? std::get_if<wire::FetchResponse>(&*result) : nullptr;
        if (response == nullptr || response->responses.empty() ||
            response->responses.front().partitions.empty())
          return ask_next(handle);
        receive(handle, source, response->responses.front().partitions.front());
      });
}

void BatchRepairs::receive(const Handle& handle, Source source,
                           const wire::FetchResponse::PartitionData& data) {
  Repair& repair = *handle.lock();
  const auto partition = partition_of(repair);
  if (partition == nullptr) return end_attempt(handle);
  if (data.error_code == wire::ErrorCode::kTopicAuthorizationFailed) {
    wire::log::warn(
        "{}: broker {} does not give the records that are damaged here. Add an ACL that allows the "
        "brokers' principal to read the topic",
        partition->name().to_string(), source.broker);
  }
  if (!data.records || data.records->empty()) {
    // A consumer is not told of the records after the high watermark.
    const bool lacks_batch =
        !source.is_asked_as_consumer && (data.error_code == wire::ErrorCode::kNone ||
                                         data.error_code == wire::ErrorCode::kOffsetOutOfRange);
    if (lacks_batch && repair.offset >= partition->high_watermark())
      repair.useless.insert(source.broker);
    return ask_next(handle);
  }
  storage::Log& log = *partition->log();
  // No read may come before this one.  It would take the error of a failed open, and this one would wait
  // for the next open, each time again.
  const auto outcome = log.checks().repair(repair.offset, *data.records);
  if (!outcome) {
    if (!storage::is_being_read(outcome.error())) return end_attempt(handle);
    return log.directory().after_reads([this, handle, source, data] {
      if (!handle.expired()) receive(handle, source, data);
    });
  }
  using Outcome = storage::LogChecks::Repair;
  if (*outcome == Outcome::kImpossible) repair.useless.insert(source.broker);
  if (*outcome != Outcome::kDone && *outcome != Outcome::kNoDamage) return ask_next(handle);
  if (*outcome == Outcome::kDone) ++services_.repair_counts.overwritten_batches;
  repair.unmended.erase(repair.offset);
  // Until then reads still find the damage.  A write that fails takes the directory offline.
  log.directory().after_writes([this, handle](const wire::Status&) {
    if (!handle.expired()) end_attempt(handle);
  });
}

void BatchRepairs::give_up(const Handle& handle, Partition& partition) {
  const Repair& repair = *handle.lock();
  const metadata::PartitionImage& image = *image_of(partition, services_);
  const auto others = other_whole_replicas(services_, image);
  const auto is_useless = [&](wire::NodeId id) { return repair.useless.contains(id); };
  const auto can_replace = [&](wire::NodeId id) { return is_useless(id) && image.is_eligible(id); };
  // No follower gets past the batch, so nothing would be committed again.
  const bool holds_up_all = repair.offset >= partition.high_watermark() && !others.empty() &&
                            std::ranges::all_of(others, is_useless) &&
                            is_protected(partition, services_, image);
  if (holds_up_all || std::ranges::any_of(others, can_replace)) {
    partition.log()->mark_suspect(storage::SuspectMark::Cause::kDamagedBatch, repair.offset);
    services_.observer->on_suspect(partition);
    handle.lock()->unmended.clear();
  }
  end_attempt(handle);
}

void BatchRepairs::end_attempt(const Handle& handle) {
  const auto repair = handle.lock();
  if (repair->unmended.empty() || partition_of(*repair) == nullptr) {
    repairs_.erase(repair->key);
  } else {
    repair->timer.set(services_.timers, kPauseAfterFailureMs, [this, handle] {
      Repair& paused = *handle.lock();
      paused.is_busy = false;
      const auto next = paused.unmended.upper_bound(paused.offset);
      const wire::Offset offset = next == paused.unmended.end() ? *paused.unmended.begin() : *next;
      paused.timer.set(services_.timers, kRetryUnreadMs, [=, this] { enqueue(handle, offset); });
    });
  }
  --running_;
  begin_queued();
}

}  // namespace cluster::replica

#include "cluster/replica/replica_log.h"

#include <algorithm>
#include <utility>

#include "cluster/replica/follower/log_follower.h"

namespace cluster::replica {

using wire::ErrorCode;
using wire::Offset;

namespace {

using PartitionData = wire::FetchResponse::PartitionData;

bool refuse(PartitionData& response, ErrorCode code) {
  response.error_code = code;
  return false;
}

void fill_in_records(storage::FetchedRecords& fetched, bool with_aborted, PartitionData& response) {
  response.records = std::move(fetched.records);
  // Apache Kafka leaves the list null if the first batch does not fit.
  if (!with_aborted || fetched.first_batch_too_large) return;
  auto& aborted = response.aborted_transactions.emplace();
  aborted.reserve(fetched.aborted.size());
  for (const storage::AbortedTransaction& each : fetched.aborted)
    aborted.push_back({each.producer_id, each.first_offset});
}

}  // namespace

ReplicaLog::ReplicaLog(PartitionServices& services, storage::Log& log, Offset high_watermark)
    : services_(services),
      log_(&log),
      high_watermark_(std::clamp(high_watermark, log.log_start_offset(), log.log_end_offset())),
      checkpointed_log_start_(log.log_start_offset()) {
  if (log.noted_high_watermark() != high_watermark_) log.note_high_watermark(high_watermark_);
  if (services_.sync_queue != nullptr) log.writes().leave_to_syncs();
  forget_uncommitted();
}

wire::Status ReplicaLog::replace(const std::function<wire::Result<storage::Log*>()>& swap) {
  // First, because `swap` fails the waits for the old log's sync.
  ++generation_;
  const wire::Result<storage::Log*> log = swap();
  if (!log) return log.error();
  log_ = *log;
  if (services_.sync_queue != nullptr) log_->writes().leave_to_syncs();
  if (log_->noted_high_watermark() != high_watermark_) log_->note_high_watermark(high_watermark_);
  repeat_checkpoints();
  return {};
}

// The new directory has checkpoints of its own, and the old one may hang.
void ReplicaLog::repeat_checkpoints() {
  for (const std::weak_ptr<Done>& awaited : std::exchange(awaited_checkpoints_, {})) {
    const auto done = awaited.lock();
    if (done == nullptr || *done == nullptr) continue;
    // Later, because a directory that is offline calls back at once.
    services_.timers.schedule(
        0, [weak = weak_from_this(), done = std::exchange(*done, nullptr)]() mutable {
          if (const auto self = weak.lock()) return self->checkpoint_log_start(std::move(done));
          done(wire::Error{ErrorCode::kKafkaStorageError, "the log was closed"});
        });
  }
}

Offset ReplicaLog::last_stable_offset() const {
  const auto unstable = log_->first_unstable_offset();
  return unstable ? std::min(*unstable, high_watermark_) : high_watermark_;
}

void ReplicaLog::note_truncated() {
  high_watermark_ = log_->noted_high_watermark();
  checkpointed_log_start_ = std::min(checkpointed_log_start_, log_->log_start_offset());
  forget_uncommitted();
}

// The sizes of the appends are unknown, so any advance past them counts as one byte.
void ReplicaLog::forget_uncommitted() {
  uncommitted_.clear();
  if (log_->log_end_offset() > high_watermark_) note_appended(1);
}

ReplicaLog::Visible ReplicaLog::raise_high_watermark(Offset offset) {
  Visible visible{.may_pass_segment = log_->segments().active().base_offset() >= high_watermark_};
  high_watermark_ = offset;
  log_->note_high_watermark(offset);
  while (!uncommitted_.empty() && uncommitted_.front().end_offset <= offset)
    visible.bytes += uncommitted_.take_front().bytes;
  return visible;
}

void ReplicaLog::sync(Done done, storage::SyncQueue::Urgency urgency) {
  storage::SyncQueue& queue = *sync_queue();
  auto on_synced = [weak = weak_from_this(), generation = generation_,
                    done = std::move(done)](wire::Status status) mutable {
    const auto self = weak.lock();
    if (self == nullptr || self->generation_ == generation) return done(std::move(status));
    // The swap of the logs may still be under way.
    self->services_.timers.schedule(0, [weak, status, done = std::move(done)]() mutable {
      const auto later = weak.lock();
      later != nullptr ? later->sync(std::move(done)) : done(std::move(status));
    });
  };
  if (log_->epochs().has_unsynced_source()) return queue.sync_all(*log_, std::move(on_synced));
  if (!must_sync() && !wants_flush() && log_->writes().is_queued())
    return log_->writes().when_written(std::move(on_synced));
  queue.sync(*log_, std::move(on_synced), urgency);
}

void ReplicaLog::checkpoint_log_start(Done done) {
  // Checkpoints end in their order, so while a disk hangs this looks at one element.
  const auto first_awaited = std::ranges::find_if_not(
      awaited_checkpoints_, [](const std::weak_ptr<Done>& each) { return each.expired(); });
  awaited_checkpoints_.erase(awaited_checkpoints_.begin(), first_awaited);
  const auto awaited = std::make_shared<Done>(std::move(done));
  awaited_checkpoints_.push_back(awaited);
  log_->directory().write_checkpoints([weak = weak_from_this(), start = log_->log_start_offset(),
                                       awaited](wire::Status status) {
    if (*awaited == nullptr) return;
    if (const auto self = weak.lock(); self != nullptr && status.ok()) {
      self->checkpointed_log_start_ =
          std::max(self->checkpointed_log_start_, std::min(start, self->log_->log_start_offset()));
    }
    std::exchange(*awaited, nullptr)(std::move(status));
  });
}

void ReplicaLog::fill_in_offsets(PartitionData& response) const {
  response.high_watermark = high_watermark_;
  response.last_stable_offset = last_stable_offset();
  response.log_start_offset = log_->log_start_offset();
}

bool ReplicaLog::read(const FetchPartition& request, Offset bound, ReadLimits& limits,
                      PartitionData& response) {
  if (const auto diverging =
          find_divergence(*log_, request.fetch_offset, request.last_fetched_epoch)) {
    if (diverging->epoch == wire::kNoEpoch) return refuse(response, ErrorCode::kOffsetOutOfRange);
    fill_in_offsets(response);
    response.diverging_epoch.epoch = diverging->epoch;
    response.diverging_epoch.end_offset = diverging->end_offset;
    return false;
  }
  const storage::ReadRequest read{.offset = request.fetch_offset,
                                  .max_bytes = std::min(request.max_bytes, limits.max_bytes),
                                  .min_one_message = limits.at_least_one_batch,
                                  .upper_bound_offset = bound,
                                  .may_wait = limits.may_wait,
                                  .may_be_in_file = limits.may_be_in_file,
                                  .with_aborted = limits.isolation == Isolation::kReadCommitted,
                                  .is_for_replica = limits.replica_id >= 0,
                                  .has_waited = limits.has_waited,
                                  .memory = limits.memory};
  auto fetched = log_->read(read);
  if (!fetched) return refuse(response, report(fetched.error()).code);
  // Apache Kafka fails if it has something to read and a negative limit.
  if (read.max_bytes < 0 && request.fetch_offset < bound)
    return refuse(response, ErrorCode::kUnknownServerError);
  fill_in_offsets(response);
  if (fetched->cold) {
    if (!limits.passes_over_cold) limits.take(static_cast<size_t>(fetched->cold->size));
    limits.cold.push_back(std::move(*fetched->cold));
    return false;
  }
  limits.take(fetched->filled);
  limits.take_memory(*fetched);
  fill_in_records(*fetched, read.with_aborted, response);
  return true;
}

bool ReplicaLog::has_nothing_for(const FetchPartition& request) const {
  const Offset end = log_->log_end_offset();
  return request.fetch_offset == end && high_watermark_ == end &&
         request.last.high_watermark == end &&
         request.last.log_start_offset == log_->log_start_offset() && log_->directory().online() &&
         !find_divergence(*log_, end, request.last_fetched_epoch);
}

// As in Apache Kafka, an unreadable segment leaves its directory online: the other records can still
// be read and written.  A directory that has failed has logged why.
const wire::Error& ReplicaLog::report(const wire::Error& error) const {
  if (log_->directory().online() && !storage::is_being_read(error))
    services_.read_errors.report(log_->name(), error, services_.clock.monotonic_ms());
  return error;
}

}  // namespace cluster::replica

#include "storage/log/producer_room.h"

#include <algorithm>
#include <utility>

#include <fmt/core.h>

#include "wire/base/elapsed.h"

namespace storage {
namespace {

constexpr size_t kTestsPerNewProducer = 4;

wire::Error may_be_a_retry(wire::ProducerId id, wire::DurationMs age_ms) {
  return {wire::ErrorCode::kPolicyViolation,
          fmt::format("This batch of producer {} is {} minutes old, and may be stored already: the "
                      "partition has forgotten idle producers of that time to save memory. If a "
                      "duplicate does no harm, send the records with a new producer. "
                      "Raise odradek.producer.ids.max.bytes to forget fewer",
                      id, age_ms / 60'000)};
}

wire::Error has_no_room(size_t producers, const ProducerBudget& budget) {
  return {wire::ErrorCode::kPolicyViolation,
          fmt::format("The partition has {} producers, and the broker's {} MiB for producer ids "
                      "are full. Reuse one producer for many records, or raise "
                      "odradek.producer.ids.max.bytes",
                      producers, budget.limit_bytes >> 20)};
}

}  // namespace

wire::Status ProducerRoom::admit_unknown(const ProducerUpdates& updates) const {
  for (const ProducerUpdates::Update& update : updates.updates) {
    if (!update.state.has_batches()) continue;
    const wire::TimestampMs timestamp = update.created_ms;
    // A producer is remembered until its transaction has ended, and after that its retry is fenced.
    const bool is_doubtful = !update.transactional && states_.table().forgotten().may_have_written(
                                                          update.producer_id, timestamp);
    if ((!is_doubtful && has_room_for(update.state)) || states_.find(update.producer_id)) continue;
    if (!is_doubtful) return has_no_room(states_.size(), budget_);
    return may_be_a_retry(update.producer_id,
                          wire::elapsed_ms(timestamp, folder_.clock().wall_ms()));
  }
  return {};
}

bool ProducerRoom::has_room_for(const ProducerState& state) const {
  if (is_uncrowded() || budget_.used_bytes < budget_.limit_bytes) return true;
  // One that was forgotten here has a later sequence or epoch, and its application would not expect a
  // refusal.
  return !is_overfull() && (state.epoch > 0 || state.batches().front().first_sequence() > 0);
}

void ProducerRoom::count() {
  const size_t crowd =
      std::max(states_.size(), budget_.uncounted_per_log) - budget_.uncounted_per_log;
  const int64_t bytes = static_cast<int64_t>(crowd) * kBytesPerProducer;
  if (bytes != counted_bytes_) budget_.used_bytes += bytes - counted_bytes_;
  counted_bytes_ = bytes;
}

// Nobody can refuse markers, or what a replica copies from a backlog.  They come faster than sweeps.
void ProducerRoom::make_up_for_growth() {
  const int64_t bytes_before = counted_bytes_;
  count();
  const int64_t added = (counted_bytes_ - bytes_before) / kBytesPerProducer;
  if (added > 0 && is_overfull())
    forget_idle(kTestsPerNewProducer * static_cast<size_t>(added), /*is_urgent=*/true);
}

// A backlog has the producers of days, which its leader has forgotten long ago.  They must not fill the
// share, or this broker would refuse new producers in the partitions that it leads.
void ProducerRoom::note_copied(size_t known, wire::TimestampMs newest_ms) {
  if (states_.size() <= known || !is_scarce()) return;
  if (wire::elapsed_ms(newest_ms, folder_.clock().wall_ms()) >= budget_.idle_ms)
    forget_idle(kTestsPerNewProducer * (states_.size() - known), /*is_urgent=*/true);
}

void ProducerRoom::restart_at(wire::Offset high_watermark) {
  idle_offset_ = std::min(idle_offset_, high_watermark);
  marked_offset_ = high_watermark;
  marked_ms_ = folder_.clock().monotonic_ms();
  count();
}

ProducerRoom::Swept ProducerRoom::sweep(wire::Offset high_watermark, bool lacks_disk_space) {
  // A slice takes about a millisecond.
  constexpr size_t kProducersPerSweep = 20'000;
  const wire::TimestampMs now_ms = folder_.clock().monotonic_ms();
  if (now_ms - marked_ms_ >= budget_.idle_ms) {
    marked_ms_ = now_ms;
    idle_offset_ = std::exchange(marked_offset_, high_watermark);
    if (!unswept_) unswept_ = INT64_MIN;
  }
  if (is_scarce() || lacks_disk_space) {
    if (unswept_ || is_overfull()) forget_idle(kProducersPerSweep, is_overfull());
    if (unswept_) return Swept::kPart;
  }
  return std::exchange(has_forgotten_, false) ? Swept::kAll : Swept::kNothing;
}

void ProducerRoom::forget_idle(size_t tests, bool is_urgent) {
  const wire::TimestampMs wall_ms = folder_.clock().wall_ms();
  const auto is_old = [&](wire::TimestampMs time_ms) {
    return wire::elapsed_ms(time_ms, wall_ms) >= budget_.idle_ms;
  };
  const auto is_idle = [&](const ProducerState& state) {
    if (!state.has_batches()) return is_overfull() || is_old(state.last_timestamp);
    // A recent timestamp among the forgotten ones would put the batches of active producers in doubt.
    return (is_urgent || state.last_batch().last_offset < idle_offset_) &&
           std::ranges::all_of(state.batches(), is_old, &ProducedBatch::timestamp);
  };
  const size_t size_before = states_.size();
  unswept_ = states_.forget_packed_if(unswept_.value_or(INT64_MIN), tests, is_idle);
  has_forgotten_ |= states_.size() < size_before;
  count();
}

}  // namespace storage

#include "cluster/share/record_selection.h"

#include <algorithm>
#include <utility>

namespace cluster::share {
namespace {

using storage::BatchExtent;
using wire::Offset;

class Selector {
 public:
  Selector(const AcquireRequest& request, const groups::GroupConfig& config,
           std::span<const BatchExtent> batches, int64_t max_records)
      : request_(request), config_(config), batches_(batches), max_records_(max_records) {}

  // Takes records from the front of an available range.  False if no later range may follow.
  bool take(const RecordRange& range) {
    const bool is_new = range.batch_first == wire::kNoOffset;
    if (is_new || range.batch_first != batch_first_) {
      if (taken_ >= max_records_ || throttled_max_ > 0) return false;
      batch_first_ = range.batch_first;
      taken_before_batch_ = taken_;
    }
    return is_new ? take_new(range) : take_again(range);
  }

  std::vector<RecordRange> selection() && { return std::move(selection_); }

 private:
  bool take_new(const RecordRange& range);
  bool take_again(const RecordRange& range);
  void acquire(RecordRange range);
  // The batches that end at or behind the offset.
  std::span<const BatchExtent> batches_from(Offset offset) const {
    const auto first = std::partition_point(
        batches_.begin(), batches_.end(),
        [offset](const BatchExtent& each) { return each.last_offset < offset; });
    return batches_.subspan(static_cast<size_t>(first - batches_.begin()));
  }

  const AcquireRequest& request_;
  const groups::GroupConfig& config_;
  const std::span<const BatchExtent> batches_;
  const int64_t max_records_;

  std::vector<RecordRange> selection_;
  int64_t taken_ = 0;
  // Of the batch in flight from which records are being taken.
  Offset batch_first_ = wire::kNoOffset;
  int64_t taken_before_batch_ = 0;
  int64_t throttled_max_ = 0;  // 0: it is not throttled
};

bool Selector::take_new(const RecordRange& range) {
  const Offset last_wanted = range.first + std::min(range.size(), max_records_ - taken_) - 1;
  Offset last = last_wanted;
  if (const auto rest = batches_from(last); !rest.empty() && rest.front().first_offset <= last)
    last = std::min(rest.front().last_offset, range.last);
  Offset first = range.first;
  if (request_.mode == AcquireMode::kRecordLimit) {
    acquire({first, last_wanted, first, last});
    if (last > last_wanted) selection_.push_back({last_wanted + 1, last, first, last});
    return last_wanted == range.last;
  }
  for (const BatchExtent& batch : batches_from(first)) {
    if (batch.first_offset > last) break;
    if (batch.first_offset - first < std::max(request_.batch_size, 1)) continue;
    acquire({first, batch.first_offset - 1, first, batch.first_offset - 1});
    first = batch.first_offset;
  }
  acquire({first, last, first, last});
  return last == range.last;
}

// A record that makes its consumer fail would use up the deliveries of its whole batch.  So, as in
// Apache Kafka, from half of the limit on each delivery has half as many records, and the last has one.
bool Selector::take_again(const RecordRange& range) {
  const int32_t limit = config_.share_delivery_count_limit;
  const int32_t throttled_from = std::max(2, (limit + 1) / 2);
  const int64_t taken_of_batch = taken_ - taken_before_batch_;
  if (range.delivery_count >= throttled_from) {
    if (taken_before_batch_ > 0) return false;
    if (limit > 2 && range.delivery_count >= limit - 1) {
      throttled_max_ = 1;
    } else if (throttled_max_ == 0) {
      const int halvings = std::min(range.delivery_count - throttled_from + 1, 62);
      throttled_max_ = std::max<int64_t>((range.batch_last - range.batch_first + 1) >> halvings, 1);
    }
  }
  int64_t count = range.size();
  if (throttled_max_ > 0) count = std::min(count, throttled_max_ - taken_of_batch);
  if (request_.mode == AcquireMode::kRecordLimit) count = std::min(count, max_records_ - taken_);
  if (count > 0) acquire(range.part(range.first, range.first + count - 1));
  return count == range.size();
}

void Selector::acquire(RecordRange range) {
  taken_ += range.size();
  range.state = DeliveryState::kAcquired;
  ++range.delivery_count;
  range.owner = request_.owner;
  range.lock_deadline_ms = request_.now_ms + config_.share_record_lock_duration_ms;
  for (const BatchExtent& batch : batches_from(range.first)) {
    if (batch.first_offset > range.last) break;
    if (!batch.is_aborted) continue;
    const Offset first = std::max(batch.first_offset, range.first);
    const Offset last = std::min(batch.last_offset, range.last);
    if (first > range.first) selection_.push_back(range.part(range.first, first - 1));
    selection_.push_back(range.part(first, last).in_state(DeliveryState::kArchived));
    range.first = last + 1;
  }
  if (range.first <= range.last) selection_.push_back(range);
}

}  // namespace

std::vector<RecordRange> select_records(const InFlightRecords& records,
                                        const AcquireRequest& request,
                                        const groups::GroupConfig& config,
                                        std::span<const BatchExtent> batches, Offset last_offset) {
  const Offset end = records.end_offset();
  const int64_t room = config.share_partition_max_record_locks - (end - records.start_offset());
  // At the limit, records in flight are still redelivered.
  Selector selector(request, config, batches,
                    room > 0 ? std::min(room, request.max_records) : request.max_records);
  for (const RecordRange& range : records.ranges()) {
    if (range.first > last_offset) break;
    if (range.state == DeliveryState::kAvailable &&
        !selector.take(range.part(range.first, std::min(range.last, last_offset)))) {
      return std::move(selector).selection();
    }
  }
  if (room > 0 && end <= last_offset) selector.take({end, last_offset});
  return std::move(selector).selection();
}

std::vector<wire::ShareFetchResponse::AcquiredRecords> acquired_records(
    const std::vector<RecordRange>& selection) {
  std::vector<wire::ShareFetchResponse::AcquiredRecords> acquired;
  for (const RecordRange& range : selection) {
    if (range.state == DeliveryState::kAcquired)
      acquired.push_back({range.first, range.last, range.delivery_count});
  }
  return acquired;
}

}  // namespace cluster::share

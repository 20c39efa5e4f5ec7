#include "storage/log/log_aborts.h"

#include <fmt/core.h>

#include "wire/base/log.h"

namespace storage {
namespace {

// A rebuild reads the headers of a whole segment.
constexpr wire::DurationMs kRetryMs = 5'000;

}  // namespace

wire::Result<bool> LogAborts::collect(size_t segment, wire::Offset from, wire::Offset below,
                                      std::vector<AbortedTransaction>& aborted) {
  if (checks_.withholds_aborted()) [[unlikely]] {
    return wire::Error{
        wire::ErrorCode::kKafkaStorageError,
        fmt::format("{} has had damage, and may not know which transactions were aborted. "
                    "read_committed consumers wait until a whole replica leads",
                    folder_.path())};
  }
  const auto is_damaged = segments_[segment].is_transaction_index_damaged();
  if (!is_damaged) return is_damaged.error();
  // The markers may be among what is lost.
  const auto& loss = segments_[segment].loss();
  if (*is_damaged && (!loss || checks_.passes_gaps(/*is_for_replica=*/false))) [[unlikely]] {
    const auto rebuilt = rebuild(segment);
    if (!rebuilt) return rebuilt.error();
    if (*rebuilt) {
      wire::log::warn("{} was damaged, and is rebuilt from its segment",
                      segments_[segment].path(kTransactionIndexSuffix));
    }
  }
  return segments_[segment].collect_aborted(from, below, aborted);
}

wire::Result<bool> LogAborts::rebuild(size_t index) {
  Segment& segment = segments_[index];
  const wire::TimestampMs now_ms = folder_.clock().monotonic_ms();
  if (failure_ && now_ms < failure_->retry_ms &&
      segments_.index_of(failure_->damaged_offset) == index) {
    checks_.report_damage(failure_->damaged_offset);
    return false;
  }
  if (auto status = segments_.write_gathered(); !status) return status.error();
  const auto replayed =
      producers_.replay(segments_.end_of(index), index, segment.size(), segment.base_offset());
  if (!replayed && is_being_read(replayed.error())) return replayed.error();
  // Also a segment that cannot be read.
  const wire::Offset damage = replayed ? replayed->last_damage : segment.base_offset();
  if (damage >= segment.base_offset()) {
    failure_ = Failure{now_ms + kRetryMs, damage};
    checks_.report_damage(damage);
    return false;
  }
  std::vector<AbortedTransaction> aborted;
  for (const CompletedTransaction& each : replayed->aborted) {
    if (each.last_offset >= segment.base_offset()) aborted.push_back(to_index_entry(each));
  }
  if (auto status = segment.replace_aborted(aborted); !status) return status.error();
  folder_.activity().take();
  return true;
}

}  // namespace storage

#include "cmd/broker/api/records/refused_batches.h"

namespace api {

using wire::ErrorCode;

void RefusedBatches::note(const Target& target, const Batch& batch, ErrorCode error,
                          wire::DurationMs now_ms) {
  if (entries_.size() >= kEntriesMax) {
    std::erase_if(entries_,
                  [&](const auto& entry) { return now_ms - entry.second.at_ms > kKeptMs; });
    if (entries_.size() >= kEntriesMax) return;
  }
  Refused& refused = entries_[key_of(target, batch)];
  // Later ones do not keep it alive: the producer may have given it up.
  const bool is_later = refused.batch.epoch == batch.epoch &&
                        refused.batch.first_sequence < batch.first_sequence &&
                        now_ms - refused.at_ms <= kKeptMs;
  if (is_later) return;
  refused = {.batch = batch, .error = error, .at_ms = now_ms};
  latest_ms_ = now_ms;
}

ErrorCode RefusedBatches::error_of_later(const Target& target, const Batch& batch,
                                         const storage::ProducerState* known,
                                         wire::DurationMs now_ms) {
  const auto found = entries_.find(key_of(target, batch));
  if (found == entries_.end()) return ErrorCode::kNone;
  const Refused& refused = found->second;
  // Another leader may have appended it in the meantime.
  const bool has_come = known != nullptr && known->epoch == refused.batch.epoch &&
                        known->last_sequence() >= refused.batch.first_sequence;
  const bool is_later =
      refused.batch.epoch == batch.epoch && refused.batch.first_sequence < batch.first_sequence;
  if (!has_come && is_later && now_ms - refused.at_ms <= kKeptMs) return refused.error;
  entries_.erase(found);
  return ErrorCode::kNone;
}

}  // namespace api

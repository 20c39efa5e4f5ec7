#include "cmd/broker/testing/intercept/findings/written_records.h"

#include <algorithm>
#include <cstdint>
#include <iterator>

namespace api::findings {

void WrittenRecords::add(const Produced& batch) {
  if (!batch.is_written()) return;
  if (batch.transaction.id.empty()) return add_readable(batch);
  in_transactions_[{batch.transaction.log_id, batch.transaction.id}].push_back(&batch);
}

void WrittenRecords::end_transaction(const TransactionEnded& end) {
  if (!end.is_commit && !end.is_abort) return;
  const auto ended = in_transactions_.extract({end.transaction.log_id, end.transaction.id});
  if (ended.empty() || end.is_abort) return;
  for (const Produced* const batch : ended.mapped()) {
    if (batch->transaction == end.transaction) add_readable(*batch);
  }
}

// A batch without fingerprints has an unknown size, so it reaches up to the next.
void WrittenRecords::add_readable(const Produced& batch) {
  batches_[{batch.partition, batch.base_offset}] =
      batch.records.empty() ? INT64_MAX : batch.base_offset + std::ssize(batch.records) - 1;
}

wire::Offset WrittenRecords::first_from(const Partition& partition, wire::Offset offset) const {
  if (last_up_to(partition, offset) == offset) return offset;
  const auto next = batches_.upper_bound({partition, offset});
  return next != batches_.end() && next->first.first == partition ? next->first.second
                                                                  : wire::kNoOffset;
}

wire::Offset WrittenRecords::last_up_to(const Partition& partition, wire::Offset offset) const {
  const auto next = batches_.upper_bound({partition, offset});
  if (next == batches_.begin() || std::prev(next)->first.first != partition) return wire::kNoOffset;
  return std::min(offset, std::prev(next)->second);
}

}  // namespace api::findings

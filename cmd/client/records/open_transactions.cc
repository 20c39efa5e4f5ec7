#include "cmd/client/records/open_transactions.h"

#include <algorithm>
#include <optional>
#include <set>

#include "cmd/client/wait.h"
#include "wire/records/record_batch.h"

namespace client {
namespace {

// Enough for the markers of a commit, and for the transactions of a running stream processor.
constexpr wire::DurationMs kTransactionPatienceMs = 3'000;

// The last stable offsets of the partitions in which they stay below the watermarks.
wire::Result<Positions> await_transactions(Client& client, const Positions& watermarks) {
  std::set<TopicPartition> partitions;
  for (const auto& [partition, watermark] : watermarks) partitions.insert(partition);
  Wait wait(client.caller(), std::max(kTransactionPatienceMs, client.options().wait_ms));
  for (;;) {
    auto stable = awaited_offsets(client, partitions, {.kind = StartPosition::Kind::kLatest},
                                  Isolation::kReadCommitted);
    if (!stable.ok()) return stable;
    std::erase_if(*stable,
                  [&](const auto& entry) { return entry.second >= watermarks.at(entry.first); });
    std::erase_if(partitions, [&](const auto& partition) { return !stable->contains(partition); });
    if (stable->empty() ||
        !wait.again(partitions.begin()->to_string() + " has an open transaction"))
      return stable;
  }
}

// Whether these offsets have more than the records of the transaction that begins at the first.
wire::Result<bool> has_other_producers(Client& client, RecordReader& reader,
                                       const TopicPartition& partition, wire::Offset first,
                                       wire::Offset end,
                                       absl::FunctionRef<bool(const wire::RecordView&)> is_wanted) {
  reader.watch_only({partition.topic});
  reader.assign({{partition, first}});
  std::optional<wire::ProducerId> owner;
  bool has_other = false;
  while (!has_other && reader.positions().at(partition) < end) {
    if (client.caller().has_cancelled()) return true;
    const wire::Status polled = reader.poll([&](const FetchedRecord& fetched) {
      if (!owner) owner = fetched.batch->producer_id();
      has_other = fetched.record.offset < end && is_wanted(fetched.record) &&
                  (!fetched.batch->is_transactional() || fetched.batch->producer_id() != *owner);
      return !has_other;
    });
    if (!polled.ok()) return polled.error();
  }
  return has_other;
}

}  // namespace

wire::Result<std::vector<OpenTransaction>> find_open_transactions(
    Client& client, const Positions& high_watermarks,
    absl::FunctionRef<bool(const wire::RecordView&)> is_wanted) {
  const auto stable_offsets = await_transactions(client, high_watermarks);
  if (!stable_offsets.ok()) return stable_offsets.error();
  std::vector<OpenTransaction> open;
  RecordReader reader(client, {.may_reset = false, .is_bounded = true});
  for (const auto& [partition, stable] : *stable_offsets) {
    const wire::Offset watermark = high_watermarks.at(partition);
    const auto hides_records =
        has_other_producers(client, reader, partition, stable, watermark, is_wanted);
    if (!hides_records.ok()) return hides_records.error();
    open.push_back({partition, stable, watermark, *hides_records});
  }
  return open;
}

}  // namespace client

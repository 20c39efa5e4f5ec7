#include "sim/cluster/committed_log.h"

#include <algorithm>

#include <fmt/core.h>

#include "wire/base/check.h"
#include "wire/records/control_record.h"
#include "wire/records/message_set.h"
#include "wire/records/record.h"

namespace sim {

std::vector<LogEntry> parse_entries(const wire::Bytes& records) {
  std::vector<LogEntry> entries;
  for (size_t at = 0; at < records.size();) {
    const wire::Bytes rest = records.slice(at);
    if (wire::is_batch(rest.span())) {
      const auto batch =
          wire::RecordBatchView::trusted(rest.slice(0, wire::batch_size(rest.span())));
      entries.push_back({batch.base_offset(), batch.next_offset(), batch.partition_leader_epoch(),
                         batch.crc(), batch});
      at += batch.size_bytes();
      continue;
    }
    const auto old = wire::MessageSetEntry::parse(rest);
    if (!old.ok()) break;
    entries.push_back({old->last_offset(), old->last_offset() + 1, wire::kNoEpoch, old->crc(), {}});
    at += old->size_bytes();
  }
  return entries;
}

std::vector<KeyedRecord> keyed_records(const LogEntry& entry) {
  std::vector<KeyedRecord> records;
  if (!entry.batch) return records;
  const wire::Status read = wire::for_each_record_view(
      *entry.batch, wire::kDefaultInflateLimit, [&](const wire::RecordView& view) {
        KeyedRecord& record = records.emplace_back();
        record.offset = view.offset;
        record.key = view.key.value_or("");
        if (view.value) record.value = *view.value;
        return true;
      });
  CHECK(read.ok());
  return records;
}

std::span<const CommittedEntry> CommittedLog::from(wire::Offset offset) const {
  const auto first =
      std::partition_point(entries_.begin(), entries_.end(),
                           [offset](const CommittedEntry& entry) { return entry.next <= offset; });
  return {first, entries_.end()};
}

void CommittedLog::append(const LogEntry& entry, wire::DurationMs now) {
  CommittedEntry& added = entries_.emplace_back();
  static_cast<LogEntry&>(added) = entry;
  added.committed_ms = now;
  if (!entry.batch) return;
  // A slice would keep a buffer of the broker alive.
  added.batch = wire::RecordBatchView::trusted(wire::Bytes::copy(entry.batch->bytes().span()));
  if (is_compacted_) added.records = keyed_records(entry);
  if (entry.batch->is_control()) {
    added.kind = CommittedEntry::Kind::kMarker;
    decide(*entry.batch);
  } else if (entry.batch->is_transactional()) {
    added.kind = CommittedEntry::Kind::kUndecided;
    undecided_[entry.batch->producer_id()].push_back(entries_.size() - 1);
  } else {
    note_latest(added);
  }
}

void CommittedLog::decide(const wire::RecordBatchView& marker) {
  const auto end = wire::parse_end_transaction_batch(marker);
  if (!end.ok() || !end->has_value()) return;
  const bool committed = (*end)->committed;
  for (const size_t index : std::exchange(undecided_[marker.producer_id()], {})) {
    CommittedEntry& entry = entries_[index];
    entry.kind = committed ? CommittedEntry::Kind::kData : CommittedEntry::Kind::kAborted;
    if (committed) note_latest(entry);
  }
}

void CommittedLog::note_latest(const CommittedEntry& entry) {
  for (const KeyedRecord& record : entry.records) {
    wire::Offset& latest = latest_[record.key];
    latest = std::max(latest, record.offset);
  }
}

bool CommittedLog::is_superseded(const KeyedRecord& record) const {
  const auto latest = latest_.find(record.key);
  return latest != latest_.end() && latest->second > record.offset;
}

bool CommittedLog::awaits_marker(const KeyedRecord& record) const {
  const auto decides = [&](const KeyedRecord& other) {
    return other.key == record.key && other.offset >= record.offset;
  };
  for (const auto& [producer, indexes] : undecided_) {
    for (const size_t index : indexes) {
      if (std::ranges::any_of(entries_[index].records, decides)) return true;
    }
  }
  return false;
}

std::string CommittedLog::why_different(const LogEntry& entry) const {
  const auto rest = from(entry.base);
  if (rest.empty()) return "nothing was committed there";
  const CommittedEntry& committed = rest.front();
  if (committed.base != entry.base || committed.next != entry.next ||
      committed.epoch != entry.epoch) {
    return fmt::format("offsets {} to {} of epoch {} were committed there", committed.base,
                       committed.next - 1, committed.epoch);
  }
  if (committed.crc == entry.crc) return {};
  if (!is_compacted_) return "other records were committed there";
  for (const KeyedRecord& record : keyed_records(entry)) {
    if (std::ranges::find(committed.records, record) == committed.records.end())
      return fmt::format("another record was committed at {}", record.offset);
  }
  return {};
}

}  // namespace sim

#include "sim/cluster/history.h"

#include <algorithm>

#include "wire/base/number.h"
#include "wire/records/control_record.h"

namespace sim {

size_t record_number(const wire::RecordView& record) {
  std::string_view text = record.value.value_or("");
  if (!record.headers.empty()) text = record.headers.front().value.value_or("");
  return wire::leading_number<size_t>(text).value_or(SIZE_MAX);
}

CommittedLog& History::log(const PartitionKey& partition, std::string_view topic) {
  if (const auto found = logs_.find(partition); found != logs_.end()) return found->second;
  const std::string name = fmt::format("{}-{}", topic, partition.index);
  return logs_.try_emplace(partition, name, is_compacted(topic)).first->second;
}

void History::on_committed(wire::NodeId who, CommittedLog& log, const LogEntry& entry) {
  if (entry.batch && !entry.batch->crc_is_valid())
    return fail("{}: node {} has a damaged batch at {}", log.name(), who, entry.base);
  if (entry.base < log.end()) {
    if (const std::string why = log.why_different(entry); !why.empty())
      fail("{}: node {} has committed {} to {} of epoch {}, but {}", log.name(), who, entry.base,
           entry.next - 1, entry.epoch, why);
    return;
  }
  if (entry.base > log.end())
    fail("{}: node {} has committed {}, but nobody {} to there", log.name(), who, entry.base,
         log.end());
  const auto last = log.from(log.end() - 1);
  if (!last.empty() && entry.epoch < last.front().epoch)
    fail("{}: node {} has committed {} of epoch {} behind one of epoch {}", log.name(), who,
         entry.base, entry.epoch, last.front().epoch);
  log.append(entry, scheduler_.now());
}

bool History::on_leader(wire::NodeId who, CommittedLog& log, wire::Epoch epoch) {
  const auto [leader, is_new] = log.leaders.emplace(epoch, who);
  if (leader->second != who)
    fail("{}: nodes {} and {} lead in epoch {}", log.name(), leader->second, who, epoch);
  // A broker that was paused may learn late that it was elected, and that another has followed.
  return is_new && log.leaders.rbegin()->first == epoch;
}

// --- The end -------------------------------------------------------------------------------------

void ClientCheck::check_partition(const ChosenPartition& partition) {
  partition_ = partition.key;
  const CommittedLog& log = history_.log(partition);
  for (const CommittedEntry& entry : log.from(0)) {
    if (entry.batch) read(log, *entry.batch);
  }
  check_acknowledged(log);
  if (!open_.empty())
    history_.fail("{}: a transaction of producer {} is open", log.name(), open_.begin()->first);
  read_.insert(partition_);
  offsets_.clear();
  last_of_producer_.clear();
  open_.clear();
}

void ClientCheck::read(const CommittedLog& log, const wire::RecordBatchView& batch) {
  if (batch.is_control()) {
    const auto marker = wire::parse_end_transaction_batch(batch);
    if (!marker.ok() || !marker->has_value()) return;
    const auto ended = open_.find((*marker)->producer_id);
    if (ended == open_.end()) return;
    if ((*marker)->committed) visible_.insert(ended->second.begin(), ended->second.end());
    open_.erase(ended);
    return;
  }
  const wire::Status read = wire::for_each_record_view(
      batch, wire::kDefaultInflateLimit, [&](const wire::RecordView& record) {
        const size_t number = record_number(record);
        if (number >= history_.records.size()) {
          history_.fail("{}: the record at {} was never sent", log.name(), record.offset);
          return false;
        }
        read_record(log, number, record.offset);
        if (batch.is_transactional()) {
          open_[batch.producer_id()].push_back(number);
        } else {
          visible_.insert(number);
        }
        return true;
      });
  if (!read.ok()) history_.fail("a batch at {} cannot be read", batch.base_offset());
}

void ClientCheck::read_record(const CommittedLog& log, size_t number, wire::Offset offset) {
  const SentRecord& record = history_.records[number];
  if (record.partition != partition_) history_.fail("record {} is in another partition", number);
  if (record.refused) history_.fail("record {} was refused, and is there", number);
  std::vector<wire::Offset>& offsets = offsets_[number];
  offsets.push_back(offset);
  if (offsets.size() > 1) {
    // A replica that never had a deleted batch cannot recognise its retry, in Apache Kafka either.
    const wire::Offset before = offsets[offsets.size() - 2];
    if (before >= log.highest_start)
      history_.fail("{}: record {} is there twice: {} and {}", log.name(), number, before, offset);
    return;
  }
  size_t& last = last_of_producer_[record.producer];
  if (number < last) history_.fail("record {} is behind {} of the same producer", number, last);
  last = number;
}

void ClientCheck::check_acknowledged(const CommittedLog& log) {
  for (size_t number = 0; number < history_.records.size(); ++number) {
    const SentRecord& record = history_.records[number];
    if (record.acknowledged == wire::kNoOffset || record.partition != partition_) continue;
    const auto found = offsets_.find(number);
    if (found == offsets_.end()) {
      history_.fail("{}: record {} was acknowledged at {}, and is lost", log.name(), number,
                    record.acknowledged);
    } else if (std::ranges::count(found->second, record.acknowledged) == 0) {
      history_.fail("{}: record {} was acknowledged at {}, and is at {}", log.name(), number,
                    record.acknowledged, found->second.front());
    }
  }
}

void ClientCheck::check_transactions() {
  for (size_t i = 0; i < history_.transactions.size(); ++i) {
    const SentTransaction& transaction = history_.transactions[i];
    size_t there = 0;
    size_t readable = 0;
    for (const size_t number : transaction.records) {
      if (!read_.contains(history_.records[number].partition)) continue;  // deleted
      ++readable;
      if (visible_.contains(number)) ++there;
    }
    using End = SentTransaction::End;
    if (there != 0 && there != readable)
      history_.fail("transaction {}: {} of {} records are there", i, there, readable);
    if (transaction.acknowledged == End::kCommitted && there != readable)
      history_.fail("transaction {} was committed, and is not there", i);
    if (there != 0 && (!transaction.tried_to_commit || transaction.acknowledged == End::kAborted))
      history_.fail("transaction {} was aborted, and is there", i);
  }
  for (size_t number = 0; number < history_.records.size(); ++number) {
    const SentRecord& record = history_.records[number];
    if (record.read_committed && read_.contains(record.partition) && !visible_.contains(number))
      history_.fail("record {} was read as committed, and is not: partition {}, offset {}", number,
                    record.partition.index, record.acknowledged);
  }
}

}  // namespace sim

// Finds refused records that were never sent again, and decides whether their loss is certain.
#include <algorithm>
#include <cstddef>
#include <map>
#include <optional>
#include <string_view>
#include <tuple>
#include <utility>

#include "cmd/broker/testing/intercept/findings/rules.h"
#include "wire/base/hash_map.h"

namespace api::findings {
namespace {

// No client waits so long before its first retry, unless it holds back the whole partition.
constexpr wire::DurationMs kFirstRetryMsMax = 5'000;
// The first two may have been on their way before the client read the refusal.
constexpr int kSuccessiveBatchesMin = 3;
// Of the batches behind a refused one, so many are looked at.
constexpr size_t kLaterBatchesMax = 100;

// Whether the batch may be in the log although no broker has said so.
bool is_in_doubt(const Produced& batch) {
  using enum wire::ErrorCode;
  return batch.error == kNone || batch.error == kRequestTimedOut ||
         batch.error == kNotEnoughReplicasAfterAppend;
}

// A transaction that is fenced is aborted, so none of its records was meant to stay.
bool has_failed(const Produced& batch) {
  return !batch.is_written() && !batch.is_acknowledged() &&
         (batch.transaction.id.empty() || !is_fenced(batch));
}

// REQUIRES: the observations are in the order of their times.
std::span<const Observation* const> since(const std::vector<const Observation*>& observations,
                                          wire::TimestampMs time_ms) {
  const auto first = std::ranges::lower_bound(observations, time_ms, {}, &Observation::time_ms);
  const std::span<const Observation* const> later(first, observations.end());
  return later.first(std::min(later.size(), kLaterBatchesMax));
}

class UnsentRecords {
 public:
  explicit UnsentRecords(Observations observations) {
    for (const Observation& observation : observations) index(observation);
    for (const Observation& observation : observations) {
      const auto* const batch = std::get_if<Produced>(&observation.event);
      if (batch != nullptr && !has_failed(*batch)) note_write(observation, *batch);
    }
  }

  FindingList find() {
    FindingList found;
    for (const Observation* const failure : failures_) {
      const Produced& batch = batch_of(*failure);
      if (unchecked_topics_.contains(batch.partition.topic)) continue;
      const Unsent unsent = unsent_of(*failure);
      const TransactionEnded* const end = end_of_transaction(*failure);
      const bool is_committed = end != nullptr && end->is_commit;
      if (unsent.count == 0 || (!batch.transaction.id.empty() && !is_committed)) continue;
      report::Finding finding = finding_at(report::Finding::Kind::kNotSentAgain, *failure,
                                           batch.partition, batch.end_offset);
      finding.transactional_id = batch.transaction.id;
      finding.error = error_of(batch);
      finding.doubt = doubt(*failure, unsent, end);
      finding.is_certain_loss = finding.doubt.empty();
      // Batches that were refused one after the other are one finding.
      if (!found.empty()) finding.record_count = found.back().record_count;
      if (!found.empty() && found.back() == finding) {
        found.back().record_count += unsent.count;
      } else {
        finding.record_count = unsent.count;
        found.push_back(std::move(finding));
      }
    }
    return found;
  }

 private:
  // Topics are told apart by name alone, because a retry may reach a cluster that was started anew.
  using TopicRecord = std::pair<std::string_view, uint32_t>;
  // A client has not gone on if it writes to a topic that was created anew.
  using Writer = std::tuple<wire::Uuid, wire::PartitionIndex, std::string_view>;

  // What has become of a record that has failed.
  struct Fate {
    const Observation* first_failure = nullptr;
    const Observation* last_failure = nullptr;
    bool is_written = false;
  };
  // These are the writes of one key to one topic.
  struct KeyWrites {
    wire::TimestampMs last_ms = 0;
    bool is_compacted = false;
    std::optional<uint32_t> first_similar;
    bool has_several_values = false;  // Only acknowledged records count.
  };
  // The records of a batch that no broker has got again.
  struct Unsent {
    int64_t count = 0;
    bool was_retried = false;
    bool may_be_rebuilt = true;
  };

  static Writer writer_of(const Observation& observation) {
    const Partition& partition = batch_of(observation).partition;
    return {partition.topic_id, partition.index, observation.client_id};
  }

  void index(const Observation& observation) {
    if (std::holds_alternative<Disconnected>(observation.event))
      disconnected_ms_[observation.connection] = observation.time_ms;
    const auto* const end = std::get_if<TransactionEnded>(&observation.event);
    if (end != nullptr && (end->is_commit || end->is_abort))
      ends_[{end->transaction.log_id, end->transaction.id}].push_back(&observation);
    const auto* const batch = std::get_if<Produced>(&observation.event);
    if (batch == nullptr || !has_failed(*batch)) return;
    failures_.push_back(&observation);
    for (const Fingerprint& record : batch->records) {
      Fate& fate = fates_[{batch->partition.topic, record.exact}];
      if (fate.first_failure == nullptr) fate.first_failure = &observation;
      fate.last_failure = &observation;
      similar_writes_.try_emplace(record.similar);
      if (record.key != 0) key_writes_.try_emplace(record.key);
    }
  }

  void note_write(const Observation& observation, const Produced& batch) {
    if (!batch.is_written()) return;
    const std::string_view topic = batch.partition.topic;
    if (batch.records.empty()) unchecked_topics_.insert(topic);
    if (batch.is_acknowledged()) acknowledged_[writer_of(observation)].push_back(&observation);
    for (const Fingerprint& record : batch.records) {
      note_key(observation, record);
      const auto similar = similar_writes_.find(record.similar);
      if (similar == similar_writes_.end()) continue;
      similar->second = observation.time_ms;
      similar_in_topic_.insert({topic, record.similar});
      const auto fate = fates_.find({topic, record.exact});
      if (fate == fates_.end()) continue;
      // An earlier write that the client knew of is another record with the same content.
      fate->second.is_written |=
          !batch.is_acknowledged() || observation.time_ms >= fate->second.first_failure->time_ms;
    }
  }

  void note_key(const Observation& write, const Fingerprint& record) {
    const auto by_topic = key_writes_.find(record.key);
    if (by_topic == key_writes_.end()) return;
    const Produced& batch = batch_of(write);
    KeyWrites& writes = by_topic->second[batch.partition.topic];
    writes.last_ms = write.time_ms;
    writes.is_compacted = batch.is_compacted;
    if (!batch.is_acknowledged()) return;
    if (!writes.first_similar) writes.first_similar = record.similar;
    writes.has_several_values |= writes.first_similar != record.similar;
  }

  // Whether a record with this key and another value may stand for the refused one.  A key that has
  // several values in the topic names no single record, so there it says nothing.
  bool may_be_replaced_by_key(const Observation& failure, const Fingerprint& record) const {
    if (record.key == 0) return false;
    return std::ranges::any_of(key_writes_.at(record.key), [&](const auto& of_topic) {
      const KeyWrites& writes = of_topic.second;
      const bool is_later = writes.last_ms >= failure.time_ms;
      if (of_topic.first != batch_of(failure).partition.topic) return is_later;
      return !writes.has_several_values || (writes.is_compacted && is_later);
    });
  }

  // A retry by hand may change the value, as by a count of attempts, but begins with the same key.
  bool goes_on_with_same_key(const Observation& failure) const {
    const std::vector<Fingerprint>& refused = batch_of(failure).records;
    if (refused.empty() || refused.front().key == 0) return false;
    for (const Observation* const write : acknowledged_since(failure, failure.time_ms)) {
      const Produced& next = batch_of(*write);
      if (!next.records.empty() && next.records.front().key == refused.front().key) return true;
      // The batches before this one may have been on their way.
      if (next.created_ms > failure.time_ms) break;
    }
    return false;
  }

  Unsent unsent_of(const Observation& failure) const {
    const Produced& batch = batch_of(failure);
    Unsent unsent;
    for (const Fingerprint& record : batch.records) {
      const Fate& fate = fates_.at({batch.partition.topic, record.exact});
      if (fate.is_written || fate.last_failure != &failure) continue;
      ++unsent.count;
      unsent.was_retried |= fate.first_failure != &failure;
      // In another topic, an earlier record is this one's source, and a later one its dead letter.
      unsent.may_be_rebuilt &=
          similar_in_topic_.contains({batch.partition.topic, record.similar}) ||
          similar_writes_.at(record.similar) >= failure.time_ms ||
          may_be_replaced_by_key(failure, record);
    }
    return unsent;
  }

  // Null if the batch has no transaction, or that has not ended.
  const TransactionEnded* end_of_transaction(const Observation& failure) const {
    const Transaction& transaction = batch_of(failure).transaction;
    const auto ends = ends_.find({transaction.log_id, transaction.id});
    if (ends == ends_.end()) return nullptr;
    for (const Observation* const observation : since(ends->second, failure.time_ms)) {
      const auto& end = std::get<TransactionEnded>(observation->event);
      // A commit in the same millisecond may be that of the transaction before, on another broker.
      if (end.is_abort || observation->time_ms > failure.time_ms) return &end;
    }
    return nullptr;
  }

  // Why a correct application may have sent these requests; empty if it cannot have.
  std::string_view doubt(const Observation& failure, const Unsent& unsent,
                         const TransactionEnded* commit) const {
    const Produced& batch = batch_of(failure);
    if (is_in_doubt(batch)) return "the broker may have written the batch";
    if (unsent.may_be_rebuilt || goes_on_with_same_key(failure))
      return "similar records may have replaced the batch";
    if (commit != nullptr) {
      return commit->transaction == batch.transaction
                 ? ""
                 : "its transaction was aborted when the producer got a new epoch";
    }
    if (batch.is_provoked) return "a fault of the test caused the error";
    // Any cluster moves its leaders.  Other errors take a wrong request or an outage.
    if (batch.error != wire::ErrorCode::kNotLeaderOrFollower || unsent.was_retried)
      return "the test may have provoked the error";
    if (!has_overtaken(failure) && !has_outlived_retry(failure))
      return "the client may have ended before its retry";
    return {};
  }

  std::span<const Observation* const> acknowledged_since(const Observation& failure,
                                                         wire::TimestampMs time_ms) const {
    const auto writes = acknowledged_.find(writer_of(failure));
    if (writes == acknowledged_.end()) return {};
    return since(writes->second, time_ms);
  }

  // Whether later batches were each made after the response to the one before.
  bool has_overtaken(const Observation& failure) const {
    if (!batch_of(failure).keeps_order) return false;
    int successive = 0;
    wire::TimestampMs response_ms = failure.time_ms;
    for (const Observation* const write : acknowledged_since(failure, failure.time_ms)) {
      const wire::TimestampMs created_ms = batch_of(*write).created_ms;
      // A timestamp in the future is the application's own.
      if (write->connection != failure.connection || created_ms <= response_ms ||
          created_ms > write->time_ms)
        continue;
      response_ms = write->time_ms;
      ++successive;
    }
    return successive >= kSuccessiveBatchesMin;
  }

  // Whether the client has written to the partition when its retry was overdue.  A restarted client
  // has the same id, so the refused connection must have been open still.
  bool has_outlived_retry(const Observation& failure) const {
    const auto disconnected = disconnected_ms_.find(failure.connection);
    return std::ranges::any_of(
        acknowledged_since(failure, failure.time_ms + kFirstRetryMsMax),
        [&](const Observation* write) {
          return write->connection == failure.connection ||
                 (disconnected != disconnected_ms_.end() && disconnected->second >= write->time_ms);
        });
  }

  // The views and pointers are into the observations.
  std::vector<const Observation*> failures_;
  wire::HashMap<TopicRecord, Fate> fates_;
  // These two know only the `similar` of records that have failed.
  wire::HashMap<uint32_t, wire::TimestampMs> similar_writes_;  // the last, in any topic
  wire::HashSet<TopicRecord> similar_in_topic_;
  // This has the keys of records that have failed, and the topics to which each was written.
  wire::HashMap<uint32_t, std::map<std::string_view, KeyWrites>> key_writes_;
  wire::HashSet<std::string_view> unchecked_topics_;
  std::map<Writer, std::vector<const Observation*>> acknowledged_;
  std::map<std::pair<wire::Uuid, std::string_view>, std::vector<const Observation*>> ends_;
  std::map<Connection, wire::TimestampMs> disconnected_ms_;
};

}  // namespace

FindingList find_unsent_records(Observations observations) {
  return UnsentRecords(observations).find();
}

}  // namespace api::findings

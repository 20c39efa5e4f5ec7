// What clients sent and were told, what brokers have committed, and the first invariant that broke.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/core.h>

#include "sim/cluster/committed_log.h"
#include "sim/cluster/topics.h"
#include "sim/scheduler.h"
#include "wire/base/types.h"
#include "wire/records/record.h"

namespace sim {

struct SentRecord {
  PartitionKey partition;
  int producer = 0;
  int transaction = -1;                         // number; -1: none
  wire::Offset acknowledged = wire::kNoOffset;  // with acks=all
  bool refused = false;                         // for good: it must not appear
  bool read_committed = false;                  // a consumer of that isolation has got it
};

// The index into History::records: a value begins with it, and a tombstone has it in a header.
// SIZE_MAX if the record has none.
size_t record_number(const wire::RecordView& record);

struct SentTransaction {
  enum class End : uint8_t { kUnknown, kCommitted, kAborted };

  std::vector<size_t> records;
  bool tried_to_commit = false;
  End acknowledged = End::kUnknown;
};

class History {
 public:
  // REQUIRES: scheduler outlives this.
  explicit History(const Scheduler& scheduler) : scheduler_(scheduler) {}

  // Empty if all invariants hold.
  const std::string& failure() const { return failure_; }
  template <typename... Args>
  void fail(fmt::format_string<Args...> format, Args&&... args) {
    if (!is_over()) failure_ = fmt::format(format, std::forward<Args>(args)...);
  }
  bool is_over() const { return is_abandoned_ || !failure_.empty(); }

  std::vector<SentRecord> records;
  std::vector<SentTransaction> transactions;
  std::set<wire::Uuid> deleted_topics;  // or perhaps deleted
  // The highest offset that DeleteRecords has named. By the name of the partition: a request may
  // arrive when its topic has been created again.
  std::map<std::string, wire::Offset> deletable_below;

  CommittedLog& log(const PartitionKey& partition, std::string_view topic);
  CommittedLog& log(const ChosenPartition& chosen) { return log(chosen.key, chosen.topic); }

  // `who` counts the entry as committed, or is a consumer that was given it.
  void on_committed(wire::NodeId who, CommittedLog& log, const LogEntry& entry);
  // A broker leads in this epoch. True if that is news, and no later epoch has had a leader.
  bool on_leader(wire::NodeId who, CommittedLog& log, wire::Epoch epoch);

 private:
  friend class FaultModel;
  // The run ends without a failure.
  void abandon() { is_abandoned_ = true; }

  const Scheduler& scheduler_;
  std::string failure_;
  bool is_abandoned_ = false;
  std::map<PartitionKey, CommittedLog> logs_;
};

// Compares what was committed with what clients were told: each record is where it was
// acknowledged, none is there twice, those of a producer are in order, and transactions are whole.
class ClientCheck {
 public:
  explicit ClientCheck(History& history) : history_(history) {}

  void check_partition(const ChosenPartition& partition);
  // After all partitions.
  void check_transactions();

 private:
  void read(const CommittedLog& log, const wire::RecordBatchView& batch);
  void read_record(const CommittedLog& log, size_t number, wire::Offset offset);
  void check_acknowledged(const CommittedLog& log);

  History& history_;
  PartitionKey partition_;
  std::map<size_t, std::vector<wire::Offset>> offsets_;  // by record
  std::map<int, size_t> last_of_producer_;
  // Transactional records without a marker yet.
  std::map<wire::ProducerId, std::vector<size_t>> open_;
  std::set<PartitionKey> read_;
  std::set<size_t> visible_;  // to read_committed, of all partitions
};

}  // namespace sim

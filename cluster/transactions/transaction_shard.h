// One partition of `__transaction_state` on its leader: its transactions, and what keeps them.
//
// The parts refer to each other; this is where they are put together, where a request's turn
// begins, and where a decision becomes records, and records an answer.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "cluster/coordinator/keyed_timers.h"
#include "cluster/coordinator/outbox.h"
#include "cluster/coordinator/partition_runtime.h"
#include "cluster/transactions/producer_adoption.h"
#include "cluster/transactions/transaction_completion.h"
#include "cluster/transactions/transaction_coordinator.h"
#include "cluster/transactions/transaction_decisions.h"
#include "cluster/transactions/transaction_options.h"
#include "cluster/transactions/transaction_table.h"
#include "cluster/transactions/transaction_upkeep.h"
#include "cluster/transactions/transaction_writer.h"
#include "cluster/transactions/waiting_requests.h"
#include "wire/base/lifetime.h"
#include "wire/base/result.h"

namespace cluster::transactions {

class TransactionShard {
 public:
  // REQUIRES: everything outlives this.
  TransactionShard(const TransactionOptions& options, TransactionPorts ports,
                   coordinator::Outbox& outbox, TransactionMarkers& markers,
                   wire::PartitionIndex partition, wire::Epoch leader_epoch);
  ~TransactionShard();

  void load();
  void continue_in(wire::Epoch leader_epoch);
  // kNone, or what to respond (PartitionRuntime).
  wire::ErrorCode availability() { return runtime_.availability(); }
  wire::ErrorCode read_availability() { return runtime_.read_availability(); }
  // Answers everyone who waits with NOT_COORDINATOR; the shard is to be destroyed next.
  void close();
  void on_high_watermark(wire::Offset high_watermark);
  void on_time_skipped();
  // Nothing waits for the log, or for the next turn.
  bool is_idle() const { return runtime_.is_settled() && !timers_.has_due(); }

  // REQUIRES of all below: availability() is kNone.  Each answers once.  Only add() waits for a change
  // of the transaction that is on its way to the log (waiting_requests.h).
  using InitDone = wire::Callback<void(wire::ErrorCode, ProducerIdAndEpoch)>;
  void init(const std::string& id, const InitRequest& request, InitDone done);
  void add(const std::string& id, const AddRequest& request,
           wire::Callback<void(wire::ErrorCode)> done);
  // Nothing: they are to be added instead (producer_adoption.h).
  std::optional<std::map<TopicPartition, wire::ErrorCode>> verify_added(const std::string& id,
                                                                        const AddRequest& request);
  using EndDone = wire::Callback<void(EndAnswer)>;
  void end(const std::string& id, const EndRequest& request, EndDone done);
  bool time_out(const std::string& id);

  const TransactionTable& transactions() const { return transactions_; }

  wire::Status check_invariants() const;

 private:
  // Drops the transactions and their timers, as when the partition moves to another broker.
  void unload();
  // Decides a request about `id`, and once more after each change that it has met, until the
  // deadline.
  using Attempt = std::function<void(EndDone)>;
  void attempt_until(wire::DurationMs deadline_ms, const std::string& id, Attempt attempt,
                     EndDone done);
  void wait_until_settled(wire::DurationMs deadline_ms, const std::string& id,
                          WaitingRequests::Resume resume);
  // Nothing of it is on its way to the log.
  bool is_settled(const std::string& id);

  Transaction* find_or_adopt(const std::string& id, const ProducerIdAndEpoch& producer);
  void init_with(const std::string& id, const InitRequest& request,
                 std::optional<wire::ProducerId> fresh, InitDone done);
  Transaction* find_or_create(const std::string& id, const InitRequest& request,
                              std::optional<wire::ProducerId>& fresh);
  void add_now(const std::string& id, const AddRequest& request,
               wire::Callback<void(wire::ErrorCode)> done);
  void write_init(const std::string& id, TransactionMetadata next, InitDone done);
  void end_with(const std::string& id, const EndRequest& request,
                std::optional<wire::ProducerId> fresh, EndDone done);
  void write_end(const std::string& id, const EndRequest& request, EndChange change, EndDone done);
  void abort_timed_out(const std::string& id);
  void fence_timed_out(const std::string& id, std::optional<wire::ProducerId> fresh);
  // Calls back with an id or why there is none: also that this shard is gone, so only an id may
  // lead back to it.
  void with_producer_id(wire::Callback<void(wire::Result<wire::ProducerId>)> then);

  const wire::Clock& clock_;
  ProducerIdSource& producer_ids_;
  TransactionMarkers& markers_;
  const ClusterView& cluster_;

  coordinator::Outbox& outbox_;
  coordinator::KeyedTimers timers_;
  coordinator::PartitionRuntime runtime_;
  TransactionTable transactions_;
  WaitingRequests waiting_;
  TransactionWriter writer_;
  TransactionCompletion completion_;
  ProducerAdoption adoption_;
  TransactionUpkeep upkeep_;
  wire::Lifetime lifetime_;
};

}  // namespace cluster::transactions

// The transaction coordinator (Kafka's TransactionCoordinator and TransactionStateManager).
//
// A transactional id belongs to one partition of `__transaction_state`, and the leader of that
// partition coordinates it.  Every method answers through its Reply: at once, or when what it wrote
// is committed (the high watermark has passed it).  Requests for a partition not led here are
// answered NOT_COORDINATOR, while it loads COORDINATOR_LOAD_IN_PROGRESS.  Authorisation and the
// existence of topics are the handlers' business.
//
// Lives on the shard that owns the partitions of `__transaction_state`; not thread-safe.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "cluster/coordinator/leadership.h"
#include "cluster/coordinator/outbox.h"
#include "cluster/coordinator/partition_writer.h"
#include "cluster/timers.h"
#include "cluster/transactions/producer_id_source.h"
#include "cluster/transactions/transaction_markers.h"
#include "cluster/transactions/transaction_options.h"
#include "cluster/transport.h"
#include "storage/kv/key_value_store.h"
#include "wire/api/add_offsets_to_txn.h"
#include "wire/api/add_partitions_to_txn.h"
#include "wire/api/describe_transactions.h"
#include "wire/api/end_txn.h"
#include "wire/api/init_producer_id.h"
#include "wire/api/list_transactions.h"
#include "wire/base/callback.h"
#include "wire/base/clock.h"
#include "wire/base/reply.h"
#include "wire/base/result.h"
#include "wire/base/types.h"

namespace cluster::transactions {
class TransactionShard;
struct TransactionListing;
}  // namespace cluster::transactions
extern template class cluster::coordinator::Leadership<cluster::transactions::TransactionShard>;

namespace cluster::transactions {

inline constexpr std::string_view kTransactionTopic = "__transaction_state";

struct TransactionPorts {
  const wire::Clock& clock;
  Timers& timers;
  coordinator::PartitionWriter& writer;
  coordinator::PartitionReader& reader;
  storage::KeyValueStore& store;
  ProducerIdSource& producer_ids;
  Transport& transport;
  const ClusterView& cluster;
};

class TransactionCoordinator final : public coordinator::Leadership<TransactionShard> {
 public:
  // REQUIRES: every port outlives this.
  TransactionCoordinator(TransactionOptions options, TransactionPorts ports);
  ~TransactionCoordinator() override;

  TransactionCoordinator(const TransactionCoordinator&) = delete;
  TransactionCoordinator& operator=(const TransactionCoordinator&) = delete;

  wire::PartitionIndex partition_for(std::string_view transactional_id) const;

  // The metadata image has changed: markers that wait for a leader try again.
  void on_leaders_changed() { markers_.on_leaders_changed(); }
  // A test has skipped time: transactions and their ids expire.  That is over with is_settled().
  void on_time_skipped();
  bool is_settled() const;
  // Aborts an ongoing transaction as its timeout would, for a test.  Returns whether there is one.
  bool time_out(const std::string& transactional_id);

  // With a transactional id or without.
  void init_producer_id(wire::InitProducerIdRequest request,
                        wire::Reply<wire::InitProducerIdResponse> reply);
  // One transaction of the request (versions below 4 have one).  The result is complete.
  using AddTransaction = wire::AddPartitionsToTxnRequest::AddPartitionsToTxnTransaction;
  using AddResult = wire::AddPartitionsToTxnResponse::AddPartitionsToTxnResult;
  void add_partitions(AddTransaction transaction, int16_t api_version,
                      wire::Callback<void(AddResult)> done);
  // `offsets_partition`: of `__consumer_offsets`, where the group lives.
  void add_offsets(wire::AddOffsetsToTxnRequest request, wire::PartitionIndex offsets_partition,
                   wire::Reply<wire::AddOffsetsToTxnResponse> reply);
  // The markers are sent `markers_delay_ms` after the response.
  void end_transaction(wire::EndTxnRequest request, int16_t api_version,
                       wire::Reply<wire::EndTxnResponse> reply,
                       wire::DurationMs markers_delay_ms = 0);
  // ListTransactions, in steps between which anything may happen.
  std::unique_ptr<TransactionListing> begin_listing(const wire::ListTransactionsRequest& request);
  // Returns how many ids it has read.  REQUIRES: the listing is not done, and `ids_max` is positive.
  size_t continue_listing(TransactionListing& listing, size_t ids_max);
  wire::DescribeTransactionsResponse::TransactionState describe(
      const std::string& transactional_id);

  // For tests: see wire/base/invariant.h.  Includes those of each transaction that is in use.
  wire::Status check_invariants() const;

 private:
  std::unique_ptr<TransactionShard> make_shard(wire::PartitionIndex partition,
                                               wire::Epoch leader_epoch) override;

  // The shard of an id, or why there is none to ask.
  struct Lookup {
    TransactionShard* shard;
    wire::ErrorCode error;
  };
  enum class Access { kRead, kWrite };
  Lookup shard_for(std::string_view transactional_id, Access access = Access::kWrite);
  // kNone, or why the request is refused whatever the state of its id.
  wire::ErrorCode check_init(const wire::InitProducerIdRequest& request) const;

  const TransactionOptions options_;
  TransactionPorts ports_;
  // Shared with answers that may come after this is gone.
  std::shared_ptr<coordinator::Outbox> outbox_;
  TransactionMarkers markers_;
};

}  // namespace cluster::transactions

// A produce request while its batches are appended, with the response under construction: the
// response is complete when every partition has reported the outcome of its append.
//
// A produce is the request that a broker gets most, so its memory is recycled: in the long run none
// is allocated for it.  ProduceMemory keeps the vectors and strings of a decoded request and whole
// PendingProduce objects for later requests.  Used on its shard only.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "cluster/replica/partition.h"
#include "cluster/replica/produce/transaction_verifier.h"
#include "cmd/broker/api/records/append_order.h"
#include "cmd/broker/api/records/refused_batches.h"
#include "cmd/broker/api/request_context.h"
#include "wire/api/produce.h"
#include "wire/base/reply.h"

namespace api {

class PendingProduce;
class ProduceMemory;

// The response stays where it is: the receiver encodes or copies it.
using ProduceReply = wire::Reply<wire::ProduceResponse*>;

// The records of one partition of the request, until they are appended.
struct PendingAppend {
  PendingProduce* produce = nullptr;  // which owns this
  uint32_t topic = 0;                 // its place in the response
  uint32_t index = 0;
  std::shared_ptr<cluster::replica::Partition> partition;
  wire::Bytes records;
  RefusedBatches::Batch batch;  // what is left of the records once they are appended
  // The error that counts only after the transaction was verified.
  wire::ErrorCode refusal = wire::ErrorCode::kNone;
  // The partition is named twice, and this is the error of the other entry: the response has it.
  wire::ErrorCode duplicate_entry_error = wire::ErrorCode::kNone;
};

// Owned by the handler and by the callbacks that wait for a partition or a transaction.
class PendingProduce : public std::enable_shared_from_this<PendingProduce> {
 public:
  explicit PendingProduce(ProduceMemory& memory) : memory_(memory) {}
  PendingProduce(const PendingProduce&) = delete;
  PendingProduce& operator=(const PendingProduce&) = delete;

  // A new request begins.  `topics` is how many entries response() shall have, none of them filled
  // in.
  void begin(RequestContext& context, ProduceReply&& reply, size_t topics);

  wire::ProduceResponse& response() { return response_; }
  // Makes an entry for each of `count` partitions of a topic, none of them filled in.
  void add_partitions(size_t topic, size_t count);

  // The appends that the response waits for.
  std::vector<PendingAppend>& appends() { return appends_; }
  PendingAppend& add_append() {
    ++incomplete_;
    PendingAppend& added = appends_.emplace_back();
    added.produce = this;
    return added;
  }

  void refuse(size_t topic, size_t partition, wire::ErrorCode error);
  // The error of a batch that must not come before an earlier one; else kNone.
  wire::ErrorCode error_of_order(const PendingAppend& what,
                                 const cluster::replica::Partition& partition);
  // This broker may take the batch a moment later.
  void note_refused(size_t topic, size_t partition, const RefusedBatches::Batch& batch,
                    wire::ErrorCode error);
  // The transaction's coordinator has refused the append.
  void refuse_unverified(const PendingAppend& what, wire::ErrorCode error,
                         cluster::replica::TransactionSupport support);
  void complete(const PendingAppend& what, cluster::replica::AppendOutcome&& outcome);
  // The handler has started every append.
  void all_started() { complete_one(); }
  // Nothing has been appended, and nothing will be.
  void refuse_all(wire::ErrorCode error, const std::string& message);

 private:
  friend class ProduceMemory;

  RefusedBatches::Target target_of(size_t topic, size_t partition) const;
  void fill_in(size_t topic, size_t partition, cluster::replica::AppendOutcome&& outcome);
  void complete_one() {
    if (--incomplete_ == 0) respond();
  }
  void respond();

  ProduceMemory& memory_;
  Services* services_ = nullptr;
  AdvertisedViewPtr view_;
  int16_t version_ = 0;
  ProduceReply reply_{nullptr};
  wire::ProduceResponse response_;
  std::vector<PendingAppend> appends_;
  size_t incomplete_ = 0;  // appends
};

class ProduceMemory {
 public:
  // An empty request to decode into.
  wire::ProduceRequest take_request() { return std::exchange(request_, {}); }
  // Takes the request back when it has been served, and releases its records.
  void keep(wire::ProduceRequest&& request);

  std::shared_ptr<PendingProduce> take_pending();
  // Takes a request back that has responded.
  void recycle(PendingProduce& produce);

  AppendOrder& order() { return order_; }
  RefusedBatches& refused() { return refused_; }

 private:
  wire::ProduceRequest request_;
  std::vector<std::shared_ptr<PendingProduce>> free_;
  AppendOrder order_;
  RefusedBatches refused_;
};

}  // namespace api

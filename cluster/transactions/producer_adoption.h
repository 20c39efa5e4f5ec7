// A broker for tests takes in a producer whose transactional id it has forgotten: after a reset, after an
// advance of the clock beyond the id's expiry, or after a restart in memory.
//
// Belongs to a TransactionShard.
#pragma once

#include <cstddef>
#include <optional>
#include <string>

#include "cluster/transactions/transaction.h"
#include "cluster/transactions/transaction_options.h"
#include "wire/base/hash_map.h"

namespace cluster::transactions {

// Only InitProducerId tells a producer's own timeout.  This is 1 ms below the default of all clients,
// so the stored state shows that its producer was adopted, also to the next coordinator.
inline constexpr int32_t kAdoptedTimeoutMs = 59'999;

class ProducerAdoption {
 public:
  // REQUIRES: options outlive this.
  explicit ProducerAdoption(const TransactionOptions& options) : options_(options) {}

  // The state to begin an unknown id with: an open transaction, since the producer may be in the middle
  // of one.  Nothing if the producer is to be refused.
  std::optional<TransactionMetadata> adopt(const std::string& id,
                                           const ProducerIdAndEpoch& producer,
                                           wire::TimestampMs now_ms);
  // Whether the producer may have added partitions that the coordinator has forgotten.
  bool may_lack_partitions(const std::string& id, const Transaction* known) const;

  void on_ended(const std::string& id) { unfinished_.erase(id); }
  // Only its last producer may come back: an earlier one was fenced, or has timed out.
  void on_expired(const std::string& id, const TransactionMetadata& last);

 private:
  // Beyond so many, no producer is adopted.
  static constexpr size_t kExpiredMax = 100'000;

  struct Expired {
    ProducerIdAndEpoch producer;
    int32_t timeout_ms = 0;
  };

  bool is_on() const { return options_.adopts_producers && expired_.size() < kExpiredMax; }

  const TransactionOptions& options_;
  wire::HashSet<std::string> unfinished_;  // still in the transaction of their adoption
  wire::HashMap<std::string, Expired> expired_;
};

}  // namespace cluster::transactions

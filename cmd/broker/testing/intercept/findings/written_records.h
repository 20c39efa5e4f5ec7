// The offsets at which the observed requests have written records that every consumer can read.
//
// Transaction markers, and records of transactions that have not committed, are not among them.
#pragma once

#include <map>
#include <string_view>
#include <utility>
#include <vector>

#include "cmd/broker/testing/intercept/findings/observation.h"

namespace api::findings {

class WrittenRecords {
 public:
  // REQUIRES: the batch outlives this.
  void add(const Produced& batch);
  void end_transaction(const TransactionEnded& end);

  // Each returns kNoOffset if there is no such record.
  wire::Offset first_from(const Partition& partition, wire::Offset offset) const;
  wire::Offset last_up_to(const Partition& partition, wire::Offset offset) const;

 private:
  void add_readable(const Produced& batch);

  // The last offset of each batch, by its partition and base offset.
  std::map<std::pair<Partition, wire::Offset>, wire::Offset> batches_;
  std::map<std::pair<wire::Uuid, std::string_view>, std::vector<const Produced*>> in_transactions_;
};

}  // namespace api::findings

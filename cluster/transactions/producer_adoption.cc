#include "cluster/transactions/producer_adoption.h"

#include <algorithm>

namespace cluster::transactions {

std::optional<TransactionMetadata> ProducerAdoption::adopt(const std::string& id,
                                                           const ProducerIdAndEpoch& producer,
                                                           wire::TimestampMs now_ms) {
  if (!is_on() || producer.id < 0 || producer.epoch < 0 || producer.epoch > kLastClientEpoch)
    return std::nullopt;
  const auto expired = expired_.find(id);
  if (expired != expired_.end() && expired->second.producer != producer) return std::nullopt;
  unfinished_.insert(id);
  TransactionMetadata adopted;
  adopted.producer_id = producer.id;
  adopted.producer_epoch = producer.epoch;
  adopted.timeout_ms = expired != expired_.end()
                           ? expired->second.timeout_ms
                           : std::min(kAdoptedTimeoutMs, options_.transaction_max_timeout_ms);
  adopted.state = TransactionState::kOngoing;
  adopted.start_ms = adopted.last_update_ms = now_ms;
  return adopted;
}

bool ProducerAdoption::may_lack_partitions(const std::string& id, const Transaction* known) const {
  return known == nullptr ? is_on() : unfinished_.contains(id);
}

void ProducerAdoption::on_expired(const std::string& id, const TransactionMetadata& last) {
  if (is_on()) expired_[id] = {{last.producer_id, last.producer_epoch}, last.timeout_ms};
}

}  // namespace cluster::transactions

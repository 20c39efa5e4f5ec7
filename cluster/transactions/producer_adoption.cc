#include "cluster/transactions/producer_adoption.h"

namespace cluster::transactions {

std::optional<TransactionMetadata> ProducerAdoption::adopt(const std::string& id,
                                                           const ProducerIdAndEpoch& producer,
                                                           wire::TimestampMs now_ms) {
  if (!is_on() || producer.id < 0 || producer.epoch < 0 || producer.epoch > kLastClientEpoch)
    return std::nullopt;
  if (const auto late = timed_out_.find(id); late != timed_out_.end() && late->second == producer)
    return std::nullopt;
  unfinished_.insert(id);
  TransactionMetadata adopted;
  adopted.producer_id = producer.id;
  adopted.producer_epoch = producer.epoch;
  adopted.timeout_ms = options_.transaction_max_timeout_ms;  // only InitProducerId has its own
  adopted.state = TransactionState::kOngoing;
  adopted.start_ms = adopted.last_update_ms = now_ms;
  return adopted;
}

bool ProducerAdoption::may_lack_partitions(const std::string& id, const Transaction* known) const {
  return known == nullptr ? is_on() : unfinished_.contains(id);
}

void ProducerAdoption::on_timed_out(const std::string& id, const ProducerIdAndEpoch& producer) {
  if (is_on()) timed_out_[id] = producer;
}

}  // namespace cluster::transactions

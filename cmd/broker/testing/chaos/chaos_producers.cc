// The events that strike a producer: at a batch, and at the end of a transaction.
#include <fmt/core.h>

#include "cluster/metadata/image.h"
#include "cluster/transactions/transaction_coordinator.h"
#include "cmd/broker/api/races/window_table.h"
#include "cmd/broker/testing/chaos/chaos.h"
#include "cmd/broker/testing/events/leader_rotation.h"
#include "wire/api/produce.h"
#include "wire/base/log.h"

namespace api::chaos {

void Chaos::lose_response(Intercepted& request, ResponseSlot& slot) {
  request.pass_on(catch_outcome(slot, [](Outcome outcome) {
    if (!std::exchange(outcome.has_failed, true)) outcome.failure = "chaos loses its response";
    outcome.deliver();
  }));
}

bool Chaos::take_produce(Intercepted& request, ResponseSlot& slot) {
  const auto produce = decode<wire::ProduceRequest>(request);
  if (!produce || produce->topic_data.empty() || produce->topic_data[0].partition_data.empty())
    return false;
  const auto& named = produce->topic_data[0];
  const wire::PartitionIndex index = named.partition_data[0].index;
  const cluster::metadata::TopicPtr topic = topic_of(named.name, named.topic_id);
  const auto* const partition = topic == nullptr ? nullptr : topic->partition(index);
  if (partition == nullptr || partition->leader != services_.node_id) return false;

  const auto cause = [&](DueEvent due) -> Happened {
    if (due.kind == EventKind::kRestart) {
      drop(request.connection.id, slot);
      return restart();
    }
    if (due.kind == EventKind::kLostAck) {
      if (produce->acks == 0) return std::nullopt;
      lose_response(request, slot);
      return fmt::format(
          "Its batch for {}-{} was served, but the connection closed before the "
          "response",
          topic->name, index);
    }
    Fault refusal{.id = std::string(kFaultId),
                  .api = request.key,
                  .selector = {.topic = topic->name, .partition = index},
                  .error = wire::ErrorCode::kNotLeaderOrFollower};
    if (!refuse(refusal, request, slot)) return std::nullopt;
    // In the brief form, the batches that are on their way overtake the refused one.
    if (due.is_long) keep_refusing(std::move(refusal));
    events::rotate_leader(services_, topic->name, index);
    return fmt::format(
        "The leader of {}-{} was elected again, and its batch got "
        "NOT_LEADER_OR_FOLLOWER",
        topic->name, index);
  };
  return strike({Occasion::kWrite, topic->id.to_string()}, request.client_id, cause);
}

bool Chaos::take_end_of_transaction(Intercepted& request, ResponseSlot& slot) {
  const auto end = decode<wire::EndTxnRequest>(request);
  if (!end || !end->committed) return false;
  cluster::transactions::TransactionCoordinator& coordinator = *services_.coordinators.transactions;
  const std::string& id = end->transactional_id;
  const std::string name = wire::log::printable(id);

  const auto cause = [&](DueEvent due) -> Happened {
    if (due.kind == EventKind::kTransactionTimeout) {
      if (!coordinator.time_out(id)) return std::nullopt;
      request.pass_on(slot);
      return fmt::format(
          "Transaction {} timed out just before its commit: it was aborted, and its "
          "producer was fenced",
          name);
    }
    if (due.kind == EventKind::kLateEffect) {
      pass_on_with_wide_window(&RaceWindows::markers_ms, request, slot);
      return fmt::format("The commit of transaction {} took effect {} ms after its response", name,
                         kWideWindows.markers_ms);
    }
    if (due.kind == EventKind::kLostAck) {
      lose_response(request, slot);
      return fmt::format(
          "The commit of transaction {} was served, but the connection closed "
          "before the response",
          name);
    }
    if (!move_coordinator(cluster::transactions::kTransactionTopic, coordinator.partition_for(id),
                          {.transactional_id = id}, due, request, slot))
      return std::nullopt;
    return fmt::format(
        "The coordinator of transaction {} was elected again, and its commit got "
        "NOT_COORDINATOR",
        name);
  };
  const auto shared = transaction_subjects_.find(id);
  const std::string subject = shared != transaction_subjects_.end()
                                  ? shared->second
                                  : fmt::format("{} {}", end->producer_id, name);
  return strike({Occasion::kEndOfTransaction, subject}, request.client_id, cause);
}

}  // namespace api::chaos

// What the five state APIs of the share coordinator have in common.  Only brokers call them.
#pragma once

#include <utility>
#include <vector>

#include "cluster/share_state/state_messages.h"
#include "cmd/broker/api/services.h"
#include "wire/base/reply.h"

namespace api {

struct StateEntry {
  cluster::share_state::ShareKey key;
  cluster::share_state::StateResult state;  // first the request's, then the result
};
using StateEntriesCallback = wire::Callback<void(const std::vector<StateEntry>&)>;

// Passes the entries to this broker's share coordinator.  `done` gets the last result of each share
// partition, ordered by topic.
void call_share_coordinator(Services& services, cluster::share_state::Operation operation,
                            const std::vector<StateEntry>& entries, StateEntriesCallback done);

// As in Apache Kafka, a request without a group, or with a topic without partitions, gets an empty
// response.  So does one whose group id is too long.
template <typename Request, typename Response>
void serve_share_state(Services& services, cluster::share_state::Operation operation,
                       const Request& request, wire::Reply<Response> reply) {
  namespace share_state = cluster::share_state;
  if (request.group_id.empty() || request.group_id.size() > share_state::kGroupIdBytesMax)
    return reply({});
  std::vector<StateEntry> entries;
  for (const auto& topic : request.topics) {
    if (topic.partitions.empty() && operation != share_state::Operation::kInitialize)
      return reply({});
    for (const auto& partition : topic.partitions) {
      share_state::ShareState state;
      share_state::copy_fields(partition, state);
      entries.push_back(
          {{request.group_id, topic.topic_id, partition.partition}, std::move(state)});
    }
  }
  auto respond = [reply = std::move(reply)](const std::vector<StateEntry>& results) mutable {
    Response response;
    for (const auto& [key, state] : results) {
      auto& partition = share_state::add_partition(response.results, key);
      if (state.ok()) {
        share_state::copy_fields(*state, partition);
      } else {
        partition.error_code = state.error().code;
        partition.error_message = state.error().detail;
      }
    }
    reply(std::move(response));
  };
  call_share_coordinator(services, operation, entries, std::move(respond));
}

}  // namespace api

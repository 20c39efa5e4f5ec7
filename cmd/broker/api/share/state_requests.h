// The handler of the five state APIs of the share coordinator, and their guard.  Only brokers call them.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "cluster/share_state/state_messages.h"
#include "cmd/broker/api/access/guard.h"
#include "cmd/broker/api/request_context.h"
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
template <cluster::share_state::Operation kOperation, typename Request, typename Response>
void to_share_state(RequestContext& context, Request request, wire::Reply<Response> reply) {
  namespace share_state = cluster::share_state;
  if (request.group_id.empty() || request.group_id.size() > share_state::kGroupIdBytesMax)
    return reply({});
  std::vector<StateEntry> entries;
  for (const auto& topic : request.topics) {
    if (topic.partitions.empty() && kOperation != share_state::Operation::kInitialize)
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
  call_share_coordinator(context.services, kOperation, entries, std::move(respond));
}

// CLUSTER_ACTION on the cluster.  The refusal is in each partition.
struct OnShareState {
  template <typename Request, typename Response>
  static Ruling<Response> rule(const Access& access, Request& request) {
    if (access.may(Operation::kClusterAction)) return {};
    Response response;
    for (const auto& topic : request.topics) {
      response.results.emplace_back().topic_id = topic.topic_id;
      for (const auto& partition : topic.partitions) {
        auto& refused = response.results.back().partitions.emplace_back();
        refused.partition = partition.partition;
        refused.error_code = wire::ErrorCode::kClusterAuthorizationFailed;
        refused.error_message = std::string(wire::error_message(refused.error_code));
      }
    }
    return refuse(std::move(response));
  }
};

}  // namespace api

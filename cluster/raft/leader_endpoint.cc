#include "cluster/raft/leader_endpoint.h"

#include <string>
#include <type_traits>
#include <utility>
#include <variant>

namespace cluster::raft {
namespace {

std::string take_listener(State& state, CallId call) {
  auto entry = state.call_listeners.extract(call);
  return entry.empty() ? state.config.listener : std::move(entry.mapped());
}

// A follower that has the leader from a response knows only one of its endpoints.
const Endpoint* endpoint_of(const State& state, wire::NodeId leader, const std::string& listener) {
  if (state.leader == leader) {
    if (const Endpoint* known = find_endpoint(state.leader_endpoints, listener)) return known;
  }
  const Voter* voter = state.voters.current().find(leader);
  return voter == nullptr ? nullptr : find_endpoint(voter->endpoints, listener);
}

template <typename Topics>
wire::NodeId leader_in(const Topics& topics) {
  if (topics.empty() || topics[0].partitions.empty()) return wire::kNoNode;
  const auto& partition = topics[0].partitions[0];
  if constexpr (requires { partition.current_leader; }) {
    return partition.current_leader.leader_id;
  } else {
    return partition.leader_id;
  }
}

template <typename ResponseT>
void add_leader_endpoint(State& state, CallId call, ResponseT& response) {
  const std::string listener = take_listener(state, call);
  if constexpr (std::is_same_v<ResponseT, wire::UpdateRaftVoterResponse>) {
    auto& leader = response.current_leader;
    const Endpoint* endpoint = endpoint_of(state, leader.leader_id, listener);
    if (endpoint == nullptr) return;
    leader.host = endpoint->host;
    leader.port = endpoint->port;
  } else if constexpr (requires { response.node_endpoints; }) {
    wire::NodeId leader = wire::kNoNode;
    if constexpr (std::is_same_v<ResponseT, wire::FetchResponse>) {
      leader = leader_in(response.responses);
    } else {
      leader = leader_in(response.topics);
    }
    const Endpoint* endpoint = endpoint_of(state, leader, listener);
    if (endpoint == nullptr) return;
    auto& node = response.node_endpoints.emplace_back();
    node.node_id = leader;
    node.host = endpoint->host;
    node.port = endpoint->port;
  }
}

}  // namespace

void add_leader_endpoints(State& state) {
  for (Answer& answer : state.out.answers) {
    std::visit([&](auto& response) { add_leader_endpoint(state, answer.call, response); },
               answer.response);
  }
  for (ServedFetch& served : state.out.fetches)
    add_leader_endpoint(state, served.call, served.response);
  for (ServedSnapshot& served : state.out.snapshots)
    add_leader_endpoint(state, served.call, served.response);
}

}  // namespace cluster::raft

// Finds what clients have left behind: open transactions, and members of groups.
#include <map>
#include <set>
#include <string_view>
#include <utility>

#include "cmd/broker/testing/intercept/findings/rules.h"

namespace api::findings {
namespace {

std::set<Connection> closed_by_clients(Observations observations) {
  std::set<Connection> closed;
  for (const Observation& observation : observations) {
    const auto* const disconnected = std::get_if<Disconnected>(&observation.event);
    if (disconnected != nullptr && disconnected->is_by_client)
      closed.insert(observation.connection);
  }
  return closed;
}

class OpenTransactions {
 public:
  struct State {
    const Observation* first = nullptr;  // null: none is open
    const Observation* last = nullptr;
    const Observation* end = nullptr;  // of the one before
  };

  void replay(const Observation& observation) {
    if (const auto* const end = std::get_if<TransactionEnded>(&observation.event)) {
      note_end(end->transaction, observation);
    } else if (const auto* const commit = std::get_if<Committed>(&observation.event)) {
      if (commit->is_accepted) note_use(commit->transaction, observation);
    } else if (const auto* const batch = std::get_if<Produced>(&observation.event)) {
      // A write for which the producer has not waited may end after the abort.
      if (batch->is_acknowledged()) note_use(batch->transaction, observation);
      if (is_fenced(*batch)) note_end(batch->transaction, observation);
    }
  }

  const auto& all() const { return states_; }

 private:
  void note_use(const Transaction& transaction, const Observation& observation) {
    if (transaction.id.empty()) return;
    State& state = states_[{transaction.id, transaction.log_id}];
    // In the same millisecond, another broker may have seen the end after this.
    if (state.end != nullptr && state.end->time_ms == observation.time_ms &&
        state.end->connection.start != observation.connection.start)
      return;
    if (state.first == nullptr) state.first = &observation;
    state.last = &observation;
  }

  void note_end(const Transaction& transaction, const Observation& observation) {
    states_[{transaction.id, transaction.log_id}] = {.end = &observation};
  }

  std::map<std::pair<std::string_view, wire::Uuid>, State> states_;
};

report::Finding open_transaction_at(const Observation& first) {
  constexpr auto kKind = report::Finding::Kind::kOpenTransaction;
  if (const auto* const batch = std::get_if<Produced>(&first.event))
    return finding_at(kKind, first, batch->partition, batch->base_offset);
  const auto& commit = std::get<Committed>(first.event);
  report::Finding finding = finding_at(kKind, first, commit.partition, commit.offset);
  finding.group_id = commit.group_id;
  return finding;
}

}  // namespace

FindingList find_open_transactions(Observations observations, bool have_brokers_ended) {
  OpenTransactions transactions;
  for (const Observation& observation : observations) transactions.replay(observation);
  const std::set<Connection> closed = closed_by_clients(observations);
  FindingList found;
  for (const auto& [key, state] : transactions.all()) {
    if (state.first == nullptr || !(have_brokers_ended || closed.contains(state.last->connection)))
      continue;
    found.push_back(open_transaction_at(*state.first));
    found.back().transactional_id = key.first;
  }
  return found;
}

FindingList find_members_that_did_not_leave(Observations observations) {
  // A member may change its connection, and the client of a connection its member id.
  std::map<std::pair<std::string_view, std::string_view>, const Observation*> last_of_member;
  std::map<std::pair<std::string_view, Connection>, const Observation*> last_of_connection;
  for (const Observation& observation : observations) {
    const auto* const membership = std::get_if<Membership>(&observation.event);
    if (membership == nullptr) continue;
    last_of_member[{membership->group_id, membership->member_id}] = &observation;
    last_of_connection[{membership->group_id, observation.connection}] = &observation;
  }
  const std::set<Connection> closed = closed_by_clients(observations);
  FindingList found;
  for (const auto& [key, last] : last_of_connection) {
    const auto& membership = std::get<Membership>(last->event);
    // Kafka Streams stays in its group on purpose, so that a restart moves no state.
    const bool is_streams = last->client_id.find("-StreamThread-") != std::string::npos;
    if (membership.has_left || is_streams || !closed.contains(last->connection) ||
        last_of_member.at({membership.group_id, membership.member_id}) != last)
      continue;
    found.push_back({.kind = report::Finding::Kind::kMemberNotLeft,
                     .client_id = last->client_id,
                     .group_id = membership.group_id});
  }
  return found;
}

}  // namespace api::findings

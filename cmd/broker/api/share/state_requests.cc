#include "cmd/broker/api/share/state_requests.h"

#include <map>
#include <memory>

#include "cluster/share_state/share_coordinator.h"

namespace api {

void call_share_coordinator(Services& services, cluster::share_state::Operation operation,
                            const std::vector<StateEntry>& entries, StateEntriesCallback done) {
  using cluster::share_state::StateResult;
  struct Pending {
    StateEntriesCallback done;
    size_t missing;
    std::vector<StateEntry> results;
  };
  if (entries.empty()) return done({});
  const auto pending = std::make_shared<Pending>(Pending{std::move(done), entries.size(), {}});
  std::map<cluster::share_state::ShareKey, size_t> positions;
  for (const StateEntry& entry : entries) positions[entry.key];
  for (auto& [key, position] : positions) {
    position = pending->results.size();
    pending->results.push_back({key, wire::Error()});
  }
  for (const StateEntry& entry : entries) {
    services.coordinators.share->handle(operation, entry.key, *entry.state,
                                        [pending, at = positions[entry.key]](StateResult result) {
                                          pending->results[at].state = std::move(result);
                                          if (--pending->missing == 0)
                                            pending->done(pending->results);
                                        });
  }
}

}  // namespace api

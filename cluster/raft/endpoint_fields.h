// Endpoints in the quorum's messages and records, each of which has its own type for them.
#pragma once

#include <vector>

#include "cluster/raft/voter_set.h"

namespace cluster::raft {

template <typename Field>
std::vector<Endpoint> endpoints_from(const std::vector<Field>& fields) {
  std::vector<Endpoint> endpoints;
  endpoints.reserve(fields.size());
  for (const Field& field : fields) endpoints.push_back({field.name, field.host, field.port});
  return endpoints;
}

template <typename Field>
void copy_endpoints(const std::vector<Endpoint>& endpoints, std::vector<Field>& fields) {
  for (const Endpoint& endpoint : endpoints)
    fields.push_back({endpoint.name, endpoint.host, endpoint.port});
}

}  // namespace cluster::raft

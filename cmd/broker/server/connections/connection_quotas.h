// How many clients may be connected and how quickly they may come, as Kafka's ConnectionQuotas: who
// finds no room waits for it, and only an address that has all it may have is refused.
//
// The listeners of clients and those of the controllers count apart, as in Kafka, so there is one of
// these for each kind.  Counts the connections of all shards.  Lives on the broker's shard, which
// accepts.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <unordered_map>

#include "cluster/quota/sampled_rate.h"
#include "wire/base/types.h"

namespace server {

struct ConnectionLimits;

class ConnectionQuotas {
 public:
  // Counts a client that has come to `listener`, and returns how long it must wait so that clients
  // come no faster than max.connection.creation.rate.
  wire::DurationMs arrive(const std::string& listener, const ConnectionLimits& limits,
                          wire::DurationMs now_ms);
  // Whether one more connection to `listener` is within max.connections: the broker's and its own.
  bool has_room(const std::string& listener, const ConnectionLimits& limits) const;
  // One more connection, which counts until closed().  False: it is beyond max.connections.per.ip and
  // must be closed.
  bool admit(const std::string& host, const std::string& listener, const ConnectionLimits& limits);
  void closed(const std::string& host, const std::string& listener);
  // How many connections are beyond max.connections, because it was lowered or because the
  // inter-broker listener does not wait.
  size_t surplus(const ConnectionLimits& limits) const;

  size_t count() const { return count_; }
  const std::map<std::string, size_t>& count_by_listener() const { return by_listener_; }

 private:
  size_t count_of(const std::string& listener) const;
  wire::DurationMs count_arrival(const std::string& listener, double rate_max,
                                 const ConnectionLimits& limits, wire::DurationMs now_ms);

  size_t count_ = 0;
  std::unordered_map<std::string, size_t> of_address_;
  std::map<std::string, size_t> by_listener_;
  // By listener; under no name: of all but the inter-broker listener.
  std::unordered_map<std::string, cluster::quota::SampledRate> arrivals_;
};

}  // namespace server

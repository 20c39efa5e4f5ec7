// The limits of the connections of all clients, and how they follow from the broker's properties.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <unordered_map>

#include "cluster/config/config_layers.h"
#include "cluster/config/listener_properties.h"
#include "cluster/quota/sampled_rate.h"
#include "wire/base/types.h"

namespace server {

struct ListenerLimits {
  static constexpr int32_t kNoLimit = 2'147'483'647;

  size_t connections_max = kNoLimit;    // listener.name.<listener>.max.connections
  double creation_rate_max = kNoLimit;  // listener.name.<listener>.max.connection.creation.rate
};
ListenerLimits listener_limits(const cluster::config::ListenerProperties& properties);

struct ConnectionLimits {
  size_t request_bytes_max = 100 * 1024 * 1024;         // socket.request.max.bytes
  size_t connections_max = ListenerLimits::kNoLimit;    // max.connections
  double creation_rate_max = ListenerLimits::kNoLimit;  // max.connection.creation.rate
  std::unordered_map<std::string, ListenerLimits> of_listener = {};
  // Does not wait for the limits of all listeners together: that of the brokers, if clients have
  // another one.
  std::string protected_listener = {};
  cluster::quota::Windows rate_windows = {};
  size_t connections_per_address_max = ListenerLimits::kNoLimit;  // max.connections.per.ip
  std::unordered_map<std::string, size_t> connections_max_of_address =
      {};  // max.connections.per.ip.overrides
  // Connections that the process has file descriptors for (descriptors.h).
  size_t descriptors_max = SIZE_MAX;
  // A connection that has sent no request for so long makes room when others wait for it.
  wire::DurationMs silent_ms_max = 30'000;
  // socket.send.buffer.bytes and socket.receive.buffer.bytes, if set: the kernel tunes them better.
  std::optional<int> send_buffer_bytes = {};
  std::optional<int> receive_buffer_bytes = {};
  // A client that has not shaken hands and logged in after so long, where the listener wants that, is
  // closed.
  wire::DurationMs login_ms_max = 60'000;
  // Clients that shake hands for TLS or log in over it at the same time, and for how long if others wait
  // for their turn (pending_authentications.h).
  size_t authentications_max = 500;
  wire::DurationMs authentication_when_short_ms_max = 2'000;
  // What clients may hold together before they have logged in.
  size_t login_memory_max = 16 * 1024 * 1024;
  wire::DurationMs idle_ms_max = 600'000;  // connections.max.idle.ms; negative: for ever

  // One connection's share: then it is not read from until responses have left.
  size_t in_flight_requests_max = 64;
  size_t in_flight_bytes_max = 8 * 1024 * 1024;
  // Requests received in part or unanswered, of all connections (request_memory.h).
  size_t request_memory_max = 32 * 1024 * 1024;
  // Responses not yet read by their clients, of all connections: then fetches get less
  // (cmd/broker/api/response_memory_limit.h), and who has not read its last response gets no further one.
  size_t response_memory_max = 32 * 1024 * 1024;
  // A client that has begun a request and sends nothing more of it for so long is closed if others
  // wait for the memory.
  wire::DurationMs stalled_when_short_ms_max = 10'000;
  // The same of one that reads nothing of its responses, when response_memory_max is reached.
  wire::DurationMs unread_when_short_ms_max = 30'000;
  // How often, at most, the connections are looked over for these.
  wire::DurationMs sweep_interval_ms = 1'000;
};

// max.connections, its listeners' own, max.connection.creation.rate and the limits of addresses may be
// changed while the broker runs; the others are as in the file.
ConnectionLimits connection_limits(const cluster::config::Layers& layers);

}  // namespace server

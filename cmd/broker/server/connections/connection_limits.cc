#include "cmd/broker/server/connections/connection_limits.h"

#include <cstdint>
#include <cstdlib>
#include <optional>
#include <string>
#include <string_view>

#include "cluster/config/validation/dynamic_listeners.h"
#include "cmd/broker/server/runtime/descriptors.h"

namespace server {
namespace {

using cluster::config::broker_value;
using cluster::config::Layers;

// The size of a socket's buffer, if somebody asked for one.
std::optional<int> buffer_of(const cluster::config::BrokerConfig& file, std::string_view name) {
  if (!file.given().contains(std::string(name)) || file.get_int(name) < 0) return std::nullopt;
  return file.get_int(name);
}

size_t count_of(std::string_view name, const Layers& layers) {
  return static_cast<size_t>(cluster::config::to_long(broker_value(name, layers)));
}

void set_listener_limits(const Layers& layers, ConnectionLimits& limits) {
  size_t of_clients = 0;
  for (const auto& endpoint : cluster::config::listeners_in_force(layers)) {
    const std::string& listener = endpoint.listener;
    limits.of_listener[listener] = listener_limits({layers, listener});
    if (!layers.file.is_controller_listener(listener)) ++of_clients;
  }
  if (of_clients > 1) limits.protected_listener = layers.file.inter_broker_listener();
}

}  // namespace

// What holds for all listeners together counts for each of them, too.
ListenerLimits listener_limits(const cluster::config::ListenerProperties& properties) {
  using cluster::config::to_long;
  return {.connections_max = static_cast<size_t>(to_long(properties.get("max.connections"))),
          .creation_rate_max =
              static_cast<double>(to_long(properties.get("max.connection.creation.rate")))};
}

ConnectionLimits connection_limits(const Layers& layers) {
  const cluster::config::BrokerConfig& file = layers.file;
  ConnectionLimits limits;
  limits.request_bytes_max = static_cast<size_t>(file.get_int("socket.request.max.bytes"));
  limits.connections_max = count_of("max.connections", layers);
  limits.creation_rate_max = static_cast<double>(count_of("max.connection.creation.rate", layers));
  set_listener_limits(layers, limits);
  limits.rate_windows = {.count = file.get_int("quota.window.num"),
                         .length_ms = file.get_int("quota.window.size.seconds") * 1000};
  limits.descriptors_max = descriptors_for_connections();
  limits.connections_per_address_max = count_of("max.connections.per.ip", layers);
  for (const std::string& entry :
       cluster::config::split_list(broker_value("max.connections.per.ip.overrides", layers))) {
    const size_t colon = entry.rfind(':');
    if (colon == std::string::npos) continue;
    limits.connections_max_of_address[entry.substr(0, colon)] =
        std::strtoul(entry.c_str() + colon + 1, nullptr, 10);
  }
  limits.idle_ms_max = file.get_long("connections.max.idle.ms");
  limits.in_flight_bytes_max =
      static_cast<size_t>(file.get_long("odradek.connection.max.inflight.bytes"));
  limits.request_memory_max = static_cast<size_t>(file.memory().requests);
  limits.response_memory_max = static_cast<size_t>(file.memory().responses);
  limits.send_buffer_bytes = buffer_of(file, "socket.send.buffer.bytes");
  limits.receive_buffer_bytes = buffer_of(file, "socket.receive.buffer.bytes");
  return limits;
}

}  // namespace server

#include "cmd/broker/server/connections/connection_quotas.h"

#include <algorithm>

#include "cmd/broker/server/connections/connection_limits.h"
#include "wire/base/check.h"

namespace server {
namespace {

const ListenerLimits& limits_of(const std::string& listener, const ConnectionLimits& limits) {
  static const ListenerLimits kNone;
  const auto own = limits.of_listener.find(listener);
  return own == limits.of_listener.end() ? kNone : own->second;
}

}  // namespace

wire::DurationMs ConnectionQuotas::count_arrival(const std::string& listener, double rate_max,
                                                 const ConnectionLimits& limits,
                                                 wire::DurationMs now_ms) {
  if (rate_max >= ListenerLimits::kNoLimit) return 0;
  auto& arrivals = arrivals_.try_emplace(listener, limits.rate_windows).first->second;
  arrivals.add(1, now_ms);
  const wire::DurationMs longest_ms = limits.rate_windows.length_ms;
  return rate_max <= 0 ? longest_ms : std::min(arrivals.excess_ms(rate_max, now_ms), longest_ms);
}

wire::DurationMs ConnectionQuotas::arrive(const std::string& listener,
                                          const ConnectionLimits& limits, wire::DurationMs now_ms) {
  const wire::DurationMs wait_ms =
      count_arrival(listener, limits_of(listener, limits).creation_rate_max, limits, now_ms);
  if (listener == limits.protected_listener) return wait_ms;
  return std::max(wait_ms, count_arrival("", limits.creation_rate_max, limits, now_ms));
}

size_t ConnectionQuotas::count_of(const std::string& listener) const {
  const auto count = by_listener_.find(listener);
  return count == by_listener_.end() ? 0 : count->second;
}

bool ConnectionQuotas::has_room(const std::string& listener, const ConnectionLimits& limits) const {
  if (count_of(listener) >= limits_of(listener, limits).connections_max) return false;
  return listener == limits.protected_listener || count_ < limits.connections_max;
}

bool ConnectionQuotas::admit(const std::string& host, const std::string& listener,
                             const ConnectionLimits& limits) {
  const auto override = limits.connections_max_of_address.find(host);
  const size_t address_max = override != limits.connections_max_of_address.end()
                                 ? override->second
                                 : limits.connections_per_address_max;
  ++count_;
  ++by_listener_[listener];
  return ++of_address_[host] <= address_max;
}

void ConnectionQuotas::closed(const std::string& host, const std::string& listener) {
  const auto of_address = of_address_.find(host);
  CHECK(of_address != of_address_.end() && count_ > 0);
  --count_;
  --by_listener_[listener];
  if (--of_address->second == 0) of_address_.erase(of_address);
}

size_t ConnectionQuotas::surplus(const ConnectionLimits& limits) const {
  const size_t closable = count_ - count_of(limits.protected_listener);
  return count_ <= limits.connections_max ? 0 : std::min(count_ - limits.connections_max, closable);
}

}  // namespace server

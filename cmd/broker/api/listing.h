// Responses that list thousands of things are made as background work.
#pragma once

#include <cstddef>
#include <cstdint>
#include <utility>

#include "cluster/backlog.h"
#include "cmd/broker/api/services.h"
#include "wire/base/callback.h"
#include "wire/base/log.h"

namespace api {

// A partition or an ACL takes about a microsecond.
inline constexpr size_t kListedPerSlice = 1'000;

// Clients that hang up leave their listings behind.
inline constexpr size_t kWaitingListingsMax = 10'000;

// More than these wait for their turn.
inline size_t listed_at_once(const Services& services) {
  return services.listings == nullptr ? SIZE_MAX : services.timers->slice_size(2 * kListedPerSlice);
}

// `slice` adds so many things to the response, and returns false once it has sent it.
// REQUIRES: there are more than listed_at_once().
inline void list_in_slices(const Services& services, wire::Callback<bool(size_t)> slice) {
  // Without its reply, the connection is closed, and the client tries again.
  if (services.listings->size() >= kWaitingListingsMax)
    return wire::log::warn("a listing is refused: {} others are waiting", kWaitingListingsMax);
  const size_t count = services.timers->slice_size(kListedPerSlice);
  services.listings->add_repeated(
      count, [count, slice = std::move(slice)]() mutable { return slice(count); });
  services.listings->start(0);
}

}  // namespace api

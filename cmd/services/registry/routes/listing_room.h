// Bounds the memory of a list of schemas while it is built.  The HTTP server counts it only afterwards.
#pragma once

#include <cstddef>
#include <mutex>

#include "cmd/services/registry/state/refusal.h"

namespace registry {

class ListingRoom {
 public:
  explicit ListingRoom(size_t bytes_max) : bytes_max_(bytes_max) {}

  // Refuses a list that has grown too long.  A long one waits here until no other thread builds one.
  Result<> check(size_t bytes);

 private:
  const size_t bytes_max_;
  std::unique_lock<std::mutex> turn_;
};

}  // namespace registry

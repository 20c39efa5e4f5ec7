// How a test waits for the work of a shard that it runs on its own thread.
#pragma once

#include <functional>

#include "cmd/broker/server/runtime/shard.h"
#include "tests/unit/cmd/eventually.h"

namespace server {

// Like eventually(), with a turn of the loop before each attempt.
[[nodiscard]] inline bool run_until(Shard& shard, const std::function<bool()>& holds) {
  return eventually([&] {
    shard.run_once(false);
    return holds();
  });
}

}  // namespace server

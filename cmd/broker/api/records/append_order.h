// Keeps the appends of a connection in the order of their requests while a transaction is verified:
// the produce requests behind it wait, too.
//
// Kafka reads the next request only after the response to the one before.  Here produce requests
// are pipelined, and without this a batch could overtake the one before it: an idempotent producer
// would fail with OUT_OF_ORDER_SEQUENCE_NUMBER.  Only connections with waiting requests have an
// entry, and the requests that a connection may have in flight limit them.  Lives on the shard of
// the partitions.
#pragma once

#include <cstdint>
#include <list>
#include <utility>

#include "wire/base/callback.h"
#include "wire/base/iterable_map.h"

namespace api {

class AppendOrder {
 public:
  using ConnectionId = uint64_t;

  bool must_wait(ConnectionId connection) const {
    return !held_.empty() && held_.contains(connection);
  }
  // Calls `start` in its turn.  REQUIRES: must_wait().
  void wait(ConnectionId connection, wire::Callback<void()> start) {
    held_[connection].waiting.push_back(std::move(start));
  }

  // A request that has started needs a verification first: until release() no other starts.
  void hold(ConnectionId connection) { held_[connection].is_held = true; }
  // Starts the waiting requests, until one of them holds again.
  void release(ConnectionId connection) {
    held_[connection].is_held = false;
    if (held_[connection].is_starting) return;  // the loop below has called this
    held_[connection].is_starting = true;
    while (!held_[connection].is_held && !held_[connection].waiting.empty()) {
      wire::Callback<void()> start = std::move(held_[connection].waiting.front());
      held_[connection].waiting.pop_front();
      start();
    }
    held_[connection].is_starting = false;
    if (!held_[connection].is_held) held_.erase(connection);
  }

 private:
  struct Connection {
    std::list<wire::Callback<void()>> waiting;  // costs nothing while it is empty
    bool is_held = false;
    bool is_starting = false;
  };
  wire::IterableMap<ConnectionId, Connection> held_;
};

}  // namespace api

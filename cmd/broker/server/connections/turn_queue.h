// Keeps many busy clients from making one long turn of the event loop, behind which heartbeats, the quorum
// and the HTTP port would wait.
//
// Once a turn is long, connections are no longer served when their sockets are ready.  They queue up, and
// each later turn serves the first of them.
#pragma once

#include <cstdint>
#include <deque>

#include "cmd/broker/server/runtime/shard.h"

namespace server {

class Connection;

class TurnQueue final : public Shard::TurnEnd {
 public:
  // REQUIRES: shard outlives this.
  explicit TurnQueue(Shard& shard) : shard_(shard) {}
  ~TurnQueue() override { shard_.forget(*this); }
  TurnQueue(const TurnQueue&) = delete;
  TurnQueue& operator=(const TurnQueue&) = delete;

  // With the times that a connection has at hand: the precise one, and that of the shard's clock.
  void note_time(uint64_t now_ns, wire::DurationMs turn_began_ms) {
    if (is_long(now_ns, turn_began_ms)) [[unlikely]]
      open_if_long(now_ns);
  }
  // Whether connections must queue up.
  bool is_open() const { return is_open_; }
  // REQUIRES: is_open(), and the connection is not in the queue.
  void add(Connection& connection) { waiting_.push_back(&connection); }
  void remove(Connection& connection) { std::erase(waiting_, &connection); }

 private:
  static bool is_long(uint64_t now_ns, wire::DurationMs turn_began_ms) {
    return static_cast<int64_t>(now_ns) - turn_began_ms * 1'000'000 > Shard::kRequestsNs;
  }
  void open_if_long(uint64_t now_ns);
  void on_turn_end() override;

  Shard& shard_;
  bool is_open_ = false;
  std::deque<Connection*> waiting_;
};

}  // namespace server

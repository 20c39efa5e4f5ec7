#include "cmd/broker/server/connections/turn_queue.h"

#include "cmd/broker/server/connections/connection.h"

namespace server {

[[gnu::noinline]] void TurnQueue::open_if_long(uint64_t now_ns) {
  // An external clock is behind real time, which makes every turn look long to note_time().
  if (!is_long(now_ns, shard_.loop_time_ms())) return;
  is_open_ = true;
  shard_.at_turn_end(*this);
}

void TurnQueue::on_turn_end() {
  const int64_t deadline_ns = shard_.clock().precise_ns() + Shard::kRequestsNs;
  while (!waiting_.empty() && shard_.clock().precise_ns() < deadline_ns) {
    Connection& next = *waiting_.front();
    waiting_.pop_front();
    next.take_turn();
  }
  is_open_ = !waiting_.empty();
  if (is_open_) shard_.at_turn_end(*this);
}

}  // namespace server

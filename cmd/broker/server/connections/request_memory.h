// What the requests of all connections may hold until they are answered: queued.max.request.bytes, or
// odradek.max.inflight.bytes.
//
// While requests hold little everybody takes what comes.  Then a large request needs a place of its
// whole size before it is read on, as with Apache Kafka's memory pool: so whoever is read can finish.
// Places are given in the order in which they were asked for, passing over those for whom too little is
// left; the first in the line may always go on, beyond the limit if need be, one at a time.  A place is
// a promise and takes no memory: that comes with the bytes.
//
// Shared by the shards of connections; any thread may use it.
#pragma once

#include <algorithm>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <mutex>
#include <vector>

namespace server {

class RequestMemory {
 public:
  // Requests up to this size need no place.
  static constexpr size_t kSmallRequest = 32 * 1024;
  // From here on places are needed, however much there is.
  static constexpr size_t kPlentyMax = 24 * 1024 * 1024;

  enum class Place : uint8_t {
    kNone,
    kWithinLimit,
    kBeyondLimit,  // of which there is one; its bytes do not count as held
  };
  // Somebody who waits: is told, on whatever thread makes room, that the place is his.
  struct Waiter {
    uint64_t id;
    size_t bytes;
    std::function<void(uint64_t id, size_t bytes, Place place)> take;
  };

  explicit RequestMemory(size_t limit) : limit_(limit) {}

  void set_limit(size_t limit) { limit_.store(limit, std::memory_order_relaxed); }
  // Requests hold so much more or less. Sequentially consistent, as has_waiters() is: either the
  // shard that frees memory sees a new waiter, or the waiter's shard sees the freed memory.
  void add(int64_t bytes) { held_.fetch_add(bytes); }
  // Whether large requests need a place.
  bool needs_places() const {
    const size_t plenty = std::min(limit_.load(std::memory_order_relaxed) / 2, kPlentyMax);
    return held_.load(std::memory_order_relaxed) >= static_cast<int64_t>(plenty);
  }

  // A place for `bytes` more, which count as held from now on; or none: then wait().
  Place take(size_t bytes);
  void wait(Waiter waiter);
  // No longer waits.  False: a place is on its way to him, and must be given back.
  bool leave(uint64_t id);
  // The request that went beyond the limit is answered or gone.
  void release_beyond_limit();
  // Gives places to those who wait, if there is room by now.
  void serve();
  bool has_waiters() const { return has_waiters_.load(); }

 private:
  Place take_locked(size_t bytes, bool is_first);

  std::atomic<size_t> limit_;
  std::atomic<int64_t> held_ = 0;
  std::atomic<bool> has_waiters_ = false;

  std::mutex mutex_;
  std::vector<Waiter> waiters_;  // guarded by mutex_
  bool beyond_limit_ = false;    // somebody is; guarded by mutex_
};

}  // namespace server

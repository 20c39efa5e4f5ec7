// A clock for shards that stands still until the test advances it, so no timeout expires because the
// machine is busy.  Thread-safe.
#pragma once

#include <atomic>
#include <future>
#include <mutex>
#include <utility>
#include <vector>

#include "cmd/broker/server/runtime/shard.h"

namespace server {

class ManualShardClock final : public Shard::ExternalClock {
 public:
  wire::TimestampMs wall_ms() const override { return 1'700'000'000'000 + now_ms_; }
  wire::DurationMs monotonic_ms() const override { return now_ms_; }
  // Real time, because request quotas and the shares of a turn need work to cost something.
  int64_t precise_ns() const override { return static_cast<int64_t>(uv_hrtime()); }

  // Returns when every shard has run the timers that are due.
  // REQUIRES: the shards of other threads are running.
  void advance(wire::DurationMs duration_ms) {
    now_ms_ += duration_ms;
    for (Shard* shard : attached()) {
      if (shard->on_own_thread()) {
        shard->run_timers();
        continue;
      }
      std::packaged_task<void()> task([shard] { shard->run_timers(); });
      const auto done = task.get_future();
      shard->post(std::move(task));
      done.wait();
    }
  }

  void attach(Shard& shard) override {
    const std::lock_guard lock(mutex_);
    shards_.push_back(&shard);
  }
  void detach(Shard& shard) override {
    const std::lock_guard lock(mutex_);
    std::erase(shards_, &shard);
  }

 private:
  std::vector<Shard*> attached() {
    const std::lock_guard lock(mutex_);
    return shards_;
  }

  std::atomic<wire::DurationMs> now_ms_ = 0;
  std::mutex mutex_;
  std::vector<Shard*> shards_;  // guarded by mutex_
};

}  // namespace server

// A thread that calls a function at an interval, also while the shard is blocked.
#pragma once

#include <condition_variable>
#include <mutex>

#include <pthread.h>

#include "wire/base/callback.h"
#include "wire/base/types.h"

namespace server {

class Watchdog {
 public:
  // Gets the time since the construction.  Returns whether to go on.
  using Check = wire::Callback<bool(wire::DurationMs)>;

  // `name` is that of the thread, at most 15 characters.  At a limit of threads it warns, and nothing
  // is checked.
  Watchdog(const char* name, wire::DurationMs interval_ms, Check check);
  ~Watchdog();
  Watchdog(const Watchdog&) = delete;
  Watchdog& operator=(const Watchdog&) = delete;

 private:
  void watch(wire::DurationMs interval_ms);

  Check check_;
  std::mutex mutex_;
  std::condition_variable wake_;
  bool is_done_ = false;  // guarded by mutex_
  bool has_thread_ = false;
  pthread_t thread_{};
};

}  // namespace server

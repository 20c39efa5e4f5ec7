// A shard beside the first one, with its thread.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include <pthread.h>

#include "cmd/broker/server/runtime/shard.h"
#include "wire/base/callback.h"

namespace server {

class ShardThread {
 public:
  // Returns when the shard takes posts.  At a limit of threads it warns, and returns null.
  // The shard follows the external clock of `first`, if that has one.
  static std::unique_ptr<ShardThread> start(const Shard& first, std::string name);
  ~ShardThread() {
    stop([] {});
  }
  ShardThread(const ShardThread&) = delete;
  ShardThread& operator=(const ShardThread&) = delete;

  Shard& shard() { return *shard_; }
  bool is_running() const { return thread_.has_value(); }
  // Runs `last_task` on the shard, and waits for the end of the thread.  The shard then belongs to the
  // caller.  Further calls do nothing.
  void stop(wire::Callback<void()> last_task);

 private:
  ShardThread() = default;

  std::unique_ptr<Shard> shard_;
  std::optional<pthread_t> thread_;
};

}  // namespace server

// A shard beside the first one, with its thread.
#pragma once

#include <memory>
#include <string>
#include <thread>

#include "cmd/server/runtime/shard.h"
#include "wire/base/callback.h"

namespace server {

class ShardThread {
 public:
  // Returns when the shard takes posts.
  explicit ShardThread(std::string name);
  ~ShardThread() {
    stop([] {});
  }
  ShardThread(const ShardThread&) = delete;
  ShardThread& operator=(const ShardThread&) = delete;

  Shard& shard() { return *shard_; }
  bool is_running() const { return thread_.joinable(); }
  // Runs `last_task` on the shard, and waits for the end of the thread.  The shard then belongs to the
  // caller.  Further calls do nothing.
  void stop(wire::Callback<void()> last_task);

 private:
  std::unique_ptr<Shard> shard_;
  std::thread thread_;
};

}  // namespace server

#include "cmd/broker/server/runtime/shard_thread.h"

#include <future>
#include <utility>

#include "cmd/platform/os/worker_thread.h"
#include "wire/base/log.h"

namespace server {

std::unique_ptr<ShardThread> ShardThread::start(const Shard& first, std::string name) {
  std::unique_ptr<ShardThread> started(new ShardThread);
  std::promise<void> made;
  const auto is_made = made.get_future();
  const auto thread = os::start_worker_thread(
      std::move(name),
      [&shard = started->shard_, clock = first.external_clock(), made = std::move(made)]() mutable {
        shard = std::make_unique<Shard>(clock);
        made.set_value();
        shard->run();
      });
  if (!thread) {
    wire::log::warn("going on with fewer shards than odradek.shards: {}", thread.error().detail);
    return nullptr;
  }
  is_made.wait();
  started->thread_ = *thread;
  return started;
}

void ShardThread::stop(wire::Callback<void()> last_task) {
  if (!is_running()) return;
  shard_->post([this, last_task = std::move(last_task)]() mutable {
    last_task();
    shard_->stop();
  });
  pthread_join(*std::exchange(thread_, std::nullopt), nullptr);
}

}  // namespace server

#include "cmd/server/runtime/shard_thread.h"

#include <future>
#include <utility>

#include "cmd/os/worker_thread.h"

namespace server {

ShardThread::ShardThread(std::string name) {
  std::promise<void> made;
  const auto is_made = made.get_future();
  thread_ = std::thread([this, name = std::move(name), made = std::move(made)]() mutable {
    os::begin_worker_thread(name.c_str());
    shard_ = std::make_unique<Shard>();
    made.set_value();
    shard_->run();
  });
  is_made.wait();
}

void ShardThread::stop(wire::Callback<void()> last_task) {
  if (!is_running()) return;
  shard_->post([this, last_task = std::move(last_task)]() mutable {
    last_task();
    shard_->stop();
  });
  thread_.join();
}

}  // namespace server

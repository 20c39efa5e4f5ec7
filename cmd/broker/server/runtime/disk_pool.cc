#include "cmd/broker/server/runtime/disk_pool.h"

#include <utility>

#include <sys/resource.h>

#include "cmd/platform/os/worker_thread.h"
#include "wire/base/log.h"

namespace server {

namespace {

constexpr int kLowNiceness = 10;

}  // namespace

void DiskPool::stop() {
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
  }
  wake_.notify_all();
  for (const pthread_t thread : threads_) pthread_join(thread, nullptr);
  threads_.clear();
}

void DiskPool::finish_jobs() {
  std::unique_lock lock(mutex_);
  idle_.wait(lock,
             [this] { return jobs_.empty() && waiting_ == static_cast<int>(threads_.size()); });
}

void DiskPool::run(wire::Callback<void()> work, wire::Callback<void()> done) {
  std::unique_lock lock(mutex_);
  if (stopping_) {
    lock.unlock();
    work();
    return finish(std::move(done));
  }
  jobs_.push_back({std::move(work), std::move(done)});
  const bool needs_thread = static_cast<int>(jobs_.size()) > waiting_;
  lock.unlock();
  if (needs_thread && static_cast<int>(threads_.size()) < threads_max_ && add_thread()) return;
  if (!threads_.empty()) return wake_.notify_one();
  // Not even one thread could be had.
  Job job = std::move(jobs_.front());
  jobs_.pop_front();
  job.work();
  finish(std::move(job.done));
}

void DiskPool::finish(wire::Callback<void()> done) {
  if (done) shard_.post(std::move(done));
}

bool DiskPool::add_thread() {
  const auto thread = os::start_worker_thread(name_, [this] { serve(); });
  if (thread) {
    threads_.push_back(*thread);
  } else if (!std::exchange(has_logged_limit_, true)) {
    wire::log::warn("{}. Its pool goes on with {} threads", thread.error().detail, threads_.size());
  }
  return thread.ok();
}

void DiskPool::serve() {
  // Of this thread alone, on Linux; where it is refused, the work is done all the same.
  if (priority_ == Priority::kLow) (void)setpriority(PRIO_PROCESS, 0, kLowNiceness);

  std::unique_lock lock(mutex_);
  while (true) {
    ++waiting_;
    idle_.notify_one();
    wake_.wait(lock, [this] { return stopping_ || !jobs_.empty(); });
    --waiting_;
    if (jobs_.empty()) return;
    Job job = std::move(jobs_.front());
    jobs_.pop_front();
    lock.unlock();
    job.work();
    job.work = nullptr;  // what it held is released here, not on the shard's time
    finish(std::move(job.done));
    lock.lock();
  }
}

}  // namespace server

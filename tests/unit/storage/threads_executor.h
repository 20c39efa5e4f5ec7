// An executor with a thread for each job, for tests of what runs side by side.
#pragma once

#include <thread>
#include <utility>
#include <vector>

#include "storage/disk_executor.h"

namespace storage::testing {

// `done` is never called.
class ThreadsExecutor final : public DiskExecutor {
 public:
  ~ThreadsExecutor() override {
    for (std::thread& thread : threads_) thread.join();
  }
  void run(wire::Callback<void()> work, wire::Callback<void()> /*done*/) override {
    threads_.emplace_back([work = std::move(work)]() mutable { work(); });
  }

 private:
  std::vector<std::thread> threads_;
};

}  // namespace storage::testing

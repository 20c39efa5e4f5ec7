#include "storage/fs/write_queue.h"

#include <algorithm>
#include <utility>

namespace storage {

void WriteQueue::add(Change change, size_t bytes, wire::Callback<bool()> is_quick) {
  const std::lock_guard lock(mutex_);
  entries_.push_back({std::move(change), bytes, std::move(is_quick)});
  bytes_ += bytes;
  ++last_;
}

wire::Status WriteQueue::status() const {
  if (!has_failed_) return {};
  const std::lock_guard lock(mutex_);
  return status_;
}

wire::Status WriteQueue::finish(Ticket ticket) {
  if (is_done(ticket)) return {};
  std::unique_lock lock(mutex_);
  while (has_worker_ && !is_done(ticket)) {
    first_awaited_ = first_awaited_ == 0 ? ticket : std::min(first_awaited_, ticket);
    progress_.wait(lock);
  }
  if (is_done(ticket)) return {};
  has_worker_ = true;
  while (!is_done(ticket) && !has_failed_) make_first(lock);
  stop_working();
  if (is_done(ticket)) return {};
  // They hold records and open files.
  const std::deque<Entry> dropped = std::exchange(entries_, {});
  bytes_ = 0;
  wire::Status failure = status_;
  lock.unlock();
  return failure;
}

void WriteQueue::finish_quick() {
  std::unique_lock lock(mutex_);
  if (std::exchange(has_worker_, true)) return;
  while (!has_failed_ && !entries_.empty() && entries_.front().is_quick != nullptr &&
         entries_.front().is_quick()) {
    make_first(lock);
  }
  stop_working();
}

void WriteQueue::make_first(std::unique_lock<std::mutex>& lock) {
  Entry entry = std::move(entries_.front());
  entries_.pop_front();
  lock.unlock();
  wire::Status status = entry.change(files_);
  entry.change = nullptr;  // it may close a file
  lock.lock();
  bytes_ -= entry.bytes;
  if (!status) {
    status_ = std::move(status);
    has_failed_ = true;
  } else if (++done_ == first_awaited_) {
    first_awaited_ = 0;
    progress_.notify_all();
  }
}

void WriteQueue::stop_working() {
  has_worker_ = false;
  if (std::exchange(first_awaited_, 0) != 0) progress_.notify_all();
}

void WriteQueue::clear() {
  std::deque<Entry> dropped;  // after the mutex is released
  const std::lock_guard lock(mutex_);
  dropped.swap(entries_);
  if (!has_failed_)
    status_ = wire::Error{wire::ErrorCode::kKafkaStorageError, "the log directory is closed"};
  has_failed_ = true;
}

}  // namespace storage

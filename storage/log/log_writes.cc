#include "storage/log/log_writes.h"

#include <utility>

namespace storage {

void LogWrites::when_written(Done done) {
  if (auto status = segments_.write_gathered(); !status) return done(std::move(status));
  if (!is_queued() && waiters_.empty()) return done({});
  waiters_.push_back({segments_.end_offset, std::move(done)});
  if (!lifetime_) lifetime_.emplace();
  segments_.active().queue_deferred_writes();
  folder_.directory().after_writes(lifetime_->guard([this](const wire::Status& status) {
    if (!status) return fail_waiters();
    ++written_waiters_;
    answer_waiters();
  }));
}

void LogWrites::release() {
  is_held_ = false;
  answer_waiters();
}

// A callback may wait again.
void LogWrites::answer_waiters() {
  while (written_waiters_ > 0 && !is_held_) {
    Waiter waiter = std::move(waiters_.front());
    waiters_.erase(waiters_.begin());
    --written_waiters_;
    note_written(waiter.offset);
    waiter.done({});
  }
}

void LogWrites::hand_over(LogWrites& next) {
  next.note_written(written_offset());
  lifetime_.reset();
  written_waiters_ = 0;
  for (Waiter& waiter : std::exchange(waiters_, {})) next.when_written(std::move(waiter.done));
}

void LogWrites::fail_waiters() {
  lifetime_.reset();
  written_waiters_ = 0;
  const LogDirectory& directory = folder_.directory();
  const wire::Error error = directory.online() ? wire::Error{wire::ErrorCode::kKafkaStorageError,
                                                             folder_.path() + " was closed"}
                                               : directory.failure();
  for (Waiter& waiter : std::exchange(waiters_, {})) waiter.done(error);
}

void LogWrites::note_truncated(wire::Offset offset) {
  written_offset_ = std::min(written_offset_, offset);
  for (Waiter& waiter : waiters_) waiter.offset = std::min(waiter.offset, offset);
}

}  // namespace storage

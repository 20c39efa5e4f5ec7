#include "cmd/broker/server/node/memory_disk.h"

#include <string>
#include <utility>

#include <fmt/core.h>

#include "wire/base/log.h"

namespace server {

wire::Status MemoryDisk::admit(int64_t bytes) {
  constexpr wire::DurationMs kPauseWhileFullMs = 100;
  const auto space = directories_.all().front()->space();
  if (!space) return {};
  // The cleaner stops its copy at reserved_bytes(), so it has as much again to work with.
  if (space->free_bytes < 2 * storage::reserved_bytes(*space)) {
    make_room_after(full_since_ms_ ? kPauseWhileFullMs : 0);
    return refusal(*space);
  }
  full_since_ms_.reset();
  admitted_bytes_ += bytes;
  if (space->free_bytes < space->total_bytes / 2 && admitted_bytes_ >= space->total_bytes / 32)
    make_room_after(0);
  return {};
}

void MemoryDisk::make_room_after(wire::DurationMs delay_ms) {
  if (timer_.is_armed()) return;
  timer_.set(timers_, delay_ms, [this] {
    timers_.note_work("retention");
    admitted_bytes_ = 0;
    close_segments();
    directories_.catch_up();
    directories_.checkpoint();
  });
}

// Retention and the cleaner leave the active segment alone.  With many partitions, the share would be
// full before any of them rolls.
void MemoryDisk::close_segments() {
  constexpr int64_t kClosedBytesMin = 16 << 10;
  for (storage::Log* const log : directories_.logs()) {
    if (!log->directory().online() || log->segments().active().size() < kClosedBytesMin) continue;
    if (const wire::Status rolled = log->roll(); !rolled.ok())
      wire::log::error("new segment of {}: {}", log->name().to_string(), rolled.error().detail);
  }
}

wire::Error MemoryDisk::refusal(const storage::DiskSpace& space) {
  const wire::DurationMs now_ms = clock_.monotonic_ms();
  if (!full_since_ms_) full_since_ms_ = now_ms;
  std::string text = fmt::format(
      "This broker keeps its records in memory, and their {} MiB are full. Delete topics, or start "
      "it with --data DIR or another odradek.durability, which keep them on a disk",
      space.total_bytes >> 20);
  if (limit_.admits("", now_ms)) wire::log::warn("refused records: {}", text);
  // Otherwise producers would retry for minutes, and then report only a timeout.
  const bool may_pass = now_ms - *full_since_ms_ < kRetriableMs;
  return {may_pass ? wire::ErrorCode::kKafkaStorageError : wire::ErrorCode::kPolicyViolation,
          std::move(text)};
}

}  // namespace server

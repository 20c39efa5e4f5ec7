#include "cmd/platform/security/oauth/key_schedule.h"

#include <algorithm>

namespace security {
namespace {

constexpr wire::DurationMs kSameKeyMs = 60'000;
constexpr wire::DurationMs kAnyKeyMs = 1'000;
constexpr size_t kNamesMax = 16;
constexpr size_t kNameBytesMax = 1'000;

}  // namespace

void KeySchedule::note_success(wire::DurationMs now_ms) {
  failures_ = 0;
  last_ms_ = now_ms;
  next_ms_ = now_ms + options_.refresh_ms;
}

void KeySchedule::note_failure(wire::DurationMs now_ms) {
  constexpr int kDoublingsMax = 30;
  const wire::DurationMs first_ms = std::max<wire::DurationMs>(options_.backoff_ms, 1);
  const wire::DurationMs longest_ms = std::max(options_.backoff_max_ms, first_ms);
  const wire::DurationMs factor = wire::DurationMs{1} << std::min(failures_++, kDoublingsMax);
  next_ms_ = now_ms + (first_ms > longest_ms / factor ? longest_ms : first_ms * factor);
}

bool KeySchedule::ask_for(std::string_view key_id, wire::DurationMs now_ms) {
  // Names of this length are no names, and need no memory.
  if (key_id.size() > kNameBytesMax) return false;
  const auto known = asked_for_.find(key_id);
  if (known != asked_for_.end() && known->second > now_ms) return false;
  if (known == asked_for_.end() && asked_for_.size() >= kNamesMax) {
    asked_for_.erase(std::min_element(
        asked_for_.begin(), asked_for_.end(),
        [](const auto& one, const auto& other) { return one.second < other.second; }));
  }
  asked_for_.insert_or_assign(std::string(key_id), now_ms + kSameKeyMs);
  // While the address is away, its pauses count.
  const wire::DurationMs soon_ms = std::max(now_ms, last_ms_ + kAnyKeyMs);
  if (failures_ > 0 || soon_ms >= next_ms_) return false;
  next_ms_ = soon_ms;
  return true;
}

}  // namespace security

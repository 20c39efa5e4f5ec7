#include "cluster/coordinator/keyed_timers.h"

#include <algorithm>
#include <utility>

namespace cluster::coordinator {

void KeyedTimers::schedule(std::string_view name, wire::DurationMs delay_ms,
                           wire::Callback<void()> action) {
  const wire::DurationMs deadline_ms =
      clock_.monotonic_ms() + std::max<wire::DurationMs>(delay_ms, 0);
  if (const auto found = entries_.find(name); found != entries_.end()) {
    Entry& entry = found->second;
    entry.deadline_ms = deadline_ms;
    entry.action = std::move(action);
    if (entry.fires_ms <= deadline_ms) return;
    arm(found->first, entry);
    return;
  }
  const auto added =
      entries_.try_emplace(std::string(name), Entry{deadline_ms, 0, {}, std::move(action)}).first;
  arm(added->first, added->second);
}

void KeyedTimers::defer(std::string_view name, const char* work, wire::Callback<void()> slice) {
  cancel(name);
  const wire::DurationMs now_ms = clock_.monotonic_ms();
  Timer timer;
  timer.defer(timers_, work, [this, name = std::string(name)] { on_timer(name); });
  entries_.try_emplace(std::string(name),
                       Entry{now_ms, now_ms, std::move(timer), std::move(slice)});
}

void KeyedTimers::arm(const std::string& name, Entry& entry) {
  entry.fires_ms = entry.deadline_ms;
  entry.timer.set(timers_, std::max<wire::DurationMs>(entry.deadline_ms - clock_.monotonic_ms(), 0),
                  [this, name] { on_timer(name); });
}

void KeyedTimers::on_timer(const std::string& name) {
  const auto found = entries_.find(name);
  if (found == entries_.end()) return;
  if (found->second.deadline_ms > clock_.monotonic_ms()) return arm(found->first, found->second);
  fire(name);
}

void KeyedTimers::fire(std::string_view name) {
  const auto found = entries_.find(name);
  if (found == entries_.end()) return;
  wire::Callback<void()> action = std::move(found->second.action);
  entries_.erase(found);
  action();
}

void KeyedTimers::cancel(std::string_view name) {
  const auto found = entries_.find(name);
  if (found != entries_.end()) entries_.erase(found);
}

void KeyedTimers::cancel_all() {
  entries_.clear();
}

void KeyedTimers::skip(wire::DurationMs duration_ms) {
  for (auto& [name, entry] : entries_) {
    entry.deadline_ms -= duration_ms;
    arm(name, entry);
  }
}

bool KeyedTimers::has_due() const {
  for (const auto& [name, entry] : entries_) {
    if (entry.deadline_ms <= clock_.monotonic_ms()) return true;
  }
  return false;
}

std::optional<wire::DurationMs> KeyedTimers::left_ms(std::string_view name) const {
  const auto found = entries_.find(name);
  if (found == entries_.end()) return std::nullopt;
  return std::max<wire::DurationMs>(found->second.deadline_ms - clock_.monotonic_ms(), 0);
}

void KeyedTimers::expire(std::string_view name) {
  const auto found = entries_.find(name);
  if (found != entries_.end()) schedule(name, 0, std::move(found->second.action));
}

}  // namespace cluster::coordinator

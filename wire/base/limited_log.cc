#include "wire/base/limited_log.h"

#include <algorithm>
#include <atomic>

#include "wire/base/log.h"

namespace wire::log {
namespace {

std::atomic<bool> g_wants_hints{false};

}  // namespace

bool LineLimit::admits(std::string_view subject, DurationMs now_ms) {
  if (subjects_.empty() || now_ms - period_start_ms_ >= kPeriodMs) {
    subjects_.clear();
    period_start_ms_ = now_ms;
  }
  if (subjects_.size() > kLinesMax) return false;
  if (std::find(subjects_.begin(), subjects_.end(), subject) != subjects_.end()) return false;
  subjects_.emplace_back(subject);
  if (subjects_.size() <= kLinesMax) return true;
  warn("further warnings about {} are left out for up to a minute", about_);
  return false;
}

void set_hints(bool is_on) {
  g_wants_hints.store(is_on, std::memory_order_relaxed);
}

bool wants_hints() {
  return g_wants_hints.load(std::memory_order_relaxed);
}

}  // namespace wire::log

#include "cmd/broker/server/runtime/turn_log.h"

#include <algorithm>
#include <utility>

#include <fmt/core.h>

namespace server {
namespace {

constexpr wire::DurationMs kQuietMs = 10'000;

}  // namespace

void TurnLog::note_work(const char* work) {
  if (std::ranges::find(work_, work) == work_.end()) work_.push_back(work);
}

std::optional<std::string> TurnLog::end_turn(wire::DurationMs began_ms, wire::DurationMs now_ms) {
  const wire::DurationMs length_ms = now_ms - began_ms;
  lengths_.add(static_cast<uint64_t>(length_ms) * 1'000);
  if (length_ms < kLongMs) {
    work_.clear();
    return std::nullopt;
  }
  const std::vector<const char*> work = std::exchange(work_, {});
  if (now_ms < quiet_until_ms_) {
    ++unlogged_;
    return std::nullopt;
  }
  quiet_until_ms_ = now_ms + kQuietMs;
  std::string line =
      fmt::format("a turn of the event loop took {} ms, and clients waited: ", length_ms);
  for (const char* each : work) line += fmt::format("{}{}", each == work.front() ? "" : ", ", each);
  if (work.empty()) line += "requests, or the process did not run";
  if (const uint64_t count = std::exchange(unlogged_, 0); count > 0)
    line += fmt::format(". {} earlier long turns were not logged", count);
  return line;
}

}  // namespace server

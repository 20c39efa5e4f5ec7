#include "cmd/broker/api/test_clock.h"

#include <algorithm>

namespace api {
namespace {

// Longer than any lock or quota window, and the sum does not overflow in any number of tests.
constexpr wire::DurationMs kLongestJumpMs = wire::DurationMs{30} * 24 * 3'600'000;

}  // namespace

// Goes back from now for `lifetime_ms`, through real and skipped time, and adds up the skipped part.
wire::TimestampMs TestClock::expiry_now_ms(wire::DurationMs lifetime_ms) const {
  const wire::TimestampMs now_ms = wall_ms();
  wire::DurationMs skipped_ms = 0;
  for (size_t i = skips_.size(); i-- > 0;) {
    const wire::DurationMs passed_ms =
        std::max<wire::DurationMs>(now_ms - skips_[i].at_ms, 0) + skipped_ms;
    if (passed_ms >= lifetime_ms) break;
    skipped_ms += std::min(skips_[i].duration_ms, lifetime_ms - passed_ms);
  }
  return now_ms + skipped_ms;
}

void TestClock::skip(wire::TimestampMs at_ms, wire::DurationMs duration_ms) {
  skips_.push_back({at_ms, duration_ms});
  skipped_ms_ += duration_ms;
  jumped_ms_ += std::min(duration_ms, kLongestJumpMs);
}

void TestClock::forget_skips() {
  skips_.clear();
  skipped_ms_ = 0;
  jumped_ms_ += kLongestJumpMs;
}

}  // namespace api

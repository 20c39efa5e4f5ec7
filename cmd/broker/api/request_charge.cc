#include "cmd/broker/api/request_charge.h"

#include <algorithm>
#include <limits>
#include <optional>
#include <utility>

namespace api {
namespace {

using cluster::quota::ClientQuotas;

// Since which version a response can have THROTTLING_QUOTA_EXCEEDED for a topic.  Nothing: the API
// does not change topics.
std::optional<int16_t> refused_since(wire::ApiKey key) {
  switch (key) {
    case wire::ApiKey::kCreateTopics:
      return 6;
    case wire::ApiKey::kDeleteTopics:
      return 5;
    case wire::ApiKey::kCreatePartitions:
      return 3;
    default:
      return std::nullopt;
  }
}

int32_t to_int32(double value) {
  return static_cast<int32_t>(
      std::min(value, static_cast<double>(std::numeric_limits<int32_t>::max())));
}

}  // namespace

RequestCharge::RequestCharge(ClientQuotas& quotas, const wire::Clock& clock,
                             cluster::quota::QuotaClient client, const Request& request)
    : quotas_(quotas),
      clock_(clock),
      client_(std::move(client)),
      request_(request),
      started_ns_(clock.precise_ns()) {}

void RequestCharge::stop_clock() {
  if (started_ns_ == kNotRunning) return;
  spent_ns_ += clock_.precise_ns() - std::exchange(started_ns_, kNotRunning);
}

bool RequestCharge::may_change(int32_t partitions) {
  const std::optional<int16_t> since = refused_since(request_.api_key);
  const bool may_refuse = !since || request_.api_version >= *since;
  const wire::DurationMs excess_ms = quotas_.change_partitions(
      client_, partitions,
      may_refuse ? ClientQuotas::Beyond::kRefused : ClientQuotas::Beyond::kAllowed);
  if (since) {
    change_excess_ms_ = excess_ms;
    changed_ms_ = clock_.monotonic_ms();
  }
  return !may_refuse || excess_ms == 0;
}

void RequestCharge::note_controller_throttle(wire::DurationMs throttle_ms) {
  if (!refused_since(request_.api_key)) return;
  change_excess_ms_ = throttle_ms;
  changed_ms_ = clock_.monotonic_ms();
}

int32_t RequestCharge::fetch_bytes_max() const {
  return to_int32(quotas_.most_at_once(Rate::kFetchedBytes, client_));
}

bool RequestCharge::may_fetch(size_t bytes) {
  const auto amount = static_cast<double>(bytes);
  throttle_ms_ = std::max(charge_time(), quotas_.count(Rate::kFetchedBytes, client_, amount));
  is_settled_ = true;
  if (throttle_ms_ > 0) quotas_.take_back(Rate::kFetchedBytes, client_, amount);
  return throttle_ms_ == 0;
}

wire::DurationMs RequestCharge::charge_time() {
  stop_clock();
  constexpr double kNsInAHundredthOfASecond = 1e7;
  return quotas_.count(Rate::kRequestTime, client_,
                       static_cast<double>(spent_ns_) / kNsInAHundredthOfASecond);
}

wire::DurationMs RequestCharge::left_of_change() const {
  return change_excess_ms_ - (clock_.monotonic_ms() - changed_ms_);
}

int32_t RequestCharge::settle(bool silent) {
  if (!std::exchange(is_settled_, true)) {
    if (request_.api_key == wire::ApiKey::kProduce) {
      throttle_ms_ =
          quotas_.count(Rate::kProducedBytes, client_, static_cast<double>(request_.bytes));
    }
    if (change_excess_ms_ > 0) throttle_ms_ = std::max(throttle_ms_, left_of_change());
    if (!silent && !request_.is_forwarded) throttle_ms_ = std::max(throttle_ms_, charge_time());
  }
  return to_int32(static_cast<double>(throttle_ms_));
}

}  // namespace api

#include "cluster/quota/client_quotas.h"

#include <algorithm>
#include <limits>

namespace cluster::quota {

template <typename Meter>
Meter& Usage<Meter>::of(const std::string& sharers) {
  if (const auto known = by_sharers_.find(sharers); known != by_sharers_.end()) {
    meters_.splice(meters_.begin(), meters_, known->second);
    return meters_.front().meter;
  }
  if (meters_.size() >= remembered_max_) {
    by_sharers_.erase(meters_.back().sharers);
    meters_.pop_back();
  }
  meters_.push_front({sharers, Meter(windows_)});
  by_sharers_.emplace(sharers, meters_.begin());
  return meters_.front().meter;
}

ClientQuotas::ClientQuotas(const Options& options, const wire::Clock& clock)
    : options_(options),
      clock_(clock),
      rates_{Usage<SampledRate>(options.clients, options.remembered_max),
             Usage<SampledRate>(options.clients, options.remembered_max),
             Usage<SampledRate>(options.clients, options.remembered_max)},
      changes_(options.controller, options.remembered_max),
      connections_(options.clients, options.remembered_max) {}

void ClientQuotas::set(const metadata::QuotaEntity& entity, const metadata::QuotaValues& values) {
  for (QuotaLimits& limits : rate_limits_) limits.set(entity, values);
  change_limits_.set(entity, values);
  connection_limits_.set(entity, values);
}

void ClientQuotas::update(const metadata::ClientQuotasImage& quotas) {
  quotas.compare_with(
      image_, [this](const auto& entity, const auto&) { set(entity, {}); },
      [this](const auto& entity, const auto& values) { set(entity, values); });
  image_ = quotas;
  any_ = !change_limits_.empty() || std::any_of(rate_limits_.begin(), rate_limits_.end(),
                                                [](const auto& limits) { return !limits.empty(); });
}

wire::DurationMs ClientQuotas::count(Rate rate, const QuotaClient& client, double amount) {
  const auto which = static_cast<size_t>(rate);
  const std::optional<QuotaLimit> limit = rate_limits_[which].find(client);
  if (!limit) return 0;
  SampledRate& used = rates_[which].of(limit->shared_by);
  const wire::DurationMs now_ms = clock_.monotonic_ms();
  used.add(amount, now_ms);
  const wire::DurationMs excess_ms = used.excess_ms(limit->value, now_ms);
  // As KIP-124 has it: a client that is slow to serve is not cut off for long.
  return rate == Rate::kRequestTime ? std::min(excess_ms, options_.clients.length_ms) : excess_ms;
}

void ClientQuotas::take_back(Rate rate, const QuotaClient& client, double amount) {
  const auto which = static_cast<size_t>(rate);
  const std::optional<QuotaLimit> limit = rate_limits_[which].find(client);
  if (limit) rates_[which].of(limit->shared_by).add(-amount, clock_.monotonic_ms());
}

double ClientQuotas::most_at_once(Rate rate, const QuotaClient& client) const {
  const std::optional<QuotaLimit> limit = rate_limits_[static_cast<size_t>(rate)].find(client);
  if (!limit) return std::numeric_limits<double>::infinity();
  const Windows before_the_last{options_.clients.count - 1, options_.clients.length_ms};
  return limit->value * before_the_last.seconds();
}

wire::DurationMs ClientQuotas::change_partitions(const QuotaClient& client, int32_t partitions,
                                                 Beyond beyond) {
  const std::optional<QuotaLimit> limit = change_limits_.find(client);
  if (!limit) return 0;
  TokenBucket& left = changes_.of(limit->shared_by);
  const wire::DurationMs now_ms = clock_.monotonic_ms();
  if (beyond == Beyond::kAllowed) {
    left.take(partitions, limit->value, now_ms);
    return left.excess_ms(limit->value, now_ms);
  }
  const wire::DurationMs excess_ms = left.excess_ms(limit->value, now_ms);
  if (excess_ms == 0) left.take(partitions, limit->value, now_ms);
  return excess_ms;
}

wire::DurationMs ClientQuotas::connect(const std::string& address) {
  const std::optional<double> limit = connection_limits_.find(address);
  if (!limit) return 0;
  SampledRate& made = connections_.of(address);
  const wire::DurationMs now_ms = clock_.monotonic_ms();
  made.add(1, now_ms);
  const wire::DurationMs excess_ms = made.excess_ms(*limit, now_ms);
  if (excess_ms > 0) made.add(-1, now_ms);
  return std::min(excess_ms, options_.clients.length_ms);
}

}  // namespace cluster::quota

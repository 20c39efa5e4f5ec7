#include "cmd/platform/security/credential_cache.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include <fmt/core.h>

#include "cmd/platform/os/system_random.h"
#include "cmd/platform/os/worker_thread.h"
#include "wire/base/log.h"

namespace security {
namespace {

// Limits the load on an issuer whose credentials are about to expire.
constexpr wire::DurationMs kRenewalPauseMs = 250;
// Logins get the error of the last fetch for so long.
constexpr wire::DurationMs kFailurePauseMs = 1'000;
// After a failed renewal, as in Kafka, and after a rejection.
constexpr wire::DurationMs kRetryMs = 10'000;
// The wall clock may jump while the thread sleeps.
constexpr wire::DurationMs kSleepMsMax = 60'000;

double random_fraction() {
  constexpr uint64_t kSteps = 1'000'000;
  return static_cast<double>(os::SystemRandom().below(kSteps)) / kSteps;
}

}  // namespace

wire::TimestampMs system_wall_ms() {
  return std::chrono::duration_cast<std::chrono::milliseconds>(
             std::chrono::system_clock::now().time_since_epoch())
      .count();
}

wire::TimestampMs renewal_time(const Credential& credential, const RenewalRules& rules,
                               wire::TimestampMs now_ms, double random) {
  // Factor and jitter may add up to more than the lifetime.
  const double share = std::min(rules.window_factor + rules.window_jitter * random, 0.95);
  const auto after = [&](wire::TimestampMs start_ms) {
    return start_ms + static_cast<wire::DurationMs>(
                          static_cast<double>(credential.expires_ms - start_ms) * share);
  };
  const wire::TimestampMs earliest_ms = now_ms + rules.min_period_ms;
  const wire::TimestampMs latest_ms = credential.expires_ms - rules.buffer_ms;
  const wire::TimestampMs time_ms =
      earliest_ms > latest_ms
          ? after(now_ms)
          : std::clamp(after(std::min(credential.issued_ms, now_ms)), earliest_ms, latest_ms);
  return std::max(time_ms, now_ms + kRenewalPauseMs);
}

CredentialCache::CredentialCache(std::string what, Fetch fetch, const RenewalRules& rules, Now now)
    : what_(std::move(what)), fetch_(std::move(fetch)), rules_(rules), now_(std::move(now)) {}

CredentialCache::~CredentialCache() {
  {
    const std::lock_guard lock(mutex_);
    is_closing_ = true;
  }
  changed_.notify_all();
  cancelled_.set();
  if (renewer_.joinable()) renewer_.join();
}

wire::Result<std::string> CredentialCache::get(const std::string& key) {
  std::unique_lock lock(mutex_);
  Entry& entry = entries_[key];
  while (true) {
    const wire::TimestampMs now_ms = now_();
    if (entry.credential && now_ms < entry.credential->expires_ms) {
      if (now_ms >= entry.renew_ms) changed_.notify_all();
      return entry.credential->secret;
    }
    const bool is_recent =
        now_ms >= entry.fetched_ms && now_ms - entry.fetched_ms < kFailurePauseMs;
    if (entry.failure && (is_recent || entry.is_fetching)) return *entry.failure;
    if (!entry.is_fetching) break;
    changed_.wait(lock);
  }
  fetch(lock, key, entry);
  if (entry.failure) return *entry.failure;
  if (!renewer_.joinable()) renewer_ = std::thread([this] { renew_until_closed(); });
  return entry.credential->secret;
}

void CredentialCache::note_rejection(const std::string& key) {
  const std::lock_guard lock(mutex_);
  Entry& entry = entries_[key];
  entry.renew_ms = std::min(entry.renew_ms, entry.fetched_ms + kRetryMs);
  changed_.notify_all();
}

void CredentialCache::fetch(std::unique_lock<std::mutex>& lock, const std::string& key,
                            Entry& entry) {
  entry.is_fetching = true;
  lock.unlock();
  auto fetched = fetch_(key, cancelled_.descriptor());
  lock.lock();
  entry.is_fetching = false;
  changed_.notify_all();
  const wire::TimestampMs now_ms = entry.fetched_ms = now_();
  if (fetched.ok() && fetched->expires_ms <= now_ms) {
    fetched = wire::Error{
        wire::ErrorCode::kSaslAuthenticationFailed,
        fmt::format("the {} expired {} s ago: check its source and this machine's clock", what_,
                    (now_ms - fetched->expires_ms) / 1000)};
  }
  if (fetched.ok()) {
    entry.failure.reset();
    entry.renew_ms = renewal_time(*fetched, rules_, now_ms, random_fraction());
    entry.credential = *std::move(fetched);
    return;
  }
  entry.failure = fetched.error();
  // An expired credential is not renewed any more.  The next login fetches a new one.
  if (entry.credential && entry.credential->expires_ms <= now_ms) entry.credential.reset();
  if (!entry.credential) return;
  const wire::DurationMs left_ms = entry.credential->expires_ms - now_ms;
  entry.renew_ms = now_ms + std::clamp(left_ms / 4, kRenewalPauseMs, kRetryMs);
}

void CredentialCache::renew(std::unique_lock<std::mutex>& lock, const std::string& key,
                            Entry& entry) {
  const bool had_failed = entry.failure.has_value();
  fetch(lock, key, entry);
  if (is_closing_ || had_failed == entry.failure.has_value()) return;
  const std::string name = key.empty() ? what_ : fmt::format("{} for {}", what_, key);
  if (had_failed) return wire::log::info("the {} was renewed", name);
  wire::log::warn("the {} cannot be renewed and expires in {} s: {}", name,
                  entry.credential ? (entry.credential->expires_ms - entry.fetched_ms) / 1000 : 0,
                  entry.failure->detail);
}

void CredentialCache::renew_until_closed() {
  os::begin_worker_thread("login renewal");
  std::unique_lock lock(mutex_);
  while (!is_closing_) {
    std::pair<const std::string, Entry>* next = nullptr;
    for (auto& each : entries_) {
      if (!each.second.credential || each.second.is_fetching) continue;
      if (next == nullptr || each.second.renew_ms < next->second.renew_ms) next = &each;
    }
    const wire::DurationMs wait_ms = next == nullptr ? kSleepMsMax : next->second.renew_ms - now_();
    if (next != nullptr && wait_ms <= 0) {
      renew(lock, next->first, next->second);
    } else {
      changed_.wait_for(lock, std::chrono::milliseconds(std::min(wait_ms, kSleepMsMax)));
    }
  }
}

}  // namespace security

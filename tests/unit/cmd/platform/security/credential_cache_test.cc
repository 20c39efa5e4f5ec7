#include "cmd/platform/security/credential_cache.h"

#include <atomic>
#include <thread>

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <poll.h>

namespace security {
namespace {

using testing::HasSubstr;

constexpr wire::DurationMs kHourMs = 3'600'000;

TEST(RenewalTime, IsAShareOfTheLifetimeWithinTheBuffers) {
  const RenewalRules rules;
  EXPECT_EQ(renewal_time({"", 0, kHourMs}, rules, 0, 0), 2'880'000);
  EXPECT_NEAR(static_cast<double>(renewal_time({"", 0, kHourMs}, rules, 0, 1)), 3'060'000, 1);
  // The buffer before the end, and the least period.
  EXPECT_EQ(renewal_time({"", 0, 600'000}, rules, 0, 0), 300'000);
  EXPECT_EQ(renewal_time({"", 0, kHourMs}, rules, 2'900'000, 0), 2'960'000);
  // Too short for both.
  EXPECT_EQ(renewal_time({"", 0, 10'000}, rules, 0, 0), 8'000);
  EXPECT_LT(renewal_time({"", 0, 10'000}, {.window_factor = 1, .window_jitter = 0.25}, 0, 1),
            10'000);
}

class CredentialCacheTest : public testing::Test {
 protected:
  wire::Result<Credential> fetch(const std::string& key) {
    const int number = ++fetches_;
    if (is_down_) return wire::Error{wire::ErrorCode::kNetworkException, "the issuer is down"};
    return Credential{key + std::to_string(number), now_ms_, now_ms_ + lifetime_ms_};
  }
  // Each login wakes the renewal if it is due.
  void log_in_until(const std::function<bool(const std::string& secret)>& is_done) {
    while (!is_done(cache_.get("a").value())) std::this_thread::yield();
  }

  std::atomic<wire::TimestampMs> now_ms_ = kHourMs;
  std::atomic<wire::DurationMs> lifetime_ms_ = kHourMs;
  std::atomic<int> fetches_ = 0;
  std::atomic<bool> is_down_ = false;
  CredentialCache cache_{"token", [this](const std::string& key, int) { return fetch(key); },
                         RenewalRules(), [this] { return now_ms_.load(); }};
};

TEST_F(CredentialCacheTest, FetchesOnceForEachKey) {
  EXPECT_EQ(cache_.get("a").value(), "a1");
  EXPECT_EQ(cache_.get("b").value(), "b2");
  now_ms_ += kHourMs / 2;
  EXPECT_EQ(cache_.get("a").value(), "a1");
  EXPECT_EQ(fetches_, 2);
}

TEST_F(CredentialCacheTest, RenewsBeforeTheCredentialExpires) {
  EXPECT_EQ(cache_.get("a").value(), "a1");
  now_ms_ += kHourMs / 10 * 9;
  log_in_until([](const std::string& secret) { return secret == "a2"; });
  EXPECT_EQ(fetches_, 2);
}

TEST_F(CredentialCacheTest, KeepsAValidCredentialWhileTheIssuerIsDown) {
  EXPECT_EQ(cache_.get("a").value(), "a1");
  is_down_ = true;
  now_ms_ += kHourMs / 10 * 9;
  log_in_until([this](const std::string&) { return fetches_ == 2; });
  EXPECT_EQ(cache_.get("a").value(), "a1");
  now_ms_ += kHourMs / 10;
  EXPECT_THAT(cache_.get("a").error().detail, HasSubstr("the issuer is down"));
}

TEST_F(CredentialCacheTest, LoginsShareAFailureForASecond) {
  is_down_ = true;
  EXPECT_FALSE(cache_.get("a").ok());
  is_down_ = false;
  EXPECT_FALSE(cache_.get("a").ok());
  now_ms_ += 1'000;
  EXPECT_EQ(cache_.get("a").value(), "a2");
}

TEST_F(CredentialCacheTest, RenewsARejectedCredentialEarly) {
  EXPECT_EQ(cache_.get("a").value(), "a1");
  cache_.note_rejection("a");
  now_ms_ += 10'000;
  log_in_until([](const std::string& secret) { return secret == "a2"; });
  EXPECT_EQ(fetches_, 2);
}

TEST_F(CredentialCacheTest, RefusesACredentialThatHasExpired) {
  lifetime_ms_ = -5'000;
  EXPECT_THAT(cache_.get("a").error().detail, HasSubstr("the token expired 5 s ago"));
}

TEST(CredentialCache, AHangingRenewalHoldsUpNeitherLoginsNorTheEnd) {
  std::atomic<wire::TimestampMs> now_ms = 0;
  std::atomic<bool> hangs = false;
  const auto fetch = [&](const std::string&, int cancelled) -> wire::Result<Credential> {
    if (now_ms == 0) return Credential{"first", 0, kHourMs};
    hangs = true;
    pollfd cancellation{cancelled, POLLIN, 0};
    EXPECT_EQ(::poll(&cancellation, 1, 60'000), 1);
    return wire::Error{wire::ErrorCode::kNetworkException, "cancelled"};
  };
  CredentialCache cache("token", fetch, {}, [&] { return now_ms.load(); });
  ASSERT_TRUE(cache.get("").ok());
  now_ms = kHourMs - 1;
  while (!hangs) ASSERT_EQ(cache.get("").value(), "first");
  EXPECT_EQ(cache.get("").value(), "first");
}

}  // namespace
}  // namespace security

#include "cluster/security/delegation_tokens.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/unit/cluster/controller/harness.h"

namespace cluster::controller {
namespace {

using wire::ErrorCode;

constexpr wire::DurationMs kHour = 3'600'000;

const DelegationTokenOptions kOptions = {.secret_key = "secret",
                                         .max_lifetime_ms = 10 * kHour,
                                         .expiry_time_ms = 2 * kHour,
                                         .expiry_check_interval_ms = kHour};

class DelegationTokens : public ::testing::Test {
 protected:
  explicit DelegationTokens(DelegationTokenOptions options = kOptions) {
    cluster_.controller.set_delegation_tokens(std::move(options));
    cluster_.start(1);
  }

  template <typename Response, typename Request>
  Response call(void (Controller::*operation)(const std::string&, Request, wire::Reply<Response>),
                const std::string& principal, Request request) {
    std::optional<Response> answer;
    (cluster_.controller.*operation)(principal, std::move(request),
                                     wire::Reply<Response>([&](std::optional<Response> response) {
                                       answer = std::move(response);
                                     }));
    EXPECT_TRUE(answer.has_value());
    return answer.value_or(Response());
  }
  wire::CreateDelegationTokenResponse create(wire::DurationMs max_lifetime_ms = -1) {
    wire::CreateDelegationTokenRequest request;
    request.max_lifetime_ms = max_lifetime_ms;
    request.renewers.push_back({"User", "bert"});
    return call(&Controller::create_delegation_token, "User:anna", request);
  }
  wire::RenewDelegationTokenResponse renew(const wire::Bytes& hmac, const std::string& principal,
                                           wire::DurationMs period_ms = -1) {
    wire::RenewDelegationTokenRequest request;
    request.hmac = hmac;
    request.renew_period_ms = period_ms;
    return call(&Controller::renew_delegation_token, principal, request);
  }
  wire::ExpireDelegationTokenResponse expire(const wire::Bytes& hmac, const std::string& principal,
                                             wire::DurationMs period_ms) {
    wire::ExpireDelegationTokenRequest request;
    request.hmac = hmac;
    request.expiry_time_period_ms = period_ms;
    return call(&Controller::expire_delegation_token, principal, request);
  }
  const metadata::DelegationTokensImage& tokens() const {
    return cluster_.image().delegation_tokens();
  }

  Cluster cluster_;
};

TEST_F(DelegationTokens, ATokenIsInTheMetadataWithoutItsSecret) {
  const wire::TimestampMs now_ms = cluster_.clock.wall_ms();
  const auto created = create();
  ASSERT_EQ(created.error_code, ErrorCode::kNone);
  EXPECT_EQ(created.principal_name, "anna");
  EXPECT_EQ(created.issue_timestamp_ms, now_ms);
  EXPECT_EQ(created.expiry_timestamp_ms, now_ms + 2 * kHour);
  EXPECT_EQ(created.max_timestamp_ms, now_ms + 10 * kHour);
  EXPECT_EQ(created.hmac.view(), security::delegation_token_hmac("secret", created.token_id));
  const metadata::DelegationTokenImage expected = {.owner = "User:anna",
                                                   .requester = "User:anna",
                                                   .renewers = {"User:bert"},
                                                   .issue_timestamp = now_ms,
                                                   .max_timestamp = now_ms + 10 * kHour,
                                                   .expiration_timestamp = now_ms + 2 * kHour};
  EXPECT_EQ(tokens().at(created.token_id), expected);
}

TEST_F(DelegationTokens, ClientsMayAskForLessTimeButNotForMore) {
  const wire::TimestampMs now_ms = cluster_.clock.wall_ms();
  EXPECT_EQ(create(kHour).expiry_timestamp_ms, now_ms + kHour);
  EXPECT_EQ(create(100 * kHour).max_timestamp_ms, now_ms + 10 * kHour);
}

TEST_F(DelegationTokens, OwnerAndRenewersRenewUntilTheLastDay) {
  const auto created = create();
  cluster_.clock.advance(kHour);
  EXPECT_EQ(renew(created.hmac, "User:carl").error_code, ErrorCode::kDelegationTokenOwnerMismatch);
  EXPECT_EQ(renew(wire::Bytes::copy("x"), "User:anna").error_code,
            ErrorCode::kDelegationTokenNotFound);
  const wire::TimestampMs now_ms = cluster_.clock.wall_ms();
  EXPECT_EQ(renew(created.hmac, "User:bert").expiry_timestamp_ms, now_ms + 2 * kHour);
  EXPECT_EQ(tokens().at(created.token_id).expiration_timestamp, now_ms + 2 * kHour);
  for (int i = 0; i < 8; ++i) {
    cluster_.clock.advance(kHour);
    EXPECT_EQ(renew(created.hmac, "User:anna").error_code, ErrorCode::kNone);
  }
  EXPECT_EQ(tokens().at(created.token_id).expiration_timestamp, created.max_timestamp_ms);
}

TEST_F(DelegationTokens, ExpiresAtOnceOrLater) {
  const auto created = create();
  EXPECT_EQ(expire(created.hmac, "User:carl", -1).error_code,
            ErrorCode::kDelegationTokenOwnerMismatch);
  EXPECT_EQ(expire(created.hmac, "User:anna", 5).expiry_timestamp_ms, cluster_.clock.wall_ms() + 5);
  cluster_.clock.advance(6);
  EXPECT_EQ(expire(created.hmac, "User:anna", 5).error_code, ErrorCode::kDelegationTokenExpired);
  EXPECT_EQ(renew(created.hmac, "User:anna").error_code, ErrorCode::kDelegationTokenExpired);
  EXPECT_EQ(expire(created.hmac, "User:anna", -1).error_code, ErrorCode::kNone);
  EXPECT_TRUE(tokens().empty());
}

TEST_F(DelegationTokens, TheControllerRemovesThoseWhoseTimeIsOver) {
  const auto first = create(1);
  const auto second = create();
  cluster_.timers.advance(kHour);
  EXPECT_FALSE(tokens().contains(first.token_id));
  EXPECT_TRUE(tokens().contains(second.token_id));
  cluster_.timers.advance(2 * kHour);
  EXPECT_TRUE(tokens().empty());
}

class DelegationTokensWithoutKey : public DelegationTokens {
 protected:
  DelegationTokensWithoutKey() : DelegationTokens(DelegationTokenOptions()) {}
};

TEST_F(DelegationTokensWithoutKey, AreRefused) {
  const auto created = create();
  EXPECT_EQ(created.error_code, ErrorCode::kDelegationTokenAuthDisabled);
  EXPECT_EQ(created.principal_name, "anna");
  EXPECT_EQ(renew(created.hmac, "User:anna").error_code, ErrorCode::kDelegationTokenAuthDisabled);
  EXPECT_EQ(expire(created.hmac, "User:anna", -1).error_code,
            ErrorCode::kDelegationTokenAuthDisabled);
}

}  // namespace
}  // namespace cluster::controller

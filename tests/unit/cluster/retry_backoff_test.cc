#include "cluster/retry_backoff.h"

#include <gtest/gtest.h>

namespace cluster {
namespace {

using wire::ErrorCode;

TEST(RetryBackoff, DoublesUpToItsMaximumAndBeginsAgainAfterASuccess) {
  RetryBackoff backoff(100, 500);
  for (const wire::DurationMs expected : {100, 200, 400, 500, 500}) {
    backoff.on_failure(ErrorCode::kNetworkException);
    EXPECT_EQ(backoff.delay_ms(), expected);
  }
  backoff.on_success();
  backoff.on_failure(ErrorCode::kNetworkException);
  EXPECT_EQ(backoff.delay_ms(), 100);
}

TEST(RetryBackoff, OnlyAnotherFailureIsNews) {
  RetryBackoff backoff(100, 500);
  EXPECT_TRUE(backoff.on_failure(ErrorCode::kInconsistentClusterId));
  EXPECT_FALSE(backoff.on_failure(ErrorCode::kInconsistentClusterId));
  EXPECT_TRUE(backoff.on_failure(ErrorCode::kNetworkException));
  backoff.on_success();
  EXPECT_TRUE(backoff.on_failure(ErrorCode::kNetworkException));
}

}  // namespace
}  // namespace cluster

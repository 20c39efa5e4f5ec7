#include "cluster/telemetry/client_instances.h"

#include <gtest/gtest.h>

#include "tests/unit/cluster/manual_timers.h"
#include "wire/base/text.h"

namespace cluster::telemetry {
namespace {

using wire::ErrorCode;

class ClientInstancesTest : public testing::Test {
 protected:
  ClientInstancesTest() {
    instances_.subscriptions().update("all", {{"metrics", "b"}, {"interval.ms", "1000"}});
    const auto response = instances_.subscribe({}, client_);
    request_.client_instance_id = response.client_instance_id;
    request_.subscription_id = response.subscription_id;
  }

  ErrorCode subscribe() {
    const auto response = instances_.subscribe(request_.client_instance_id, client_);
    if (response.error_code == ErrorCode::kNone)
      request_.subscription_id = response.subscription_id;
    return response.error_code;
  }
  ErrorCode push() {
    Subscription subscription;
    return instances_.admit(request_, client_, subscription);
  }
  std::string metrics_with(const char* match) {
    instances_.subscriptions().update("some", {{"metrics", "c, a,b"}, {"match", match}});
    return wire::join(instances_.subscriptions().select({0, 2}, client_).metrics, " ");
  }

  wire::ManualClock clock_;
  ManualTimers timers_{clock_};
  wire::SeededRandom random_{1};
  ClientInstances instances_{{.push_bytes_max = 4, .instances_max = 2}, clock_, timers_, random_};
  ClientIdentity client_{1, "app", "java", "4.4", "10.0.0.1", 5};
  wire::PushTelemetryRequest request_;
};

TEST_F(ClientInstancesTest, AClientGetsTheUnionOfWhatMatchesIt) {
  for (const char* match :
       {"", "client_id=a.*, client_software_name = java", "client_source_port=5",
        "client_software_version=4.4,client_source_address=10\\..*", "client_instance_id=A+g",
        "client_id=x,client_id=app"})
    EXPECT_EQ(metrics_with(match), "a b c") << match;
  for (const char* match :
       {"client_id=ap", "client_id=app,client_source_port=6", "client_id=(?!x)"})
    EXPECT_EQ(metrics_with(match), "b") << match;
  client_.client_id.reset();
  EXPECT_EQ(metrics_with("client_id=.*"), "b");
  instances_.subscriptions().update("star", {{"metrics", "*"}, {"interval.ms", "2000"}});
  EXPECT_EQ(metrics_with(""), "*");
  EXPECT_EQ(instances_.subscribe({}, client_).push_interval_ms, 1000);
  instances_.subscriptions().update("all", {});
  EXPECT_EQ(instances_.subscribe({}, client_).push_interval_ms, 2000);
}

TEST_F(ClientInstancesTest, OnlyTheFirstAndTheLastPushMayBeEarly) {
  EXPECT_EQ(subscribe(), ErrorCode::kThrottlingQuotaExceeded);
  EXPECT_EQ(push(), ErrorCode::kNone);
  timers_.advance(999);
  EXPECT_EQ(push(), ErrorCode::kThrottlingQuotaExceeded);
  timers_.advance(1);
  EXPECT_EQ(push(), ErrorCode::kNone);
  request_.terminating = true;
  EXPECT_EQ(push(), ErrorCode::kNone);
  timers_.advance(1000);
  EXPECT_EQ(push(), ErrorCode::kInvalidRequest);
}

TEST_F(ClientInstancesTest, AChangedSubscriptionIsFetchedAtOnce) {
  metrics_with("");
  EXPECT_EQ(push(), ErrorCode::kUnknownSubscriptionId);
  EXPECT_EQ(subscribe(), ErrorCode::kNone);
  EXPECT_EQ(subscribe(), ErrorCode::kThrottlingQuotaExceeded);
  timers_.advance(1000);
  EXPECT_EQ(push(), ErrorCode::kNone);
}

TEST_F(ClientInstancesTest, BadPushesHaveTheirErrors) {
  request_.compression_type = 5;
  request_.metrics = wire::Bytes::copy(std::string_view("12345"));
  EXPECT_EQ(push(), ErrorCode::kUnsupportedCompressionType);
  EXPECT_EQ(subscribe(), ErrorCode::kNone);
  timers_.advance(1000);
  request_.compression_type = 4;
  EXPECT_EQ(push(), ErrorCode::kTelemetryTooLarge);
  for (const uint64_t reserved : {0u, 1u}) {
    request_.client_instance_id = {0, reserved};
    EXPECT_EQ(push(), ErrorCode::kInvalidRequest);
  }
}

TEST_F(ClientInstancesTest, AreForgottenAndMadeAnew) {
  instances_.on_connection_closed(client_.connection_id);
  EXPECT_EQ(instances_.size(), 0u);
  EXPECT_EQ(push(), ErrorCode::kNone);
  instances_.subscribe({1, 1}, client_);
  EXPECT_EQ(push(), ErrorCode::kThrottlingQuotaExceeded);
  instances_.subscribe({1, 2}, client_);
  EXPECT_EQ(instances_.evictions(), 1u);
  EXPECT_EQ(push(), ErrorCode::kThrottlingQuotaExceeded) << "it was not the least recently used";
  timers_.advance(59'999);
  EXPECT_EQ(instances_.size(), 2u);
  timers_.advance(1);
  EXPECT_EQ(instances_.size(), 0u);
  EXPECT_EQ(timers_.pending(), 0u);
}

}  // namespace
}  // namespace cluster::telemetry

// From PushTelemetry's handler to the page.
#include "cmd/broker/metrics/client_metrics.h"

#include <gmock/gmock.h>

#include "cluster/telemetry/client_instances.h"
#include "cluster/telemetry/client_series.h"
#include "cmd/broker/api/telemetry/telemetry_handlers.h"
#include "storage/disk_executor.h"
#include "tests/unit/cluster/manual_timers.h"
#include "tests/unit/cluster/telemetry/otlp_payloads.h"
#include "wire/base/text.h"
#include "wire/records/compression.h"

namespace metrics {
namespace {

namespace payloads = cluster::telemetry::payloads;

class ClientMetricsTest : public testing::Test, private api::ResponseSlot {
 protected:
  ClientMetricsTest() {
    services_.disk = &disk_;
    services_.clients.telemetry = std::make_shared<cluster::telemetry::ClientInstances>(
        cluster::telemetry::InstanceLimits{.push_bytes_max = 20'000}, clock_, timers_, random_);
    services_.clients.telemetry->subscriptions().update("all", {{"metrics", "*"}});
    services_.clients.telemetry_series =
        std::make_shared<cluster::telemetry::ClientSeries>(10'000, clock_, timers_);
  }

  // Of a new client.
  wire::ErrorCode push(const std::string& payload, int8_t codec = 0, bool terminating = false) {
    api::RequestContext context{services_, connection_, *this, wire::ApiKey::kPushTelemetry,
                                0,         1,           "app"};
    const auto subscription = services_.clients.telemetry->subscribe({}, {});
    wire::PushTelemetryRequest request;
    request.client_instance_id = subscription.client_instance_id;
    request.subscription_id = subscription.subscription_id;
    request.terminating = terminating;
    request.compression_type = codec;
    request.metrics = wire::compress({static_cast<wire::CompressionType>(codec), std::nullopt},
                                     wire::Bytes::copy(payload).span());
    wire::ErrorCode error = wire::ErrorCode::kUnknownServerError;
    api::handle_push_telemetry(context, request,
                               wire::Reply<wire::PushTelemetryResponse>(
                                   [&error](auto response) { error = response->error_code; }));
    disk_.run_all();
    return error;
  }
  size_t series() const { return services_.clients.telemetry_series->values().size(); }

  void fill() override {}
  void fail(std::string_view) override {}

  wire::ManualClock clock_;
  cluster::ManualTimers timers_{clock_};
  wire::SeededRandom random_{1};
  storage::ManualDiskExecutor disk_;
  api::Services services_;
  api::ConnectionInfo connection_;
};

TEST_F(ClientMetricsTest, EachCodecIsReadUpToTheLimit) {
  const std::string large = payloads::gauge(std::string(20'000, 'a'), payloads::point(1));
  for (int8_t codec = 0; codec <= 4; ++codec) {
    EXPECT_EQ(push(payloads::gauge("a", payloads::point(1)), codec), wire::ErrorCode::kNone);
    EXPECT_EQ(push("not protobuf", codec), wire::ErrorCode::kInvalidRecord);
    EXPECT_EQ(push(large, codec), wire::ErrorCode::kTelemetryTooLarge);
  }
  EXPECT_EQ(series(), 10u);
}

TEST_F(ClientMetricsTest, TheLastPushOfAClientExpiresSooner) {
  push(payloads::gauge("a", payloads::point(1)), 0, true);
  push(payloads::gauge("a", payloads::point(1)));
  timers_.advance(120'000);
  EXPECT_EQ(series(), 2u);
  timers_.advance(780'000);
  EXPECT_EQ(series(), 0u);
}

TEST_F(ClientMetricsTest, AMetricHasOneHeadingWhileClientsPushBetweenTurns) {
  std::string points;
  for (int i = 0; i < 400; ++i)
    points += payloads::point(2, payloads::label("i", std::to_string(i)));
  const std::string payload = payloads::delta_counter("a", points);
  push(payload);
  push(payload);
  std::string last;
  std::vector<std::string> pieces;
  ASSERT_TRUE(write_client_metrics(services_.clients, last, pieces));
  push(payload);
  while (write_client_metrics(services_.clients, last, pieces)) {
  }
  const std::string page = wire::join(pieces, "");
  EXPECT_EQ(wire::split(page, "# TYPE kafka_client_a_total counter\n").size(), 2u);
  EXPECT_GE(wire::split(page, ",i=\"399\"} 2\n").size(), 3u);
  EXPECT_THAT(page, testing::HasSubstr("\nodradek_telemetry_series 1203\n"));
}

}  // namespace
}  // namespace metrics

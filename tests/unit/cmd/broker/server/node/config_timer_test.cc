#include "cmd/broker/server/node/config_timer.h"

#include <gtest/gtest.h>

#include "cluster/metadata/delta.h"
#include "cmd/broker/api/topics/image_watch.h"
#include "tests/unit/cluster/fake_timers.h"

namespace server {
namespace {

TEST(ConfigTimer, EndsWithItsDelayOrWithAChangeOfThisBrokersConfigs) {
  wire::ManualClock clock;
  cluster::FakeTimers timers(clock);
  int calls = 0;
  api::ImageWatch watch(timers, clock, 9'000);
  api::Services services;
  services.node_id = 1;
  services.timers = &timers;
  services.image_watch = &watch;
  services.image = std::make_shared<const cluster::metadata::MetadataImage>();
  const auto set_backoff_of = [&](const std::string& broker) {
    wire::ConfigRecord record;
    record.resource_type = static_cast<int8_t>(cluster::metadata::ConfigResourceType::kBroker);
    record.resource_name = broker;
    record.name = "log.cleaner.backoff.ms";
    record.value = "100";
    const auto previous = services.image;
    cluster::metadata::MetadataDelta delta(previous);
    ASSERT_TRUE(delta.replay({record, 0}, 0).ok());
    services.image = std::move(delta).build({});
    watch.on_image({}, previous, services.image);
    timers.run_due();
  };

  schedule_or_on_config_change(services, 1'000, [&calls] { ++calls; });
  set_backoff_of("2");
  EXPECT_EQ(calls, 0);
  timers.advance(1'000);
  EXPECT_EQ(calls, 1);
  for (const char* broker : {"1", ""}) {
    schedule_or_on_config_change(services, 3'600'000, [&calls] { ++calls; });
    set_backoff_of(broker);
  }
  EXPECT_EQ(calls, 3);
}

}  // namespace
}  // namespace server

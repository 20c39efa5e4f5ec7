#include "cmd/broker/api/hints/producer_id_watch.h"

#include <string>

#include <gmock/gmock.h>

#include "wire/base/log.h"

namespace api {
namespace {

// Returns what is logged when a client creates 1,500 producers with numbered ids.
std::string log_of_producers(wire::DurationMs interval_ms) {
  const wire::log::Level level = wire::log::level();
  wire::log::set_level(wire::log::Level::kWarn);
  testing::internal::CaptureStderr();
  ProducerIdWatch watch;
  for (int number = 1; number <= 1'500; ++number)
    watch.note_new_id("producer-" + std::to_string(number), "10.0.0.7", number * interval_ms);
  wire::log::set_level(level);
  return testing::internal::GetCapturedStderr();
}

TEST(ProducerIdWatch, NamesOnlyAClientThatCreatesIdsAtAHarmfulRate) {
  EXPECT_THAT(log_of_producers(10),
              testing::HasSubstr("\"producer-1000\" at 10.0.0.7 has created 1000 producer ids"));
  EXPECT_EQ(log_of_producers(100), "");
}

}  // namespace
}  // namespace api

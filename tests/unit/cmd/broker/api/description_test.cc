#include "cmd/broker/api/description.h"

#include <numeric>
#include <optional>
#include <vector>

#include <gtest/gtest.h>

#include "tests/unit/cluster/manual_timers.h"

namespace api {
namespace {

class DescriptionTest : public ::testing::Test {
 protected:
  using Numbers = std::vector<int>;

  DescriptionTest() {
    services_.timers = &timers_;
    services_.descriptions = &backlog_;
  }
  // Ten numbers fill a slice.
  Numbers describe(size_t count) {
    Numbers asked(count);
    std::iota(asked.begin(), asked.end(), 0);
    describe_each(services_, asked,
                  wire::Reply<Numbers>([this](const auto& given) { responses_.push_back(given); }),
                  [this](int number, Numbers& response) {
                    ++steps_;
                    response.push_back(number);
                    return Micros{100};
                  });
    return asked;
  }

  std::vector<std::optional<Numbers>> responses_;
  int steps_ = 0;
  wire::ManualClock clock_;
  cluster::ManualTimers timers_{clock_};
  cluster::Backlog backlog_{timers_, "describing"};
  Services services_;
};

TEST_F(DescriptionTest, ShortRequestsAndOtherWorkPassALongOne) {
  const Numbers many = describe(95);
  EXPECT_EQ(steps_, 10);
  const Numbers few = describe(10);
  const Numbers none = describe(0);
  int steps_before_other_work = 0;
  timers_.schedule(0, [&] { steps_before_other_work = steps_; });
  timers_.advance(0);
  EXPECT_EQ(steps_before_other_work, 30);
  EXPECT_EQ(responses_, (std::vector<std::optional<Numbers>>{few, none, many}));
}

TEST_F(DescriptionTest, TheQueueHasALimit) {
  for (int i = 0; i < 1'001; ++i) describe(11);
  ASSERT_EQ(responses_.size(), 1U);
  EXPECT_EQ(responses_[0], std::nullopt);
  timers_.advance(0);
  EXPECT_EQ(responses_.size(), 1'001U);
}

}  // namespace
}  // namespace api

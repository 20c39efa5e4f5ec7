#include "cmd/broker/server/connections/request_memory.h"

#include <utility>
#include <vector>

#include <gtest/gtest.h>

namespace server {
namespace {

using MemoryPlace = RequestMemory::Place;

class RequestMemoryTest : public testing::Test {
 protected:
  void wait(uint64_t id, size_t bytes) {
    memory_.wait(
        {.id = id, .bytes = bytes, .take = [this](uint64_t who, size_t, MemoryPlace place) {
           served_.emplace_back(who, place);
         }});
  }
  // Who has got a place since the last call.
  std::vector<std::pair<uint64_t, MemoryPlace>> served() {
    memory_.serve();
    return std::exchange(served_, {});
  }

  RequestMemory memory_{1000};
  std::vector<std::pair<uint64_t, MemoryPlace>> served_;
};

TEST_F(RequestMemoryTest, NobodyNeedsAPlaceWhileThereIsPlenty) {
  EXPECT_FALSE(memory_.needs_places());
  memory_.add(500);
  EXPECT_TRUE(memory_.needs_places());
  memory_.add(-1);
  EXPECT_FALSE(memory_.needs_places());
}

TEST_F(RequestMemoryTest, OneAtATimeGoesBeyondTheLimit) {
  EXPECT_EQ(memory_.take(900), MemoryPlace::kWithinLimit);
  EXPECT_EQ(memory_.take(5000), MemoryPlace::kBeyondLimit);
  EXPECT_EQ(memory_.take(5000), MemoryPlace::kNone);
  EXPECT_EQ(memory_.take(100), MemoryPlace::kWithinLimit);  // beside it
  memory_.release_beyond_limit();
  EXPECT_EQ(memory_.take(5000), MemoryPlace::kBeyondLimit);
}

TEST_F(RequestMemoryTest, PlacesAreGivenInOrderToThoseForWhomThereIsRoom) {
  ASSERT_EQ(memory_.take(800), MemoryPlace::kWithinLimit);
  ASSERT_EQ(memory_.take(700), MemoryPlace::kBeyondLimit);
  wait(1, 600);
  wait(2, 100);
  wait(3, 300);
  using Served = std::vector<std::pair<uint64_t, MemoryPlace>>;
  EXPECT_EQ(served(), (Served{{2, MemoryPlace::kWithinLimit}}));
  memory_.add(-200);
  EXPECT_EQ(served(), (Served{{3, MemoryPlace::kWithinLimit}}));
  EXPECT_TRUE(memory_.has_waiters());
  memory_.release_beyond_limit();  // the first goes on, whatever the others hold
  EXPECT_EQ(served(), (Served{{1, MemoryPlace::kBeyondLimit}}));
  EXPECT_FALSE(memory_.has_waiters());
}

TEST_F(RequestMemoryTest, WhoLeavesIsPassedOver) {
  ASSERT_EQ(memory_.take(1000), MemoryPlace::kWithinLimit);
  ASSERT_EQ(memory_.take(1), MemoryPlace::kBeyondLimit);
  wait(1, 10);
  EXPECT_TRUE(memory_.leave(1));
  EXPECT_FALSE(memory_.leave(1));
  memory_.add(-1000);
  EXPECT_TRUE(served().empty());
}

}  // namespace
}  // namespace server

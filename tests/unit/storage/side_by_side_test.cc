#include "storage/side_by_side.h"

#include <chrono>
#include <future>
#include <vector>

#include <gmock/gmock.h>

#include "tests/unit/storage/threads_executor.h"

namespace storage::testing {

using ::testing::Each;
using ::testing::ElementsAre;

TEST(SideBySide, CallerDoesWhatNobodyHelpsWith) {
  ManualDiskExecutor disk;
  std::vector<size_t> order;
  do_side_by_side(4, [&](size_t piece) { order.push_back(piece); }, {.disk = &disk, .count = 2});
  EXPECT_THAT(order, ElementsAre(0, 1, 2, 3));
  disk.run_all();  // too late: nothing is left
  EXPECT_EQ(order.size(), 4U);
}

TEST(SideBySide, PiecesRunAtTheSameTime) {
  ThreadsExecutor disk;
  std::promise<void> second_began;
  bool met = false;
  do_side_by_side(2,
                  [&](size_t piece) {
                    if (piece == 1) return second_began.set_value();
                    met = second_began.get_future().wait_for(std::chrono::seconds(60)) ==
                          std::future_status::ready;
                  },
                  {.disk = &disk, .count = 1});
  EXPECT_TRUE(met);
}

TEST(SideBySide, EachPieceIsDoneOnceBeforeItReturns) {
  ThreadsExecutor disk;
  std::vector<int> done(1000);
  do_side_by_side(done.size(), [&](size_t piece) { ++done[piece]; }, {.disk = &disk, .count = 3});
  EXPECT_THAT(done, Each(1));
  do_side_by_side(0, [](size_t) { FAIL(); }, {.disk = &disk, .count = 3});
}

}  // namespace storage::testing

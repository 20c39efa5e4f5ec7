#include "storage/log/gap_search.h"

#include <memory>
#include <vector>

#include "tests/unit/storage/manifest_fixture.h"

namespace storage::testing {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

class GapSearchTest : public ManifestTest {
 protected:
  std::vector<OffsetRange> gaps(const Log& log) { return GapSearch(log).run(files_); }
  void accept_and_restart() {
    start();
    ASSERT_TRUE(log_->accept_damage().ok());
    stop();
    start();
  }
  Log& create_follower() {
    return **directories_->create({"copy", 0}, wire::Uuid{2, 2},
                                  std::make_shared<LogOptions>(options_));
  }
  // Batches of one record.
  static void replicate(Log& log, const std::vector<wire::Offset>& offsets) {
    std::string bytes;
    for (const wire::Offset offset : offsets) bytes += make_batch({.base_offset = offset}).view();
    ASSERT_TRUE(log.append_as_follower(wire::Bytes::copy(bytes)).ok());
  }
};

TEST_F(GapSearchTest, AWholeLogHasNone) {
  EXPECT_THAT(gaps(*log_), IsEmpty());
}

TEST_F(GapSearchTest, FindsAcceptedLostSegmentsAboveTheLogStart) {
  remove_segment(4);
  remove_segment(8);
  accept_and_restart();
  EXPECT_THAT(gaps(*log_), ElementsAre(OffsetRange{4, 12}));
  ASSERT_TRUE(log_->increment_log_start_offset(6).ok());
  EXPECT_THAT(gaps(*log_), ElementsAre(OffsetRange{6, 12}));
}

TEST_F(GapSearchTest, FindsTheAcceptedLostEndOfASegment) {
  const int64_t position = (*log_->segments()[1].find(6))->position;
  ASSERT_TRUE((*files_.open(path(4, kLogSuffix), OpenMode::kUpdate))->truncate(position).ok());
  accept_and_restart();
  EXPECT_THAT(gaps(*log_), ElementsAre(OffsetRange{6, 8}));
}

TEST_F(GapSearchTest, FindsTheGapsThatAFollowerHasCopied) {
  Log& follower = create_follower();
  replicate(follower, {0, 1});
  replicate(follower, {5, 6});
  replicate(follower, {7});
  replicate(follower, {9});
  EXPECT_THAT(gaps(follower), ElementsAre(OffsetRange{2, 5}, OffsetRange{8, 9}));
}

TEST_F(GapSearchTest, TheGapsOfAnEarlierCompactionStartNoSegment) {
  Log& follower = create_follower();
  replicate(follower, {0, 2});
  replicate(follower, {5, 7});
  EXPECT_EQ(follower.segments().size(), 1U);
}

TEST_F(GapSearchTest, ACompactedLogHasNone) {
  options_.compact = true;
  Log& follower = create_follower();
  replicate(follower, {0});
  ASSERT_TRUE(follower.roll().ok());
  replicate(follower, {5});
  replicate(follower, {9});
  EXPECT_EQ(follower.segments().size(), 2U);
  EXPECT_THAT(gaps(follower), IsEmpty());
}

}  // namespace
}  // namespace storage::testing

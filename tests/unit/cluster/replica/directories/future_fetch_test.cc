#include "cluster/replica/directories/future_fetch.h"

#include <gmock/gmock.h>

#include "tests/unit/storage/log_fixture.h"

namespace cluster::replica {
namespace {

using storage::testing::read_values;
using ::testing::ElementsAre;

class FutureFetchTest : public storage::testing::LogFixture {
 protected:
  std::unique_ptr<storage::Log> open_future(wire::Uuid topic_id) {
    storage::LogOpen future = how();
    future.path += "." + topic_id.to_string() + "-future";
    future.topic_id = topic_id;
    return std::move(*storage::Log::open(*directory_, std::move(future)));
  }
  void catch_up() {
    for (int fetch = 0; fetch < 10; ++fetch)
      ASSERT_TRUE(fetch_future(*source_, *future_, FutureRead::kPrefetched).ok());
    EXPECT_EQ(future_->log_start_offset(), source_->log_start_offset());
    EXPECT_EQ(future_->log_end_offset(), source_->log_end_offset());
  }
  std::vector<std::string> future_values() {
    return read_values(*future_, future_->log_start_offset());
  }
  void delete_records(wire::Offset offset) {
    source_->note_high_watermark(source_->log_end_offset());
    ASSERT_TRUE(source_->increment_log_start_offset(offset).ok());
  }

  std::unique_ptr<storage::Log> source_ = open();
  std::unique_ptr<storage::Log> future_ = open_future(source_->topic_id());
};

TEST_F(FutureFetchTest, DropsRecordsThatTheSourceHasReplaced) {
  append(*source_, {.tag = "kept"}, 0);
  append(*source_, {.count = 2, .tag = "truncated"}, 0);
  catch_up();
  ASSERT_TRUE(source_->truncate_to(1).ok());
  append(*source_, {.count = 3, .tag = "new"}, 1);
  catch_up();
  EXPECT_THAT(future_values(), ElementsAre("kept-0", "new-0", "new-1", "new-2"));
}

TEST_F(FutureFetchTest, StartsOverIfTheSourceHasLostItsLatestEpoch) {
  append(*source_, {.tag = "kept"}, 0);
  append(*source_, {.tag = "truncated"}, 5);
  catch_up();
  ASSERT_TRUE(source_->truncate_to(1).ok());
  append(*source_, {.count = 2, .tag = "new"}, 3);
  catch_up();
  EXPECT_THAT(future_values(), ElementsAre("kept-0", "new-0", "new-1"));
}

TEST_F(FutureFetchTest, AStartTruncatesEveryEpochThatHasDiverged) {
  append(*source_, {.tag = "kept"}, 0);
  append(*source_, {.tag = "truncated"}, 1);
  append(*source_, {.tag = "truncated"}, 3);
  catch_up();
  ASSERT_TRUE(source_->truncate_to(1).ok());
  append(*source_, {.count = 2, .tag = "new"}, 2);
  append(*source_, {.tag = "new"}, 4);
  ASSERT_TRUE(start_future(*source_, *future_).ok());
  EXPECT_THAT(future_values(), ElementsAre("kept-0"));
}

TEST_F(FutureFetchTest, FollowsALogStartOffsetInsideABatch) {
  append(*source_, {.count = 3, .tag = "a"});
  delete_records(1);
  catch_up();
  EXPECT_THAT(future_values(), ElementsAre("a-1", "a-2"));
  delete_records(2);
  ASSERT_TRUE(fetch_future(*source_, *future_, FutureRead::kNothing).ok());
  EXPECT_THAT(future_values(), ElementsAre("a-2"));
}

TEST_F(FutureFetchTest, AFollowersCopyIsDatedByItsLeadersClock) {
  append(*source_);
  for (storage::Log* log : {source_.get(), future_.get()})
    log->expiry().set_role(storage::LogRole::kFollower);
  const wire::TimestampMs leader_ms = clock_.wall_ms() + 86'400'000;
  source_->expiry().set_leader_time(leader_ms, 0);
  catch_up();
  EXPECT_EQ(future_->segments().active().modified_ms(), leader_ms);
}

TEST_F(FutureFetchTest, SkipsWhatTheSourceHasDeleted) {
  append(*source_, {.tag = "a"});
  catch_up();
  append(*source_, {.tag = "b"});
  append(*source_, {.tag = "c"});
  delete_records(2);
  catch_up();
  EXPECT_THAT(future_values(), ElementsAre("c-0"));
}

TEST_F(FutureFetchTest, RefusesAnotherTopicId) {
  append(*source_);
  const auto other = open_future(wire::Uuid{1, 2});
  EXPECT_EQ(fetch_future(*source_, *other, FutureRead::kPrefetched).error().code,
            wire::ErrorCode::kInconsistentTopicId);
  EXPECT_EQ(other->log_end_offset(), 0);
}

}  // namespace
}  // namespace cluster::replica

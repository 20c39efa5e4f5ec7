// When a partition has nothing for a reader that knows it from its session.
#include <set>

#include "cluster/replica/fetch/parked_fetch.h"
#include "cluster/replica/fetch/session_partitions.h"
#include "tests/unit/cluster/replica/partition_fixture.h"

namespace cluster::replica {
namespace {

class IdlePartitionTest : public PartitionTest {
 protected:
  IdlePartitionTest() { limits_.replica_id = kOther; }

  // Two records, which the follower has, and is told so.
  void SetUp() override {
    PartitionTest::SetUp();
    clock_.advance(1);  // a follower that was caught up at 0 never was
    ASSERT_TRUE(partition_->lead(image({kSelf, kOther}, kSelf, 1)).ok());
    std::optional<AppendOutcome> outcome;
    append(1, outcome, 2);
    read(2, kOther);
    ASSERT_EQ(partition_->high_watermark(), 2);
    asked_.fetch_offset = 2;
    asked_.last.high_watermark = 2;
    asked_.last.log_start_offset = 0;
    ASSERT_TRUE(has_nothing());
  }

  bool has_nothing() { return partition_->has_nothing_for(asked_, limits_); }
  // The follower does.
  void leave_in_sync_replicas() {
    auto shrunk = image({kSelf, kOther}, kSelf, 1);
    shrunk.isr = {kSelf};
    shrunk.partition_epoch = 1;
    ASSERT_TRUE(partition_->lead(shrunk).ok());
  }

  FetchPartition asked_;
  ReadLimits limits_;
};

TEST_F(IdlePartitionTest, HasSomethingForAReaderThatIsBehind) {
  asked_.fetch_offset = 1;
  EXPECT_FALSE(has_nothing());
}

TEST_F(IdlePartitionTest, HasSomethingWhenRecordsCome) {
  std::optional<AppendOutcome> outcome;
  append(1, outcome);
  EXPECT_FALSE(has_nothing());
  // The follower has them, too, and does not know that all have them.
  read(3, kOther);
  asked_.fetch_offset = 3;
  EXPECT_FALSE(has_nothing());
  asked_.last.high_watermark = 3;
  EXPECT_TRUE(has_nothing());
}

TEST_F(IdlePartitionTest, HasSomethingWhenRecordsAreDeleted) {
  ASSERT_TRUE(leader().delete_records_before(1).ok());
  EXPECT_FALSE(has_nothing());
}

TEST_F(IdlePartitionTest, HasSomethingWhenTheLeaderChanges) {
  asked_.current_leader_epoch = 1;
  EXPECT_TRUE(has_nothing());
  ASSERT_TRUE(partition_->lead(image({kSelf, kOther}, kSelf, 2)).ok());
  EXPECT_FALSE(has_nothing());
  asked_.current_leader_epoch = wire::kNoEpoch;
  EXPECT_TRUE(has_nothing());
  partition_->follow(image({kSelf, kOther}, kOther, 3));
  EXPECT_FALSE(has_nothing());
}

TEST_F(IdlePartitionTest, HasSomethingForAFollowerWhoseLogIsAnother) {
  asked_.last_fetched_epoch = 1;
  EXPECT_TRUE(has_nothing());
  asked_.last_fetched_epoch = 2;
  EXPECT_FALSE(has_nothing());
}

TEST_F(IdlePartitionTest, HasSomethingOnceItsDirectoryHasFailed) {
  log_->directory().fail({wire::ErrorCode::kKafkaStorageError, "no disk"});
  EXPECT_FALSE(has_nothing());
}

TEST_F(IdlePartitionTest, AFollowerOutOfSyncMustBeReadToJoin) {
  leave_in_sync_replicas();
  EXPECT_FALSE(has_nothing());
}

TEST_F(IdlePartitionTest, CountsAsAFetchOfTheFollower) {
  clock_.advance(services_.replica_lag_time_max_ms + 1);
  ASSERT_TRUE(has_nothing());
  std::optional<AppendOutcome> outcome;
  append(1, outcome);
  // It holds the high watermark back: it was there just now.
  leave_in_sync_replicas();
  EXPECT_EQ(partition_->high_watermark(), 2);
}

TEST_F(IdlePartitionTest, TheWakeOfOneFetchMayEndAnother) {
  int woken = 0;
  for (const wire::NodeId follower : {kOther, kOther + 1}) {
    std::make_shared<ParkedFetch>(1, timers_, [&] {
      ++woken;
      partition_->parked_fetches().wake_followers();
    })->park({{.partition = partition_, .fetch_offset = 2, .replica_id = follower}}, 500);
  }
  std::optional<AppendOutcome> outcome;
  append(1, outcome);
  EXPECT_EQ(woken, 2);
}

// The fetch session of a follower that is caught up.
class IdleSession : public IdlePartitionTest {
 protected:
  static constexpr ReaderId kFollower{.replica_id = kOther, .broker_epoch = 7};

  void SetUp() override {
    IdlePartitionTest::SetUp();
    asked_.last.partition = partition_;
    session_->upsert(asked_);
    fetch();
    session_->set_idle(asked_.target);
    ASSERT_TRUE(is_idle());
  }

  void fetch(ReaderId reader = kFollower) { session_->note_fetch(reader, clock_.monotonic_ms()); }
  bool is_idle() const { return session_->active().empty(); }
  void wait_for(size_t bytes) {
    const auto parked = std::make_shared<ParkedFetch>(bytes, timers_, [this] { ++woken_; });
    session_->set_parked_fetch(parked);
    parked->park({}, 500);
  }
  void produce() { append(1, outcome_); }

  std::optional<SessionPartitions> session_{std::in_place, /*is_for_follower=*/true};
  std::optional<AppendOutcome> outcome_;
  int woken_ = 0;
};

TEST_F(IdleSession, TheLooksAtManyIdlePartitionsAreSpreadOverFetches) {
  constexpr size_t kCount = 2 * SessionPartitions::kLooksAtOnce + 1;
  while (session_->size() < kCount) {
    ++asked_.target.partition;
    session_->upsert(asked_);
    session_->set_idle(asked_.target);
  }
  std::set<wire::PartitionIndex> seen;
  for (wire::DurationMs ms = 0; ms < 2 * SessionPartitions::kIdleMsMax; ms += 500) {
    clock_.advance(500);
    fetch();
    ASSERT_LE(session_->active().size(), SessionPartitions::kLooksAtOnce);
    for (const FetchPartition& each : session_->active()) {
      seen.insert(each.target.partition);
      session_->set_idle(each.target);
    }
  }
  EXPECT_EQ(seen.size(), kCount);
}

TEST_F(IdlePartitionTest, AFetchDoesNotReadAgainWhatItHasSetIdle) {
  FetchSessionCache cache(1, clock_, random_);
  wire::FetchRequest request;
  request.session_epoch = 0;
  request.topics.emplace_back().partitions.emplace_back();
  std::vector<FetchedPartition> results(1);
  results.front().partition = partition_;
  request.session_id = cache.begin(request, 13).respond(std::move(results)).session_id;
  request.session_epoch = 1;
  FetchContext context = cache.begin(request, 13);
  context.note_reader({.replica_id = kOther});
  context.set_idle({});
  context.update_partitions();
  EXPECT_TRUE(context.partitions().empty());
  EXPECT_TRUE(context.has_idle_partitions());
}

TEST_F(IdleSession, LeavesThePartitionOutOfTheNextFetches) {
  wait_for(1);
  timers_.advance(500);
  fetch();
  EXPECT_EQ(woken_, 1);
  EXPECT_TRUE(is_idle());
  EXPECT_EQ(session_->size(), 1U);
}

TEST_F(IdleSession, HearsOfRecordsBetweenTwoFetches) {
  produce();
  EXPECT_FALSE(is_idle());
}

TEST_F(IdleSession, WakesItsFetchWhenThereAreEnoughRecords) {
  wait_for(2 * batch().size());
  produce();
  EXPECT_EQ(woken_, 0);
  produce();
  EXPECT_EQ(woken_, 1);
}

TEST_F(IdleSession, WakesItsFetchAfterAChangeThatNeedNotWakeIt) {
  wait_for(1);
  leave_in_sync_replicas();
  EXPECT_FALSE(is_idle());
  EXPECT_EQ(woken_, 0);
  produce();
  EXPECT_EQ(woken_, 1);
}

TEST_F(IdleSession, WakesItsFetchWhenRecordsAreDeleted) {
  wait_for(1);
  ASSERT_TRUE(leader().delete_records_before(1).ok());
  EXPECT_EQ(woken_, 1);
}

TEST_F(IdleSession, WakesItsFetchWhenTheLeaderChanges) {
  wait_for(1);
  partition_->follow(image({kSelf, kOther}, kOther, 2));
  EXPECT_EQ(woken_, 1);
}

TEST_F(IdleSession, LooksAgainWhenTheRequestChanges) {
  asked_.fetch_offset = 1;
  session_->upsert(asked_);
  ASSERT_FALSE(is_idle());
  EXPECT_EQ(session_->active().front().fetch_offset, 1);
}

TEST_F(IdleSession, LooksAgainForAnotherReader) {
  for (const ReaderId other : {ReaderId{}, ReaderId{.replica_id = kOther, .broker_epoch = 8}}) {
    fetch();
    session_->set_idle(asked_.target);
    fetch(other);
    EXPECT_FALSE(is_idle());
  }
}

TEST_F(IdleSession, WakesAConsumerOnlyWhenTheRecordsAreCommitted) {
  fetch({});
  session_->set_idle(asked_.target);
  wait_for(1);
  produce();
  EXPECT_FALSE(is_idle());
  EXPECT_EQ(woken_, 0);
  read(3, kOther);
  EXPECT_EQ(woken_, 1);
}

TEST_F(IdleSession, CountsTheFetchesOfAConsumer) {
  fetch({});
  session_->set_idle(asked_.target);
  const uint64_t before = services_.traffic.fetches;
  for (int i = 0; i < 3; ++i) session_->note_response();
  session_.reset();
  EXPECT_EQ(services_.traffic.fetches, before + 3);
}

TEST_F(IdleSession, LooksAgainWhenTheAclsChange) {
  fetch({});
  session_->set_idle(asked_.target);
  fetch({.acls_offset = 7});
  EXPECT_FALSE(is_idle());
}

TEST_F(IdleSession, LooksAgainNowAndThen) {
  clock_.advance(SessionPartitions::kIdleMsMax);
  fetch();
  EXPECT_FALSE(is_idle());
}

TEST_F(IdleSession, KeepsAFollowerInSyncThatFetches) {
  services_.replica_lag_time_max_ms = 1'000;
  clock_.advance(2'000);
  fetch();
  produce();
  // It still holds the high watermark back when it is no longer in sync.
  leave_in_sync_replicas();
  EXPECT_EQ(partition_->high_watermark(), 2);
}

TEST_F(IdleSession, DoesNotCountForAFollowerThatHasStopped) {
  services_.replica_lag_time_max_ms = 1'000;
  clock_.advance(2'000);
  produce();
  leave_in_sync_replicas();
  EXPECT_EQ(partition_->high_watermark(), 3);
}

TEST_F(IdleSession, DoesNotCountForAPartitionThatItHasForgotten) {
  services_.replica_lag_time_max_ms = 1'000;
  session_->forget(asked_.target);
  EXPECT_FALSE(partition_->parked_fetches().awaits_appends());
  clock_.advance(2'000);
  fetch();
  produce();
  leave_in_sync_replicas();
  EXPECT_EQ(partition_->high_watermark(), 3);
}

TEST_F(IdleSession, MayEndBeforeThePartition) {
  session_.reset();
  EXPECT_FALSE(partition_->parked_fetches().awaits_appends());
}

TEST_F(IdleSession, MayOutliveThePartition) {
  partition_->abandon();
  partition_.reset();
  fetch({});
  EXPECT_FALSE(is_idle());
}

}  // namespace
}  // namespace cluster::replica

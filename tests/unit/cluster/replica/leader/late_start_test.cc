#include "cluster/replica/leader/late_start.h"

#include "tests/unit/cluster/replica/replication_fixture.h"

namespace cluster::replica {
namespace {

// Both replicas have four records in one segment.  The first two are an hour older than the others.
class LogStart : public ReplicationTest {
 protected:
  void SetUp() override {
    ReplicationTest::SetUp();
    for (int offset = 0; offset < 4; ++offset) {
      if (offset == 2) clock_.advance(3'600'000);
      ASSERT_TRUE(append(1).has_value());
    }
  }

  storage::Log& log(wire::NodeId id) { return *broker(id).partition->log(); }
  void configure(const storage::LogOptions& of_log) {
    PartitionOptions options;
    options.log = of_log;
    for (auto& [id, each] : brokers_) each->partition->set_options(options);
  }
  // Broker 2 returns with a log that starts there.
  void return_from(wire::Offset start, std::vector<wire::NodeId> isr = {1}) {
    ASSERT_TRUE(log(2).increment_log_start_offset(start).ok());
    broker(2).directories->checkpoint();
    broker(2).restart();
    ASSERT_EQ(log(2).log_start_offset(), start);
    elect(1, std::move(isr));
  }
  void expect_admitted(wire::Offset leader_start) {
    EXPECT_EQ(image_.isr.size(), 2U);
    EXPECT_EQ(log(1).log_start_offset(), leader_start);
    EXPECT_EQ(log(2).log_start_offset(), 2);
    EXPECT_FALSE(log(2).suspect_mark().has_value());
  }
  void expect_copied() {
    EXPECT_EQ(log(2).log_start_offset(), 0);
    EXPECT_EQ(log(1).log_start_offset(), 0);
    EXPECT_EQ(log(2).suspect_mark().value_or(storage::SuspectMark{}).cause,
              storage::SuspectMark::Cause::kLateStart);
    EXPECT_EQ(broker(2).end(), 4);
  }
};

TEST_F(LogStart, FollowerDeletesWhatItsLeaderHasDeletedAndNothingElse) {
  configure({.retention_ms = 1});
  broker(2).directories->apply_retention();
  EXPECT_EQ(log(2).log_start_offset(), 0);
  broker(1).directories->apply_retention();
  settle();
  EXPECT_EQ(log(2).log_start_offset(), 4);
  EXPECT_EQ(log(2).size_bytes(), 0);
}

TEST_F(LogStart, RetentionMovesWithTheLeadership) {
  configure({.retention_ms = 1});
  elect(2);
  EXPECT_EQ(log(1).apply_retention().value(), 0U);
  EXPECT_EQ(log(2).apply_retention().value(), 1U);
}

TEST_F(LogStart, ReplicaWithoutARoleAppliesNoRetention) {
  broker(1).restart();
  configure({.retention_ms = 1});
  log(1).note_high_watermark(4);
  EXPECT_EQ(log(1).apply_retention().value(), 0U);
}

TEST_F(LogStart, LeaderDeletesExpiredRecordsThatAFollowerLacks) {
  configure({.retention_ms = 60'000});
  return_from(2);
  expect_admitted(2);
}

TEST_F(LogStart, LeaderDeletesExcessBytesThatAFollowerLacks) {
  configure({.retention_bytes = log(1).size_bytes() / 2});
  return_from(2);
  expect_admitted(2);
}

TEST_F(LogStart, FollowerWithoutAnUnexpiredRecordCopiesAgain) {
  configure({.retention_ms = 60'000});
  return_from(3);
  expect_copied();
}

TEST_F(LogStart, RefusedFetchNeitherJoinsNorHoldsTheHighWatermark) {
  cut_ = {2};
  elect(1, {1});
  FetchPartition request;
  request.fetch_offset = 4;
  request.log_start_offset = 1;
  ReadLimits limits{.max_bytes = 1 << 20, .replica_id = 2};
  const auto response = broker(1).partition->read(request, limits);
  EXPECT_EQ(response.diverging_epoch.epoch, image_.leader_epoch);
  EXPECT_EQ(response.diverging_epoch.end_offset, 0);
  EXPECT_TRUE(append(1).has_value());
  EXPECT_TRUE(proposals_.empty());
}

TEST_F(LogStart, FollowerWithLessThanRetentionBytesCopiesAgain) {
  configure({.retention_ms = storage::kUnlimited, .retention_bytes = log(1).size_bytes() / 2 + 1});
  return_from(2);
  expect_copied();
}

TEST_F(LogStart, CompactedTopicKeepsRecordsOfAnyAge) {
  configure({.retention_ms = 1, .delete_by_retention = false, .compact = true});
  return_from(4);
  expect_copied();
}

TEST_F(LogStart, InSyncFollowerKeepsItsLog) {
  return_from(2, {1, 2});
  expect_admitted(0);
}

TEST_F(LogStart, EligibleFollowerKeepsItsLog) {
  image_.elr = {2};
  return_from(2);
  expect_admitted(0);
}

TEST_F(LogStart, DivergenceAtTheLeadersStartIsNoLateStart) {
  return_from(2, {1, 2});
  wire::FetchResponse::PartitionData response;
  response.log_start_offset = response.diverging_epoch.end_offset = 0;
  response.diverging_epoch.epoch = image_.leader_epoch - 1;
  EXPECT_FALSE(is_late_start_refused(*broker(2).partition, response));
}

}  // namespace
}  // namespace cluster::replica

// Replicas whose records are deleted, and whose disks or leaders fail.
#include <string>

#include <gmock/gmock.h>

#include "cluster/metadata/image.h"
#include "cluster/replica/follower/follower.h"
#include "tests/unit/cluster/replica/replication_fixture.h"
#include "tests/unit/wire/records/test_batch.h"

namespace cluster::replica {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;
using wire::ErrorCode;

// How often `text` is in what `action` logs.
template <typename Action>
size_t count_logged(const std::string& text, Action action) {
  ::testing::internal::CaptureStderr();
  action();
  const std::string log = ::testing::internal::GetCapturedStderr();
  size_t count = 0;
  for (size_t at = log.find(text); at != std::string::npos; at = log.find(text, at + 1)) ++count;
  return count;
}

class DeleteRecordsTest : public ReplicationTest {
 protected:
  void SetUp() override {
    ReplicationTest::SetUp();
    for (int i = 0; i < 3; ++i) append(1);
  }
  Leader& leader() { return *broker(1).partition->as_leader(); }
  void delete_before(wire::Offset offset, wire::DurationMs timeout_ms = 1'000) {
    leader().pending_deletes().add(*leader().delete_records_before(offset), timeout_ms,
                                   [this](DeleteOutcome outcome) { outcome_ = outcome; });
  }
  void fence_follower() {
    broker(1).services->image = std::make_shared<const metadata::MetadataImage>();
    image_.isr = {1};
    ++image_.partition_epoch;
    broker(1).become(image_);
  }
  std::optional<DeleteOutcome> outcome_;
};

TEST_F(DeleteRecordsTest, CompletesWhenTheDeletionSurvivesACrashOfEachReplica) {
  delete_before(2);
  EXPECT_FALSE(outcome_.has_value());
  settle();
  ASSERT_TRUE(outcome_.has_value());
  EXPECT_EQ(outcome_->error, ErrorCode::kNone);
  EXPECT_EQ(outcome_->low_watermark, 2);
  for (const wire::NodeId id : {1, 2}) {
    broker(id).restart();
    EXPECT_EQ(broker(id).partition->log()->log_start_offset(), 2);
  }
}

TEST_F(DeleteRecordsTest, WaitsForTheCheckpointsAlsoIfAppendsWaitForNoSync) {
  for (const wire::NodeId id : {1, 2}) broker(id).services->sync_queue = nullptr;
  for (const wire::NodeId slow : {1, 2}) {
    outcome_.reset();
    hanging_ = {slow};
    delete_before(slow);
    settle();
    EXPECT_FALSE(outcome_.has_value()) << "broker " << slow << " has written no checkpoint";
    hanging_.clear();
    settle();
    ASSERT_TRUE(outcome_.has_value());
    EXPECT_EQ(outcome_->error, ErrorCode::kNone);
  }
  for (const wire::NodeId id : {1, 2}) {
    broker(id).restart();
    EXPECT_EQ(broker(id).partition->log()->log_start_offset(), 2);
  }
}

TEST_F(DeleteRecordsTest, TimesOutWhileAFollowerThatIsAliveLags) {
  cut_ = {2};
  delete_before(2);
  settle(999);
  EXPECT_FALSE(outcome_.has_value());
  settle(1);
  ASSERT_TRUE(outcome_.has_value());
  EXPECT_EQ(outcome_->error, ErrorCode::kRequestTimedOut);
  EXPECT_EQ(outcome_->low_watermark, 0);
}

TEST_F(DeleteRecordsTest, FailsWhenTheLeadershipEnds) {
  cut_ = {2};
  delete_before(2);
  elect(2);
  ASSERT_TRUE(outcome_.has_value());
  EXPECT_EQ(outcome_->error, ErrorCode::kNotLeaderOrFollower);
  EXPECT_EQ(outcome_->low_watermark, -1);
}

TEST_F(DeleteRecordsTest, AFollowerThatWasFencedJoinsOnlyAfterItHasDeletedThem) {
  cut_ = {2};
  fence_follower();
  delete_before(2, 0);
  settle();
  ASSERT_TRUE(outcome_.has_value());
  EXPECT_EQ(outcome_->error, ErrorCode::kNone);

  broker(1).services->image = nullptr;
  ReadLimits limits{.max_bytes = 1 << 20, .replica_id = 2};
  const FetchPartition request = broker(2).partition->as_follower()->request(1 << 20);
  EXPECT_EQ(broker(1).partition->read(request, limits).log_start_offset, 2);
  EXPECT_TRUE(limits.has_new_offsets);
  settle();
  EXPECT_THAT(proposals_, IsEmpty());
  cut_.clear();
  settle(2'000);
  EXPECT_THAT(leader().in_sync().members(), ElementsAre(1, 2));
}

TEST_F(DeleteRecordsTest, TheNextLeaderAlsoKeepsOutAFollowerThatHasNotDeletedThem) {
  cut_ = {2};
  fence_follower();
  delete_before(2, 0);
  settle();
  broker(1).restart();
  elect(1, {1});

  ReadLimits limits{.max_bytes = 1 << 20, .replica_id = 2};
  broker(2).become(image_);
  const FetchPartition request = broker(2).partition->as_follower()->request(1 << 20);
  EXPECT_EQ(broker(1).partition->read(request, limits).log_start_offset, 2);
  settle();
  EXPECT_THAT(proposals_, IsEmpty());
  cut_.clear();
  settle(2'000);
  EXPECT_THAT(leader().in_sync().members(), ElementsAre(1, 2));
}

class HangingDiskTest : public ReplicationTest {
 protected:
  static constexpr wire::DurationMs kLagMs = 2'000;

  void SetUp() override {
    ReplicationTest::SetUp();
    for (auto& [id, each] : brokers_) each->services->replica_lag_time_max_ms = kLagMs;
    hanging_ = {1};
  }
};

TEST_F(HangingDiskTest, TheLeaderHandsOverWithoutWaitingForTheMetadata) {
  EXPECT_FALSE(append(1).has_value());
  settle(kLagMs / 2 - 100);
  EXPECT_THAT(proposals_, IsEmpty());
  settle(100);
  EXPECT_THAT(proposals_, ElementsAre(ElementsAre(2)));
  EXPECT_EQ(broker(1).partition->state(), ReplicaState::kHandedOver);
  EXPECT_EQ(outcomes_.back()->value().error, ErrorCode::kNotLeaderOrFollower);
  broker(1).become(image_);
  EXPECT_FALSE(broker(1).partition->is_leader()) << "that epoch is over";

  elect(2, {2});
  EXPECT_EQ(append(2).value().error, ErrorCode::kNone);
  settle(kLagMs);
  EXPECT_THAT(image_.isr, ElementsAre(2));
  hanging_.clear();
  settle();
  EXPECT_THAT(image_.isr, ElementsAre(2, 1));
}

TEST_F(HangingDiskTest, ANewLeaderWithUnsyncedRecordsHandsOverWithoutAnAppend) {
  elect(2);
  append(2);
  elect(1);
  settle(kLagMs + 100);
  EXPECT_EQ(broker(1).partition->state(), ReplicaState::kHandedOver);
}

TEST_F(HangingDiskTest, TheLeaderStaysAndEachBrokerWarnsOnceIfAllDisksHang) {
  hanging_ = {1, 2};
  append(1);
  EXPECT_EQ(count_logged("has not finished a sync", [&] { settle(3 * kLagMs); }), 2U);
  EXPECT_THAT(proposals_, IsEmpty());
  hanging_.clear();
  settle();
  EXPECT_EQ(outcomes_.back()->value().error, ErrorCode::kNone);
}

TEST_F(HangingDiskTest, TheOnlyInSyncReplicaHandsOverOnceAFollowerHasJoined) {
  cut_ = {2};
  elect(1, {1});
  append(1);
  settle(kLagMs);
  EXPECT_TRUE(broker(1).partition->is_leader());
  cut_.clear();
  broker(2).become(image_);
  settle(2 * kLagMs);
  EXPECT_THAT(proposals_, ElementsAre(ElementsAre(1, 2), ElementsAre(2)));
}

TEST_F(HangingDiskTest, AControllerThatRefusesIsAskedOnce) {
  hand_over_result_ = ErrorCode::kInvalidRequest;
  append(1);
  settle(3 * kLagMs);
  EXPECT_EQ(proposals_.size(), 1U);
  hanging_.clear();
  settle();
  EXPECT_EQ(outcomes_.back()->value().error, ErrorCode::kNone);
}

// Broker 1 has another log in the same directory.
class HangingDirectoryTest : public HangingDiskTest {
 protected:
  static constexpr wire::DurationMs kShortLimitMs = kLagMs / 8;

  void SetUp() override {
    HangingDiskTest::SetUp();
    PartitionServices& services = *broker(1).services;
    const auto options = std::make_shared<const storage::LogOptions>();
    other_ = std::make_shared<ReplicaLog>(
        services, *broker(1).directories->create({"tweets", 1}, kTopic, options).value(), 0);
    watchdog_.emplace(services, *other_, [this] { ++overdue_; });
  }

  std::shared_ptr<ReplicaLog> other_;
  std::optional<SyncWatchdog> watchdog_;
  int overdue_ = 0;
};

TEST_F(HangingDirectoryTest, ASyncThatWaitsAlreadyIsOverdueWithTheFirst) {
  append(1);
  settle(kLagMs / 4);
  watchdog_->start();
  EXPECT_EQ(count_logged("has not finished a sync", [&] { settle(kLagMs / 4); }), 1U);
  EXPECT_EQ(overdue_, 1);
  EXPECT_EQ(count_logged("has not finished a sync", [&] { settle(kLagMs); }), 0U);
}

TEST_F(HangingDirectoryTest, ALaterSyncHasTheShortLimit) {
  append(1);
  settle(kLagMs);
  ASSERT_EQ(broker(1).partition->state(), ReplicaState::kHandedOver);
  watchdog_->start();
  settle(kShortLimitMs - 10);
  watchdog_->finish();
  settle(kLagMs);
  EXPECT_EQ(overdue_, 0) << "this file works";
  watchdog_->start();
  settle(kShortLimitMs);
  EXPECT_EQ(overdue_, 1);
}

TEST_F(HangingDirectoryTest, ItIsShorterStillIfSeveralJobsHang) {
  append(1);
  storage::LogDirectory& directory = other_->log().directory();
  directory.jobs(storage::LogDirectory::Job::kAwaited).run([] {}, [] {});
  settle(kLagMs);
  ASSERT_EQ(directory.health(), storage::Health::kHanging);
  watchdog_->start();
  settle(100);
  EXPECT_EQ(overdue_, 1);
}

TEST_F(HangingDirectoryTest, TheFullLimitHoldsAgainOnceTheDiskWorks) {
  append(1);
  settle(kLagMs);
  hanging_.clear();
  EXPECT_EQ(count_logged("the wait for the disk has ended", [&] { settle(); }), 1U);
  watchdog_->start();
  settle(kLagMs / 2 - 10);
  EXPECT_EQ(overdue_, 0);
}

TEST_F(HangingDirectoryTest, ALogThatWaitsForTheEndOfItsMoveSaysNothingAboutTheDisk) {
  ASSERT_TRUE(other_->log().rename_directory("/data/tweets-1.0-future").ok());
  watchdog_->start();
  EXPECT_EQ(count_logged("has not finished a sync", [&] { settle(kLagMs); }), 0U);
}

TEST_F(DeleteRecordsTest, ALeaderWhoseCheckpointHangsHandsOver) {
  broker(1).services->replica_lag_time_max_ms = 2'000;
  hanging_ = {1};
  delete_before(2, 10'000);
  settle(900);
  EXPECT_THAT(proposals_, IsEmpty());
  settle(200);
  EXPECT_THAT(proposals_, ElementsAre(ElementsAre(2)));
  EXPECT_EQ(outcome_.value().error, ErrorCode::kNotLeaderOrFollower);
}

TEST_F(DeleteRecordsTest, TheLeaderStaysIfAllCheckpointsHang) {
  broker(1).services->replica_lag_time_max_ms = 2'000;
  hanging_ = {1, 2};
  delete_before(2, 10'000);
  settle(3'000);
  hanging_.clear();
  settle(3'000);
  EXPECT_THAT(proposals_, IsEmpty());
  EXPECT_EQ(outcome_.value().error, ErrorCode::kNone);
}

// Broker 2 follows partitions 0 and 1.  Its leader responds after 10 ms, as the test says.
class ScriptedLeaderTest : public ::testing::Test, public Transport {
 protected:
  void SetUp() override {
    const storage::TopicPartition name{"tweets", 1};
    storage::Log* const log =
        follower_.directories->create(name, kTopic, std::make_shared<const storage::LogOptions>())
            .value();
    other_ =
        std::make_shared<Partition>(*follower_.services, name, kTopic, *log, PartitionOptions{}, 0);
    metadata::PartitionImage image;
    image.leader = 1;
    image.leader_epoch = 0;
    follower_.become(image);
    other_->follow(image);
    follower_.fetchers.follow(other_, 1);
  }
  void TearDown() override { follower_.fetchers.unfollow(*other_); }

  void send(Peer, PeerRequest request,
            wire::Callback<void(wire::Result<PeerResponse>)> done) override {
    wire::FetchResponse response;
    response.responses.emplace_back().topic_id = kTopic;
    for (const auto& asked : std::get<wire::FetchRequest>(request).topics.at(0).partitions) {
      fetch_offsets_[asked.partition].push_back(asked.fetch_offset);
      auto& data = response.responses[0].partitions.emplace_back();
      data.partition_index = asked.partition;
      if (asked.partition == 0 && asked.fetch_offset == 0) data.records = records_;
    }
    timers_.schedule(10, [this, response, done = std::move(done)]() mutable {
      failure_ ? done(*failure_) : done(PeerResponse(std::move(response)));
    });
  }
  wire::Bytes batch(wire::Offset base_offset) {
    wire::BatchOptions options;
    options.base_offset = base_offset;
    options.partition_leader_epoch = 0;
    return wire::test_batch(clock_.wall_ms(), options);
  }

  wire::ManualClock clock_;
  FakeTimers timers_{clock_};
  Broker follower_{2, clock_, timers_, *this};
  std::shared_ptr<Partition> other_;
  wire::Bytes records_;  // of partition 0
  std::optional<wire::Error> failure_;
  std::map<wire::PartitionIndex, std::vector<wire::Offset>> fetch_offsets_;
};

TEST_F(ScriptedLeaderTest, AFailedRequestIsLoggedOnceWithItsReason) {
  failure_ = {ErrorCode::kNetworkException, "10.0.0.1:9092: Connection refused"};
  EXPECT_EQ(count_logged(failure_->detail, [&] { timers_.advance(10'000); }), 1U);
  EXPECT_LT(fetch_offsets_[0].size(), 20U);
}

TEST_F(ScriptedLeaderTest, RecordsThatTheLogRefusesAreFetchedAgain) {
  records_ = wire::Bytes::copy(std::string(batch(0).view()) + std::string(batch(0).view()));
  EXPECT_EQ(count_logged("cannot follow broker 1", [&] { timers_.advance(10'000); }), 1U);
  EXPECT_LT(fetch_offsets_[0].size(), 20U);
  records_ = batch(0);
  timers_.advance(1'100);
  EXPECT_EQ(follower_.end(), 1);
}

TEST_F(ScriptedLeaderTest, AHangingSyncHoldsUpOnlyItsOwnPartition) {
  records_ = batch(0);
  EXPECT_EQ(count_logged("has not finished", [&] { timers_.advance(30'000); }), 1U);
  EXPECT_THAT(fetch_offsets_[0], ElementsAre(0)) << "offset 1 would say that the disk has it";
  EXPECT_GT(fetch_offsets_[1].size(), 2'000U);
  follower_.disk.run_all();
  timers_.advance(20);
  EXPECT_EQ(fetch_offsets_[0].back(), 1);
}

TEST_F(ReplicationTest, AFailedReadIsLoggedOnceAndLeavesTheDirectoryOnline) {
  append(1);
  broker(1).restart();
  elect(1);
  broker(1).files.intercept([](std::string_view operation, const std::string&) {
    return operation == "read" ? wire::Error{ErrorCode::kKafkaStorageError, "Input/output error"}
                               : wire::Status();
  });
  const auto read_often = [&] {
    for (int i = 0; i < 100; ++i) {
      FetchPartition request;
      request.max_bytes = 1 << 20;
      ReadLimits limits{.max_bytes = 1 << 20};
      EXPECT_EQ(broker(1).partition->read(request, limits).error_code,
                ErrorCode::kKafkaStorageError);
    }
  };
  EXPECT_EQ(count_logged("Input/output error", read_often), 1U);
  EXPECT_TRUE(broker(1).partition->log()->directory().online());
}

TEST(ReadErrorLog, HasTenLinesAMinuteAndNoneForErrorsOfTheRequest) {
  ReadErrorLog log;
  const wire::Error error{ErrorCode::kKafkaStorageError, "Input/output error"};
  EXPECT_FALSE(log.report({"tweets", 0}, {ErrorCode::kOffsetOutOfRange, {}}, 0));
  for (wire::PartitionIndex index = 0; index < 20; ++index)
    EXPECT_EQ(log.report({"tweets", index}, error, 0), index < 10);
  EXPECT_FALSE(log.report({"tweets", 0}, error, 59'999));
  EXPECT_TRUE(log.report({"tweets", 0}, error, 60'000));
}

}  // namespace
}  // namespace cluster::replica

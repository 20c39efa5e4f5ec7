// The partitions of a broker whose disk fails, and who lives in them.
#include "cluster/replica/replica_set.h"

#include <gmock/gmock.h>

#include "cluster/groups/group_coordinator.h"
#include "cluster/metadata/offline_directory.h"
#include "cluster/replica/coordinator_partitions.h"
#include "cluster/replica/follower/follower.h"
#include "cluster/replica/leader/leader.h"
#include "storage/kv/memory_store.h"
#include "tests/unit/cluster/replica/replica_set_fixture.h"
#include "tests/unit/wire/records/test_batch.h"
#include "wire/records/record.h"

namespace cluster::replica {
namespace {

using wire::ErrorCode;

class RememberingListener final : public LeadershipListener {
 public:
  void on_elected(wire::PartitionIndex, wire::Epoch) override { events.push_back("elected"); }
  void on_resigned(wire::PartitionIndex) override { events.push_back("resigned"); }
  void on_high_watermark(wire::PartitionIndex, wire::Offset) override {}
  void on_replicated(wire::PartitionIndex) override { events.push_back("replicated"); }
  void on_truncated(wire::PartitionIndex, wire::Offset) override { events.push_back("truncated"); }
  void on_removed(wire::PartitionIndex) override { events.push_back("removed"); }
  std::vector<std::string> events;
};

TEST_F(ReplicaSetTest, ManyNewPartitionsAreOpenedInSlicesByTheNewestImage) {
  publish_topic("tweets");
  std::vector<bool> opening;
  replicas_->apply_in_slices([&opening](bool is_opening) { opening.push_back(is_opening); });
  metadata::MetadataDelta growth(image_);
  wire::PartitionRecord partition;
  partition.topic_id = kTopicId;
  partition.replicas = partition.isr = {kThisBroker};
  partition.directories = {directories_->all().front()->id()};
  partition.leader = kThisBroker;
  partition.leader_epoch = partition.partition_epoch = 0;
  for (partition.partition_id = 1; partition.partition_id < 300; ++partition.partition_id)
    ASSERT_TRUE(growth.replay({partition, 1}, 2).ok());
  publish(std::move(growth), 2);
  EXPECT_EQ(replicas_->find(kTopicId, 298), nullptr);

  metadata::MetadataDelta move(image_);
  partition.partition_id = 299;
  partition.replicas = partition.isr = {2};
  partition.leader = 2;
  ASSERT_TRUE(move.replay({partition, 1}, 3).ok());
  publish(std::move(move), 3);
  timers_.run_due();
  EXPECT_EQ(replicas_->all().size(), 299U);
  EXPECT_TRUE(replicas_->find(kTopicId, 298)->is_leader());
  EXPECT_THAT(opening, ::testing::ElementsAre(true, false));
}

TEST_F(ReplicaSetTest, AStartTakesBackTheAssignmentOfAMoveWhoseSourceIsOffline) {
  start({"/data", "/other"});
  publish_topic("tweets");
  const wire::Uuid source = directories_->all().front()->id();
  ASSERT_TRUE(directories_->futures().create({"tweets", 0}, *directories_->all().back()).ok());
  damage("/data");
  start({"/data", "/other"});
  AssignmentRecorder controller;
  DirectoryAssignments assignments(ports_to(controller));
  replicas_->moves().use(&assignments);
  publish_topic("tweets", directories_->all().back()->id());
  timers_.advance(1);
  EXPECT_EQ(replicas_->find("tweets", 0), nullptr);
  EXPECT_EQ(controller.directories, std::vector{source});
  replicas_->moves().use(nullptr);
}

TEST_F(ReplicaSetTest, ALastLeaderReportsItsDirectoryAsLostBeforeItBeginsEmpty) {
  AssignmentRecorder controller;
  DirectoryAssignments assignments(ports_to(controller));
  replicas_->moves().use(&assignments);
  publish_topic("tweets", wire::Uuid{9, 9}, {kThisBroker, 2});
  timers_.advance(1);
  EXPECT_EQ(directories_->log_count(), 0u);
  EXPECT_EQ(controller.directories, std::vector{wire::kLostDirectory});
  publish_topic("tweets", wire::kLostDirectory, {kThisBroker, 2});
  EXPECT_NE(replicas_->find("tweets", 0), nullptr);
  replicas_->moves().use(nullptr);
}

// A log with a record, whose folder an operator deletes or moves after a clean stop.
class LostLogTest : public ReplicaSetTest {
 protected:
  void SetUp() override {
    start({"/data", "/other"});
    assigned_ = directories_->all().front()->id();
    publish_topic("tweets");
    ASSERT_TRUE(replicas_->find("tweets", 0)
                    ->log()
                    ->append_as_leader(wire::test_batch(clock_.wall_ms()), 0)
                    .ok());
    replicas_->find("tweets", 0)->log()->note_high_watermark(1);
    replicas_->release_logs();
    ASSERT_TRUE(directories_->shut_down(1).ok());
  }

  wire::Uuid assigned_;
};

TEST_F(LostLogTest, ALastLeaderDoesNotBeginEmpty) {
  ASSERT_TRUE(files_.rename("/data/tweets-0", "/gone").ok());
  start({"/data", "/other"});
  publish_topic("tweets", assigned_, {kThisBroker, 2});
  EXPECT_EQ(replicas_->find("tweets", 0), nullptr);
  EXPECT_TRUE(directories_->is_damaged());
}

TEST_F(LostLogTest, ASuspectStaysSuspectWithoutItsFolder) {
  ASSERT_TRUE(files_.rename("/data/tweets-0", "/gone").ok());
  start({"/data", "/other"});
  publish_topic("tweets", kSuspectDirectory, {kThisBroker, 2});
  const storage::Log* const log = directories_->find({"tweets", 0});
  ASSERT_NE(log, nullptr);
  EXPECT_TRUE(log->suspect_mark());
}

TEST_F(LostLogTest, ItIsMissedWithoutTheRecoveryPoints) {
  ASSERT_TRUE(files_.rename("/data/tweets-0", "/gone").ok());
  ASSERT_TRUE(files_.remove("/data/recovery-point-offset-checkpoint").ok());
  start({"/data", "/other"});
  EXPECT_TRUE(directories_->has_lost({"tweets", 0}));
}

TEST_F(LostLogTest, ItMayHaveBeenMovedToAnOfflineDirectory) {
  ASSERT_TRUE(files_.rename("/data/tweets-0", "/other/tweets-0").ok());
  damage("/other");
  start({"/data", "/other"});
  publish_topic("tweets", assigned_);
  EXPECT_EQ(replicas_->find("tweets", 0), nullptr);
}

TEST_F(LostLogTest, AMoveToAnOnlineDirectoryIsNoDamage) {
  ASSERT_TRUE(files_.rename("/data/tweets-0", "/other/tweets-0").ok());
  start({"/data", "/other"});
  publish_topic("tweets", assigned_);
  EXPECT_EQ(replicas_->find("tweets", 0)->log()->log_end_offset(), 1);
  EXPECT_FALSE(directories_->is_damaged());
}

// An empty log in another directory would hide the records, and be in the way of them later.
TEST_F(ReplicaSetTest, APartitionWhoseDirectoryIsOfflineAtTheStartIsNotMadeAnew) {
  start({"/data", "/other"});
  publish_topic("tweets");
  ASSERT_NE(replicas_->find("tweets", 0), nullptr);
  damage("/data");
  start({"/data", "/other"});
  publish_topic("tweets");
  publish_election();
  EXPECT_EQ(replicas_->find("tweets", 0), nullptr);
  EXPECT_FALSE(files_.exists("/other/tweets-0"));
}

// Where metadata.version is too old for the ids of directories, each partition may be in any of them.
TEST_F(ReplicaSetTest, NorIsOneWhoseDirectoryIsNotKnown) {
  start({"/data", "/other"});
  publish_topic("tweets", wire::kMigratingDirectory);
  ASSERT_TRUE(files_.exists("/data/tweets-0"));
  damage("/data");
  start({"/data", "/other"});
  publish_topic("tweets", wire::kMigratingDirectory);
  publish_election();
  EXPECT_EQ(replicas_->find("tweets", 0), nullptr);
  EXPECT_FALSE(files_.exists("/other/tweets-0"));
}

TEST_F(ReplicaSetTest, AnOnlyReplicaBeginsOnAnotherDiskAlsoIfAProducerCameBeforeTheFailure) {
  storage_.queues_calls = true;
  metadata_version_ = 25;
  start({"/data", "/other"});
  disk_.run_all();
  files_.intercept([](std::string_view operation, const std::string& path) {
    if (!path.starts_with("/data")) return wire::Status();
    return wire::Status(storage::file_failure(operation, path, "Input/output error"));
  });
  publish_topic("tweets", wire::kUnassignedDirectory);
  std::optional<ErrorCode> error;
  replicas_->find("tweets", 0)
      ->append(wire::test_batch(clock_.wall_ms()), {.produce_version = 9, .required_acks = 1},
               [&error](const AppendOutcome& outcome) { error = outcome.error; });
  for (int turn = 0; turn < 3; ++turn) {
    disk_.run_all();
    timers_.advance(1);
  }
  EXPECT_EQ(error, ErrorCode::kKafkaStorageError);
  EXPECT_TRUE(files_.exists("/other/tweets-0"));
  EXPECT_TRUE(replicas_->find("tweets", 0)->is_leader());
}

TEST_F(ReplicaSetTest, NorIsOneWhoseDirectoryWasNotReportedBeforeTheStop) {
  start({"/data", "/other"});
  publish_topic("tweets", wire::kUnassignedDirectory);
  ASSERT_TRUE(files_.exists("/data/tweets-0"));
  damage("/data");
  start({"/data", "/other"});
  AssignmentRecorder controller;
  DirectoryAssignments assignments(ports_to(controller));
  replicas_->moves().use(&assignments);
  publish_topic("tweets", wire::kUnassignedDirectory);
  publish_election();
  timers_.advance(1);
  EXPECT_EQ(replicas_->find("tweets", 0), nullptr);
  EXPECT_FALSE(files_.exists("/other/tweets-0"));
  replicas_->moves().use(nullptr);
  ASSERT_EQ(controller.directories.size(), 1U);
  EXPECT_FALSE(controller.directories.front().is_reserved());
  EXPECT_EQ(directories_->find(controller.directories.front()), nullptr);
}

// Its topic may have been created while this broker was down.
TEST_F(ReplicaSetTest, ANewPartitionOfAnOnlineDirectoryIsMadeThoughAnotherIsOffline) {
  start({"/data", "/other"});
  damage("/data");
  start({"/data", "/other"});
  publish_topic("tweets", directories_->all().back()->id());
  EXPECT_NE(replicas_->find("tweets", 0), nullptr);
  EXPECT_TRUE(files_.exists("/other/tweets-0"));
}

// The coordinator's own write may be what fails: its shard is on the stack.
TEST_F(ReplicaSetTest, AGroupCoordinatorOutlivesTheWriteThatFailsItsDirectory) {
  storage::MemoryStore store;
  CoordinatorPartitions partitions(std::string(groups::kOffsetsTopic), *replicas_);
  groups::GroupOptions options;
  options.offsets_topic_num_partitions = 1;
  groups::GroupCoordinator coordinator(options,
                                       {clock_, random_, timers_, partitions, partitions, store});
  replicas_->listen(std::string(groups::kOffsetsTopic), coordinator);
  publish_topic(std::string(groups::kOffsetsTopic));
  timers_.run_due();

  const auto commit = [&] {
    wire::OffsetCommitRequest request;
    request.group_id = "group";
    auto& topic = request.topics.emplace_back();
    topic.name = "tweets";
    topic.partitions.emplace_back().committed_offset = 7;
    std::vector<ErrorCode> errors;
    coordinator.commit_offsets(
        std::move(request), {"client", "/127.0.0.1", 9},
        wire::Reply<wire::OffsetCommitResponse>([&](auto response) {
          ASSERT_TRUE(response.has_value());
          errors.push_back(response->topics.at(0).partitions.at(0).error_code);
        }));
    return errors;
  };
  ASSERT_THAT(commit(), ::testing::ElementsAre(ErrorCode::kNone));
  files_.plan(storage::Fault::kFail, 1);
  EXPECT_THAT(commit(), ::testing::ElementsAre(ErrorCode::kNotCoordinator));
  EXPECT_THAT(commit(), ::testing::ElementsAre(ErrorCode::kNotCoordinator));
  timers_.run_due();
  EXPECT_THAT(commit(), ::testing::ElementsAre(ErrorCode::kNotCoordinator));
}

TEST_F(ReplicaSetTest, ACoordinatorHearsThatAnotherBrokerLeadsAndOfWhatIsCopied) {
  RememberingListener listener;
  replicas_->listen("tweets", listener);
  publish_topic("tweets");
  publish_election(kThisBroker + 1);
  EXPECT_THAT(listener.events, ::testing::ElementsAre("elected", "resigned", "replicated"));
  const auto partition = replicas_->find("tweets", 0);
  ASSERT_TRUE(partition->as_follower()->apply({.records = wire::test_batch(0)}).ok());
  ASSERT_TRUE(partition->as_follower()->apply({.high_watermark = 0}).ok());
  EXPECT_EQ(listener.events.size(), 3U);
  ASSERT_TRUE(partition->as_follower()->apply({.high_watermark = 1}).ok());
  EXPECT_THAT(listener.events,
              ::testing::ElementsAre("elected", "resigned", "replicated", "replicated"));
}

TEST_F(ReplicaSetTest, ACoordinatorHearsThatItsReplicaIsTruncatedOrRemoved) {
  RememberingListener listener;
  replicas_->listen("tweets", listener);
  publish_topic("tweets");
  publish_election(kThisBroker + 1);
  listener.events.clear();
  const auto partition = replicas_->find("tweets", 0);
  ASSERT_TRUE(partition->as_follower()->reset(5, 9).ok());
  metadata::MetadataDelta delta(image_);
  wire::RemoveTopicRecord removal;
  removal.topic_id = kTopicId;
  ASSERT_TRUE(delta.replay({removal, 0}, 3).ok());
  publish(std::move(delta), 3);
  EXPECT_THAT(listener.events, ::testing::ElementsAre("truncated", "replicated", "removed"));
  EXPECT_EQ(partition->state(), ReplicaState::kClosed);
  EXPECT_EQ(partition->log(), nullptr);
}

TEST_F(ReplicaSetTest, ATopicKeepsTheTrafficOfAPartitionThatMovesAway) {
  publish_topic("tweets");
  replicas_->find("tweets", 0)->count_fetch(100, false);
  EXPECT_EQ(replicas_->traffic_of(kTopicId).bytes_out, 100U);
  metadata::MetadataDelta move(image_);
  wire::PartitionRecord partition;
  partition.topic_id = kTopicId;
  partition.partition_id = 0;
  partition.replicas = partition.isr = {2};
  partition.leader = 2;
  partition.leader_epoch = partition.partition_epoch = 1;
  ASSERT_TRUE(move.replay({partition, 0}, 2).ok());
  publish(std::move(move), 2);
  timers_.advance(60'000);
  ASSERT_EQ(replicas_->find("tweets", 0), nullptr);
  EXPECT_EQ(replicas_->traffic_of(kTopicId).bytes_out, 100U);
}

// As when the broker stops.  AddressSanitizer reports if the partition still uses the set.
TEST_F(ReplicaSetTest, ARequestMayKeepARemovedPartitionBeyondTheSet) {
  publish_topic("tweets");
  auto partition = replicas_->find("tweets", 0);
  metadata::MetadataDelta delta(image_);
  wire::RemoveTopicRecord removal;
  removal.topic_id = kTopicId;
  ASSERT_TRUE(delta.replay({removal, 0}, 2).ok());
  publish(std::move(delta), 2);
  replicas_.reset();
  EXPECT_EQ(partition.use_count(), 1);
  partition.reset();
}

TEST_F(ReplicaSetTest, ACoordinatorDoesNotWaitForTheDisk) {
  CoordinatorPartitions partitions("tweets", *replicas_);
  publish_topic("tweets");
  ASSERT_TRUE(partitions.append(0, 0, wire::test_batch(0), {}).ok());
  files_.evict_all();
  std::vector<wire::Result<wire::Bytes>> read;
  partitions.read(0, 0, 1 << 20, [&](auto bytes) { read.push_back(std::move(bytes)); });
  EXPECT_TRUE(read.empty());
  disk_.run_all();
  ASSERT_EQ(read.size(), 1U);
  ASSERT_TRUE(read[0].ok());
  EXPECT_EQ(wire::read_records(wire::RecordBatchView::trusted(*read[0]))->size(), 1U);
}

TEST_F(ReplicaSetTest, AFailedDirectoryClosesItsPartitionsOnceTheCallThatFailedIsOver) {
  RememberingListener listener;
  replicas_->listen("tweets", listener);
  publish_topic("tweets");
  ASSERT_THAT(listener.events, ::testing::ElementsAre("elected"));
  const auto partition = replicas_->find("tweets", 0);

  directories_->all().front()->fail({ErrorCode::kKafkaStorageError, "Input/output error"});
  EXPECT_THAT(listener.events, ::testing::ElementsAre("elected"));
  // Meanwhile the log refuses.
  EXPECT_EQ(
      partition->as_leader()->append_as_coordinator(0, wire::Bytes::copy("batch")).error().code,
      ErrorCode::kKafkaStorageError);
  timers_.run_due();
  EXPECT_THAT(listener.events, ::testing::ElementsAre("elected", "resigned"));
  EXPECT_EQ(partition->check_leader(wire::kNoEpoch), ErrorCode::kKafkaStorageError);
}

TEST_F(ReplicaSetTest, LogsThatAreBeingClosedAreNotAskedForTheirDirectory) {
  RememberingListener listener;
  replicas_->listen("tweets", listener);
  publish_topic("tweets");
  // One directory fails just before the logs are closed, and once more while they are.
  directories_->all().front()->fail({ErrorCode::kKafkaStorageError, "Input/output error"});
  replicas_->shut_down();
  replicas_->release_logs();
  replicas_->on_directory_failed(*directories_->all().front());
  (void)directories_->shut_down(1);
  timers_.run_due();
  EXPECT_THAT(listener.events, ::testing::Not(::testing::Contains("resigned")));
}

TEST_F(ReplicaSetTest, AFailureIsForgottenWithThePartitions) {
  publish_topic("tweets");
  directories_->all().front()->fail({ErrorCode::kKafkaStorageError, "Input/output error"});
  directories_->on_directory_failed([](storage::LogDirectory&) {});
  replicas_.reset();
  timers_.run_due();
}

}  // namespace
}  // namespace cluster::replica

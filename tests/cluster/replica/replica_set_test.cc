// The partitions of a broker whose disk fails, and who lives in them.
#include "cluster/replica/replica_set.h"

#include <gmock/gmock.h>

#include "cluster/groups/group_coordinator.h"
#include "cluster/metadata/delta.h"
#include "cluster/replica/coordinator_partitions.h"
#include "cluster/replica/directories/directory_assignments.h"
#include "cluster/replica/follower/follower.h"
#include "cluster/replica/follower/replica_fetchers.h"
#include "cluster/replica/leader/in_sync_changes.h"
#include "cluster/replica/leader/leader.h"
#include "storage/kv/memory_store.h"
#include "tests/cluster/fake_timers.h"
#include "tests/storage/faulty/faulty_file_system.h"
#include "wire/api/assign_replicas_to_dirs.h"
#include "wire/records/record.h"
#include "wire/records/record_batch_builder.h"

namespace cluster::replica {
namespace {

using wire::ErrorCode;

constexpr wire::NodeId kThisBroker = 1;
constexpr wire::Uuid kTopicId{5, 6};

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

class ReplicaSetTest : public ::testing::Test {
 protected:
  void SetUp() override { start({"/data"}); }

  void start(std::vector<std::string> paths) {
    replicas_.reset();
    directories_.reset();
    auto opened = storage::LogDirectories::open(storage_, {.paths = std::move(paths),
                                                           .cluster_id = "cluster",
                                                           .node_id = kThisBroker,
                                                           .metadata_directory = {}});
    ASSERT_TRUE(opened.ok());
    directories_ = std::move(*opened);
    ASSERT_TRUE(
        directories_
            ->load([](const std::string&) { return std::make_shared<const storage::LogOptions>(); })
            .ok());
    replicas_ = std::make_unique<ReplicaSet>(
        kThisBroker, clock_, timers_, *directories_, nullptr,
        [](const std::string&, const metadata::MetadataImage&) { return PartitionOptions(); });
    directories_->on_directory_failed(
        [this](storage::LogDirectory& directory) { replicas_->on_directory_failed(directory); });
  }

  // The first image: one topic with one partition, led here.
  void publish_topic(const std::string& name) {
    publish_topic(name, directories_->all().front()->id());
  }
  void publish_topic(const std::string& name, wire::Uuid directory,
                     std::vector<wire::NodeId> replicas = {kThisBroker}) {
    image_ = std::make_shared<const metadata::MetadataImage>();
    metadata::MetadataDelta delta(image_);
    wire::TopicRecord topic;
    topic.name = name;
    topic.topic_id = kTopicId;
    ASSERT_TRUE(delta.replay({topic, 0}, 0).ok());
    wire::PartitionRecord partition;
    partition.topic_id = kTopicId;
    partition.partition_id = 0;
    partition.directories.assign(replicas.size(), directory);
    partition.isr = replicas;
    partition.replicas = std::move(replicas);
    partition.leader = kThisBroker;
    partition.leader_epoch = 0;
    partition.partition_epoch = 0;
    ASSERT_TRUE(delta.replay({partition, 1}, 1).ok());
    publish(std::move(delta), 1);
  }
  // As when a broker is unfenced.
  void publish_election(wire::NodeId leader = kThisBroker) {
    metadata::MetadataDelta delta(image_);
    wire::PartitionChangeRecord change;
    change.topic_id = kTopicId;
    change.partition_id = 0;
    change.leader = leader;
    ASSERT_TRUE(delta.replay({change, 0}, 2).ok());
    publish(std::move(delta), 2);
  }
  void publish(metadata::MetadataDelta delta, wire::Offset offset) {
    const metadata::ImageChanges changes = delta.changes();
    const auto previous = std::exchange(image_, std::move(delta).build({.last_offset = offset}));
    replicas_->on_image(changes, previous, image_);
  }
  DirectoryAssignments::Ports ports_to(Transport& controller) {
    return {.timers = timers_,
            .transport = controller,
            .node_id = kThisBroker,
            .controller = [] { return kThisBroker; },
            .broker_epoch = [] { return int64_t{7}; }};
  }
  // What is there from now on cannot be used at the next start.
  void damage(const std::string& directory) {
    ASSERT_TRUE(storage::replace_file(files_, directory + "/meta.properties",
                                      wire::Bytes::copy(std::string_view("damaged")))
                    .ok());
  }

  wire::ManualClock clock_{1'700'000'000'000};
  wire::SeededRandom random_{1};
  FakeTimers timers_{clock_};
  storage::ManualDiskExecutor disk_;
  storage::FaultyFileSystem files_{clock_};
  storage::StorageServices storage_{files_, clock_, random_, disk_};
  std::unique_ptr<storage::LogDirectories> directories_;
  std::unique_ptr<ReplicaSet> replicas_;
  metadata::ImagePtr image_;
};

// Keeps the directories of AssignReplicasToDirs, and never responds.
class AssignmentRecorder final : public Transport {
 public:
  void send(Peer, PeerRequest request, wire::Callback<void(wire::Result<PeerResponse>)>) override {
    for (const auto& each : std::get<wire::AssignReplicasToDirsRequest>(request).directories)
      directories.push_back(each.id);
  }
  std::vector<wire::Uuid> directories;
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
  ASSERT_TRUE(directories_->create_future({"tweets", 0}, *directories_->all().back()).ok());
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
    wire::RecordBatchBuilder builder;
    builder.append(clock_.wall_ms(), "key", "value");
    ASSERT_TRUE(replicas_->find("tweets", 0)->log()->append_as_leader(builder.build(), 0).ok());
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
  wire::RecordBatchBuilder builder;
  builder.append(0, "key", "value");
  ASSERT_TRUE(partition->as_follower()->apply({.records = builder.build()}).ok());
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

TEST_F(ReplicaSetTest, ACoordinatorDoesNotWaitForTheDisk) {
  CoordinatorPartitions partitions("tweets", *replicas_);
  publish_topic("tweets");
  wire::RecordBatchBuilder builder;
  builder.append(0, "key", "value");
  ASSERT_TRUE(partitions.append(0, 0, builder.build(), {}).ok());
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

// Keeps the requests, and never answers.
class SilentTransport final : public Transport {
 public:
  void send(Peer peer, PeerRequest request,
            wire::Callback<void(wire::Result<PeerResponse>)> done) override {
    if (std::holds_alternative<wire::FetchRequest>(request)) fetched_from.push_back(peer.node);
    unanswered_.push_back(std::move(done));
  }
  std::vector<wire::NodeId> fetched_from;

 private:
  std::vector<wire::Callback<void(wire::Result<PeerResponse>)>> unanswered_;
};

// Broker 2 has replicas, too.
class LeaderChangeTest : public ReplicaSetTest {
 protected:
  static constexpr wire::NodeId kOtherBroker = 2;

  void SetUp() override {
    ReplicaSetTest::SetUp();
    replicas_->replicate(fetchers_, changes_, 30'000);
    publish_topic("tweets");
    metadata::MetadataDelta delta(image_);
    wire::RegisterBrokerRecord broker;
    broker.broker_id = kOtherBroker;
    broker.fenced = false;
    ASSERT_TRUE(delta.replay({broker, 0}, 2).ok());
    publish(std::move(delta), 2);
  }
  void TearDown() override { replicas_.reset(); }

  void elect(wire::NodeId leader, std::vector<wire::NodeId> replicas, bool fences_other = false) {
    metadata::MetadataDelta delta(image_);
    if (fences_other) {
      wire::BrokerRegistrationChangeRecord fence;
      fence.broker_id = kOtherBroker;
      fence.broker_epoch = image_->broker(kOtherBroker)->epoch;
      fence.fenced = 1;
      ASSERT_TRUE(delta.replay({fence, 0}, 3).ok());
    }
    wire::PartitionChangeRecord change;
    change.topic_id = kTopicId;
    change.partition_id = 0;
    change.leader = leader;
    change.directories.emplace(replicas.size(), directories_->all().front()->id());
    change.replicas = change.isr = std::move(replicas);
    ASSERT_TRUE(delta.replay({change, 0}, 3).ok());
    publish(std::move(delta), 3);
  }

  SilentTransport transport_;
  InSyncChanges changes_{{.timers = timers_,
                          .transport = transport_,
                          .node_id = kThisBroker,
                          .controller = [] { return wire::kNoNode; },
                          .broker_epoch = [] { return 1; }}};
  ReplicaFetchers fetchers_{{.clock = clock_,
                             .timers = timers_,
                             .transport = transport_,
                             .node_id = kThisBroker,
                             .broker_epoch = [] { return 1; }},
                            {}};
};

TEST_F(LeaderChangeTest, ALogThatHasLedStaysForAMomentWhenItsReplicaLeaves) {
  elect(kOtherBroker, {kOtherBroker});
  const auto partition = replicas_->find("tweets", 0);
  ASSERT_NE(partition, nullptr);
  EXPECT_EQ(partition->check_epoch(wire::kNoEpoch), ErrorCode::kNotLeaderOrFollower);
  timers_.advance(500);
  EXPECT_EQ(replicas_->find("tweets", 0), nullptr);
}

TEST_F(LeaderChangeTest, ItStaysWhileItsSuccessorAsksForRecords) {
  const auto partition = replicas_->find("tweets", 0);
  wire::RecordBatchBuilder builder{wire::BatchOptions()};
  builder.append(0, "key", "value");
  partition->append(builder.build(), {.produce_version = 9, .required_acks = 1},
                    [](const auto&) {});
  elect(kOtherBroker, {kOtherBroker});
  FetchPartition request;
  request.current_leader_epoch = partition->leader_epoch();
  request.max_bytes = 1 << 20;
  for (int round = 0; round < 5; ++round) {
    timers_.advance(400);
    ASSERT_NE(replicas_->find("tweets", 0), nullptr);
    ReadLimits limits{.max_bytes = 1 << 20, .at_least_one_batch = true, .replica_id = kOtherBroker};
    EXPECT_FALSE(partition->read(request, limits).records->empty());
  }
  timers_.advance(1'000);
  EXPECT_EQ(replicas_->find("tweets", 0), nullptr);
}

TEST_F(LeaderChangeTest, AReplicaThatComesBackBeginsAnew) {
  elect(kOtherBroker, {kOtherBroker});
  elect(kOtherBroker, {kOtherBroker, kThisBroker});
  timers_.advance(1'000);
  ASSERT_NE(replicas_->find("tweets", 0), nullptr);
  EXPECT_EQ(replicas_->find("tweets", 0)->check_epoch(wire::kNoEpoch), ErrorCode::kNone);
}

TEST_F(LeaderChangeTest, ASuccessorAsksTheOldLeaderFirst) {
  elect(kOtherBroker, {kThisBroker, kOtherBroker});
  timers_.run_due();
  transport_.fetched_from.clear();
  elect(kThisBroker, {kThisBroker, kOtherBroker});
  timers_.run_due();
  EXPECT_THAT(transport_.fetched_from, ::testing::ElementsAre(kOtherBroker));
  EXPECT_FALSE(replicas_->find("tweets", 0)->is_leader());
  timers_.advance(200);
  EXPECT_TRUE(replicas_->find("tweets", 0)->is_leader());
}

TEST_F(LeaderChangeTest, ACopyOutsideTheAssignedDirectoryAsksTheOtherReplicasFirst) {
  replicas_->release_logs();
  ASSERT_TRUE(directories_->shut_down(1).ok());
  start({"/data"});
  replicas_->replicate(fetchers_, changes_, 30'000);
  publish_topic("tweets", wire::Uuid{9, 9}, {kThisBroker, kOtherBroker});
  timers_.run_due();
  EXPECT_THAT(transport_.fetched_from, ::testing::ElementsAre(kOtherBroker));
  EXPECT_FALSE(replicas_->find("tweets", 0)->is_leader());
  timers_.advance(5'000);
  EXPECT_TRUE(replicas_->find("tweets", 0)->is_leader());
}

TEST_F(LeaderChangeTest, AnOfflineReplicaNeitherFetchesNorLeads) {
  directories_->all().front()->fail({ErrorCode::kKafkaStorageError, "Input/output error"});
  timers_.run_due();
  const auto partition = replicas_->find("tweets", 0);
  for (const wire::NodeId leader : {kOtherBroker, kThisBroker}) {
    elect(leader, {kThisBroker, kOtherBroker});
    timers_.advance(1'000);
    EXPECT_EQ(partition->state(), ReplicaState::kOffline);
    EXPECT_EQ(partition->log(), nullptr);
  }
  EXPECT_THAT(transport_.fetched_from, ::testing::IsEmpty());
  EXPECT_EQ(replicas_->state_counts()[static_cast<size_t>(ReplicaState::kOffline)], 1U);
}

TEST_F(LeaderChangeTest, ImagesAfterTheShutdownChangeNothing) {
  const auto partition = replicas_->find("tweets", 0);
  replicas_->shut_down();
  elect(kOtherBroker, {kThisBroker, kOtherBroker});
  elect(kOtherBroker, {kOtherBroker});
  timers_.advance(1'000);
  EXPECT_EQ(partition->state(), ReplicaState::kRetired);
  EXPECT_THAT(transport_.fetched_from, ::testing::IsEmpty());
  replicas_->release_logs();
  EXPECT_EQ(partition->log(), nullptr);
  EXPECT_NE(directories_->find({"tweets", 0}), nullptr);
}

TEST_F(LeaderChangeTest, ASuccessorOfADeadLeaderLeadsAtOnce) {
  elect(kOtherBroker, {kThisBroker, kOtherBroker});
  elect(kThisBroker, {kThisBroker, kOtherBroker}, true);
  EXPECT_TRUE(replicas_->find("tweets", 0)->is_leader());
}

}  // namespace
}  // namespace cluster::replica

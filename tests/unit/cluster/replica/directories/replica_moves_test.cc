#include "cluster/replica/directories/replica_moves.h"

#include <algorithm>

#include <gmock/gmock.h>

#include "cluster/replica/directories/directory_assignments.h"
#include "cluster/replica/replication_quota.h"
#include "tests/unit/cluster/replica/partition_fixture.h"
#include "wire/api/assign_replicas_to_dirs.h"

namespace cluster::replica {
namespace {

using wire::ErrorCode;

// Keeps what was asked, until the test answers.
class HeldTransport final : public Transport {
 public:
  void send(Peer, PeerRequest request,
            wire::Callback<void(wire::Result<PeerResponse>)> done) override {
    requests.push_back(std::get<wire::AssignReplicasToDirsRequest>(std::move(request)));
    answers.push_back(std::move(done));
  }
  // Grants the last request as it stands.
  void grant() {
    wire::AssignReplicasToDirsResponse response;
    for (const auto& asked : requests.back().directories) {
      auto& directory = response.directories.emplace_back();
      directory.id = asked.id;
      for (const auto& asked_topic : asked.topics) {
        auto& topic = directory.topics.emplace_back();
        topic.topic_id = asked_topic.topic_id;
        for (const auto& partition : asked_topic.partitions)
          topic.partitions.emplace_back().partition_index = partition.partition_index;
      }
    }
    answers.back()(PeerResponse(std::move(response)));
  }

  std::vector<wire::AssignReplicasToDirsRequest> requests;
  std::vector<wire::Callback<void(wire::Result<PeerResponse>)>> answers;
};

class ReplicaMovesTest : public PartitionTest {
 protected:
  void SetUp() override {
    auto opened = storage::LogDirectories::open(storage_, {.paths = {"/a", "/b", "/c"},
                                                           .cluster_id = "cluster",
                                                           .node_id = kSelf,
                                                           .metadata_directory = {}});
    ASSERT_TRUE(opened.ok());
    directories_ = std::move(*opened);
    ASSERT_TRUE(
        directories_
            ->load([](const std::string&) { return std::make_shared<const storage::LogOptions>(); })
            .ok());
    auto created = directories_->create(
        {"tweets", 0}, kTopicId, std::make_shared<const storage::LogOptions>(), directory(0));
    ASSERT_TRUE(created.ok());
    log_ = *created;
    make_partition();
    lead_alone();
    moves_ = std::make_unique<ReplicaMoves>(timers_, *directories_);
  }
  storage::LogDirectory* directory(size_t i) { return directories_->all().at(i).get(); }
  storage::Log& current_log() { return *directories_->find(name_); }
  const std::string& place() { return current_log().directory().path(); }
  // Turns of the loop and of the disk, for 100 ms.
  void settle() {
    for (int i = 0; i < 100; ++i) {
      timers_.advance(1);
      disk_.run_all();
    }
  }
  // Moves the replica to /b as far as it gets before the controller responds.
  void move_until_assigning() {
    moves_->use(&assignments_);
    ASSERT_EQ(moves_->begin(partition_, *directory(1)), ErrorCode::kNone);
    settle();
    ASSERT_EQ(last_assigned(), directory(1)->id());
  }
  wire::Uuid last_assigned() { return transport_.requests.back().directories.at(0).id; }
  // The controller responds to every request until none follows.
  void grant_all() {
    for (size_t granted = 0; granted < transport_.requests.size(); settle()) {
      granted = transport_.requests.size();
      transport_.grant();
    }
  }
  void break_directory(size_t i) {
    directory(i)->fail({ErrorCode::kKafkaStorageError, "a bad block"});
    moves_->on_directory_failed(*directory(i));
  }
  bool has_future_directory(const std::string& path) {
    const auto entries = files_.list(path);
    return std::any_of(entries->begin(), entries->end(),
                       [](const auto& entry) { return entry.name.ends_with("-future"); });
  }

  const storage::TopicPartition name_{"tweets", 0};
  HeldTransport transport_;
  DirectoryAssignments assignments_{{.timers = timers_,
                                     .transport = transport_,
                                     .node_id = kSelf,
                                     .controller = [] { return kSelf; },
                                     .broker_epoch = [] { return int64_t{7}; }}};
  std::unique_ptr<ReplicaMoves> moves_;
};

TEST_F(ReplicaMovesTest, GoesNoFasterThanItsQuota) {
  std::optional<AppendOutcome> outcome;
  append(1, outcome, 3);
  ReplicationQuota quota(clock_, {.count = 11, .length_ms = 1000});
  quota.set_limit(10);
  quota.record(30);
  moves_->use(quota);
  EXPECT_EQ(moves_->begin(partition_, *directory(1)), ErrorCode::kNone);
  timers_.advance(2'000);
  settle();
  EXPECT_EQ(place(), "/a");
  timers_.advance(2'000);
  settle();
  EXPECT_EQ(place(), "/b");
}

TEST_F(ReplicaMovesTest, WaitsUntilTheLastBatchIsConfirmed) {
  std::optional<AppendOutcome> outcome;
  append(1, outcome, 3);
  log_->checks().set_unconfirmed({{.log_end_offset = 3}});
  EXPECT_EQ(moves_->begin(partition_, *directory(1)), ErrorCode::kNone);
  settle();
  EXPECT_EQ(place(), "/a");
  log_->checks().set_unconfirmed(std::nullopt);
  timers_.advance(100);
  settle();
  EXPECT_EQ(place(), "/b");
}

TEST_F(ReplicaMovesTest, RefusesToMoveASuspectLog) {
  log_->mark_suspect(storage::SuspectMark::Cause::kLostEnd, 0);
  EXPECT_EQ(moves_->begin(partition_, *directory(1)), ErrorCode::kKafkaStorageError);
  EXPECT_TRUE(moves_->idle());
  EXPECT_FALSE(has_future_directory("/b"));
}

TEST_F(ReplicaMovesTest, DoesNotResumeTheMoveOfASuspectLog) {
  ASSERT_TRUE(directories_->futures().create(name_, *directory(1)).ok());
  directories_->futures().suspend(name_);
  log_->mark_suspect(storage::SuspectMark::Cause::kLostEnd, 0);
  moves_->resume(partition_);
  EXPECT_TRUE(moves_->idle());
  EXPECT_FALSE(has_future_directory("/b"));
}

TEST_F(ReplicaMovesTest, AMarkCancelsTheMove) {
  ASSERT_EQ(moves_->begin(partition_, *directory(1)), ErrorCode::kNone);
  log_->mark_suspect(storage::SuspectMark::Cause::kLostEnd, 0);
  settle();
  EXPECT_EQ(place(), "/a");
  EXPECT_TRUE(moves_->idle());
  EXPECT_FALSE(has_future_directory("/b"));
}

TEST_F(ReplicaMovesTest, TheReplicaGoesOnInTheOtherDirectory) {
  require_sync();
  std::optional<AppendOutcome> first;
  append(-1, first, 3);
  disk_.run_all();
  ASSERT_TRUE(first && first->error == ErrorCode::kNone);
  EXPECT_EQ(moves_->begin(partition_, *directory(1)), ErrorCode::kNone);
  settle();
  EXPECT_EQ(place(), "/b");
  EXPECT_TRUE(moves_->idle());
  EXPECT_EQ(partition_->high_watermark(), 3);
  EXPECT_EQ(read(0).error_code, ErrorCode::kNone);

  std::optional<AppendOutcome> second;
  append(-1, second);
  EXPECT_FALSE(second.has_value());
  disk_.run_all();
  ASSERT_TRUE(second.has_value());
  EXPECT_EQ(second->error, ErrorCode::kNone);
  EXPECT_EQ(second->base_offset, 3);
}

TEST_F(ReplicaMovesTest, EndsUnderLoadWithoutASyncOnTheShard) {
  require_sync();
  bool is_on_shard = true;
  files_.intercept([&is_on_shard](std::string_view operation, const std::string& path) {
    EXPECT_FALSE(is_on_shard && operation.ends_with("sync")) << path;
    return wire::Status();
  });
  ASSERT_EQ(moves_->begin(partition_, *directory(1)), ErrorCode::kNone);
  std::vector<std::optional<AppendOutcome>> outcomes(50);
  for (auto& outcome : outcomes) {
    append(-1, outcome);
    timers_.advance(1);
    is_on_shard = false;
    for (int job = 0; job < 2 && !disk_.idle(); ++job) disk_.run_one();
    is_on_shard = true;
  }
  files_.intercept(nullptr);
  EXPECT_EQ(place(), "/b");
  settle();
  for (const auto& outcome : outcomes) EXPECT_TRUE(outcome && outcome->error == ErrorCode::kNone);
  EXPECT_EQ(current_log().syncs().flushed_offset(), 50);
  EXPECT_EQ(current_log().leader_epochs().end_offset_for(0, 50).end_offset, 50);
}

TEST_F(ReplicaMovesTest, TheControllerKnowsBeforeThePromotion) {
  std::optional<AppendOutcome> outcome;
  append(1, outcome);
  move_until_assigning();
  EXPECT_EQ(place(), "/a");
  ASSERT_EQ(transport_.requests.size(), 1u);
  EXPECT_EQ(transport_.requests[0].broker_epoch, 7);
  EXPECT_EQ(transport_.requests[0].directories.at(0).topics.at(0).topic_id, kTopicId);
  append(1, outcome);
  transport_.answers.back()(wire::Error{ErrorCode::kNetworkException, "gone"});
  // The metadata still has the source: that must not lose the move's place in the queue.
  moves_->on_assignment(*partition_, directory(0)->id());
  timers_.advance(100);
  ASSERT_EQ(transport_.requests.size(), 2u);
  grant_all();
  EXPECT_EQ(place(), "/b");
  EXPECT_EQ(current_log().log_end_offset(), 2);
}

TEST_F(ReplicaMovesTest, ACancelledMoveTakesItsAssignmentBack) {
  move_until_assigning();
  ASSERT_EQ(moves_->begin(partition_, *directory(0)), ErrorCode::kNone);
  EXPECT_TRUE(moves_->idle());
  EXPECT_FALSE(has_future_directory("/b"));
  grant_all();
  EXPECT_EQ(place(), "/a");
  EXPECT_EQ(last_assigned(), directory(0)->id());
}

TEST_F(ReplicaMovesTest, AReportOfALossCancelsTheMove) {
  move_until_assigning();
  moves_->report_missing(kTopicId, 0, kAnyOfflineDirectory);
  grant_all();
  EXPECT_TRUE(moves_->idle());
  EXPECT_EQ(last_assigned(), kAnyOfflineDirectory);
}

TEST_F(ReplicaMovesTest, AMoveToAThirdDirectoryReplacesTheFirst) {
  move_until_assigning();
  ASSERT_EQ(moves_->begin(partition_, *directory(2)), ErrorCode::kNone);
  grant_all();
  EXPECT_EQ(place(), "/c");
  EXPECT_EQ(last_assigned(), directory(2)->id());
  EXPECT_FALSE(has_future_directory("/b"));
}

TEST_F(ReplicaMovesTest, AFailedTargetLeavesTheReplicaWhereItIs) {
  move_until_assigning();
  break_directory(1);
  grant_all();
  EXPECT_TRUE(moves_->idle());
  EXPECT_EQ(place(), "/a");
  EXPECT_EQ(last_assigned(), directory(0)->id());
  EXPECT_EQ(moves_->begin(partition_, *directory(1)), ErrorCode::kKafkaStorageError);
  std::optional<AppendOutcome> outcome;
  append(1, outcome);
  EXPECT_EQ(outcome->error, ErrorCode::kNone);
}

TEST_F(ReplicaMovesTest, AFailedSourceIsToldToTheControllerAndKeepsTheFutureLog) {
  move_until_assigning();
  break_directory(0);
  grant_all();
  EXPECT_TRUE(moves_->idle());
  EXPECT_EQ(last_assigned(), directory(0)->id());
  EXPECT_TRUE(has_future_directory("/b"));
}

TEST_F(ReplicaMovesTest, AStopKeepsTheFutureLogAndPromotesNothing) {
  move_until_assigning();
  moves_->stop();
  grant_all();
  EXPECT_EQ(place(), "/a");
  EXPECT_EQ(last_assigned(), directory(0)->id());
  EXPECT_TRUE(has_future_directory("/b"));
  EXPECT_EQ(moves_->begin(partition_, *directory(2)), ErrorCode::kReplicaNotAvailable);
}

TEST_F(ReplicaMovesTest, AnAssignmentThatArrivesLateIsCorrected) {
  moves_->use(&assignments_);
  moves_->on_assignment(*partition_, directory(0)->id());
  settle();
  EXPECT_TRUE(transport_.requests.empty());
  moves_->on_assignment(*partition_, directory(1)->id());
  settle();
  ASSERT_EQ(transport_.requests.size(), 1u);
  EXPECT_EQ(last_assigned(), directory(0)->id());
}

TEST_F(ReplicaMovesTest, ATargetThatHangsDoesNotHoldBackTheLogsSyncsForLong) {
  move_until_assigning();
  std::optional<AppendOutcome> outcome;
  append(1, outcome);
  directories_->sync_queue().sync(current_log(), [](const wire::Status&) {});
  disk_.run_all();
  directories_->sync_queue().hold(*directories_->future(name_));
  transport_.grant();
  settle();
  append(1, outcome);
  bool is_synced = false;
  directories_->sync_queue().sync(current_log(),
                                  [&](const wire::Status& status) { is_synced = status.ok(); });
  settle();
  EXPECT_FALSE(is_synced);
  timers_.advance(1'000);
  settle();
  EXPECT_TRUE(is_synced);
  EXPECT_EQ(last_assigned(), directory(0)->id());

  directories_->sync_queue().release(*directories_->future(name_));
  grant_all();
  EXPECT_EQ(place(), "/b");
}

TEST_F(ReplicaMovesTest, ACheckpointDoesNotWaitForTheDiskThatTheLogHasLeft) {
  storage::Log* const moved =
      directories_
          ->create({"tweets", 1}, kTopicId, std::make_shared<const storage::LogOptions>(),
                   directory(1))
          .value();
  settle();
  const auto log = std::make_shared<ReplicaLog>(services_, current_log(), 0);
  std::vector<bool> results;
  log->checkpoint_log_start([&](const wire::Status& status) { results.push_back(status.ok()); });
  ASSERT_TRUE(log->replace([&] { return moved; }).ok());
  timers_.advance(0);
  ASSERT_EQ(disk_.jobs(), 2);
  disk_.run_last();
  EXPECT_THAT(results, testing::ElementsAre(true));
  disk_.run_all();
  EXPECT_THAT(results, testing::ElementsAre(true));
}

TEST_F(ReplicaMovesTest, ColdRecordsAreReadOnTheDiskExecutor) {
  std::optional<AppendOutcome> outcome;
  append(1, outcome, 3);
  for (int second = 0; second < 5; ++second) {
    directories_->checkpoint();  // drops the tail cache
    disk_.run_all();
  }
  files_.evict_all();
  ASSERT_EQ(moves_->begin(partition_, *directory(1)), ErrorCode::kNone);
  timers_.advance(10);
  EXPECT_EQ(directories_->future(name_)->log_end_offset(), 0);
  settle();
  EXPECT_EQ(place(), "/b");
  EXPECT_EQ(current_log().log_end_offset(), 3);
}

}  // namespace
}  // namespace cluster::replica

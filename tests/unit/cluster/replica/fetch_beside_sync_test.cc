// When a follower fetches while its disk is busy with the last response.
#include "tests/unit/cluster/replica/replication_fixture.h"
#include "tests/unit/wire/records/test_batch.h"

namespace cluster::replica {
namespace {

class FetchBesideSync : public ::testing::Test, public Transport {
 protected:
  using Offsets = std::map<wire::PartitionIndex, wire::Offset>;

  explicit FetchBesideSync(wire::PartitionIndex partitions = 2) {
    metadata::PartitionImage image;
    image.replicas = image.isr = {1, 2};
    image.leader = 1;
    image.leader_epoch = 0;
    for (wire::PartitionIndex index = 1; index <= partitions; ++index) {
      const storage::TopicPartition name{"tweets", index};
      const auto options = std::make_shared<const storage::LogOptions>();
      storage::Log& log = *follower_.directories->create(name, kTopic, options).value();
      const auto& partition = partitions_.emplace_back(std::make_shared<Partition>(
          *follower_.services, name, kTopic, log, PartitionOptions{}, 0));
      partition->follow(image);
      follower_.fetchers.follow(partition, 1);
    }
    timers_.advance(0);
  }
  ~FetchBesideSync() override {
    for (const auto& partition : partitions_) follower_.fetchers.unfollow(*partition);
  }

  void send(Peer, PeerRequest request,
            wire::Callback<void(wire::Result<PeerResponse>)> done) override {
    request_ = std::get<wire::FetchRequest>(std::move(request));
    respond_ = std::move(done);
  }
  bool is_fetching() const { return respond_ != nullptr; }
  // The leader gives no session, so each request names all its partitions.
  Offsets asked() const {
    Offsets offsets;
    for (const auto& topic : request_.topics) {
      for (const auto& each : topic.partitions) offsets[each.partition] = each.fetch_offset;
    }
    return offsets;
  }
  // With a first record for each of `indexes`.
  void respond_after(wire::DurationMs delay_ms, const std::vector<wire::PartitionIndex>& indexes) {
    timers_.advance(delay_ms);
    wire::FetchResponse response;
    auto& topic = response.responses.emplace_back();
    topic.topic_id = kTopic;
    for (const wire::PartitionIndex index : indexes) {
      wire::BatchOptions options;
      options.partition_leader_epoch = 0;
      auto& data = topic.partitions.emplace_back();
      data.partition_index = index;
      data.log_start_offset = 0;
      data.records = wire::test_batch(clock_.wall_ms(), options);
    }
    ASSERT_TRUE(is_fetching());
    std::exchange(respond_, nullptr)(PeerResponse(std::move(response)));
    timers_.advance(0);
  }
  void end_a_sync_after(wire::DurationMs delay_ms) {
    timers_.advance(delay_ms);
    ASSERT_FALSE(follower_.disk.idle());
    follower_.disk.run_one();
    timers_.advance(0);
  }

  wire::ManualClock clock_;
  FakeTimers timers_{clock_};
  wire::FetchRequest request_;
  wire::Callback<void(wire::Result<PeerResponse>)> respond_;
  Broker follower_{2, clock_, timers_, *this};
  std::vector<std::shared_ptr<Partition>> partitions_;
};

TEST_F(FetchBesideSync, ReportsOnlyWhatTheDiskHasAndDoesNotWait) {
  respond_after(1, {1, 2});
  EXPECT_FALSE(is_fetching());
  end_a_sync_after(5);
  ASSERT_TRUE(is_fetching());
  EXPECT_EQ(asked(), (Offsets{{1, 1}}));
  EXPECT_EQ(request_.max_wait_ms, 0);
}

TEST_F(FetchBesideSync, RestsUntilTheNextSyncEnds) {
  respond_after(1, {1, 2});
  end_a_sync_after(5);
  respond_after(1, {});
  timers_.advance(100);
  EXPECT_FALSE(is_fetching());
  end_a_sync_after(0);
  ASSERT_TRUE(is_fetching());
  EXPECT_EQ(asked(), (Offsets{{1, 1}, {2, 1}}));
  EXPECT_GT(request_.max_wait_ms, 0);
}

TEST_F(FetchBesideSync, ReportsASyncThatEndedDuringTheFetch) {
  respond_after(1, {1, 2});
  end_a_sync_after(5);
  end_a_sync_after(0);
  respond_after(1, {});
  ASSERT_TRUE(is_fetching());
  EXPECT_EQ(asked(), (Offsets{{1, 1}, {2, 1}}));
}

TEST_F(FetchBesideSync, WaitsForAllSyncsIfTheNetworkIsSlowerThanTheDisk) {
  respond_after(30, {1, 2});
  end_a_sync_after(5);
  EXPECT_FALSE(is_fetching());
  end_a_sync_after(5);
  ASSERT_TRUE(is_fetching());
  EXPECT_EQ(asked(), (Offsets{{1, 1}, {2, 1}}));
}

class FetchBesideHangingSync : public FetchBesideSync {
 protected:
  FetchBesideHangingSync() : FetchBesideSync(3) {}
};

TEST_F(FetchBesideHangingSync, TwoLeaveOutAllPartitionsOfTheirDiskUntilItIsBack) {
  respond_after(1, {1});
  timers_.advance(1'000);
  EXPECT_EQ(asked(), (Offsets{{2, 0}, {3, 0}}));
  EXPECT_LT(request_.max_wait_ms, 100);
  respond_after(1, {2});
  timers_.advance(60'000);
  EXPECT_FALSE(is_fetching());
  follower_.disk.run_all();
  timers_.advance(0);
  respond_after(100, {});
  ASSERT_TRUE(is_fetching());
  EXPECT_EQ(asked(), (Offsets{{1, 1}, {2, 1}, {3, 0}}));
  EXPECT_EQ(request_.max_wait_ms, 500);
}

TEST_F(FetchBesideHangingSync, TheOthersComeBackWithTheDiskIfTheHangingOnesHaveLeft) {
  respond_after(1, {1, 2});
  timers_.advance(1'000);
  follower_.fetchers.unfollow(*partitions_.at(0));
  follower_.fetchers.unfollow(*partitions_.at(1));
  timers_.advance(100);
  EXPECT_FALSE(is_fetching());
  follower_.disk.run_all();
  timers_.advance(100);
  ASSERT_TRUE(is_fetching());
  EXPECT_EQ(asked(), (Offsets{{3, 0}}));
}

TEST_F(FetchBesideHangingSync, WhatWasSyncedBeforeTheHangIsReportedOnce) {
  respond_after(30, {1, 2, 3});
  end_a_sync_after(5);
  timers_.advance(1'000);
  ASSERT_TRUE(is_fetching());
  EXPECT_EQ(asked(), (Offsets{{1, 1}}));
  respond_after(1, {});
  respond_after(100, {});
  EXPECT_FALSE(is_fetching());
}

TEST_F(FetchBesideHangingSync, SyncsThatAMoveHoldsBackDoNotCountAgainstTheDisk) {
  for (size_t i = 0; i < 2; ++i) follower_.directories->sync_queue().hold(*partitions_[i]->log());
  respond_after(1, {1, 2});
  timers_.advance(1'000);
  ASSERT_TRUE(is_fetching());
  EXPECT_EQ(asked(), (Offsets{{3, 0}}));
}

class FetchBesideSlowSyncs : public FetchBesideSync {
 protected:
  FetchBesideSlowSyncs() : FetchBesideSync(5) {}
};

TEST_F(FetchBesideSlowSyncs, TheEndOfOneSyncBringsTheOthersBackForAWholeFetch) {
  respond_after(1, {1, 2, 3});
  timers_.advance(1'050);
  ASSERT_FALSE(is_fetching());
  end_a_sync_after(0);
  ASSERT_TRUE(is_fetching());
  EXPECT_EQ(asked(), (Offsets{{1, 1}, {4, 0}, {5, 0}}));
  respond_after(300, {4});
  EXPECT_EQ(partitions_.at(3)->log()->log_end_offset(), 1);
}

TEST_F(FetchBesideSlowSyncs, TheDiskHangsOnlyWhenItTakesTwiceAsLongAsBefore) {
  respond_after(1, {1, 2, 3});
  end_a_sync_after(2'500);
  respond_after(4'000, {});
  respond_after(200, {});
  ASSERT_TRUE(is_fetching());
  EXPECT_EQ(asked(), (Offsets{{1, 1}, {4, 0}, {5, 0}}));
  respond_after(1'000, {});
  EXPECT_FALSE(is_fetching());
}

TEST_F(FetchBesideSlowSyncs, ASyncThatHasEndedIsReportedAlthoughOthersAreOverdue) {
  respond_after(1, {1, 2});
  timers_.advance(1'000);
  end_a_sync_after(0);
  respond_after(100, {3, 4});
  end_a_sync_after(1);
  timers_.advance(1'000);
  ASSERT_TRUE(is_fetching());
  EXPECT_EQ(asked()[2], 1);
}

TEST_F(FetchBesideSync, ReportsANewLogStartOffsetSoonAfterItsCheckpoint) {
  respond_after(1, {1});
  end_a_sync_after(0);
  wire::FetchResponse response;
  auto& topic = response.responses.emplace_back();
  topic.topic_id = kTopic;
  auto& data = topic.partitions.emplace_back();
  data.partition_index = 1;
  data.high_watermark = data.log_start_offset = 1;
  std::exchange(respond_, nullptr)(PeerResponse(std::move(response)));
  timers_.advance(0);
  EXPECT_LT(request_.max_wait_ms, 100);
  follower_.disk.run_all();
  respond_after(1, {});
  EXPECT_EQ(request_.topics.at(0).partitions.at(0).log_start_offset, 1);
  EXPECT_EQ(request_.max_wait_ms, 500);
}

}  // namespace
}  // namespace cluster::replica

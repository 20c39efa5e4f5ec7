#include "cluster/replica/leader/in_sync_changes.h"

#include <deque>
#include <optional>
#include <utility>

#include "gtest/gtest.h"
#include "tests/unit/cluster/fake_timers.h"

namespace cluster::replica {
namespace {

class InSyncChangesTest : public ::testing::Test, private Transport {
 protected:
  struct Sent {
    Peer peer;
    wire::AlterPartitionRequest request;
    wire::Callback<void(wire::Result<PeerResponse>)> done;
  };

  void propose(std::vector<wire::NodeId> members, bool grows = true) {
    InSyncChange change{.topic = {1, 2},
                        .partition = 0,
                        .leader_epoch = 3,
                        .partition_epoch = 4,
                        .members = {},
                        .grows = grows};
    for (const wire::NodeId member : members) change.members.push_back({member, 7});
    changes_.submit(std::move(change), [this](wire::Result<InSyncState> decided) {
      decided_.clear();
      if (decided.ok()) decided_ = decided->members;
    });
    timers_.run_due();
  }
  // The oldest request is granted, unless a code says otherwise.
  void grant(wire::ErrorCode code = wire::ErrorCode::kNone) {
    ASSERT_FALSE(sent_.empty());
    Sent next = std::move(sent_.front());
    sent_.pop_front();
    const auto& asked = next.request.topics.at(0).partitions.at(0);
    wire::AlterPartitionResponse response;
    auto& topic = response.topics.emplace_back();
    topic.topic_id = next.request.topics.at(0).topic_id;
    auto& partition = topic.partitions.emplace_back();
    partition.error_code = code;
    partition.isr = asked.new_isr;
    partition.partition_epoch = asked.partition_epoch + 1;
    next.done(PeerResponse(std::move(response)));
  }

  wire::ManualClock clock_;
  FakeTimers timers_{clock_};
  wire::NodeId controller_ = 1;
  std::deque<Sent> sent_;
  std::vector<wire::NodeId> decided_;
  InSyncChanges changes_{{.timers = timers_,
                          .transport = *this,
                          .node_id = 5,
                          .controller = [this] { return controller_; },
                          .broker_epoch = [] { return int64_t{9}; }}};

 private:
  void send(Peer peer, PeerRequest request,
            wire::Callback<void(wire::Result<PeerResponse>)> done) override {
    sent_.push_back(
        {peer, std::get<wire::AlterPartitionRequest>(std::move(request)), std::move(done)});
  }
};

TEST_F(InSyncChangesTest, TheControllerDecides) {
  propose({5, 6});
  grant();
  EXPECT_EQ(decided_, (std::vector<wire::NodeId>{5, 6}));
  timers_.advance(60'000);
  EXPECT_TRUE(sent_.empty());
}

TEST_F(InSyncChangesTest, AFormerControllerIsNotWaitedFor) {
  propose({5, 6});
  controller_ = wire::kNoNode;
  timers_.advance(1'000);
  ASSERT_EQ(sent_.size(), 1U) << "there is nobody else to ask";
  controller_ = 2;
  timers_.advance(1'000);
  ASSERT_EQ(sent_.size(), 2U);
  EXPECT_EQ(sent_.back().peer, controller_peer(2));

  grant();  // by the former one, too late
  EXPECT_TRUE(decided_.empty());
  grant();
  EXPECT_EQ(decided_, (std::vector<wire::NodeId>{5, 6}));
}

TEST_F(InSyncChangesTest, CountsWhatTheControllerDecides) {
  propose({5}, /*grows=*/false);
  grant();
  propose({5, 6});
  grant();
  propose({5, 6, 7});
  grant(wire::ErrorCode::kNotController);  // sent again
  timers_.advance(1'000);
  grant();
  propose({5, 6, 7, 8});
  grant(wire::ErrorCode::kIneligibleReplica);
  EXPECT_EQ(changes_.counts().shrinks, 1U);
  EXPECT_EQ(changes_.counts().expands, 2U);
  EXPECT_EQ(changes_.counts().failures, 1U);
}

}  // namespace
}  // namespace cluster::replica

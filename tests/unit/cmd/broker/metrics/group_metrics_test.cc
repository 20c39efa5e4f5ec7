// The lag of groups, from the high watermarks that the leaders report.
#include "cmd/broker/metrics/group_metrics.h"

#include <deque>

#include <gmock/gmock.h>

#include "cluster/metadata/delta.h"
#include "cluster/transport.h"
#include "tests/unit/cluster/manual_timers.h"
#include "wire/base/text.h"

namespace metrics {
namespace {

using testing::HasSubstr;
using testing::Not;
using wire::ErrorCode;

class GroupLagTest : public testing::Test, private cluster::Transport {
 protected:
  struct Sent {
    wire::NodeId leader;
    wire::ListOffsetsRequest request;
    wire::Callback<void(wire::Result<cluster::PeerResponse>)> done;
  };

  GroupLagTest() {
    services_.clock = &clock_;
    services_.timers = &timers_;
    services_.coordinators.transport = this;
  }

  // Of the partitions of "orders".
  void set_leaders(const std::vector<wire::NodeId>& leaders, wire::Epoch epoch = 7) {
    cluster::metadata::MetadataDelta delta(std::make_shared<cluster::metadata::MetadataImage>());
    wire::PartitionRecord partition;
    partition.topic_id = {1, 1};
    partition.partition_id = 0;
    partition.replicas = partition.isr = {2, 3};
    partition.leader_epoch = epoch;
    ASSERT_TRUE(delta.replay({wire::TopicRecord{"orders", partition.topic_id}, 0}, 0).ok());
    for (const wire::NodeId leader : leaders) {
      partition.leader = leader;
      ASSERT_TRUE(delta.replay({partition, 0}, 0).ok());
      ++partition.partition_id;
    }
    services_.image = std::move(delta).build({});
  }
  void list(const std::string& group) {
    wire::ListGroupsResponse::ListedGroup listed;
    listed.group_id = group;
    groups_->add(listed);
  }
  void commit(const std::string& group, const std::vector<wire::Offset>& offsets) {
    list(group);
    wire::OffsetFetchResponse::OffsetFetchResponseGroup fetched;
    fetched.group_id = group;
    auto& topic = fetched.topics.emplace_back();
    topic.name = "orders";
    for (size_t i = 0; i < offsets.size(); ++i) {
      topic.partitions.emplace_back().partition_index = static_cast<int32_t>(i);
      topic.partitions.back().committed_offset = offsets[i];
    }
    groups_->add_offsets(fetched, *services_.image);
  }
  // page_ is empty until the scrape has ended.
  void scrape() {
    page_.clear();
    high_watermarks_->fetch([this] {
      while (groups_->add_lags(1)) continue;
      high_watermarks_->clear();
      std::vector<std::string> pieces;
      groups_->finish(pieces);
      page_ = wire::join(pieces, "");
      groups_ = std::make_unique<GroupMetrics>(budget_, *high_watermarks_);
    });
  }
  // To the oldest request.
  void respond(wire::Offset offset, ErrorCode code = ErrorCode::kNone) {
    ASSERT_FALSE(sent_.empty());
    Sent next = std::move(sent_.front());
    sent_.pop_front();
    if (code == ErrorCode::kNetworkException) return next.done(wire::Error{code, {}});
    wire::ListOffsetsResponse response;
    response.topics.emplace_back().name = "orders";
    for (const auto& asked : next.request.topics.at(0).partitions) {
      auto& partition = response.topics.back().partitions.emplace_back();
      partition.partition_index = asked.partition_index;
      partition.offset = offset;
      partition.error_code = code;
    }
    next.done(cluster::PeerResponse(std::move(response)));
  }
  static std::string lag(const std::string& group, size_t partition) {
    return "kafka_consumergroup_lag{consumergroup=\"" + group + R"(",topic="orders",partition=")" +
           std::to_string(partition) + "\"} ";
  }
  static std::string unknown(int groups) {
    return "odradek_groups_with_unknown_lag " + std::to_string(groups) + "\n";
  }

  wire::ManualClock clock_;
  cluster::ManualTimers timers_{clock_};
  api::Services services_;
  std::deque<Sent> sent_;
  SeriesBudget budget_{10'000};
  std::unique_ptr<HighWatermarks> high_watermarks_ = std::make_unique<HighWatermarks>(services_);
  std::unique_ptr<GroupMetrics> groups_ =
      std::make_unique<GroupMetrics>(budget_, *high_watermarks_);
  std::string page_;

 private:
  void send(cluster::Peer peer, cluster::PeerRequest request,
            wire::Callback<void(wire::Result<cluster::PeerResponse>)> done) override {
    sent_.push_back(
        {peer.node, std::get<wire::ListOffsetsRequest>(std::move(request)), std::move(done)});
  }
};

TEST_F(GroupLagTest, AsksEachLeaderOnceForAllGroups) {
  set_leaders({2, 3});
  commit("billing", {10, 20});
  commit("audit", {150});
  scrape();
  ASSERT_EQ(sent_.size(), 2U);
  EXPECT_EQ(sent_.front().request.replica_id, wire::kNoNode);
  EXPECT_EQ(sent_.front().request.topics.at(0).partitions.size(), 1U);
  respond(100);
  respond(200);
  EXPECT_THAT(page_, HasSubstr(lag("billing", 0) + "90\n"));
  EXPECT_THAT(page_, HasSubstr(lag("billing", 1) + "180\n"));
  EXPECT_THAT(page_, HasSubstr(lag("audit", 0) + "0\n"));
  EXPECT_THAT(page_, HasSubstr(unknown(0)));
  EXPECT_EQ(timers_.pending(), 0U);
}

TEST_F(GroupLagTest, LeavesOutOnlyThePartitionsOfALeaderThatHangs) {
  set_leaders({2, 3});
  commit("billing", {10, 20});
  commit("audit", {10});
  scrape();
  respond(100);
  timers_.advance(HighWatermarks::kWaitMs);
  EXPECT_THAT(page_, HasSubstr(lag("billing", 0) + "90\n"));
  EXPECT_THAT(page_, Not(HasSubstr(lag("billing", 1))));
  EXPECT_THAT(page_, HasSubstr(unknown(1)));
}

TEST_F(GroupLagTest, NeitherQueuesRequestsNorUsesALateResponse) {
  set_leaders({2});
  for (int i = 0; i < 3; ++i) {
    timers_.advance(HighWatermarks::kWaitMs);
    commit("billing", {10});
    scrape();
  }
  EXPECT_EQ(sent_.size(), 1U);
  respond(50);
  EXPECT_EQ(page_, "");
  respond(100);
  EXPECT_THAT(page_, HasSubstr(lag("billing", 0) + "90\n"));
}

TEST_F(GroupLagTest, FollowsALeaderThatMovesDuringTheScrape) {
  set_leaders({2});
  commit("billing", {10});
  scrape();
  respond(-1, ErrorCode::kNotLeaderOrFollower);
  set_leaders({3}, 8);
  timers_.advance(HighWatermarks::kRetryMs);
  EXPECT_EQ(sent_.at(0).leader, 3);
  EXPECT_EQ(sent_.at(0).request.topics.at(0).partitions.at(0).current_leader_epoch, 8);
  respond(100);
  EXPECT_THAT(page_, HasSubstr(lag("billing", 0) + "90\n"));
}

TEST_F(GroupLagTest, KeepsNoFigureOfALeaderThatHasDied) {
  set_leaders({2});
  commit("billing", {10});
  scrape();
  respond(100);
  commit("billing", {10});
  scrape();
  for (int i = 0; i < HighWatermarks::kAttemptsMax; ++i) {
    respond(-1, ErrorCode::kNetworkException);
    timers_.advance(HighWatermarks::kRetryMs);
  }
  EXPECT_THAT(page_, Not(HasSubstr(lag("billing", 0))));
  EXPECT_THAT(page_, HasSubstr(unknown(1)));
}

TEST_F(GroupLagTest, DoesNotWaitForAPartitionWithoutALeader) {
  set_leaders({wire::kNoNode});
  commit("billing", {10});
  scrape();
  EXPECT_THAT(page_, HasSubstr("kafka_consumergroup_current_offset{"));
  EXPECT_THAT(page_, HasSubstr(unknown(1)));
}

TEST_F(GroupLagTest, SplitsTheRequestForManyPartitions) {
  constexpr size_t kCount = HighWatermarks::kPartitionsPerRequest + 1;
  set_leaders(std::vector<wire::NodeId>(kCount, 2));
  commit("billing", std::vector<wire::Offset>(kCount, 10));
  scrape();
  respond(100);
  respond(100);
  EXPECT_THAT(page_, HasSubstr(lag("billing", kCount - 1) + "90\n"));
  EXPECT_THAT(page_, HasSubstr(unknown(0)));
}

TEST_F(GroupLagTest, LogsAMissingAclOnce) {
  set_leaders({2, 2});
  commit("billing", {10, 10});
  scrape();
  testing::internal::CaptureStderr();
  respond(-1, ErrorCode::kTopicAuthorizationFailed);
  const std::string log = testing::internal::GetCapturedStderr();
  EXPECT_THAT(log, HasSubstr("topic orders: broker 2 responds TOPIC_AUTHORIZATION_FAILED"));
  EXPECT_EQ(std::ranges::count(log, '\n'), 1);
  EXPECT_THAT(page_, HasSubstr(unknown(1)));
}

TEST_F(GroupLagTest, CountsGroupsThatAreLateOrBeyondTheLimitOfSeries) {
  budget_ = SeriesBudget(0);
  set_leaders({2});
  commit("billing", {10});
  commit("new", {});
  list("late");
  scrape();
  EXPECT_THAT(page_, HasSubstr(unknown(2)));
}

TEST_F(GroupLagTest, IgnoresAResponseAfterTheStop) {
  set_leaders({2});
  commit("billing", {10});
  scrape();
  high_watermarks_.reset();
  EXPECT_EQ(timers_.pending(), 0U);
  respond(100);
  EXPECT_EQ(page_, "");
}

}  // namespace
}  // namespace metrics

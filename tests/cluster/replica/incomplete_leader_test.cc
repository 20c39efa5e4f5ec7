// This broker has led alone, and damage has taken its only record.  Brokers 2 and 3 are away.
#include <map>
#include <optional>

#include "cluster/replica/follower/replica_fetchers.h"
#include "cluster/replica/leader/in_sync_changes.h"
#include "storage/directory/checkpoints.h"
#include "tests/cluster/replica/replica_set_fixture.h"
#include "tests/storage/log_fixture.h"
#include "wire/records/message_set_builder.h"

namespace cluster::replica {
namespace {

class IncompleteLeaderTest : public ReplicaSetTest, private Transport {
 protected:
  static constexpr auto kSegment = "/data/tweets-0/00000000000000000000.log";
  static constexpr auto kMarker = "/data/tweets-0/incomplete";

  void SetUp() override {
    ReplicaSetTest::SetUp();
    publish_topic("tweets");
    ASSERT_TRUE(partition().log()->append_as_leader(storage::testing::make_batch({}), 0).ok());
    stop();
    record_ = *storage::read_file(files_, kSegment);
    ASSERT_TRUE(storage::replace_file(files_, kSegment, {}).ok());
    start_as_leader({kThisBroker, 2, 3});
  }
  void TearDown() override { replicas_.reset(); }

  Partition& partition() { return *replicas_->find("tweets", 0); }
  void stop() {
    replicas_->release_logs();
    disk_.run_all();
    ASSERT_TRUE(directories_->shut_down(1).ok());
  }
  void start_as_leader(std::vector<wire::NodeId> replicas) {
    logs_.clear();
    start({"/data"});
    replicas_->replicate(fetchers_, changes_, 30'000);
    publish_topic("tweets", directories_->all().front()->id(), std::move(replicas));
    timers_.advance(60'000);
  }
  void bring_back(wire::NodeId id, wire::Bytes records) {
    logs_[id] = std::move(records);
    metadata::MetadataDelta delta(image_);
    wire::RegisterBrokerRecord broker;
    broker.broker_id = id;
    broker.fenced = false;
    ASSERT_TRUE(delta.replay({broker, 0}, id).ok());
    publish(std::move(delta), id);
    timers_.advance(2'000);
  }

  wire::Bytes record_;
  wire::Offset lost_offset_ = 0;
  wire::ErrorCode error_of_others_ = wire::ErrorCode::kNone;

 private:
  void send(Peer peer, PeerRequest request,
            wire::Callback<void(wire::Result<PeerResponse>)> done) override {
    timers_.schedule(1, [this, peer, request = std::move(request),
                         done = std::move(done)]() mutable { done(respond(peer.node, request)); });
  }
  wire::Result<PeerResponse> respond(wire::NodeId id, const PeerRequest& request) const {
    const auto* const fetch = std::get_if<wire::FetchRequest>(&request);
    if (fetch == nullptr || !logs_.contains(id))
      return wire::Error{wire::ErrorCode::kNetworkException, "it is away"};
    wire::FetchResponse response;
    auto& topic = response.responses.emplace_back();
    topic.topic_id = kTopicId;
    auto& data = topic.partitions.emplace_back();
    data.error_code = error_of_others_;
    if (fetch->topics.at(0).partitions.at(0).fetch_offset == lost_offset_)
      data.records = logs_.at(id);
    return PeerResponse(std::move(response));
  }

  std::map<wire::NodeId, wire::Bytes> logs_;  // of the brokers that are back
  InSyncChanges changes_{{.timers = timers_,
                          .transport = *this,
                          .node_id = kThisBroker,
                          .controller = [] { return wire::kNoNode; },
                          .broker_epoch = [] { return 1; }}};
  ReplicaFetchers fetchers_{{.clock = clock_,
                             .timers = timers_,
                             .transport = *this,
                             .node_id = kThisBroker,
                             .broker_epoch = [] { return 1; }},
                            {}};
};

TEST_F(IncompleteLeaderTest, LeadsOnceALateReplicaHasGivenTheRecord) {
  ASSERT_FALSE(partition().is_leader());
  EXPECT_TRUE(files_.exists(kMarker));
  bring_back(3, record_);
  EXPECT_FALSE(partition().is_leader()) << "broker 2 may have more";
  bring_back(2, {});
  EXPECT_TRUE(partition().is_leader());
  EXPECT_EQ(partition().log()->log_end_offset(), 1);
  EXPECT_FALSE(files_.exists(kMarker));
}

TEST_F(IncompleteLeaderTest, RefusesProducersMeanwhile) {
  std::optional<wire::ErrorCode> error;
  partition().append(storage::testing::make_batch({}), {.produce_version = 9, .required_acks = 1},
                     [&](const auto& outcome) { error = outcome.error; });
  EXPECT_EQ(error, wire::ErrorCode::kNotLeaderOrFollower);
}

TEST_F(IncompleteLeaderTest, LeadsOnceNoReplicaCanHaveTheRecord) {
  bring_back(2, {});
  EXPECT_FALSE(partition().is_leader());
  bring_back(3, {});
  EXPECT_TRUE(partition().is_leader());
}

TEST_F(IncompleteLeaderTest, AnErrorIsNoAnswer) {
  error_of_others_ = wire::ErrorCode::kKafkaStorageError;
  bring_back(2, record_);
  bring_back(3, record_);
  EXPECT_FALSE(partition().is_leader());
}

TEST_F(IncompleteLeaderTest, StillWaitsAfterARestart) {
  stop();
  start_as_leader({kThisBroker, 2, 3});
  EXPECT_FALSE(partition().is_leader());
}

TEST_F(IncompleteLeaderTest, SoDoesALogWhoseTopicIdIsDamaged) {
  for (const std::string& text : {std::string(), storage::to_partition_metadata_text({5, 7})}) {
    for (const wire::NodeId id : {2, 3}) bring_back(id, record_);
    ASSERT_TRUE(partition().is_leader());
    stop();
    ASSERT_TRUE(
        storage::replace_file(files_, "/data/tweets-0/partition.metadata", wire::Bytes::copy(text))
            .ok());
    start_as_leader({kThisBroker, 2, 3});
    EXPECT_FALSE(partition().is_leader()) << text;
  }
}

TEST_F(IncompleteLeaderTest, SoDoesALogOfAnOldMessageFormat) {
  const auto message_at = [](wire::Offset offset) {
    wire::MessageSetBuilder builder(wire::MessageSetOptions{});
    builder.append(offset, wire::kNoTimestamp, "key", "value");
    return builder.build();
  };
  stop();
  ASSERT_TRUE(storage::replace_file(files_, kSegment, message_at(0)).ok());
  start_as_leader({kThisBroker, 2});
  EXPECT_FALSE(partition().is_leader());
  EXPECT_EQ(partition().log()->log_end_offset(), 1) << "it keeps what it has";
  lost_offset_ = 1;
  bring_back(2, message_at(1));
  EXPECT_TRUE(partition().is_leader());
  EXPECT_EQ(partition().log()->log_end_offset(), 2);
}

TEST_F(IncompleteLeaderTest, UncleanElectionsGiveTheRecordUp) {
  PartitionOptions options;
  options.unclean_leader_election = true;
  partition().set_options(options);
  timers_.advance(1'000);
  EXPECT_TRUE(partition().is_leader());
  EXPECT_FALSE(files_.exists(kMarker));
}

TEST_F(IncompleteLeaderTest, TheOnlyReplicaDoesNotWait) {
  stop();
  start_as_leader({kThisBroker});
  EXPECT_TRUE(partition().is_leader());
  EXPECT_FALSE(files_.exists(kMarker));
}

}  // namespace
}  // namespace cluster::replica

// Both replicas have only messages of an old format, and so no leader epochs to compare.
#include <string>

#include "cluster/replica/follower/follower.h"
#include "tests/unit/cluster/replica/replication_fixture.h"
#include "wire/records/message_set_builder.h"

namespace cluster::replica {
namespace {

class OldFormatFollowerTest : public ReplicationTest {
 protected:
  // Its high watermark is 0.
  void restart_with_messages(wire::NodeId id, wire::Offset count) {
    wire::MessageSetBuilder builder(wire::MessageSetOptions{});
    for (wire::Offset offset = 0; offset < count; ++offset)
      builder.append(offset, wire::kNoTimestamp, "key", "old");
    storage::Log& log = *broker(id).partition->log();
    ASSERT_TRUE(log.truncate_fully_and_start_at(0).ok());
    ASSERT_TRUE(log.append_as_follower(builder.build(), image_.leader_epoch).ok());
    broker(id).restart();
    ASSERT_TRUE(broker(id).partition->log()->leader_epochs().empty());
  }
  std::string records_from(wire::NodeId id, wire::Offset offset) {
    const auto read = broker(id).partition->log()->read({.offset = offset, .max_bytes = 1 << 20});
    return std::string(read->records.view());
  }
};

TEST_F(OldFormatFollowerTest, KeepsItsRecordsForALeaderThatDoesNotServeYet) {
  restart_with_messages(2, 4);
  cut_ = {1};
  elect(1);
  EXPECT_EQ(broker(2).end(), 4);
}

TEST_F(OldFormatFollowerTest, LearnsTheHighWatermarkWithoutNewRecords) {
  for (const wire::NodeId id : {1, 2}) restart_with_messages(id, 4);
  elect(1, {1});
  EXPECT_EQ(broker(2).partition->high_watermark(), 4);
  EXPECT_EQ(image_.isr.size(), 2U);
}

TEST_F(OldFormatFollowerTest, DropsWhatAnUncleanLeaderHasOverwritten) {
  restart_with_messages(1, 2);
  restart_with_messages(2, 4);
  broker(2).partition->log()->note_high_watermark(4);
  broker(2).restart();
  cut_ = {2};
  elect(1, {1});
  for (int i = 0; i < 3; ++i) append(1);
  cut_.clear();
  elect(1, {1});
  EXPECT_EQ(broker(2).end(), 5);
  EXPECT_EQ(records_from(2, 2), records_from(1, 2));
}

TEST_F(OldFormatFollowerTest, AlsoAfterItHasDroppedAnEpochOfItsOwn) {
  restart_with_messages(1, 2);
  restart_with_messages(2, 4);
  for (const wire::NodeId leader : {1, 2}) {
    cut_ = {3 - leader};
    elect(leader, {leader});
    for (int i = 0; i < 3; ++i) append(leader);
  }
  cut_.clear();
  elect(1, {1});
  EXPECT_EQ(records_from(2, 2), records_from(1, 2));
}

TEST_F(OldFormatFollowerTest, InSyncItDropsItsUncommittedMessages) {
  restart_with_messages(1, 2);
  restart_with_messages(2, 4);
  cut_ = {2};
  elect(1);
  for (int i = 0; i < 3; ++i) append(1);
  cut_.clear();
  elect(1);
  EXPECT_EQ(records_from(2, 2), records_from(1, 2));
}

TEST_F(OldFormatFollowerTest, InSyncItKeepsCommittedMessagesAboveAStaleEpochOfItsLeader) {
  restart_with_messages(2, 4);
  broker(2).partition->log()->note_high_watermark(4);
  cut_ = {1};
  elect(1);
  wire::FetchResponse::PartitionData response;
  response.diverging_epoch.epoch = 0;
  response.diverging_epoch.end_offset = 1;
  ASSERT_TRUE(broker(2).partition->as_follower()->receive(response).ok());
  EXPECT_EQ(broker(2).end(), 4);
}

}  // namespace
}  // namespace cluster::replica

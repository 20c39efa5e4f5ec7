#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "cluster/groups/classic/classic_group.h"
#include "cluster/groups/consumer/consumer_group.h"
#include "cluster/groups/share/share_group.h"
#include "cluster/groups/streams/streams_group.h"
#include "cluster/invariants/image_invariants.h"
#include "cluster/metadata/delta.h"
#include "cluster/transactions/transaction.h"
#include "tests/unit/cluster/controller/harness.h"
#include "tests/unit/expect_invariants.h"

namespace cluster {
namespace {

using ::testing::HasSubstr;

TEST(GroupInvariants, ReportAStableClassicGroupWithoutMembers) {
  groups::ClassicGroup group("group", 0);
  group.transition_to(groups::ClassicState::kStable, 0);
  EXPECT_EQ(broken_invariant(group.check_invariants()),
            "generation 0 has 0 members and the protocol ''");
}

TEST(GroupInvariants, ReportAPartitionWithTwoOwners) {
  groups::consumer::ConsumerGroup group("group");
  groups::consumer::CurrentAssignment current;
  current.assigned = groups::consumer::OwnedPartitions::since(
      0, groups::PartitionSet(std::vector<groups::TopicIdPartition>{{{1, 2}, 3}}));
  group.set_current(group.add_member("a"), current);
  EXPECT_EQ(broken_invariant(group.check_invariants()), "");

  group.set_current(group.add_member("b"), current);
  EXPECT_THAT(broken_invariant(group.check_invariants()),
              HasSubstr("current assignment: members a and b both have partition 3"));
}

TEST(GroupInvariants, ReportAShareMemberAheadOfTheAssignment) {
  groups::share::ShareGroup group("group");
  group.members["a"].epoch = 2;
  EXPECT_EQ(
      broken_invariant(group.check_invariants()),
      "member a: its epoch 2 is not between its previous epoch -1 and the assignment epoch 1");
}

TEST(GroupInvariants, ReportATaskOutsideTheTopology) {
  groups::streams::StreamsGroup group("group");
  group.members["a"].target.push_back({.subtopology = 0, .partition = 4});
  EXPECT_EQ(broken_invariant(group.check_invariants()),
            "member a: target assignment: task 0_4 is of none of the 0 subtopologies");
}

TEST(TransactionInvariants, ReportAPreparedTransactionThatNothingCompletes) {
  transactions::TransactionMetadata prepared;
  prepared.producer_id = 7;
  prepared.producer_epoch = 0;
  prepared.state = transactions::TransactionState::kPrepareCommit;
  transactions::Transaction transaction("tx", prepared);
  EXPECT_EQ(broken_invariant(transaction.check_invariants()), "its markers are not being sent");

  transaction.prepare_complete(0);
  EXPECT_EQ(broken_invariant(transaction.check_invariants()), "");
}

// "tweets" is on brokers 1 and 2 of three.
class ImageInvariants : public ::testing::Test {
 protected:
  ImageInvariants() {
    cluster_.start(3);
    cluster_.create_on("tweets", {1, 2});
    change_.topic_id = before()->topic("tweets")->id;
    change_.partition_id = 0;
  }
  metadata::ImagePtr before() const { return cluster_.loader.image(); }
  metadata::ImagePtr after(const metadata::MetadataRecord& record) const {
    metadata::MetadataDelta delta(before());
    EXPECT_TRUE(delta.replay(record, 0).ok());
    return std::move(delta).build({});
  }
  std::string broken_by(const metadata::MetadataRecord& record) const {
    return broken_invariant(metadata::check_invariants(*after(record), before().get()));
  }

  controller::Cluster cluster_;
  wire::PartitionChangeRecord change_;
};

TEST_F(ImageInvariants, ReportALeaderOutsideTheIsr) {
  change_.isr = {2};
  EXPECT_EQ(broken_by({change_, 2}),
            "tweets-0 (leader 1, leader epoch 0, partition epoch 1, replicas [1,2], ISR [2], ELR "
            "[], adding [], removing []): the leader is not in the ISR");
}

TEST_F(ImageInvariants, ReportAnIsrOutsideTheReplicas) {
  change_.isr = {1, 3};
  EXPECT_THAT(broken_by({change_, 2}), HasSubstr("the ISR is not a set of its replicas"));
}

TEST_F(ImageInvariants, ReportAReplicaInBothIsrAndElr) {
  change_.eligible_leader_replicas = {2};
  EXPECT_THAT(broken_by({change_, 2}), HasSubstr("in both the ISR and the ELR"));
}

TEST_F(ImageInvariants, ReportAFencedLeaderOfAnUnchangedPartition) {
  wire::FenceBrokerRecord fence;
  fence.id = 1;
  fence.epoch = before()->broker(1)->epoch;
  EXPECT_THAT(broken_by({fence, 0}), HasSubstr("the leader is fenced"));
}

TEST_F(ImageInvariants, ReportAnEpochThatGoesBack) {
  change_.leader = 2;
  EXPECT_THAT(broken_invariant(metadata::check_invariants(*before(), after({change_, 2}).get())),
              HasSubstr("the partition epoch has not risen"));
}

}  // namespace
}  // namespace cluster

#include <gtest/gtest.h>

#include "tests/unit/cluster/replica/partition_fixture.h"

namespace cluster::replica {
namespace {

class PartitionInvariants : public PartitionTest {
 protected:
  // Ends the partition, which the fixture would check again.
  std::string broken() {
    return broken_invariant(std::exchange(partition_, {})->check_invariants());
  }
};

TEST_F(PartitionInvariants, ReportALeaderOutsideItsIsr) {
  metadata::PartitionImage led = image({kSelf, kOther}, kSelf, 3);
  led.isr = {kOther};
  ASSERT_TRUE(partition_->lead(led).ok());
  EXPECT_EQ(broken(), "tweets-0 (leader in leader epoch 3): the leader 1 is not in the ISR [2]");
}

TEST_F(PartitionInvariants, ReportALogThatEndsBelowTheHighWatermark) {
  lead_alone();
  std::optional<AppendOutcome> outcome;
  append(/*acks=*/-1, outcome, /*records=*/2);
  ASSERT_TRUE(log_->truncate_to(0).ok());
  EXPECT_EQ(
      broken(),
      "tweets-0 (leader in leader epoch 0): the high watermark 2 is above the log end offset 0");
}

}  // namespace
}  // namespace cluster::replica

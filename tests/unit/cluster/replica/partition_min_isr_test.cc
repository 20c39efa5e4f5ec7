#include <optional>

#include "tests/unit/cluster/replica/partition_fixture.h"

namespace cluster::replica {
namespace {

using wire::ErrorCode;

TEST_F(PartitionTest, MinInsyncIsNeverMoreThanTheReplicas) {
  PartitionOptions options;
  options.min_insync_replicas = 2;
  partition_->set_options(options);
  lead_alone();
  std::optional<AppendOutcome> outcome;
  append(-1, outcome);
  EXPECT_EQ(outcome->error, ErrorCode::kNone);
}

TEST_F(PartitionTest, WithoutStrictMinIsrRecordsBecomeVisibleButAreNotAcknowledged) {
  PartitionOptions options;
  options.min_insync_replicas = 2;
  options.has_strict_min_isr = false;
  partition_->set_options(options);
  auto replicated = image({kSelf, kOther}, kSelf, 0);
  ASSERT_TRUE(partition_->lead(replicated).ok());
  std::optional<AppendOutcome> outcome;
  append(-1, outcome);
  EXPECT_FALSE(outcome.has_value());
  replicated.isr = {kSelf};
  ++replicated.partition_epoch;
  ASSERT_TRUE(partition_->lead(replicated).ok());
  EXPECT_EQ(outcome.value_or(AppendOutcome()).error, ErrorCode::kNotEnoughReplicasAfterAppend);
  EXPECT_EQ(partition_->high_watermark(), 1);
}

}  // namespace
}  // namespace cluster::replica

// What consumers get from a replica whose last batch no other replica has confirmed.
#include "tests/unit/cluster/replica/partition_fixture.h"

namespace cluster::replica {
namespace {

// Its epoch may be damaged, and would send the consumer back.
TEST_F(PartitionTest, AConsumerAfterAnUnconfirmedBatchWaits) {
  lead_alone(0);
  std::optional<AppendOutcome> outcome;
  append(-1, outcome, 2);
  append(-1, outcome);
  partition_->follow(image({kSelf}, wire::kNoNode, 1));
  log_->checks().set_unconfirmed({{.fetch_offset = 2, .base_offset = 2, .log_end_offset = 3}});
  ReadLimits limits;
  limits.only_from_leader = false;
  FetchPartition request;
  request.fetch_offset = 2;
  EXPECT_EQ(partition_->read(request, limits).error_code, wire::ErrorCode::kNone);
  request.fetch_offset = 3;
  EXPECT_EQ(partition_->read(request, limits).error_code, wire::ErrorCode::kOffsetNotAvailable);
}

}  // namespace
}  // namespace cluster::replica

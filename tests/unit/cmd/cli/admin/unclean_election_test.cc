#include "cmd/cli/admin/unclean_election.h"

#include <gtest/gtest.h>

namespace cli {
namespace {

// Broker, start offset, end offset, epoch.
wire::NodeId newest_of(const std::vector<ReplicaLogEnd>& logs) {
  return newest_log(logs).broker;
}

TEST(NewestLog, HasTheHighestEpochThenTheHighestOffset) {
  EXPECT_EQ(newest_of({{1, 0, 900, 2}, {2, 0, 500, 3}}), 2);
  EXPECT_EQ(newest_of({{1, 0, 0, 0}, {2, 0, 500, 3}, {3, 0, 501, 3}}), 3);
}

TEST(NewestLog, IsTheFirstOfEqualOnes) {
  EXPECT_EQ(newest_of({{3, 0, 500, 3}, {2, 0, 500, 3}}), 3);
}

TEST(NewestLog, MayHaveNoRecordsLeft) {
  EXPECT_EQ(newest_of({{1, 0, 500, 2}, {2, 800, 800, 0}}), 2);
}

}  // namespace
}  // namespace cli

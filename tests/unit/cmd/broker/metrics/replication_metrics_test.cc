// What is counted of elections.
#include "cmd/broker/metrics/replication_metrics.h"

#include <optional>

#include <gtest/gtest.h>

#include "cluster/metadata/delta.h"
#include "cmd/broker/metrics/leader_elections.h"
#include "tests/unit/cluster/metadata/test_records.h"

namespace metrics {
namespace {

using cluster::metadata::ImagePtr;

constexpr wire::Uuid kTweets{1, 1};

ImagePtr image_with(wire::NodeId leader, std::vector<wire::NodeId> isr) {
  cluster::metadata::MetadataDelta delta(std::make_shared<cluster::metadata::MetadataImage>());
  add_topic(delta, "tweets", kTweets, 1, {{1, 2, 3}, std::move(isr), leader});
  return std::move(delta).build({});
}

TEST(LeaderElections, AreCountedWhenAnotherReplicaLeads) {
  LeaderElections elections;
  const auto change = [&](const ImagePtr& before, const ImagePtr& after) {
    elections.on_image(cluster::metadata::everything_in(*after), before, after);
  };
  const ImagePtr first = image_with(1, {1, 2});
  change(nullptr, first);
  change(first, image_with(1, {1}));
  change(first, image_with(wire::kNoNode, {1}));
  EXPECT_EQ(elections.all(), 0U);
  change(first, image_with(2, {2}));
  EXPECT_EQ(elections.all(), 1U);
  EXPECT_EQ(elections.unclean(), 0U);
  change(first, image_with(3, {3}));
  EXPECT_EQ(elections.all(), 2U);
  EXPECT_EQ(elections.unclean(), 1U);
}

}  // namespace
}  // namespace metrics

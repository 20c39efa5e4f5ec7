// A few hundred seeds of the storm, and the proof that the storm would find a bug.
#include <string>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "sim/raft_cluster.h"
#include "wire/base/log.h"

namespace sim {
namespace {

inline constexpr uint64_t kSeeds = 200;
// Each planted bug must show within so many seeds.
inline constexpr uint64_t kSeedsToFindABug = 2000;

class RaftSim : public ::testing::Test {
 protected:
  void SetUp() override { wire::log::set_level(wire::log::Level::kOff); }
};

TEST_F(RaftSim, PropertiesHoldUnderFaultsAndTheQuorumRecovers) {
  Reached reached;
  for (uint64_t seed = 1; seed <= kSeeds; ++seed) {
    const RaftSimResult result = simulate_raft(RaftSimOptions{.seed = seed});
    reached.add(result.reached);
    ASSERT_EQ(result.failure, "") << "raft_sim --seed=" << seed << " --trace";
  }
  for (size_t i = 0; i < static_cast<size_t>(Mark::kCount); ++i) {
    EXPECT_GT(reached.counts[i], 0U) << mark_name(static_cast<Mark>(i)) << " was never reached";
  }
}

TEST_F(RaftSim, PropertiesHoldWhileLeadersAreKilled) {
  for (uint64_t seed = 1; seed <= 50; ++seed)
    ASSERT_EQ(simulate_raft({.seed = seed, .kills_leaders = true}).failure, "")
        << "raft_sim --kill-leaders --seed=" << seed;
}

TEST_F(RaftSim, TheSameSeedGivesTheSameTrace) {
  for (uint64_t seed : {uint64_t{3}, uint64_t{17}, uint64_t{42}}) {
    const RaftSimResult first = simulate_raft(RaftSimOptions{.seed = seed, .trace = true});
    const RaftSimResult second = simulate_raft(RaftSimOptions{.seed = seed, .trace = true});
    EXPECT_EQ(first.trace, second.trace);
    EXPECT_EQ(first.events, second.events);
  }
}

TEST_F(RaftSim, TheDigestDependsOnlyOnTheSeed) {
  const uint64_t digest = simulate_raft({.seed = 1}).digest;
  EXPECT_NE(simulate_raft({.seed = 2}).digest, digest);
  EXPECT_EQ(simulate_raft({.seed = 1, .trace = true, .shows_events = true}).digest, digest);
}

TEST(RandomStreams, ADrawDoesNotShiftOtherStreams) {
  RandomStreams quiet(1);
  RandomStreams busy(1);
  const uint64_t other = busy.of_link(2, 1).next();
  const uint64_t first = busy.of_link(1, 2).next();
  EXPECT_EQ(quiet.of_link(1, 2).next(), first);
  EXPECT_NE(other, first);
  EXPECT_NE(busy.of_link(1, 2).next(), first);
}

// A double that only upsets the simulation would fail it, too.
const char* failure_of(PlantedBug bug) {
  switch (bug) {
    case PlantedBug::kVoteNotPersisted:
    case PlantedBug::kVoteGrantedTwice:
      return "voted for|two leaders";
    case PlantedBug::kCommitOnMinority:
    case PlantedBug::kLeaderCountsUnflushed:
      return "voters have on disk";
    case PlantedBug::kTruncationSkipped:
      return "no agreement";
    case PlantedBug::kCommitEarlierEpoch:
      return "without the record committed";
    case PlantedBug::kNone:
      break;
  }
  return "^$";
}

class PlantedRaftBug : public ::testing::TestWithParam<PlantedBug> {};

TEST_P(PlantedRaftBug, IsFound) {
  wire::log::set_level(wire::log::Level::kOff);
  // Random faults seldom show this bug.
  const bool kills_leaders = GetParam() == PlantedBug::kCommitEarlierEpoch;
  for (uint64_t seed = 1; seed <= kSeedsToFindABug; ++seed) {
    const std::string failure =
        simulate_raft({.seed = seed, .bug = GetParam(), .kills_leaders = kills_leaders}).failure;
    if (::testing::Value(failure, ::testing::ContainsRegex(failure_of(GetParam())))) {
      RecordProperty("seeds", static_cast<int>(seed));
      return;
    }
  }
  FAIL() << "not found in " << kSeedsToFindABug << " seeds";
}

INSTANTIATE_TEST_SUITE_P(
    All, PlantedRaftBug,
    ::testing::Values(PlantedBug::kVoteNotPersisted, PlantedBug::kVoteGrantedTwice,
                      PlantedBug::kCommitOnMinority, PlantedBug::kTruncationSkipped,
                      PlantedBug::kCommitEarlierEpoch, PlantedBug::kLeaderCountsUnflushed));

}  // namespace
}  // namespace sim

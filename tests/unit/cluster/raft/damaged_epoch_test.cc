// The epoch of a voter's last batch has grown, so that its stale log would win an election.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "cluster/raft/quorum_state_file.h"
#include "tests/unit/cluster/raft/quorum_fixture.h"

namespace cluster::raft {
namespace {

class DamagedEpochTest : public testing::Test {
 protected:
  void SetUp() override {
    quorum_.start_all();
    quorum_.advance(5'000);
    id_ = quorum_.leader();
    Driver& leader = quorum_.driver(id_);
    position_ = leader.log().size_bytes();
    epoch_ = leader.core().epoch();
    ASSERT_TRUE(leader.append(epoch_, std::vector{record("last")}).ok());
    quorum_.advance(1'000);
    quorum_.stop(id_, /*power_cut=*/false);
  }

  void expect_refusal_with_next_epoch() {
    constexpr int64_t kLastByteOfEpoch = 15;
    Quorum::Node& node = quorum_.node(id_);
    const auto segment = *node.files.open("/data/__cluster_metadata-0/00000000000000000000.log",
                                          storage::OpenMode::kUpdate);
    const auto byte = wire::Bytes::adopt(std::string(1, static_cast<char>(epoch_ + 1)));
    ASSERT_TRUE(segment->write(position_ + kLastByteOfEpoch, byte).ok());
    const auto opened =
        Driver::open(*node.services, *node.transport, quorum_.timers(), quorum_.options_of(id_));
    ASSERT_FALSE(opened.ok());
    EXPECT_THAT(opened.error().detail, testing::HasSubstr("cannot begin at offset"));
  }

  Quorum quorum_{3};
  wire::NodeId id_ = 0;
  wire::Epoch epoch_ = 0;
  int64_t position_ = 0;
};

TEST_F(DamagedEpochTest, TheVoterDoesNotStart) {
  expect_refusal_with_next_epoch();
}

TEST_F(DamagedEpochTest, NorDoesItIfItHasHeardOfThatEpoch) {
  Election election;
  election.epoch = epoch_ + 1;
  const std::string text =
      quorum_state_text(election, 0, quorum_.options_of(id_).quorum.static_voters);
  ASSERT_TRUE(storage::replace_file(quorum_.node(id_).files,
                                    "/data/__cluster_metadata-0/quorum-state",
                                    wire::Bytes::copy(text))
                  .ok());
  expect_refusal_with_next_epoch();
}

}  // namespace
}  // namespace cluster::raft

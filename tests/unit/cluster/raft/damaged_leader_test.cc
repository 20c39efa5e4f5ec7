// The metadata log or the snapshot of the leader rots while another voter still has to copy it.
#include <string>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/unit/cluster/raft/quorum_fixture.h"

namespace cluster::raft {
namespace {

class DamagedLeaderTest : public testing::Test {
 protected:
  // Voter 3 has not started yet.
  void SetUp() override {
    start_two();
    Driver& leader = quorum_.driver(quorum_.leader());
    for (const auto& batch : {std::vector{record("first")}, {record("second"), record("third")}})
      ASSERT_TRUE(leader.append(leader.core().epoch(), batch).ok());
    quorum_.advance(1'000);
    // So that the records are no longer in memory.
    for (const wire::NodeId id : {1, 2}) quorum_.stop(id, /*power_cut=*/false);
    start_two();
  }
  void start_two() {
    for (const wire::NodeId id : {1, 2}) quorum_.start(id);
    quorum_.advance(5'000);
  }

  storage::FileSystem& files() { return quorum_.node(quorum_.leader()).files; }
  static std::string path_of(const std::string& name) {
    return "/data/__cluster_metadata-0/" + name;
  }
  // Both voters take one.
  std::string take_snapshot() {
    const Driver& leader = quorum_.driver(quorum_.leader());
    const SnapshotId id{leader.high_watermark(), leader.core().epoch()};
    const std::vector state = {record("first"), record("second"), record("third")};
    for (const wire::NodeId node : {1, 2})
      EXPECT_TRUE(quorum_.driver(node).write_snapshot(id, 0, state).ok());
    quorum_.settle();
    return snapshot_file_name(id);
  }
  // Lowers the byte that lies so many before "second".
  void damage(const std::string& name, size_t distance) {
    std::string bytes(storage::read_file(files(), path_of(name))->view());
    --bytes[bytes.find("second") - distance];
    const auto file = *files().open(path_of(name), storage::OpenMode::kUpdate);
    ASSERT_TRUE(file->write(0, wire::Bytes::copy(bytes)).ok());
  }
  void expect_third_voter_to_catch_up() {
    const wire::NodeId damaged = quorum_.leader();
    quorum_.start(3);
    quorum_.advance(10'000);
    EXPECT_THAT(quorum_.recorder(3).records, testing::ElementsAre("first", "second", "third"));
    EXPECT_NE(quorum_.leader(), damaged);
  }

  static constexpr char kSegment[] = "00000000000000000000.log";
  static constexpr size_t kBytesBeforeValue = 67;  // the first of a batch
  Quorum quorum_{3};
};

TEST_F(DamagedLeaderTest, ItResignsForADamagedRecord) {
  damage(kSegment, 0);
  expect_third_voter_to_catch_up();
}

// No checksum covers it.
TEST_F(DamagedLeaderTest, ItResignsForAWrongEpoch) {
  constexpr size_t kLastByteOfEpoch = 15;
  damage(kSegment, kBytesBeforeValue - kLastByteOfEpoch);
  expect_third_voter_to_catch_up();
}

TEST_F(DamagedLeaderTest, ItResignsForAWrongOffset) {
  constexpr size_t kLastByteOfOffset = 7;
  damage(kSegment, kBytesBeforeValue - kLastByteOfOffset);
  expect_third_voter_to_catch_up();
}

TEST_F(DamagedLeaderTest, ItResignsForADamagedSnapshot) {
  damage(take_snapshot(), 0);
  expect_third_voter_to_catch_up();
}

TEST_F(DamagedLeaderTest, ItResignsForAMissingSnapshot) {
  ASSERT_TRUE(files().remove(path_of(take_snapshot())).ok());
  expect_third_voter_to_catch_up();
}

}  // namespace
}  // namespace cluster::raft

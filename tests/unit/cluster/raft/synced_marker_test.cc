// A cleared sector in the metadata log is damage where the log is known to have been synced.
#include "cluster/raft/synced_marker.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/unit/cluster/raft/quorum_fixture.h"

namespace cluster::raft {
namespace {

class SyncedMarkerTest : public testing::Test {
 protected:
  static constexpr char kFolder[] = "/data/__cluster_metadata-0";

  void SetUp() override {
    quorum_.start(1);
    quorum_.advance(100);
    const std::vector records = {wire::Bytes::adopt(std::string(700, 't'))};
    for (int i = 0; i < 3; ++i) {
      ASSERT_TRUE(quorum_.driver(1).append(quorum_.driver(1).core().epoch(), records).ok());
      quorum_.advance(1'000);
      quorum_.driver(1).watch(/*checks_place=*/false);
    }
    end_ = quorum_.driver(1).end_offset();
    quorum_.stop(1, /*power_cut=*/false);
  }

  storage::FileSystem& files() { return quorum_.node(1).files; }
  std::shared_ptr<storage::File> segment() {
    return *files().open(storage::join_path(kFolder, "00000000000000000000.log"),
                         storage::OpenMode::kUpdate);
  }
  wire::Result<std::unique_ptr<Driver>> open(bool can_be_voter = true) {
    Quorum::Node& node = quorum_.node(1);
    DriverOptions options = quorum_.options_of(1);
    options.quorum.can_be_voter = can_be_voter;
    return Driver::open(*node.services, *node.transport, quorum_.timers(), std::move(options));
  }

  Quorum quorum_{1};
  wire::Offset end_ = 0;
};

TEST_F(SyncedMarkerTest, ANodeWithAClearedSectorDoesNotStart) {
  EXPECT_EQ(*read_synced_marker(files(), kFolder), end_);
  ASSERT_TRUE(segment()->write(1'024, wire::Bytes::adopt(std::string(512, '\0'))).ok());
  const auto opened = open();
  ASSERT_FALSE(opened.ok());
  EXPECT_THAT(opened.error().detail, testing::HasSubstr("is damaged at byte"));
}

TEST_F(SyncedMarkerTest, ATornEndBehindItIsCutOff) {
  ASSERT_TRUE(segment()->write(*segment()->size(), wire::Bytes::adopt(std::string(99, '\0'))).ok());
  EXPECT_EQ((*open())->end_offset(), end_);
}

// It could elect a voter that lacks these records.
TEST_F(SyncedMarkerTest, AVoterWithAShorterLogStartsOnlyWithoutIt) {
  ASSERT_TRUE(segment()->truncate(0).ok());
  const std::string marker = storage::segment_file_name(end_, kSyncedSuffix);
  for (int starts = 0; starts < 2; ++starts) {
    const auto opened = open();
    ASSERT_FALSE(opened.ok());
    EXPECT_THAT(opened.error().detail, testing::HasSubstr(marker));
  }
  ASSERT_TRUE(files().remove(storage::join_path(kFolder, marker)).ok());
  EXPECT_TRUE(open().ok());
}

TEST_F(SyncedMarkerTest, AMissingSegmentTakesNoLaterOnesWithIt) {
  quorum_.start(1);
  quorum_.advance(100);
  Driver& driver = quorum_.driver(1);
  const std::string middle = driver.log().folder().path_of(driver.end_offset(), ".log");
  for (int i = 0; i < 2; ++i) {
    ASSERT_TRUE(driver.log().roll().ok());
    ASSERT_TRUE(driver.append(driver.core().epoch(), std::vector{record("t")}).ok());
    quorum_.advance(1'000);
    driver.watch(/*checks_place=*/false);
  }
  const wire::Offset end = driver.end_offset();
  quorum_.stop(1, /*power_cut=*/false);
  ASSERT_TRUE(files().rename(middle, "/data/away").ok());
  ASSERT_FALSE(open().ok());
  ASSERT_TRUE(files().rename("/data/away", middle).ok());
  const auto opened = open();
  ASSERT_TRUE(opened.ok()) << opened.error().detail;
  EXPECT_EQ((*opened)->end_offset(), end);
}

TEST_F(SyncedMarkerTest, TheOnlyBatchOfASegmentMustHaveItsOffset) {
  quorum_.start(1);
  quorum_.advance(100);
  Driver& driver = quorum_.driver(1);
  const std::string last = driver.log().folder().path_of(driver.end_offset(), ".log");
  ASSERT_TRUE(driver.log().roll().ok());
  ASSERT_TRUE(driver.append(driver.core().epoch(), std::vector{record("t")}).ok());
  quorum_.advance(1'000);
  driver.watch(/*checks_place=*/false);
  quorum_.stop(1, /*power_cut=*/false);
  const auto file = *files().open(last, storage::OpenMode::kUpdate);
  ASSERT_TRUE(file->write(6, wire::Bytes::copy("\1")).ok());
  const auto opened = open();
  ASSERT_FALSE(opened.ok());
  EXPECT_THAT(opened.error().detail, testing::HasSubstr("is damaged at byte 0"));
}

TEST_F(SyncedMarkerTest, ABrokerWithAShorterLogTakesItBack) {
  ASSERT_TRUE(segment()->truncate(0).ok());
  EXPECT_TRUE(open(/*can_be_voter=*/false).ok());
  EXPECT_EQ(*read_synced_marker(files(), kFolder), 0);
}

TEST(SyncedMarker, GoesBackWithALogThatFollowsRestoredControllers) {
  constexpr auto kFolder = "/data/__cluster_metadata-0";
  Quorum quorum(1, 1);
  quorum.start_all();
  quorum.advance(1'000);
  const int64_t backup_bytes = quorum.driver(1).log().size_bytes();
  const std::vector records(9, record("lost"));
  ASSERT_TRUE(quorum.driver(1).append(quorum.driver(1).core().epoch(), records).ok());
  quorum.advance(2'000);
  quorum.driver(2).watch(/*checks_place=*/false);
  for (const wire::NodeId id : {1, 2}) quorum.stop(id, /*power_cut=*/false);
  ASSERT_GT(*read_synced_marker(quorum.node(2).files, kFolder), 9);
  const auto segment = quorum.node(1).files.open(
      storage::join_path(kFolder, "00000000000000000000.log"), storage::OpenMode::kUpdate);
  ASSERT_TRUE((*segment)->truncate(backup_bytes).ok());

  quorum.start_all();
  quorum.advance(5'000);
  ASSERT_LT(quorum.driver(2).end_offset(), 9);
  EXPECT_LE(*read_synced_marker(quorum.node(2).files, kFolder), quorum.driver(2).end_offset());
}

}  // namespace
}  // namespace cluster::raft

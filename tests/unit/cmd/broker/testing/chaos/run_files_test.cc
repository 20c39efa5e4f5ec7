#include "cmd/broker/testing/chaos/run_files.h"

#include <gmock/gmock.h>

#include "storage/fs/memory_file_system.h"

namespace api::chaos {
namespace {

class ChaosRunFiles : public testing::Test {
 protected:
  ChaosRunFiles() { EXPECT_TRUE(files_.make_directory("/run").ok()); }

  std::shared_ptr<storage::File> create(const std::string& name, const std::string& text = "") {
    return *storage::replace_file_unsynced(files_, "/run/" + name, wire::Bytes::copy(text));
  }

  wire::ManualClock clock_;
  storage::MemoryFileSystem files_{clock_};
};

TEST_F(ChaosRunFiles, ABrokerReadsThePlanOfItsRun) {
  EXPECT_EQ(*read_plan(files_, "/run"), std::nullopt);
  const Plan plan{.seed = 7, .kinds = {EventKind::kRestart}, .spared = {"test \"1\"-*"}};
  ASSERT_TRUE(write_plan(files_, "/run", plan).ok());
  EXPECT_EQ(*read_plan(files_, "/run"), plan);
}

TEST_F(ChaosRunFiles, APlanOfAnotherReleaseIsRefused) {
  create("chaos.plan", R"({"seed": 1, "spared": [], "kinds": ["meteor"]})");
  EXPECT_THAT(read_plan(files_, "/run").error().detail, testing::HasSubstr("same release"));
}

TEST_F(ChaosRunFiles, MergesTheEventsOfAllBrokersAndSkipsALineThatIsCutShort) {
  const Event early{1, EventKind::kLostAck, "a", "It\nwas lost"};
  const Event middle{2, EventKind::kRestart, "b", "It was closed"};
  const Event late{3, EventKind::kRebalance, "a", "It was joined"};
  EventFile first(create("1.struck"));
  EventFile second(create("2.struck"));
  ASSERT_TRUE(first.append(early).ok() && first.append(late).ok() && second.append(middle).ok());
  create("3.struck", R"({"time_ms": 4, "ki)");
  EXPECT_THAT(*read_events(files_, "/run"), testing::ElementsAre(early, middle, late));
}

}  // namespace
}  // namespace api::chaos

#include "cmd/broker/testing/intercept/findings/evidence_log.h"

#include <gtest/gtest.h>

#include "storage/fs/memory_file_system.h"
#include "wire/base/clock.h"

namespace api::findings {
namespace {

class EvidenceLogTest : public testing::Test {
 protected:
  void SetUp() override {
    ASSERT_TRUE(files_->make_directory("/run").ok());
    ASSERT_TRUE(log_.save_in(files_, "/run/log").ok());
  }

  wire::Bytes saved() { return *storage::read_file(*files_, "/run/log"); }
  std::vector<Observation> observations() { return decode_observations(saved())->observations; }

  wire::ManualClock clock_;
  std::shared_ptr<storage::FileSystem> files_ = std::make_shared<storage::MemoryFileSystem>(clock_);
  EvidenceLog log_{EvidenceLog::Memory::kCopy};
};

TEST_F(EvidenceLogTest, HasEachObservationAtOnceAndInOrder) {
  log_.add({.time_ms = 20, .event = Committed{.group_id = "billing", .offset = INT64_MAX}});
  log_.add({.time_ms = 10, .event = Disconnected()});
  EXPECT_EQ(saved().view(), log_.bytes());
  ASSERT_EQ(observations().size(), 3U);
  EXPECT_EQ(std::get<Committed>(observations()[1].event).offset, int64_t{1} << 53);
  EXPECT_EQ(observations()[2].time_ms, 20);
  log_.clear();
  EXPECT_EQ(observations().size(), 1U);
}

TEST_F(EvidenceLogTest, ARestartGoesOnBehindTheLastWholeObservation) {
  log_.add({.event = Gap()});
  log_.add({.event = Disconnected()});
  ASSERT_TRUE(
      storage::replace_file(*files_, "/run/log", saved().slice(0, saved().size() - 1)).ok());
  EvidenceLog restarted(EvidenceLog::Memory::kCopy);
  ASSERT_TRUE(restarted.save_in(files_, "/run/log").ok());
  restarted.add({.event = Listed()});
  EXPECT_EQ(saved().view(), restarted.bytes());
  ASSERT_EQ(observations().size(), 4U);
  EXPECT_TRUE(std::holds_alternative<Started>(observations()[2].event));
}

TEST_F(EvidenceLogTest, RefusesAnotherFormat) {
  log_.add({.event = Started{.format = Started::kFormat + 1}});
  EXPECT_FALSE(EvidenceLog(EvidenceLog::Memory::kNone).save_in(files_, "/run/log").ok());
}

}  // namespace
}  // namespace api::findings

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/unit/storage/log_fixture.h"

namespace storage::testing {
namespace {

// Offsets 0 to 2 in one segment, and 3 to 5 in the next.
class LogInvariants : public LogFixture {
 protected:
  LogInvariants() {
    append(*log_, {.count = 3});
    EXPECT_TRUE(log_->roll().ok());
    append(*log_, {.count = 3});
  }
  std::string broken() const { return broken_invariant(log_->check_invariants()); }

  std::unique_ptr<Log> log_ = open();
};

TEST_F(LogInvariants, ReportALeaderEpochBehindTheLogEnd) {
  log_->epochs().assign(4, 9);
  EXPECT_EQ(broken(), "leader epoch 4 begins at 9, behind the log end offset 6");
}

TEST_F(LogInvariants, ReportASyncOfRecordsThatTheLogLacks) {
  log_->syncs().start_at(7);
  EXPECT_EQ(broken(), "the flushed offset 7 is above the log end offset 6");
}

TEST_F(LogInvariants, ReportSegmentsThatOverlap) {
  log_->segments()[0].note_batch({.last_offset = 4, .size = 100}, 4'096);
  EXPECT_EQ(broken(),
            "segment 0: its last offset 4 is not between its base offset and its end offset 3");
}

TEST_F(LogInvariants, ReportALossWithoutASuspectMark) {
  log_->segments()[0].set_loss(Segment::Loss{.first_offset = 1});
  EXPECT_THAT(broken(), ::testing::HasSubstr("from offset 1 on, and the log is not suspect"));
}

TEST(ProducerInvariants, ReportATransactionThatItsProducerHasForgotten) {
  ProducerStates producers;
  ProducerState producer;
  producer.open_transaction_offset = 2;
  producers.load(7, producer);
  EXPECT_EQ(broken_invariant(producers.check_invariants(6)), "");

  producers.load(7, {});
  EXPECT_EQ(broken_invariant(producers.check_invariants(6)),
            "0 producers have an open transaction, and 1 are listed");
}

}  // namespace
}  // namespace storage::testing

#include "cmd/broker/testing/intercept/report/report_journal.h"

#include <gtest/gtest.h>

#include "storage/fs/memory_file_system.h"
#include "wire/base/clock.h"

namespace api::report {
namespace {

class ReportJournalTest : public testing::Test {
 protected:
  void SetUp() override {
    ASSERT_TRUE(files_->make_directory("/run").ok());
    journal_ =
        *ReportJournal::create(files_, "/run/a.requests", *cluster::config::find_release("2.8"));
  }

  void add_produce(int times) {
    Client change;
    change.requests[{wire::ApiKey::kProduce, 9}] = 1;
    for (int i = 0; i < times; ++i) journal_->add({.id_pattern = "app"}, change);
  }

  std::string text() { return std::string(storage::read_file(*files_, "/run/a.requests")->view()); }

  static int64_t requests_in(std::string_view journal) {
    return parse_journal(journal)->clients().at({.id_pattern = "app"}).request_count();
  }

  wire::ManualClock clock_;
  std::shared_ptr<storage::FileSystem> files_ = std::make_shared<storage::MemoryFileSystem>(clock_);
  std::unique_ptr<ReportJournal> journal_;
};

TEST_F(ReportJournalTest, HasEachRequestAtOnceAndStaysSmall) {
  EXPECT_EQ(parse_journal(text())->release->name, "2.8");
  add_produce(1);
  EXPECT_EQ(requests_in(text()), 1);
  add_produce(999);
  EXPECT_EQ(requests_in(text()), 1000);
  EXPECT_LT(text().size(), 300'000U);
}

TEST_F(ReportJournalTest, OnlyTheLastLineMayBeCutShort) {
  add_produce(2);
  const std::string cut = text().substr(0, text().size() - 10);
  EXPECT_EQ(requests_in(cut), 1);
  EXPECT_FALSE(parse_journal(cut + "\n").ok());
}

TEST_F(ReportJournalTest, IsMarkedAsMissingAfterAFailure) {
  ASSERT_TRUE(files_->make_directory("/run/a.requests.tmp").ok());  // so the sum cannot be written
  add_produce(1000);
  EXPECT_FALSE(files_->exists("/run/a.requests"));
  EXPECT_TRUE(files_->exists("/run/a.requests.missing"));
}

}  // namespace
}  // namespace api::report

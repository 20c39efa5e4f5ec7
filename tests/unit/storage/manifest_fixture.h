// A log with several segments and a manifest, whose files a test changes between two starts.
#pragma once

#include <memory>
#include <string>

#include <gmock/gmock.h>

#include "storage/manager/log_directories.h"
#include "tests/unit/storage/log_fixture.h"
#include "wire/records/control_record.h"

namespace storage::testing {

class ManifestTest : public LogFixture {
 protected:
  static constexpr int64_t kBrokerEpoch = 7;

  // Segments at 0, 4, 8 and 12.  Each has two records, and an aborted transaction of a third.
  void SetUp() override {
    options_.verify_transactions = false;
    options_.retention_ms = -1;
    start();
    log_ = *directories_->create({"tweets", 0}, wire::Uuid{1, 1},
                                 std::make_shared<LogOptions>(options_));
    for (int i = 0; i < 4; ++i) {
      ASSERT_TRUE(log_->roll().ok());
      append(*log_, {.count = 2, .timestamp = clock_.wall_ms()});
      abort_a_transaction(i);
    }
    log_->note_high_watermark(log_->log_end_offset());
    settle();
  }

  void abort_a_transaction(wire::ProducerId producer) {
    append(*log_, {.timestamp = clock_.wall_ms(),
                   .producer_id = producer,
                   .producer_epoch = 0,
                   .base_sequence = 0,
                   .transactional = true});
    const wire::Bytes marker = wire::build_end_transaction_batch(
        {.producer_id = producer, .producer_epoch = 0, .committed = false, .coordinator_epoch = 1},
        clock_.wall_ms());
    ASSERT_TRUE(log_->append_as_leader(marker, 0, {.origin = AppendOrigin::kCoordinator}).ok());
  }
  void settle() {
    for (int i = 0; i < 4; ++i) {
      directories_->checkpoint();
      disk_.run_all();
    }
  }
  void stop() {
    ASSERT_TRUE(directories_->shut_down(kBrokerEpoch).ok());
    disk_.run_all();
  }
  // Without stop(), as after a kill.
  void start() {
    directories_.reset();
    directories_ = *LogDirectories::open(
        services_,
        {.paths = {"/a"}, .cluster_id = "cluster", .node_id = 1, .metadata_directory = {}});
    const auto options = [this](const std::string&) {
      return std::make_shared<LogOptions>(options_);
    };
    ASSERT_TRUE(directories_->load(options).ok());
    log_ = directories_->find({"tweets", 0});
    if (log_ != nullptr) log_->expiry().set_role(LogRole::kLeader);
  }
  bool is_whole() {
    return directories_->previous_broker_epoch() == kBrokerEpoch && !log_->suspect_mark();
  }
  bool is_marked(SuspectMark::Cause cause) const {
    return log_->suspect_mark() && log_->suspect_mark()->cause == cause;
  }
  void expect_lost_segment(wire::Offset first, wire::Offset end) const {
    EXPECT_TRUE(is_marked(SuspectMark::Cause::kLostSegment));
    EXPECT_THAT(log_->missing_offsets(), ::testing::ElementsAre(OffsetRange{first, end}));
  }

  static std::string path(wire::Offset base, std::string_view suffix) {
    return "/a/tweets-0/" + segment_file_name(base, suffix);
  }
  void remove_segment(wire::Offset base) {
    for (const auto suffix :
         {kLogSuffix, kOffsetIndexSuffix, kTimeIndexSuffix, kTransactionIndexSuffix})
      ASSERT_TRUE(files_.remove(path(base, suffix)).ok());
  }
  void put(const std::string& file, const std::string& text) {
    ASSERT_TRUE(replace_file(files_, file, wire::Bytes::copy(text)).ok());
  }
  std::string content(const std::string& file) {
    return std::string(read_file(files_, file)->view());
  }
  wire::Result<FetchedRecords> read(wire::Offset offset) {
    for (;; disk_.run_all()) {
      auto fetched = log_->read({.offset = offset, .max_bytes = 1 << 20, .with_aborted = true});
      if (!fetched || !fetched->cold) return fetched;
    }
  }
  void expect_aborted(wire::Offset base) {
    const auto fetched = read(base);
    ASSERT_TRUE(fetched.ok()) << fetched.error().detail;
    EXPECT_THAT(fetched->aborted,
                ::testing::ElementsAre(AbortedTransaction{.producer_id = base / 4,
                                                          .first_offset = base + 2,
                                                          .last_offset = base + 3,
                                                          .last_stable_offset = base + 4}));
  }

  std::unique_ptr<LogDirectories> directories_;
  Log* log_ = nullptr;
};

}  // namespace storage::testing

// A log recognises the retry of a batch that DeleteRecords or retention has removed.
#include <memory>
#include <string>

#include "tests/unit/storage/crash_harness.h"
#include "tests/unit/storage/log_fixture.h"

namespace storage::testing {
namespace {

BatchSpec batch_of(wire::ProducerId id) {
  return {.producer_id = id, .producer_epoch = 0, .base_sequence = 0};
}

class DeletedProducersTest : public LogFixture {
 protected:
  static constexpr const char* kFirstSegment = "/data/tweets-0/00000000000000000000.log";

  // Each producer's id is the offset of its batch.
  void add_producers(wire::ProducerId first, wire::ProducerId end) {
    for (wire::ProducerId id = first; id < end; ++id) append(*log_, batch_of(id));
  }
  void delete_records(wire::Offset below) {
    log_->note_high_watermark(below);
    ASSERT_TRUE(log_->increment_log_start_offset(below).value());
  }
  void kill_and_start() {
    LogOpen restart = how();
    restart.log_start_offset = log_->log_start_offset();
    log_ = Log::open(*directory_, restart).value();
  }
  void expect_known(wire::ProducerId end) {
    for (wire::ProducerId id = 0; id < end; ++id)
      EXPECT_EQ(append(*log_, batch_of(id)).first_offset, id);
  }
  void expire_all() {
    options_.retention_bytes = 0;
    kill_and_start();
    log_->note_high_watermark(log_->log_end_offset());
    ASSERT_TRUE(log_->apply_retention().ok());
  }

  std::unique_ptr<Log> log_ = open();
};

TEST_F(DeletedProducersTest, AStartReadsTheBatchesBelowTheLogStart) {
  add_producers(0, 3);
  for (const wire::Offset start : {2, 3}) {
    delete_records(start);
    kill_and_start();
    expect_known(3);
  }
}

TEST_F(DeletedProducersTest, AStartNeedsNoSnapshotThatAPowerCutHasTorn) {
  add_producers(0, 2);
  ASSERT_TRUE(log_->roll().ok());
  add_producers(2, 4);
  delete_records(3);
  const std::string newest = "/data/tweets-0/00000000000000000004.snapshot";
  ASSERT_TRUE(replace_file(files_, newest, wire::Bytes()).ok());
  for (int start = 0; start < 2; ++start) {
    kill_and_start();
    expect_known(4);
  }
}

TEST_F(DeletedProducersTest, ATruncationKeepsThem) {
  add_producers(0, 4);
  delete_records(2);
  ASSERT_TRUE(log_->truncate_to(3).value());
  EXPECT_FALSE(log_->producers().find(3));
  expect_known(3);
}

TEST_F(DeletedProducersTest, DamageBelowTheLogStartCostsOnlyTheirState) {
  // Each batch gets an index entry, so that the start's check of the log end does not meet the first.
  options_.index_interval_bytes = 0;
  kill_and_start();
  add_producers(0, 3);
  delete_records(2);
  sync(*log_);
  log_.reset();
  std::string bytes(read_file(files_, kFirstSegment)->view());
  bytes[bytes.size() / 3 - 2] ^= 1;
  ASSERT_TRUE(replace_file(files_, kFirstSegment, wire::Bytes::copy(bytes)).ok());
  LogOpen restart = how(true, 3);
  restart.log_start_offset = 2;
  log_ = Log::open(*directory_, restart).value();
  EXPECT_FALSE(log_->suspect_mark());
  EXPECT_EQ(log_->producers().size(), 1U);
}

// The marker of a transaction may have been in the gap.
TEST_F(DeletedProducersTest, AGapBelowTheLogStartLeavesNoTransactionOpen) {
  BatchSpec opening = batch_of(0);
  opening.transactional = true;
  BatchSpec later = batch_of(5);
  later.base_offset = 5;
  for (BatchSpec spec : {opening, later}) {
    spec.leader_epoch = 0;
    ASSERT_TRUE(log_->append_as_follower(make_batch(spec), 0).ok());
  }
  sync(*log_);
  LogOpen restart = how(true, 6);
  restart.log_start_offset = 5;
  log_ = Log::open(*directory_, restart).value();
  EXPECT_FALSE(log_->first_unstable_offset());
  EXPECT_TRUE(log_->producers().find(5));
}

TEST_F(DeletedProducersTest, RetentionHidesTheRecordsAtOnceAndDeletesAfterTheSync) {
  add_producers(0, 3);
  expire_all();
  EXPECT_EQ(log_->log_start_offset(), 3);
  ASSERT_TRUE(log_->continue_retention().ok());
  EXPECT_TRUE(files_.exists(kFirstSegment));
  sync(*log_);
  ASSERT_TRUE(log_->continue_retention().ok());
  EXPECT_FALSE(files_.exists(kFirstSegment));
  kill_and_start();
  expect_known(3);
}

TEST_F(DeletedProducersTest, RetentionDeletesUpToTheNewestSyncedSnapshot) {
  options_.retention_bytes = 0;
  kill_and_start();
  for (wire::ProducerId id = 0; id < 3; ++id) {
    add_producers(id, id + 1);
    log_->note_high_watermark(id + 1);
    EXPECT_EQ(log_->apply_retention().value(), id == 0 ? 0U : 1U);
    EXPECT_EQ(log_->segments()[0].base_offset(), id);
    sync(*log_);
  }
}

TEST_F(DeletedProducersTest, RetentionOfALogWithoutProducersDoesNotWait) {
  append(*log_);
  expire_all();
  EXPECT_FALSE(files_.exists(kFirstSegment));
}

// Retention removes each batch as soon as it is acknowledged.
class ExpiringProducers final : public CrashWorkload {
 public:
  void run(FaultyFileSystem& files) override {
    with_log(files, [this](wire::Result<std::unique_ptr<Log>> opened) {
      for (wire::ProducerId id = 0; opened && id < 3; ++id) {
        Log& log = **opened;
        if (!log.append_as_leader(make_batch(batch_of(id)), 0) || !sync(log)) return;
        log.note_high_watermark(acknowledged_ = id + 1);
        if (!log.apply_retention() || !sync(log) || !log.continue_retention()) return;
      }
    });
  }

  void check(FaultyFileSystem& files) override {
    with_log(files, [this](wire::Result<std::unique_ptr<Log>> log) {
      ASSERT_TRUE(log.ok()) << log.error().detail;
      for (wire::ProducerId id = 0; id < acknowledged_; ++id)
        EXPECT_TRUE((*log)->producers().find(id)) << id;
    });
  }

 private:
  static bool sync(Log& log) {
    auto work = log.syncs().begin_sync();
    if (!work) return log.directory().online();
    work->run();
    return log.syncs().complete_sync(*work).ok();
  }

  static void with_log(FaultyFileSystem& files, const auto& use) {
    if (!files.exists("/data") && !(files.make_directory("/data") && files.sync_directory("/")))
      return;
    const wire::ManualClock clock;
    wire::SeededRandom random(1);
    ManualDiskExecutor disk;
    StorageServices services{files, clock, random, disk};
    LogDirectory directory(services, "/data");
    auto options = std::make_shared<LogOptions>();
    options->retention_bytes = 0;
    use(Log::open(
        directory,
        {.name = {"tweets", 0}, .path = "/data/tweets-0", .options = options, .topic_id = {}}));
  }

  wire::Offset acknowledged_ = 0;
};

TEST(DeletedProducersCrash, NoCrashAroundRetentionLosesOne) {
  const CrashMatrix matrix{.make = [] { return std::make_unique<ExpiringProducers>(); }};
  EXPECT_GT(matrix.run(), 30);
}

}  // namespace
}  // namespace storage::testing

// No kill or power cut marks a log on a healthy disk.  It may hit all replicas, and the partition would stop.
#include <algorithm>
#include <memory>
#include <string>

#include <gtest/gtest.h>

#include "storage/manager/log_directories.h"
#include "tests/unit/storage/faulty/faulty_file_system.h"
#include "tests/unit/storage/log_fixture.h"

namespace storage::testing {
namespace {

// One replica that does random work, and crashes at a random call.
class CrashingReplica {
 public:
  explicit CrashingReplica(uint64_t seed) : random_(seed) {
    services_.queues_calls = true;
    options_->compact = seed % 2 == 0;
    options_->retention_ms = -1;
    options_->index_interval_bytes = 200;
  }

  const std::string& history() const { return history_; }

  void live_once() {
    ASSERT_NO_FATAL_FAILURE(start());
    ASSERT_FALSE(log_->suspect_mark()) << log_->suspect_mark()->file_name();
    for (int64_t steps = below(16); steps > 0; --steps) step();
    files_.plan(Fault::kStop, 1 + below(40));
    for (int64_t steps = below(6); steps > 0 && !files_.stopped(); --steps) step();
    if (!files_.stopped() && below(2) == 0) {
      history_ += " shutdown";
      while (!disk_.idle()) disk_.run_only_work();
      (void)directories_->shut_down(1);
    }
    crash();
  }

 private:
  int64_t below(int64_t end) {
    return static_cast<int64_t>(random_.below(static_cast<uint64_t>(end)));
  }
  wire::Offset any_offset() {
    return log_->log_start_offset() + below(log_->log_end_offset() - log_->log_start_offset() + 1);
  }
  void start() {
    auto opened = LogDirectories::open(
        services_, {.paths = {"/a"}, .cluster_id = "c", .node_id = 1, .metadata_directory = {}});
    ASSERT_TRUE(opened.ok()) << opened.error().detail;
    directories_ = std::move(*opened);
    ASSERT_TRUE(directories_->load([this](const std::string&) { return options_; }).ok());
    open_log();
  }
  void open_log() {
    const auto log = directories_->open_log(assignment_, options_);
    ASSERT_TRUE(log.ok()) << log.error().detail;
    log_ = *log;
    log_->checks().set_listener(
        [](wire::Offset offset) { ADD_FAILURE() << "damage at " << offset; });
  }
  void crash() {
    files_.stop();
    directories_.reset();
    while (!disk_.idle()) disk_.run_only_work();
    if (below(3) == 0) {
      history_ += " kill\n";
      files_.plan(Fault::kNone, 0);
      files_.resume();
    } else {
      history_ += " power-cut\n";
      files_.lose_some_unsynced(random_.next());
    }
  }

  void step() {
    const int64_t choice = below(20);
    if (choice < 7) return append();
    if (choice < 11) return checkpoint();
    if (choice < 13) return truncate();
    if (choice < 15) return raise_start();
    if (choice == 15) return create_again();
    if (choice == 16) {
      history_ += " start-over";
      (void)log_->truncate_fully_and_start_at(below(log_->log_end_offset() + 10));
    } else if (choice == 17) {
      history_ += " write";
      directories_->watch();
      disk_.run_all();
    } else {
      history_ += " roll";
      (void)log_->roll();
    }
  }
  void append() {
    const bool is_new_epoch = log_->empty() || below(4) == 0;
    if (is_new_epoch) epoch_ += 1;
    // An epoch that begins in a gap would need the leader's epochs.
    const bool has_gap = options_->compact && log_->leader_epochs().latest_epoch() == epoch_;
    const wire::Offset offset = log_->log_end_offset() + (has_gap ? below(3) : 0);
    history_ += " append@" + std::to_string(offset);
    (void)log_->append_as_follower(make_batch({.count = 2,
                                               .producer_id = 1,
                                               .producer_epoch = 0,
                                               .base_sequence = static_cast<int32_t>(offset),
                                               .base_offset = offset,
                                               .leader_epoch = epoch_}));
  }
  void checkpoint() {
    history_ += " checkpoint";
    directories_->checkpoint();
    for (int64_t jobs = below(8); jobs > 0 && !disk_.idle(); --jobs) disk_.run_one();
  }
  void truncate() {
    const wire::Offset offset = any_offset();
    history_ += " truncate@" + std::to_string(offset);
    epoch_ += 1;
    for (;; disk_.run_all()) {
      const auto done = log_->truncate_to(offset);
      if (done || !is_being_read(done.error())) return;
    }
  }
  void raise_start() {
    const wire::Offset offset = any_offset();
    history_ += " start@" + std::to_string(offset);
    log_->note_high_watermark(std::max(offset, log_->noted_high_watermark()));
    if (log_->increment_log_start_offset(offset)) (void)log_->apply_retention();
  }
  void create_again() {
    history_ += " create-again";
    assignment_.topic_id = wire::Uuid::random(random_);
    ASSERT_TRUE(directories_->remove(assignment_.name).ok());
    open_log();
  }

  wire::ManualClock clock_;
  wire::SeededRandom random_;
  FaultyFileSystem files_{clock_};
  ManualDiskExecutor disk_;
  StorageServices services_{files_, clock_, random_, disk_};
  std::shared_ptr<LogOptions> options_ = std::make_shared<LogOptions>();
  LogDirectories::Assignment assignment_{.name = {"tweets", 0},
                                         .topic_id = wire::Uuid::random(random_)};
  std::unique_ptr<LogDirectories> directories_;
  Log* log_ = nullptr;
  wire::Epoch epoch_ = 0;
  std::string history_;
};

TEST(HealthyCrash, MarksNoLog) {
  for (uint64_t seed = 0; seed < 300; ++seed) {
    CrashingReplica replica(seed);
    for (int life = 0; life < 6 && !HasFailure(); ++life) replica.live_once();
    ASSERT_FALSE(HasFailure()) << "seed " << seed << ":\n" << replica.history();
  }
}

}  // namespace
}  // namespace storage::testing

// The crash matrix of a log directory with a journal.
#include <algorithm>
#include <array>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <gtest/gtest.h>

#include "tests/unit/storage/crash_harness.h"
#include "tests/unit/storage/journaled_directory.h"

namespace storage::testing {
namespace {

// Random appends, syncs, checkpoints, rolls, truncations and restarts.  All records have one size, so
// that an entry from before a truncation would fit behind the records that replaced it.
class JournalWorkload final : public CrashWorkload {
 public:
  JournalWorkload(uint64_t seed, JournaledDirectory::Writes writes)
      : random_(seed), writes_(writes) {}

  void run(FaultyFileSystem& files) override {
    files.set_uncached_bytes_min(1);
    start(files);
    for (int i = 0; i < kLogs && node_->ok(); ++i) node_->create(i);
    for (int i = 0; i < 120 && node_->ok(); ++i) step(files);
    files.stop();
    node_.reset();
  }

  void check(FaultyFileSystem& files) override {
    JournaledDirectory node(files, 0);
    ASSERT_TRUE(node.ok());
    for (int i = 0; i < kLogs; ++i) {
      const Model& model = models_[static_cast<size_t>(i)];
      const Values found = node.find(i) != nullptr ? read_values(*node.find(i), 0) : Values();
      ASSERT_GE(found.size(), model.acknowledged) << "partition " << i;
      EXPECT_TRUE(std::equal(model.values.begin(),
                             model.values.begin() + static_cast<ptrdiff_t>(model.acknowledged),
                             found.begin()));
      const auto begins = [&](const Values& all) {
        return found.size() <= all.size() && std::equal(found.begin(), found.end(), all.begin());
      };
      EXPECT_TRUE(begins(model.values) || std::ranges::any_of(model.truncated, begins))
          << "partition " << i << " is a log that never was";
    }
  }

 private:
  static constexpr int kLogs = 3;
  // A batch spans sectors, and a few of them fill a page.
  static constexpr size_t kFillerBytes = 1'100;
  using Values = std::vector<std::string>;
  struct Model {
    Values values;
    size_t acknowledged = 0;
    std::vector<Values> truncated;  // what the log was before each truncation
    wire::Epoch epoch = 0;
  };

  void start(FaultyFileSystem& files) {
    node_ = std::make_unique<JournaledDirectory>(files, random_.next(), LogOptions(), writes_);
  }

  void step(FaultyFileSystem& files) {
    const size_t index = random_.next() % kLogs;
    Log& log = *node_->find(static_cast<int>(index));
    Model& model = models_[index];
    const uint64_t choice = random_.next() % 100;
    if (choice < 45) return append(log, model);
    if (choice < 88) {
      if (!node_->disk.idle()) choice % 3 == 0 ? node_->disk.run_last() : node_->disk.run_one();
      if (choice % 4 == 0) node_->disk.run_all();
      return;
    }
    if (choice < 92) return node_->directories->checkpoint();
    if (choice < 94) return (void)log.roll();
    if (choice < 99) return truncate(log, model);
    restart_process(files);
  }

  void append(Log& log, Model& model) {
    const std::string tag = std::to_string(1000 + ++appends_) + std::string(kFillerBytes, 'x');
    model.values.push_back(tag + "-0");
    if (!log.append_as_leader(make_batch({.tag = tag}), model.epoch)) return;
    node_->queue().sync(
        log, [&model, end = model.values.size(), epoch = model.epoch](const wire::Status& status) {
          if (status && epoch == model.epoch)
            model.acknowledged = std::max(model.acknowledged, end);
        });
  }

  void truncate(Log& log, Model& model) {
    const size_t end =
        model.values.size() - std::min<size_t>(model.values.size(), 1 + random_.next() % 3);
    model.truncated.push_back(model.values);
    model.values.resize(end);
    model.acknowledged = std::min(model.acknowledged, end);
    ++model.epoch;
    for (;;) {
      const auto truncated = log.truncate_to(static_cast<wire::Offset>(end));
      if (truncated || !is_being_read(truncated.error())) return;
      node_->disk.run_all();
    }
  }

  void restart_process(FaultyFileSystem& files) {
    files.stop();
    node_.reset();
    files.resume();
    start(files);
    for (int i = 0; i < kLogs && node_->ok(); ++i) {
      Model& model = models_[static_cast<size_t>(i)];
      // The kill may have come before its creation has left the queue.
      Log* const log = node_->find(i) != nullptr ? node_->find(i) : node_->create(i);
      Values found = log != nullptr ? node_->read_all(*log) : Values();
      if (!node_->ok()) return;
      model.truncated.push_back(std::exchange(model.values, std::move(found)));
      // The node forgets this reader, so that its appends bypass the page cache again.
      node_->clock.advance(600'000);
      ASSERT_GE(model.values.size(), model.acknowledged);
      ++model.epoch;
    }
  }

  wire::SeededRandom random_;
  const JournaledDirectory::Writes writes_;
  std::array<Model, kLogs> models_;
  std::unique_ptr<JournaledDirectory> node_;
  int appends_ = 0;
};

class JournalCrashMatrix : public ::testing::TestWithParam<JournaledDirectory::Writes> {};
INSTANTIATE_TEST_SUITE_P(Writes, JournalCrashMatrix,
                         ::testing::Values(JournaledDirectory::Writes::kAtOnce,
                                           JournaledDirectory::Writes::kDeferred));

TEST_P(JournalCrashMatrix, NoAcknowledgedRecordIsLostAndNoHistoriesAreMixed) {
  for (int64_t seed = 1; seed <= 12 && !HasFailure(); ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    const CrashMatrix matrix{.make =
                                 [seed] {
                                   return std::make_unique<JournalWorkload>(
                                       static_cast<uint64_t>(seed), GetParam());
                                 },
                             .first = seed,
                             .stride = 12};
    EXPECT_GT(matrix.run(), 100);
  }
}

}  // namespace
}  // namespace storage::testing

// Stores that fail, for the tests of both coordinators.
#pragma once

#include <algorithm>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "cluster/coordinator/gathered_rows.h"
#include "gtest/gtest.h"
#include "storage/disk_executor.h"
#include "storage/kv/failed_cursor.h"
#include "storage/kv/recovering_store.h"
#include "tests/unit/cluster/fake_timers.h"
#include "tests/unit/storage/faulty/faulty_file_system.h"

namespace cluster::coordinator {

// Fails one operation, after `fail_after` others.
class FlakyStore final : public storage::KeyValueStore {
 public:
  explicit FlakyStore(storage::KeyValueStore& store) : store_(store) {}

  wire::Result<std::optional<std::string>> get(std::string_view key) const override {
    if (fails()) return failure();
    return store_.get(key);
  }
  wire::Status write(storage::WriteBatch batch) override {
    if (fails()) return failure();
    return store_.write(std::move(batch));
  }
  std::unique_ptr<storage::Cursor> cursor(std::string end) override {
    if (fails()) return std::make_unique<storage::FailedCursor>(failure());
    return store_.cursor(std::move(end));
  }
  bool has_failed() const { return fail_after < 0; }

  mutable int fail_after = -1;

 private:
  bool fails() const { return fail_after-- == 0; }
  static wire::Error failure() { return {wire::ErrorCode::kKafkaStorageError, "a bad block"}; }

  storage::KeyValueStore& store_;
};

// The program's store, with RocksDB on files in memory.  Damages each file in each way.
class DamageMatrix {
 public:
  struct Coordinator {
    std::function<void(storage::KeyValueStore&)> start;
    std::function<void()> stop;
    std::function<void(int round)> change;  // overwrites and deletes earlier state
    // Expects the right state, or an error that clients retry.  False if there was such an error.
    std::function<bool()> check;
  };
  enum class Moment { kAfterStop, kAfterKill, kWhileRunning };

  DamageMatrix(wire::ManualClock& clock, FakeTimers& timers, Coordinator coordinator)
      : clock_(clock), timers_(timers), coordinator_(std::move(coordinator)), files_(clock) {}

  void run(Moment moment) {
    const Files intact = prepare(moment);
    std::set<std::string> kinds;
    for (const auto& [name, content] : intact) {
      if (name == "LOCK") continue;
      kinds.insert(kind_of(name));
      for (const auto& [how, damaged] : damages_of(name, content)) {
        if (damaged == content) continue;
        SCOPED_TRACE(name + " " + how);
        restore(intact);
        try_damage(moment, name, damaged);
      }
    }
    EXPECT_EQ(kinds, (std::set<std::string>{".log", ".sst", "BOOT", "CHECKSUMS", "CURRENT",
                                            "IDENTITY", "MANIFEST-", "OPTIONS-"}));
  }

 private:
  using Files = std::map<std::string, std::string>;
  using Content = std::optional<std::string>;  // nothing: deleted
  static constexpr const char* kDirectory = "/state";
  // RocksStore writes a table at every sixteenth start.
  static constexpr int kRounds = 35;

  static std::string kind_of(std::string name) {
    std::erase_if(name, [](char c) { return c >= '0' && c <= '9'; });
    return name;
  }
  static std::string path_of(const std::string& name) {
    return storage::join_path(kDirectory, name);
  }

  Files prepare(Moment moment) {
    Files last;
    for (int round = 0; round < kRounds; ++round) {
      start();
      EXPECT_TRUE(coordinator_.check());
      if (round + 1 == kRounds) older_ = snapshot();
      coordinator_.change(round);
      timers_.advance(GatheredRows::kDelayMs);
      last = snapshot();
      stop();
    }
    return moment == Moment::kAfterKill ? last : snapshot();
  }

  std::map<std::string, Content> damages_of(const std::string& name, const std::string& content) {
    std::map<std::string, Content> damages{{"deleted", std::nullopt}};
    if (content.empty()) return damages;
    damages["emptied"] = "";
    damages["cut"] = content.substr(0, content.size() / 2);
    damages["zeroed"] =
        std::string(content).replace(0, 512, std::min<size_t>(512, content.size()), 0);
    for (const size_t at : {content.size() / 3, content.size() - 1}) {
      std::string flipped = content;
      flipped[at] = static_cast<char>(flipped[at] ^ 1);
      damages["flipped at " + std::to_string(at)] = flipped;
    }
    // An older version of the file, or else an older file of its kind.
    for (const auto& [older, older_content] : older_) {
      if (kind_of(older) == kind_of(name) && older <= name && older_content != content) {
        damages["replaced"] = older_content;
      }
    }
    return damages;
  }

  void try_damage(Moment moment, const std::string& name, const Content& damaged) {
    if (moment == Moment::kWhileRunning) {
      start();
      // The start has replaced the MANIFEST and the OPTIONS.
      if (!files_.exists(path_of(name))) return damage_successor(name, damaged);
    }
    finish(moment, name, damaged);
  }
  void damage_successor(const std::string& name, const Content& damaged) {
    for (const auto& [newer, content] : snapshot()) {
      if (kind_of(newer) == kind_of(name)) return finish(Moment::kWhileRunning, newer, damaged);
    }
    stop();
    ADD_FAILURE() << "there is no such file any more";
  }
  void finish(Moment moment, const std::string& name, const Content& damaged) {
    testing::internal::CaptureStderr();
    clock_.advance(storage::RecoveringStore::kScanIntervalMinMs);
    put(name, damaged);
    if (moment != Moment::kWhileRunning) start();
    // Before the scan, after it, and after the rebuild.
    for (int i = 0; i < 3; ++i) {
      coordinator_.check();
      disk_.run_all();
      timers_.advance(100);
    }
    EXPECT_TRUE(coordinator_.check());
    stop();
    const std::string logged = testing::internal::GetCapturedStderr();
    // These two are the store's own, and it may write them again before it reads them.
    if (name != "BOOT" && (name != "CHECKSUMS" || moment != Moment::kWhileRunning)) {
      EXPECT_NE(logged.find(kDirectory), std::string::npos) << logged;
    }
    EXPECT_EQ(logged.find("in memory"), std::string::npos) << logged;
    start();
    EXPECT_TRUE(coordinator_.check()) << "after another start";
    stop();
  }

  void start() {
    store_.emplace(storage::RecoveringStore::Ports{
                       disk_, [this] { return clock_.monotonic_ms(); },
                       [this] { return storage::RocksStore::open(kDirectory, files_); }},
                   kDirectory);
    rows_.emplace(*store_, timers_);
    coordinator_.start(*rows_);
    disk_.run_all();
  }
  void stop() {
    coordinator_.stop();
    rows_.reset();
    store_.reset();
    disk_.run_all();
  }

  Files snapshot() {
    Files all;
    const auto entries = files_.list(kDirectory);
    for (const auto& entry : *entries) {
      all[entry.name] = std::string(storage::read_file(files_, path_of(entry.name))->view());
    }
    return all;
  }
  void restore(const Files& all) {
    for (const auto& [name, content] : snapshot()) put(name, std::nullopt);
    for (const auto& [name, content] : all) put(name, content);
  }
  // In place, so that an open file has the damage, too.
  void put(const std::string& name, const Content& content) {
    if (!content) {
      ASSERT_TRUE(files_.remove(path_of(name)).ok());
      return;
    }
    const auto file = files_.open(path_of(name), storage::OpenMode::kCreate);
    ASSERT_TRUE((*file)->truncate(0).ok());
    ASSERT_TRUE((*file)->write(0, wire::Bytes::copy(*content)).ok());
  }

  wire::ManualClock& clock_;
  FakeTimers& timers_;
  Coordinator coordinator_;
  storage::FaultyFileSystem files_;
  storage::ManualDiskExecutor disk_;
  std::optional<storage::RecoveringStore> store_;
  std::optional<GatheredRows> rows_;
  Files older_;
};

inline const auto kDamageMoments =
    ::testing::Values(DamageMatrix::Moment::kAfterStop, DamageMatrix::Moment::kAfterKill,
                      DamageMatrix::Moment::kWhileRunning);

}  // namespace cluster::coordinator

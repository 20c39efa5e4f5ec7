// What the store does about damage.  The coordinators' tests damage each of its files in turn.

#include "storage/kv/recovering_store.h"

#include "gtest/gtest.h"
#include "storage/kv/file_checksums.h"
#include "tests/unit/storage/faulty/faulty_file_system.h"
#include "wire/base/clock.h"

namespace storage {
namespace {

TEST(ChecksumList, IsReadAsItWasWrittenAndNoticesEachFlippedBit) {
  const ChecksumList list{.files = {{"000004.log", {7, 8, 0}}, {"000009.sst", {5'000, 1, 2}}},
                          .is_closed = true};
  const std::string text = format_checksums(list, 100);
  EXPECT_EQ(text.size(), 100U);
  EXPECT_EQ(*parse_checksums(text), list);
  for (size_t bit = 0; bit < text.size() * 8; ++bit) {
    std::string flipped = text;
    flipped[bit / 8] = static_cast<char>(flipped[bit / 8] ^ (1 << (bit % 8)));
    EXPECT_FALSE(parse_checksums(flipped).ok()) << bit;
  }
  EXPECT_FALSE(parse_checksums(format_checksums({.files = {{"../1.log", {}}}})).ok());
}

class RecoveringStoreTest : public ::testing::Test {
 protected:
  RecoveringStoreTest() {
    open();
    put("key");
    disk_.run_all();
  }

  void open() {
    store_.reset();
    store_.emplace(RecoveringStore::Ports{disk_, [this] { return clock_.monotonic_ms(); },
                                          [this] { return RocksStore::open("/state", files_); }},
                   "/state");
  }
  void put(const std::string& key) {
    WriteBatch batch;
    batch.put(key, "value");
    ASSERT_TRUE(store_->write(batch).ok());
  }
  bool has(const std::string& key) { return store_->get(key)->has_value(); }
  void create(const std::string& path) {
    ASSERT_TRUE(replace_file(files_, path, wire::Bytes::copy("other")).ok());
  }
  // Runs the scan until it finds the damage, and no further.
  void damage() {
    const uint64_t generation = store_->generation();
    create("/state/IDENTITY");
    clock_.advance(RecoveringStore::kScanIntervalMinMs);
    ASSERT_TRUE(store_->get("key").ok());
    while (store_->generation() == generation && !disk_.idle()) disk_.run_one();
    ASSERT_EQ(store_->generation(), generation + 1);
  }

  wire::ManualClock clock_;
  FaultyFileSystem files_{clock_};
  ManualDiskExecutor disk_;
  std::optional<RecoveringStore> store_;
};

TEST_F(RecoveringStoreTest, FailsUntilTheDamagedDatabaseIsReplaced) {
  damage();
  EXPECT_FALSE(store_->get("key").ok());
  EXPECT_FALSE(store_->write({}).ok());
  EXPECT_FALSE(store_->cursor({})->status().ok());
  disk_.run_all();
  EXPECT_EQ(store_->generation(), 1U);
  EXPECT_FALSE(has("key"));
  put("new");
  open();
  EXPECT_TRUE(has("new"));
}

TEST_F(RecoveringStoreTest, KeepsItsRowsInMemoryOnADiskThatDamagesThemAgainAndAgain) {
  for (int i = 0; i <= RecoveringStore::kFailuresMax; ++i) {
    damage();
    disk_.run_all();
  }
  put("new");
  EXPECT_TRUE(has("new"));
  EXPECT_FALSE(files_.exists("/state/CURRENT"));
}

TEST_F(RecoveringStoreTest, MayBeDestroyedWhileItIsReplaced) {
  damage();
  disk_.run_one();
  store_.reset();
  disk_.run_all();
  open();
  EXPECT_FALSE(has("key"));
}

TEST_F(RecoveringStoreTest, ManyStartsKeepTheRowsInFewFiles) {
  for (int i = 0; i < 40; ++i) {
    open();
    put(std::to_string(i));
    disk_.run_all();
  }
  EXPECT_TRUE(has("key"));
  EXPECT_TRUE(has("20"));
  EXPECT_LT(files_.list("/state")->size(), 30U);
}

TEST_F(RecoveringStoreTest, AKillInTheMiddleOfAWriteIsNoDamage) {
  // The first call writes the write-ahead file, the second the list.
  for (const int call : {1, 2}) {
    files_.plan(Fault::kStop, call);
    WriteBatch batch;
    batch.put("other", "value");
    (void)store_->write(batch);
    store_.reset();
    disk_.run_all();
    files_.resume();
    open();
    EXPECT_TRUE(has("key"));
    EXPECT_FALSE(has("other"));
  }
}

TEST_F(RecoveringStoreTest, ADatabaseOfAnEarlierReleaseIsEmptiedAndOtherFilesStay) {
  store_.reset();
  ASSERT_TRUE(files_.remove("/state/CHECKSUMS").ok());
  create("/state/notes.log");
  open();
  EXPECT_FALSE(has("key"));
  EXPECT_TRUE(files_.exists("/state/CHECKSUMS"));
  EXPECT_TRUE(files_.exists("/state/notes.log"));
}

TEST_F(RecoveringStoreTest, AWriteAheadFileOfAnotherDatabaseIsNotReplayed) {
  store_.reset();
  create("/state/000999.log");
  open();
  EXPECT_FALSE(has("key"));
  EXPECT_FALSE(files_.exists("/state/000999.log"));
}

TEST_F(RecoveringStoreTest, ADatabaseThatIsInUseIsLeftAlone) {
  EXPECT_FALSE(RocksStore::open("/state", files_).ok());
  open();
  EXPECT_TRUE(has("key"));
}

}  // namespace
}  // namespace storage

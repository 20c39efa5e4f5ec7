#include "storage/kv/rocks_store.h"

#include <algorithm>
#include <cstdarg>
#include <memory>
#include <utility>

#include "rocksdb/cache.h"
#include "rocksdb/db.h"
#include "rocksdb/env.h"
#include "rocksdb/filter_policy.h"
#include "rocksdb/options.h"
#include "rocksdb/table.h"
#include "rocksdb/utilities/table_properties_collectors.h"
#include "rocksdb/version.h"
#include "rocksdb/write_batch.h"
#include "storage/directory/boot_mark.h"
#include "storage/fs/posix_file_system.h"
#include "storage/kv/failed_cursor.h"
#include "storage/kv/file_checksums.h"
#include "storage/kv/rocks_file_system.h"
#include "wire/base/log.h"

namespace storage {
namespace {

constexpr size_t kMiB = size_t{1} << 20;
// A start that does not flush leaves one more write-ahead file.
constexpr int kWriteAheadFilesMax = 16;

struct StoreMemory {
  size_t cache_bytes = 0;
  size_t buffer_bytes = 0;
  // More than three fill only while the disk hangs.  When all are full, a write waits.
  int buffers = 0;
};

StoreMemory divide_store_memory(size_t bytes) {
  bytes = std::clamp(bytes, 4 * kMiB, RocksStore::kMemoryBytesMax);
  const size_t cache_bytes = std::min(bytes / 2, 32 * kMiB);
  // What is not yet in a table is replayed from the log at every start: 4 MiB are some ten
  // milliseconds.
  const size_t buffer_bytes = std::min(bytes / 8, 4 * kMiB);
  // A write that waits stalls all partitions, so a hanging disk may exceed a small share.
  constexpr int kBuffersMin = 16;
  const auto buffers = static_cast<int>((bytes - cache_bytes) / buffer_bytes);
  return {cache_bytes, buffer_bytes, std::max(buffers, kBuffersMin)};
}

rocksdb::Slice slice(std::string_view text) {
  return {text.data(), text.size()};
}
std::string_view view(const rocksdb::Slice& text) {
  return {text.data(), text.size()};
}

wire::Error failure(std::string_view what, const rocksdb::Status& status) {
  return {wire::ErrorCode::kKafkaStorageError,
          fmt::format("RocksDB could not {}: {}", what, status.ToString())};
}

void log_damage(const std::string& path, const wire::Error& error) {
  wire::log::warn("the coordinator state in {} is damaged and is rebuilt from the log: {}", path,
                  error.detail);
}

wire::Status sync_all(FileSystem& files, const std::string& folder) {
  const auto entries = files.list(folder);
  if (!entries.ok()) return entries.error();
  for (const DirectoryEntry& entry : *entries) {
    if (entry.is_directory) continue;
    const auto file = files.open(join_path(folder, entry.name), OpenMode::kRead);
    if (!file.ok()) return file.error();
    if (auto status = (*file)->sync(); !status.ok()) return status;
  }
  return files.sync_directory(folder);
}

// RocksDB's own log goes nowhere: what it tells comes back as a status, and where the disk is full its
// debug builds (Debian's is one) abort when they write to it again.
class NoInfoLog final : public rocksdb::Logger {
 public:
  using Logger::Logv;
  void Logv(const char*, va_list) override {}
};

// Filters and indexes are in blocks of 4 KiB, so a miss of the cache reads little, and scans cannot push
// them out.  Those of 10 million offsets take about 20 MiB.  The cache grows only with its use.
rocksdb::BlockBasedTableOptions table_options(size_t cache_bytes) {
  rocksdb::BlockBasedTableOptions table;
  // RocksDB 9 defaults to 6, which a build with RocksDB 7.8 takes for damage.
  table.format_version = 5;
  // One thread reads, so one shard.
  table.block_cache = rocksdb::NewLRUCache(cache_bytes, /*num_shard_bits=*/0,
                                           /*strict_capacity_limit=*/false,
                                           /*high_pri_pool_ratio=*/0.75);
  table.filter_policy.reset(rocksdb::NewBloomFilterPolicy(10));
  table.index_type = rocksdb::BlockBasedTableOptions::kTwoLevelIndexSearch;
  table.partition_filters = true;
  table.data_block_index_type = rocksdb::BlockBasedTableOptions::kDataBlockBinaryAndHash;
  table.cache_index_and_filter_blocks = true;
  table.cache_index_and_filter_blocks_with_high_priority = true;
  table.pin_top_level_index_and_filter = true;
  table.pin_l0_filter_and_index_blocks_in_cache = true;
  return table;
}

// An idle broker must stay small, and most have few megabytes of rows.
rocksdb::Options store_options(const StoreMemory& memory) {
  rocksdb::Options options;
  options.create_if_missing = true;
  options.compression = rocksdb::kNoCompression;
  options.write_buffer_size = memory.buffer_bytes;
  options.arena_block_size =
      memory.buffer_bytes / 16;  // else an eighth of the buffer is touched at once
  options.max_write_buffer_number = 3;
  // A read of a row that is in a table skips the search of the buffers.
  options.memtable_whole_key_filtering = true;
  options.memtable_prefix_bloom_size_ratio = 0.02;
  options.max_total_wal_size = 16 * kMiB;
  options.max_background_jobs = 2;
  options.max_bgerror_resume_count = 0;  // a failed write is the last: see move_to_memory()
  options.allow_concurrent_memtable_write = false;  // there is one writer
  options.max_open_files = 256;
  options.max_file_opening_threads = 1;
  options.skip_stats_update_on_db_open = true;
#if ROCKSDB_MAJOR < 10  // later versions drop the option
  options.skip_checking_sst_file_sizes_on_db_open = true;
#endif
  options.info_log = std::make_shared<NoInfoLog>();
  options.stats_dump_period_sec = 0;
  options.stats_persist_period_sec = 0;
  options.wal_recovery_mode = rocksdb::WALRecoveryMode::kTolerateCorruptedTailRecords;
  // Small tables, so that a compaction rewrites little, and 256 open ones hold 50 million offsets.
  options.target_file_size_base = 16 * kMiB;
  options.max_bytes_for_level_base = 64 * kMiB;
  // A table with a long run of deleted rows is compacted at once: scans would walk over them.
  options.table_properties_collector_factories.push_back(
      rocksdb::NewCompactOnDeletionCollectorFactory(/*sliding_window_size=*/4096,
                                                    /*deletion_trigger=*/2048));
  options.table_factory.reset(
      rocksdb::NewBlockBasedTableFactory(table_options(memory.cache_bytes)));
  return options;
}

class RocksCursor final : public Cursor {
 public:
  RocksCursor(rocksdb::DB& db, std::string end, FileChecksums& checksums)
      : end_(std::move(end)), bound_(end_), checksums_(checksums) {
    rocksdb::ReadOptions options;
    if (!end_.empty()) options.iterate_upper_bound = &bound_;
    iterator_.reset(db.NewIterator(options));
  }

  void seek(std::string_view key) override { iterator_->Seek(slice(key)); }
  bool valid() const override { return iterator_->Valid(); }
  wire::Status status() const override {
    if (iterator_->status().ok()) return {};
    return checksums_.report_damage(failure("read", iterator_->status()));
  }
  void next() override { iterator_->Next(); }
  std::string_view key() const override { return view(iterator_->key()); }
  std::string_view value() const override { return view(iterator_->value()); }

 private:
  const std::string end_;
  const rocksdb::Slice bound_;  // the iterator points to it
  std::unique_ptr<rocksdb::Iterator> iterator_;
  FileChecksums& checksums_;
};

// The files that an earlier process has left, if they can be trusted.  Else logs why not.
std::optional<ChecksumList> trusted_files(FileSystem& files, const std::string& path) {
  const auto has = [&](std::string_view name) { return files.exists(join_path(path, name)); };
  if (!has(kChecksumsFile)) {
    if (has("CURRENT") || has(kBootMarkFile)) {
      wire::log::info(
          "the coordinator state in {} is rebuilt from the log: it has no file {}. An earlier "
          "release wrote it, or the file was deleted",
          path, kChecksumsFile);
    }
    return std::nullopt;
  }
  if (!nothing_lost(files, path)) {
    wire::log::info(
        "the coordinator state in {} is rebuilt from the log: the machine has stopped while it was "
        "in use, it has failed, or its file {} is damaged",
        path, kBootMarkFile);
    return std::nullopt;
  }
  auto list = recover_database_files(files, path);
  if (list.ok()) return std::move(*list);
  log_damage(path, list.error());
  return std::nullopt;
}

enum class OldFiles { kKeepIfIntact, kRemove };

// Returns the files that RocksDB finds in the directory afterwards.
wire::Result<ChecksumList> prepare_directory(FileSystem& files, const std::string& path,
                                             OldFiles old_files) {
  // RocksDB's own lock: the files of another process must not be touched.
  const auto lock = files.lock(join_path(path, "LOCK"));
  if (!lock.ok()) return lock.error();
  std::optional<ChecksumList> list;
  if (old_files == OldFiles::kKeepIfIntact) list = trusted_files(files, path);
  if (!list) {
    if (auto removed = remove_database_files(files, path); !removed.ok()) return removed.error();
  }
  if (auto marked = mark_in_use(files, path); !marked.ok()) return marked.error();
  return std::move(list).value_or(ChecksumList());
}

}  // namespace

RocksStore::RocksStore(std::string path, FileSystem& files, StoreWrites writes, size_t memory_bytes)
    : path_(std::move(path)), files_(files), writes_(writes), memory_bytes_max_(memory_bytes) {}

RocksStore::~RocksStore() {
  if (db_ == nullptr || memory_ != nullptr) return;
  const rocksdb::Status closed = db_->Close();
  db_.reset();
  if (!checksums_->damage().ok()) {
    if (auto removed = remove_database_files(files_, path_); !removed.ok()) {
      wire::log::warn("closing {}: {}", path_, removed.error().detail);
    }
    unmark(files_, path_);
    return;
  }
  wire::Status marked = closed.ok() ? checksums_->close() : failure("close", closed);
  if (marked.ok()) marked = sync_all(files_, path_);
  if (marked.ok()) marked = mark_clean(files_, path_);
  // No harm but a slower start after the machine has been switched off.
  if (!marked.ok()) wire::log::warn("closing {}: {}", path_, marked.error().detail);
}

wire::Result<std::unique_ptr<RocksStore>> RocksStore::open(const std::string& path,
                                                           StoreWrites writes,
                                                           size_t memory_bytes) {
  static PosixFileSystem files;  // without a state of its own
  return open(path, files, FileAccess::kOwn, writes, memory_bytes);
}

wire::Result<std::unique_ptr<RocksStore>> RocksStore::open(const std::string& path,
                                                           FileSystem& files) {
  return open(path, files, FileAccess::kPort, StoreWrites::kDirect, kMemoryBytesMax);
}

wire::Result<std::unique_ptr<RocksStore>> RocksStore::open(const std::string& path,
                                                           FileSystem& files, FileAccess access,
                                                           StoreWrites writes,
                                                           size_t memory_bytes) {
  if (auto made = make_durable_directory(files, path); !made.ok()) return made.error();
  auto list = prepare_directory(files, path, OldFiles::kKeepIfIntact);
  if (!list.ok()) return list.error();
  std::unique_ptr<RocksStore> store(new RocksStore(path, files, writes, memory_bytes));
  wire::Status opened = store->open_database(*list, access);
  if (!opened.ok() && !list->files.empty()) {
    log_damage(path, opened.error());
    list = prepare_directory(files, path, OldFiles::kRemove);
    if (!list.ok()) return list.error();
    opened = store->open_database(*list, access);
  }
  if (!opened.ok()) return opened.error();
  return store;
}

size_t RocksStore::memory_bytes() const {
  if (db_ == nullptr) return 0;
  using Names = rocksdb::DB::Properties;
  size_t sum = 0;
  for (const std::string* name : {&Names::kBlockCacheUsage, &Names::kSizeAllMemTables}) {
    if (uint64_t bytes = 0; db_->GetIntProperty(*name, &bytes)) sum += bytes;
  }
  return sum;
}

wire::Status RocksStore::open_database(ChecksumList list, FileAccess access) {
  const StoreMemory memory = divide_store_memory(memory_bytes_max_);
  rocksdb::Options options = store_options(memory);
  if (writes_ == StoreWrites::kBuffered) options.max_write_buffer_number = memory.buffers;
  options.avoid_flush_during_recovery =
      std::count_if(list.files.begin(), list.files.end(), [](const auto& file) {
        return file.first.ends_with(".log");
      }) < kWriteAheadFilesMax;
  // On the port, obsolete files are removed before open() returns: faults are planned by the number
  // of a call, and the file systems of tests are for one thread.
  options.avoid_unnecessary_blocking_io = access == FileAccess::kOwn;
  auto checksums = FileChecksums::open(files_, path_, std::move(list));
  if (!checksums.ok()) return checksums.error();
  environment_ = access == FileAccess::kOwn ? make_rocks_environment(**checksums)
                                            : make_rocks_environment(**checksums, files_);
  checksums_ = std::move(*checksums);
  options.env = environment_.get();
#if ROCKSDB_MAJOR < 10
  rocksdb::DB* db = nullptr;
  const rocksdb::Status status = rocksdb::DB::Open(options, path_, &db);
  db_.reset(db);
#else
  const rocksdb::Status status = rocksdb::DB::Open(options, path_, &db_);
#endif
  if (!status.ok()) return failure("open " + path_, status);
  return {};
}

wire::Result<std::optional<std::string>> RocksStore::get(std::string_view key) const {
  if (memory_ != nullptr) return memory_->get(key);
  if (auto damage = checksums_->damage(); !damage.ok()) return damage.error();
  std::string value;
  const rocksdb::Status status = db_->Get(rocksdb::ReadOptions(), slice(key), &value);
  if (status.IsNotFound()) return std::optional<std::string>();
  if (!status.ok()) return checksums_->report_damage(failure("read", status));
  return std::optional<std::string>(std::move(value));
}

wire::Status RocksStore::write(WriteBatch batch) {
  if (memory_ != nullptr) return memory_->write(std::move(batch));
  if (auto damage = checksums_->damage(); !damage.ok()) return damage;
  rocksdb::WriteBatch changes;
  for (const WriteBatch::Change& change : batch.changes()) {
    rocksdb::Status added;
    switch (change.kind) {
      case WriteBatch::Kind::kPut:
        added = changes.Put(slice(change.key), slice(change.value));
        break;
      case WriteBatch::Kind::kErase:
        added = changes.Delete(slice(change.key));
        break;
      case WriteBatch::Kind::kEraseRange:
        added = changes.DeleteRange(slice(change.key), slice(change.value));
        break;
    }
    if (!added.ok()) return checksums_->report_damage(failure("add to a batch", added));
  }
  rocksdb::WriteOptions options;
  options.disableWAL = writes_ == StoreWrites::kBuffered;
  const rocksdb::Status status = db_->Write(options, &changes);
  if (status.ok()) return {};
  if (status.IsCorruption() || status.IsPathNotFound()) {
    return checksums_->report_damage(failure("write", status));
  }
  if (auto moved = move_to_memory(failure("write", status)); !moved.ok()) return moved;
  return memory_->write(std::move(batch));
}

// RocksDB is not written to again; reading goes on to work.
wire::Status RocksStore::move_to_memory(const wire::Error& why) {
  auto memory = std::make_unique<MemoryStore>();
  WriteBatch rows;
  const auto from = cursor({});
  for (from->seek({}); from->valid(); from->next()) {
    rows.put(std::string(from->key()), std::string(from->value()));
  }
  // Whatever comes of it, the next start makes the database anew.
  unmark(files_, path_);
  if (!from->status().ok()) return from->status();
  wire::log::error(
      "{} (odradek.state.dir) cannot be written: {}. Coordinator state is kept in memory until the "
      "next start, which rebuilds it from the log",
      path_, why.detail);
  auto written = memory->write(std::move(rows));
  memory_ = std::move(memory);
  return written;
}

std::unique_ptr<Cursor> RocksStore::cursor(std::string end) {
  if (memory_ != nullptr) return memory_->cursor(std::move(end));
  if (auto damage = checksums_->damage(); !damage.ok()) {
    return std::make_unique<FailedCursor>(std::move(damage));
  }
  return std::make_unique<RocksCursor>(*db_, std::move(end), *checksums_);
}

}  // namespace storage

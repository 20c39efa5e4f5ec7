// The key-value store on disk: one RocksDB.
//
// Nothing is synced before it closes.  StoreWrites says what is there if only the process dies.  open() starts
// with an empty database after a crash of the machine (boot_mark.h), and if a file is damaged
// (file_checksums.h).  The coordinators then replay their logs into it.
//
// Damage that shows later fails all further operations (recovering_store.h replaces the store).
// When a write fails for another reason (the disk is full), the rows move to memory, where the store
// goes on until it is closed.  After either, the next open() starts with an empty database.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "storage/fs/file_system.h"
#include "storage/kv/key_value_store.h"
#include "storage/kv/memory_store.h"

namespace rocksdb {
class DB;
class Env;
}  // namespace rocksdb

namespace storage {

class FileChecksums;
struct ChecksumList;

class RocksStore final : public KeyValueStore {
 public:
  // It has no use for more.
  static constexpr size_t kMemoryBytesMax = size_t{288} << 20;

  // Opens the database in the directory `path`, creating it (and its parents), with RocksDB's own
  // files.  Its cache and write buffers take `memory_bytes` at most.
  static wire::Result<std::unique_ptr<RocksStore>> open(const std::string& path,
                                                        StoreWrites writes = StoreWrites::kDirect,
                                                        size_t memory_bytes = kMemoryBytesMax);
  // The same on the files of the port (rocks_file_system.h), which outlives the store.
  static wire::Result<std::unique_ptr<RocksStore>> open(const std::string& path, FileSystem& files);
  // Syncs what was written, so that a stop of the machine takes nothing from now on.
  ~RocksStore() override;

  wire::Result<std::optional<std::string>> get(std::string_view key) const override;
  wire::Status write(WriteBatch batch) override;
  std::unique_ptr<Cursor> cursor(std::string end) override;
  size_t memory_bytes() const override;

  // For scans, on any thread.
  const std::shared_ptr<FileChecksums>& checksums() const { return checksums_; }

 private:
  enum class FileAccess { kOwn, kPort };

  static wire::Result<std::unique_ptr<RocksStore>> open(const std::string& path, FileSystem& files,
                                                        FileAccess access, StoreWrites writes,
                                                        size_t memory_bytes);
  RocksStore(std::string path, FileSystem& files, StoreWrites writes, size_t memory_bytes);
  wire::Status open_database(ChecksumList list, FileAccess access);
  wire::Status move_to_memory(const wire::Error& why);

  const std::string path_;
  FileSystem& files_;
  const StoreWrites writes_;
  const size_t memory_bytes_max_;
  std::shared_ptr<FileChecksums> checksums_;
  std::unique_ptr<rocksdb::Env> environment_;
  std::unique_ptr<rocksdb::DB> db_;
  std::unique_ptr<MemoryStore> memory_;  // after a write to db_ has failed
};

}  // namespace storage

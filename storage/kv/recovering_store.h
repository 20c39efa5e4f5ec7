// A RocksStore that is replaced by an empty one when it turns out to be damaged.
//
//   serving --an operation fails, or a scan finds damage--> replacing --reopened--> serving
//
// generation() rises at the failure, which tells the coordinators to rebuild their rows from the
// logs.  While the database is replaced, on the executor, all operations fail.  If it cannot be
// opened, or is damaged again and again, the rows are kept in memory until the next start.
//
// While the store is in use, the executor scans its files for damage: first after the start, then
// with a thousandth of its time.
//
// Used by one shard.  A cursor must not outlive the turn of the event loop in which it was made.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "storage/disk_executor.h"
#include "storage/kv/key_value_store.h"
#include "storage/kv/rocks_store.h"
#include "wire/base/types.h"

namespace storage {

class RecoveringStore final : public KeyValueStore {
 public:
  static constexpr wire::DurationMs kScanIntervalMinMs = 10'000;
  static constexpr wire::DurationMs kScanIntervalMaxMs = 3'600'000;
  // More failures than this, each within kFailureWindowMs of the last, mean a bad disk.
  static constexpr int kFailuresMax = 3;
  static constexpr wire::DurationMs kFailureWindowMs = 600'000;

  struct Ports {
    DiskExecutor& disk;  // outlives the store
    std::function<wire::DurationMs()> monotonic_ms;
    // Called by the constructor, and on the executor.
    std::function<wire::Result<std::unique_ptr<RocksStore>>()> open;
  };

  // Opens the database, and so blocks.  May run on another thread than the shard.
  RecoveringStore(Ports ports, std::string directory);
  ~RecoveringStore() override;

  wire::Result<std::optional<std::string>> get(std::string_view key) const override;
  wire::Status write(WriteBatch batch) override;
  std::unique_ptr<Cursor> cursor(std::string end) override;
  uint64_t generation() const override;
  size_t memory_bytes() const override;

 private:
  class Database;

  // Jobs of the executor hold weak pointers to it.
  std::shared_ptr<Database> database_;
};

}  // namespace storage

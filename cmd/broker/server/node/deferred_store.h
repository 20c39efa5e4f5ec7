// The database of the coordinators while it is being opened: opening takes longer than the rest of a start, and a broker
// without groups needs it late or never.  Whoever uses it before it is open waits.
#pragma once

#include <future>
#include <memory>
#include <string>

#include "storage/disk_executor.h"
#include "storage/kv/key_value_store.h"

namespace server {

class DeferredStore final : public storage::KeyValueStore {
 public:
  // Opens the database in `directory` on the executor, as a storage::RecoveringStore.
  // REQUIRES: the executor outlives this.
  DeferredStore(storage::DiskExecutor& disk, std::string directory, storage::StoreWrites writes,
                size_t memory_bytes);
  // Waits until the opening has ended.
  ~DeferredStore() override;

  wire::Result<std::optional<std::string>> get(std::string_view key) const override;
  wire::Status write(storage::WriteBatch batch) override;
  std::unique_ptr<storage::Cursor> cursor(std::string end) override;
  // These do not wait.
  size_t memory_bytes() const override { return store_ == nullptr ? 0 : store_->memory_bytes(); }
  uint64_t generation() const override { return store_ == nullptr ? 0 : store_->generation(); }

 private:
  storage::KeyValueStore& store() const;

  std::shared_future<std::shared_ptr<storage::KeyValueStore>> opened_;
  mutable storage::KeyValueStore* store_ = nullptr;  // from the first use on
};

}  // namespace server

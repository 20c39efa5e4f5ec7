#include "cmd/broker/server/node/deferred_store.h"

#include <chrono>
#include <utility>

#include "storage/fs/posix_file_system.h"
#include "storage/kv/recovering_store.h"

namespace server {
namespace {

wire::DurationMs steady_ms() {
  const auto now = std::chrono::steady_clock::now().time_since_epoch();
  return std::chrono::duration_cast<std::chrono::milliseconds>(now).count();
}

std::shared_ptr<storage::KeyValueStore> open_store(storage::DiskExecutor& disk,
                                                   const std::string& directory,
                                                   storage::StoreWrites writes,
                                                   size_t memory_bytes) {
  auto open = [directory, writes, memory_bytes,
               is_first = true]() mutable -> wire::Result<std::unique_ptr<storage::RocksStore>> {
    // A log directory that has vanished while the node runs must not be created again.
    const std::string parent = storage::parent_path(directory);
    if (!std::exchange(is_first, false) && !storage::PosixFileSystem().exists(parent)) {
      return storage::file_failure("open", parent, "No such file or directory");
    }
    return storage::RocksStore::open(directory, writes, memory_bytes);
  };
  return std::make_shared<storage::RecoveringStore>(
      storage::RecoveringStore::Ports{disk, steady_ms, std::move(open)}, directory);
}

}  // namespace

DeferredStore::DeferredStore(storage::DiskExecutor& disk, std::string directory,
                             storage::StoreWrites writes, size_t memory_bytes) {
  auto promise = std::make_shared<std::promise<std::shared_ptr<storage::KeyValueStore>>>();
  opened_ = promise->get_future().share();
  disk.run(
      [promise, &disk, writes, memory_bytes, directory = std::move(directory)] {
        promise->set_value(open_store(disk, directory, writes, memory_bytes));
      },
      [] {});
}

DeferredStore::~DeferredStore() {
  opened_.wait();
}

storage::KeyValueStore& DeferredStore::store() const {
  if (store_ == nullptr) store_ = opened_.get().get();
  return *store_;
}

wire::Result<std::optional<std::string>> DeferredStore::get(std::string_view key) const {
  return store().get(key);
}

wire::Status DeferredStore::write(storage::WriteBatch batch) {
  return store().write(std::move(batch));
}

std::unique_ptr<storage::Cursor> DeferredStore::cursor(std::string end) {
  return store().cursor(std::move(end));
}

}  // namespace server

// Files in memory: for odradek.durability=memory, and for tests.
//
// Contents live in chunks, so that a segment grows without being copied.  A mutex guards the names,
// because deletions and syncs come from the disk pool; a file's content follows the rule of File.
#pragma once

#include <atomic>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "storage/fs/file_system.h"
#include "wire/base/clock.h"

namespace storage {

class MemoryFile;

class MemoryFileSystem final : public FileSystem {
 public:
  // REQUIRES: clock outlives this.  It stamps the modification times.  With a capacity, space() tells
  // what is left of it.  No write fails for that, because it would take its log directory offline.
  explicit MemoryFileSystem(const wire::Clock& clock, std::optional<int64_t> capacity_bytes = {})
      : clock_(clock), capacity_bytes_(capacity_bytes) {}

  wire::Result<std::shared_ptr<File>> open(const std::string& path, OpenMode mode) override;
  bool exists(const std::string& path) override;
  wire::Result<FileInfo> info(const std::string& path) override;
  std::optional<DiskSpace> space(const std::string& path) override;
  wire::Status rename(const std::string& from, const std::string& to) override;
  wire::Status remove(const std::string& path) override;
  wire::Result<std::vector<DirectoryEntry>> list(const std::string& path) override;
  wire::Status make_directory(const std::string& path) override;
  wire::Status remove_directory(const std::string& path) override;
  wire::Status sync_directory(const std::string& path) override;
  wire::Result<std::unique_ptr<FileLock>> lock(const std::string& path) override;
  // Nothing outlives the memory.
  std::string boot_id() override { return "memory"; }

 private:
  struct Locks;

  const wire::Clock& clock_;
  const std::optional<int64_t> capacity_bytes_;
  // A file that was removed counts until it is closed, and it may outlive this object.
  const std::shared_ptr<std::atomic<int64_t>> used_bytes_ =
      std::make_shared<std::atomic<int64_t>>();
  std::mutex mutex_;
  // A directory is a path without a file.  Sorted: a directory's entries lie behind it.
  std::map<std::string, std::shared_ptr<MemoryFile>> names_;
  std::shared_ptr<Locks> locks_;
};

}  // namespace storage

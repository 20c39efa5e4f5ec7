// The file system of the machine.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "storage/fs/file_system.h"

namespace storage {

class DiskShares;

class PosixFileSystem final : public FileSystem {
 public:
  PosixFileSystem();

  wire::Result<std::shared_ptr<File>> open(const std::string& path, OpenMode mode) override;
  wire::Result<std::shared_ptr<ReadableFile>> open_uncached(const std::string& path) override;
  // A smaller append would spend more on its two partial pages than it saves.
  int64_t uncached_bytes_min() const override { return 48 << 10; }
  void drop_cached_pages(const std::string& path) override;
  bool exists(const std::string& path) override;
  wire::Result<FileInfo> info(const std::string& path) override;
  std::optional<DiskSpace> space(const std::string& path) override;
  wire::Status rename(const std::string& from, const std::string& to) override;
  wire::Status remove(const std::string& path) override;
  wire::Status remove_in_steps(const std::string& path) override;
  wire::Result<std::vector<DirectoryEntry>> list(const std::string& path) override;
  wire::Status make_directory(const std::string& path) override;
  wire::Status remove_directory(const std::string& path) override;
  wire::Status sync_directory(const std::string& path) override;
  wire::Result<std::unique_ptr<FileLock>> lock(const std::string& path) override;
  std::string boot_id() override;

 private:
  const std::shared_ptr<DiskShares> shares_;
};

}  // namespace storage

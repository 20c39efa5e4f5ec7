// A file system that keeps only so many files open, however many its users hold.
//
// When descriptors are short it closes the files that were used least recently, and opens each again at
// its next use.  Linux may not report a failed write-back to a descriptor that is opened later.  So a file
// with unsynced writes is closed last, and leaves a WriteWatch for its next sync.  Where there can be no
// further watch, it is synced first, which blocks whoever opens the next file.
//
// A file follows the renames that are made here.  One that is removed is not synced.  It may be closed like
// any other: then its reads fail, and its writes do nothing.  Thread-safe.
#pragma once

#include <climits>
#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "storage/fs/file_system.h"

namespace storage {

class DescriptorCache final : public FileSystem {
 public:
  struct Limits {
    size_t open_files_max = SIZE_MAX;
    // The system gives the lowest free descriptor.  One from here on means that few are left, whoever
    // has the others.
    int scarce_descriptor = INT_MAX;
    // Each is a mapping, of which Linux allows a process 65,530.
    size_t watches_max = 30'000;
  };

  DescriptorCache(std::shared_ptr<FileSystem> files, Limits limits);

  size_t open_files() const;

  wire::Result<std::shared_ptr<File>> open(const std::string& path, OpenMode mode) override;
  // The file keeps its descriptor, so it is for a short use.
  wire::Result<std::shared_ptr<ReadableFile>> open_uncached(const std::string& path) override;
  wire::Status rename(const std::string& from, const std::string& to) override;
  wire::Status remove(const std::string& path) override;
  wire::Status remove_in_steps(const std::string& path) override;
  wire::Result<std::vector<DirectoryEntry>> list(const std::string& path) override;
  wire::Status sync_directory(const std::string& path) override;

  int64_t uncached_bytes_min() const override { return files_->uncached_bytes_min(); }
  void drop_cached_pages(const std::string& path) override { files_->drop_cached_pages(path); }
  bool exists(const std::string& path) override { return files_->exists(path); }
  wire::Result<FileInfo> info(const std::string& path) override { return files_->info(path); }
  std::optional<DiskSpace> space(const std::string& path) override { return files_->space(path); }
  wire::Status make_directory(const std::string& path) override {
    return files_->make_directory(path);
  }
  wire::Status remove_directory(const std::string& path) override {
    return files_->remove_directory(path);
  }
  wire::Result<std::unique_ptr<FileLock>> lock(const std::string& path) override {
    return files_->lock(path);
  }
  std::string boot_id() override { return files_->boot_id(); }

 private:
  class CachedFile;
  class Table;

  const std::shared_ptr<FileSystem> files_;
  const std::shared_ptr<Table> table_;  // a file may outlive the cache
};

}  // namespace storage

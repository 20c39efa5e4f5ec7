// A disk that fails on command, for tests: the crash matrix runs a workload again and again and
// stops it at every call.
//
// It keeps, beside what a program sees, what would be there after a power cut: a file's bytes as of
// its last sync(), and a directory's names as of its last sync_directory().  That is stricter than
// any real file system, and what POSIX promises. Calls that change something are counted from 1;
// the plan says what happens at one of them.
//
// For the thread that made it: whatever would call from another one would be counted by chance, and
// is a mistake that ends the test.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <thread>
#include <utility>
#include <vector>

#include "storage/fs/file_system.h"
#include "wire/base/clock.h"

namespace storage {

enum class Fault {
  kNone,
  kFail,  // the call answers EIO and does nothing; later ones work
  kStop,  // this and all later ones answer an error and do nothing: the power is off
  kTear,  // as kStop, but of a write the first half reaches the file; at every second call the
          // size does too, with zeros for the rest.  Of an uncached write any sectors may arrive
};

class FaultyFileSystem final : public FileSystem {
 public:
  // REQUIRES: clock outlives this.
  explicit FaultyFileSystem(const wire::Clock& clock);
  ~FaultyFileSystem() override;

  // Syncs of files say that they are done and do nothing: a mistake that tests must find.
  void ignore_syncs() { ignores_syncs_ = true; }
  // The same of directories.
  void ignore_directory_syncs() { ignores_directory_syncs_ = true; }

  // From now on nothing is in memory: read_cached() has no bytes of a file before its prefetch().
  void evict_all() { ++evictions_; }

  // From now on what is in memory is sendable(), from this descriptor, which nobody is to use.
  void lend_descriptors() { lends_descriptors_ = true; }
  static constexpr int kLentDescriptor = 1 << 30;

  // From this size on, appends bypass the page cache.  By default none does.
  void set_uncached_bytes_min(int64_t bytes) { uncached_bytes_min_ = bytes; }
  // As on a file system that has no such writes.
  void refuse_uncached_writes() { refuses_uncached_writes_ = true; }
  int64_t uncached_writes() const { return uncached_writes_; }

  // What space() answers.  No write fails for it.
  void set_space(DiskSpace space) { space_ = space; }

  size_t open_files() const { return static_cast<size_t>(handles_.use_count() - 1); }

  // Sees each call before it happens, also those that only read.  If it returns an error, the call
  // fails with it and does nothing.  `path` is the one by which a file was opened.  Operations:
  // create, write, fdatasync, truncate, rename, remove, mkdir, rmdir, fsync; open, read, stat, list.
  using Interceptor =
      std::function<wire::Status(std::string_view operation, const std::string& path)>;
  void intercept(Interceptor interceptor) { interceptor_ = std::move(interceptor); }

  // Sees the bytes of each write that reaches a file.
  using WriteObserver =
      std::function<void(const std::string& path, int64_t position, std::string_view bytes)>;
  void observe_writes(WriteObserver observer) { write_observer_ = std::move(observer); }

  // Sees the close of each file that has been removed or replaced: a real one frees its blocks then.
  using CloseObserver = std::function<void(const std::string& path)>;
  void observe_closes_of_removed(CloseObserver observer) { *handles_ = std::move(observer); }

  // For the interceptor: the read is of what is in memory, and cannot wait.
  bool is_reading_cached() const { return is_reading_cached_; }

  // What happens at the `call`th changing call from now on.
  void plan(Fault fault, int64_t call);
  // Changing calls since the plan was made.
  int64_t calls() const { return calls_; }
  bool stopped() const { return stopped_; }
  // The power goes now.
  void stop() { stopped_ = true; }
  // After stop(): as if only the process had died.  No File or FileLock opened before may be used.
  void resume();

  // As on Linux: what was not synced never reaches the disk, but reads still see it.  Only the next
  // sync of each file fails.
  void fail_write_back();

  // The power comes back: only what was synced is there.  No File or FileLock opened before may be
  // used.
  void lose_unsynced();
  // The same, but of each file and of each directory it is a matter of luck whether what was not
  // synced is there: disks write back in no order.
  void lose_some_unsynced(uint64_t seed);
  // The same, but of half of the files only the first part of it is there: behind lies what was there
  // before, or nothing.
  void tear_unsynced(uint64_t seed);
  // The process died but the machine went on: everything written is there.
  void keep_all();

  wire::Result<std::shared_ptr<File>> open(const std::string& path, OpenMode mode) override;
  int64_t uncached_bytes_min() const override { return uncached_bytes_min_; }
  bool exists(const std::string& path) override;
  wire::Result<FileInfo> info(const std::string& path) override;
  std::optional<DiskSpace> space(const std::string& /*path*/) override { return space_; }
  wire::Status rename(const std::string& from, const std::string& to) override;
  wire::Status remove(const std::string& path) override;
  wire::Result<std::vector<DirectoryEntry>> list(const std::string& path) override;
  wire::Status make_directory(const std::string& path) override;
  wire::Status remove_directory(const std::string& path) override;
  wire::Status sync_directory(const std::string& path) override;
  wire::Result<std::unique_ptr<FileLock>> lock(const std::string& path) override;
  std::string boot_id() override { return std::to_string(boots_); }

 private:
  class Handle;
  struct Node;
  using NodePtr = std::shared_ptr<Node>;

  // Counts a changing call; an error if it must not happen.  `torn` is set if half of a write is to
  // be done.
  wire::Status count(const char* operation, const std::string& path, bool* torn = nullptr);
  wire::Status ask_interceptor(std::string_view operation, const std::string& path) const {
    return interceptor_ ? interceptor_(operation, path) : wire::Status();
  }
  template <typename Keep>
  void restart(Keep keep);
  NodePtr find(const std::string& path) const;
  // The directory that holds `path`, and the last part of it.
  std::pair<NodePtr, std::string> split(const std::string& path) const;

  const wire::Clock& clock_;
  const std::thread::id thread_ = std::this_thread::get_id();
  NodePtr root_;
  std::shared_ptr<std::set<std::string>> locks_;
  // Each has a copy.
  const std::shared_ptr<CloseObserver> handles_ = std::make_shared<CloseObserver>();
  Interceptor interceptor_;
  WriteObserver write_observer_;
  std::optional<DiskSpace> space_;
  Fault fault_ = Fault::kNone;
  int64_t fault_call_ = 0;
  int64_t calls_ = 0;
  bool stopped_ = false;
  int boots_ = 1;
  int evictions_ = 0;
  int64_t uncached_bytes_min_ = INT64_MAX;
  int64_t uncached_writes_ = 0;
  bool refuses_uncached_writes_ = false;
  bool ignores_syncs_ = false;
  bool ignores_directory_syncs_ = false;
  bool lends_descriptors_ = false;
  bool is_reading_cached_ = false;
};

}  // namespace storage

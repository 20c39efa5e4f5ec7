// The file system, as a port: everything that storage does to a disk goes through here.
//
// posix_file_system.h is the program's, behind descriptor_cache.h.  memory_file_system.h serves
// odradek.durability=memory and tests.  That of tests/unit/storage/faulty fails on command.
//
// Every failure but a lock that is held is KAFKA_STORAGE_ERROR with the operation, the path and the
// system's text.  A file that does not exist is such a failure too: ask exists() where absence is
// expected.
//
// Threads: a FileSystem may be used from any thread.  A File may be read, written and synced from
// different threads at once as long as the ranges differ, as with pread and pwrite; truncate()
// may run beside reads of what it keeps, and excludes all else.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "wire/base/bytes.h"
#include "wire/base/result.h"
#include "wire/base/types.h"

namespace storage {

// Hears of the failed write-backs of a file, and needs no descriptor for that.
class WriteWatch {
 public:
  virtual ~WriteWatch() = default;
  // After a sync of the file by any descriptor.  Blocks.
  virtual wire::Status check() = 0;
};

// Differs after each change of a file, by any process.
struct FileVersion {
  int64_t size = 0;
  int64_t changed_ns = 0;

  bool operator==(const FileVersion&) const = default;
};

// Whether a write passes through the page cache.
enum class Caching : bool { kKeep, kBypass };
// An uncached write begins and ends at multiples of this.
inline constexpr int64_t kUncachedPageBytes = 4'096;
// Names a write of a file, and all before it.
using WriteMark = uint64_t;

class ReadableFile {
 public:
  virtual ~ReadableFile() = default;
  // Fills `into` from `position` on.  Returns the bytes read: fewer than asked only at the end of
  // the file.
  virtual wire::Result<size_t> read(int64_t position, std::span<uint8_t> into) const = 0;
};

class File : public ReadableFile, public std::enable_shared_from_this<File> {
 public:
  // Writes all of `chunks`, one behind the other, at `position`; one system call if the kernel
  // takes them in one.
  virtual wire::Status write(int64_t position, std::span<const wire::Bytes> chunks) = 0;
  // Writes whole pages to the disk, past the page cache.  They still need a sync().  Returns false,
  // and writes nothing, if the file system has no such writes, or no buffer is free.
  virtual wire::Result<bool> write_uncached(int64_t /*position*/,
                                            std::span<const wire::Bytes> /*pages*/) {
    return false;
  }
  // As read(), of what is in memory: fewer bytes, or none, where the rest must come from a disk.
  // Where the system cannot tell, it waits like read().
  virtual wire::Result<size_t> read_cached(int64_t position, std::span<uint8_t> into) const {
    return read(position, into);
  }
  // These bytes as a part of the file (wire::Bytes::of_file), if they can be sent without waiting for a
  // disk.  Empty if some are not in memory or the system cannot tell, and of files without a descriptor.
  virtual wire::Bytes sendable(int64_t /*position*/, int64_t /*size*/) const { return {}; }
  // Does not wait for a disk.  Nothing if the system cannot tell without that.
  virtual std::optional<FileVersion> version() const { return std::nullopt; }
  // Blocks until these bytes are in memory, as far as there is room, and asks for those behind them:
  // who reads a file that nobody read for long reads on.
  virtual wire::Status prefetch(int64_t /*position*/, int64_t /*size*/) const { return {}; }
  // Puts the data, and the size, on the disk.  A failure is final: never call it again on this
  // file, the kernel may have dropped the very pages that it could not write.
  virtual wire::Status sync() = 0;
  // Linux keeps the pages that it could not write as if they were written, and reports that to the
  // next sync, also of another process.  This drops both: later reads see what the disk has, or is
  // still to get.  Waits for the write-back that is under way.
  virtual void forget_failed_writes() {}
  virtual wire::Status truncate(int64_t size) = 0;
  virtual wire::Result<int64_t> size() const = 0;
  // Reserves room behind the end without changing the size.  A hint: ignored where it is not
  // possible or would take much of what is free.
  virtual void allocate(int64_t position, int64_t size) = 0;
  // Gives that room back.  The time of the last write stays what it is.  May run beside sync().
  virtual void release_allocated() = 0;
  // FileInfo::modified_ms from now on, until the next write.  A hint, too.
  virtual void set_modified(wire::TimestampMs modified_ms) = 0;
  // -1 if it has none, or none for good.
  virtual int descriptor() const { return -1; }
  // Outlives this object.  Null if the system cannot do that.
  virtual std::unique_ptr<WriteWatch> watch_writes() { return nullptr; }
  // From now on it is not closed to spare a descriptor (descriptor_cache.h).
  virtual wire::Status keep_open() { return {}; }
  // False if its next use must open it again (descriptor_cache.h).
  virtual bool is_open() const { return true; }
  // It has no name any more, so its close may free its blocks.  False if that is not known.
  virtual bool is_removed() const { return false; }
  // Of a file that queues its calls (queued_files.h): its open has failed, and a read has said so.
  virtual bool needs_reopening() const { return false; }
  // The same file, whose calls wait for the disk.  Blocks.
  virtual wire::Result<std::shared_ptr<File>> direct() { return shared_from_this(); }

  // --- Deferred writes.  Only a file that queues its calls (queued_files.h) keeps any.

  // As write(), for bytes that are about to be synced.  They stay in memory until a sync(), a
  // make_writes() or the file's next change.  With kBypass, zeros may fill up their last page.
  virtual wire::Status defer_write(int64_t position, std::span<const wire::Bytes> chunks,
                                   Caching /*caching*/) {
    return write(position, chunks);
  }
  virtual WriteMark last_write() const { return 0; }
  // For a job.  With kKeep the writes pass through the page cache, whatever they have asked for.
  virtual wire::Status make_writes(WriteMark /*last*/, Caching /*caching*/) { return {}; }
  // Puts them into the queue, so that they come before all later changes of the disk.
  virtual void queue_deferred_writes() {}
  // Returns these bytes without a copy, or nothing unless all of them still wait for their write.
  virtual std::optional<std::vector<wire::Bytes>> share_pending(int64_t /*position*/,
                                                                int64_t /*size*/) const {
    return std::nullopt;
  }
  // Whether it takes a truncate() to make sure that the file ends with its last write.
  virtual bool may_be_padded() const { return false; }

  wire::Status write(int64_t position, const wire::Bytes& bytes) {
    return write(position, std::span(&bytes, 1));
  }
};

// Holds an exclusive lock on a file until destroyed.
class FileLock {
 public:
  virtual ~FileLock() = default;
  // An error if another file, or none, has the locked file's path: it was deleted, or a directory
  // above it was renamed, replaced or unmounted.  From any thread.
  virtual wire::Status check_in_place() const = 0;
};

enum class OpenMode {
  kRead,    // the file must exist
  kUpdate,  // read and write; the file must exist
  kCreate,  // read and write; created if absent, kept as it is if present
};

struct DirectoryEntry {
  std::string name;
  bool is_directory = false;
  bool is_link = false;  // symbolic; is_directory tells of its target

  auto operator<=>(const DirectoryEntry&) const = default;
};

struct FileInfo {
  int64_t size = 0;
  wire::TimestampMs modified_ms = 0;
  // Another one than that of a copy; 0 where the system has none.
  uint64_t inode = 0;
  int64_t allocated_behind_end = 0;  // File::allocate(); 0 for what a file system rounds up
};

struct DiskSpace {
  int64_t total_bytes = 0;
  int64_t free_bytes = 0;  // for this process
};

class FileSystem {
 public:
  virtual ~FileSystem() = default;

  virtual wire::Result<std::shared_ptr<File>> open(const std::string& path, OpenMode mode) = 0;
  // Its reads come from the disk and leave the page cache as it is, where the system allows that.  They
  // see all earlier writes.
  virtual wire::Result<std::shared_ptr<ReadableFile>> open_uncached(const std::string& path);
  // From this size on File::write_uncached() is worth a try.
  virtual int64_t uncached_bytes_min() const { return INT64_MAX; }
  // Later reads of the file come from the disk.  A hint.
  virtual void drop_cached_pages(const std::string& /*path*/) {}
  // True for a file or a directory.
  virtual bool exists(const std::string& path) = 0;
  virtual wire::Result<FileInfo> info(const std::string& path) = 0;
  // Of the disk that has `path`; nothing if the system does not tell.
  virtual std::optional<DiskSpace> space(const std::string& /*path*/) { return std::nullopt; }
  // Replaces `to` if it is a file.  Durable once the directory (both directories) is synced.
  virtual wire::Status rename(const std::string& from, const std::string& to) = 0;
  virtual wire::Status remove(const std::string& path) = 0;
  // The same, but a large file is freed in steps (stepwise_freeing.h), which may take seconds.  A power
  // cut may bring back a part of it.  REQUIRES: a start takes this path for that of a deleted file.
  virtual wire::Status remove_in_steps(const std::string& path) { return remove(path); }

  // Sorted by name, without "." and "..".
  virtual wire::Result<std::vector<DirectoryEntry>> list(const std::string& path) = 0;
  // Nothing happens if it exists.  Its parent must exist: where a log directory has vanished, a new
  // partition must not make an empty one in its place.  See make_durable_directory().
  virtual wire::Status make_directory(const std::string& path) = 0;
  // The directory must be empty.
  virtual wire::Status remove_directory(const std::string& path) = 0;
  // Puts the directory's names on the disk.
  virtual wire::Status sync_directory(const std::string& path) = 0;
  // Creates the file if absent and takes an fcntl() record lock on it, which is what Java's
  // FileChannel.tryLock takes: an Apache broker on the same directory and this program exclude each
  // other.
  virtual wire::Result<std::unique_ptr<FileLock>> lock(const std::string& path) = 0;
  // Which run of the machine this is: as long as it stays the same, what was written is there even
  // if it was not synced.  Empty if the system does not tell.
  virtual std::string boot_id() = 0;
};

// KAFKA_STORAGE_ERROR, as every implementation words it: "open /data/x: No such file or directory".
wire::Error file_failure(std::string_view operation, std::string_view path, std::string_view why);

// Ends the text of a failure that a free descriptor would have avoided.
inline constexpr std::string_view kNoDescriptorAdvice =
    " (raise the limit of open files, `ulimit -n`)";

// INVALID_CONFIG: what FileSystem::lock() returns if somebody has the lock.
wire::Error locked_by_another(std::string_view path);

// The whole file.
wire::Result<wire::Bytes> read_file(FileSystem& files, const std::string& path);
wire::Result<wire::Bytes> read_file(const File& file);
// Returns fewer bytes only at the end of the file.
wire::Result<wire::Bytes> read_part(const ReadableFile& file, int64_t position, size_t size);
// Creates the file, or empties the one that has its name.
wire::Result<std::shared_ptr<File>> create_empty_file(FileSystem& files, const std::string& path);
// Copies `file` from `position` on into a new file, and syncs that.
wire::Status copy_file(FileSystem& files, const File& file, int64_t position,
                       const std::string& to);
// Old content or new content, never a mixture, whenever the machine stops: writes `<path>.tmp`,
// syncs it, renames it over `path` and syncs the directory.
wire::Status replace_file(FileSystem& files, const std::string& path, const wire::Bytes& content);
// Old or new for whoever looks while the machine runs; after a power cut perhaps old, or empty.  The
// file, for who syncs it later.
wire::Result<std::shared_ptr<File>> replace_file_unsynced(FileSystem& files,
                                                          const std::string& path,
                                                          const wire::Bytes& content);
// Creates the directory and the parents that are missing; they are there after a power cut.
wire::Status make_durable_directory(FileSystem& files, const std::string& path);

enum class Freeing : uint8_t { kAtOnce, kInSteps };
wire::Status remove_file(FileSystem& files, const std::string& path, Freeing freeing);
// Removes the directory and everything in it.  Follows no symbolic link inside it.
wire::Status remove_tree(FileSystem& files, const std::string& path,
                         Freeing freeing = Freeing::kAtOnce);

std::string join_path(std::string_view directory, std::string_view name);
// The directory that holds `path`; "." if it has none.
std::string parent_path(std::string_view path);

}  // namespace storage

// The files of one disk, as a shard uses them without waiting for that disk.
//
// Any call to a file system can hang.  So between start() and stop():
//
//   open, write, truncate, close, change()   go into a WriteQueue, and succeed at once
//   File::defer_write()                      stays with its file, for the job that syncs it.  Later
//                                            changes of other files may overtake it
//   File::read()                             has what is queued or in memory.  Otherwise it fails with
//                                            being_read(), and a thread reads it: ask again then
//   File::sync(), prefetch(), direct()       are for jobs, which have finished the changes before them.
//                                            They first make the file's deferred writes
//
// With Writes::kOnShard, a write to an open file is made at once if the queue is empty.
//
// Outside that time each call goes to the file system.  All but File's functions are for the shard.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "storage/disk_executor.h"
#include "storage/fs/file_system.h"
#include "storage/fs/write_queue.h"
#include "wire/base/clock.h"

namespace storage {

// OFFSET_NOT_AVAILABLE: nothing is wrong, and nothing has changed.
wire::Error being_read(std::string_view path);
inline bool is_being_read(const wire::Error& error) {
  return error.code == wire::ErrorCode::kOffsetNotAvailable;
}

// A whole file that a thread reads.
struct FileRead {
  bool is_done = false;
  wire::Result<std::optional<wire::Bytes>> content =
      std::optional<wire::Bytes>();  // nothing: no file
};

class QueuedFiles : public std::enable_shared_from_this<QueuedFiles> {
 public:
  using Opener = wire::Callback<wire::Result<std::shared_ptr<File>>(FileSystem&)>;

  // `reads` finishes the queue before each job.  REQUIRES: all outlive close().
  QueuedFiles(FileSystem& files, DiskExecutor& reads, const wire::Clock& clock,
              size_t read_bytes_max)
      : files_(files),
        reads_(reads),
        clock_(clock),
        queue_(files),
        frees_(files),
        range_bytes_max_(read_bytes_max) {}

  enum class Writes : uint8_t { kQueued, kOnShard };

  void start(Writes writes) {
    writes_ = writes;
    is_queuing_ = true;
  }
  // Blocks until the queue is finished.
  wire::Status stop();
  // Drops the queue, as a kill does.  Files may outlive this call, but are not to be used.
  void close();
  bool is_queuing() const { return is_queuing_; }
  WriteQueue& queue() { return queue_; }
  size_t read_bytes() const { return range_bytes_; }
  // The closes of removed files.  Each may wait until the disk has freed the blocks, so they are apart
  // from the changes that producers wait for.
  WriteQueue& frees() { return frees_; }

  wire::Status change(WriteQueue::Change change);
  // If a queued kCreate fails, so does the queue.  The other modes fail the first use of the file.
  wire::Result<std::shared_ptr<File>> open(const std::string& path, OpenMode mode);
  // The same for a file that `create` makes.
  wire::Result<std::shared_ptr<File>> create(const std::string& path, Opener create);
  // Of the file that has this name behind the changes so far.  REQUIRES: is_queuing().
  std::shared_ptr<const FileRead> read_whole(std::string path);
  // Several times a second: forgets what threads have read, and nobody has asked for again.
  void expire_ranges();

 private:
  class QueuedFile;
  struct Range;

  wire::Result<std::shared_ptr<File>> open_with(const std::string& path, Opener opener,
                                                bool must_succeed);
  void keep(std::shared_ptr<Range> range);

  FileSystem& files_;
  DiskExecutor& reads_;
  const wire::Clock& clock_;
  WriteQueue queue_;
  WriteQueue frees_;
  Writes writes_ = Writes::kQueued;
  std::atomic<bool> is_queuing_ = false;
  // The oldest first.  The descriptor of a file may be closed before its reader asks again.
  std::deque<std::shared_ptr<Range>> ranges_;
  size_t range_bytes_ = 0;
  const size_t range_bytes_max_;
};

}  // namespace storage

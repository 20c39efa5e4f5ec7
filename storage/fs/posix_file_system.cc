#include "storage/fs/posix_file_system.h"

#include <algorithm>
#include <array>
#include <atomic>
#include <cerrno>
#include <chrono>
#include <cstdio>
#include <string>
#include <system_error>
#include <thread>
#include <utility>
#include <vector>

#include <dirent.h>
#include <fcntl.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/uio.h>
#include <unistd.h>

#include "storage/fs/disk_share.h"
#include "storage/fs/file_calls.h"
#include "storage/fs/page_cache.h"
#include "storage/fs/stepwise_freeing.h"
#include "storage/fs/uncached_file.h"

namespace storage {

namespace {

// Logs have records and passwords.  The group may read them, as in a pod with fsGroup.
constexpr mode_t kFileMode = 0640;
constexpr mode_t kDirectoryMode = 0750;
constexpr size_t kChunksPerCall = 256;
constexpr int64_t kReadAhead = int64_t{4} << 20;
constexpr int64_t kPrefetchChunk = 128 << 10;
constexpr int64_t kWrittenBackPerStep = int64_t{4} << 20;
// Other logs need room, too, and without any they fail.
constexpr int64_t kAllocatedShareOfFree = 8;

// With the text of errno.
wire::Error last_failure(std::string_view operation, std::string_view path) {
  const int code = errno;
  std::string why = std::generic_category().message(code);
  if (code == EMFILE || code == ENFILE) why += kNoDescriptorAdvice;
  return file_failure(operation, path, why);
}

int64_t allocated_behind_end(const struct stat& info) {
  const int64_t behind = int64_t{info.st_blocks} * 512 - info.st_size;
  // The rest of the last block and a block of metadata are not preallocated. A block may be as
  // large as a page, which has up to 64 KiB on arm64.
  return behind > 2 * page_bytes() ? behind : 0;
}

template <typename Call>
auto retry_interrupted(Call call) {
  for (;;) {
    const auto result = call();
    if (result >= 0 || errno != EINTR) return result;
  }
}

bool is_symbolic_link(const dirent& entry, const std::string& directory) {
  if (entry.d_type != DT_UNKNOWN) return entry.d_type == DT_LNK;
  struct stat info;
  return ::lstat(join_path(directory, entry.d_name).c_str(), &info) == 0 && S_ISLNK(info.st_mode);
}

// A mapping keeps the open file in the kernel, with the failures that it has not reported yet.
class MappingWatch final : public WriteWatch {
 public:
  MappingWatch(void* page, std::string path) : page_(page), path_(std::move(path)) {}
  ~MappingWatch() override { ::munmap(page_, 1); }
  MappingWatch(const MappingWatch&) = delete;
  MappingWatch& operator=(const MappingWatch&) = delete;

  // It reports the failures of the whole file.
  wire::Status check() override {
    return ::msync(page_, 1, MS_SYNC) == 0 ? wire::Status() : last_failure("msync", path_);
  }

 private:
  void* const page_;
  const std::string path_;
};

class PosixFile final : public File {
 public:
  PosixFile(int fd, std::string path, std::shared_ptr<DiskShare> share)
      : fd_(fd), path_(std::move(path)), share_(std::move(share)) {}
  ~PosixFile() override { ::close(fd_); }
  PosixFile(const PosixFile&) = delete;
  PosixFile& operator=(const PosixFile&) = delete;

  wire::Status write(int64_t position, std::span<const wire::Bytes> chunks) override {
    size_t skip = 0;  // bytes of chunks.front() that are written already
    while (!chunks.empty()) {
      std::array<iovec, kChunksPerCall> parts;
      const size_t count = std::min(chunks.size(), kChunksPerCall);
      for (size_t i = 0; i < count; ++i) {
        const size_t from = i == 0 ? skip : 0;
        parts[i] = {const_cast<uint8_t*>(chunks[i].data()) + from, chunks[i].size() - from};
      }
      const ssize_t written = retry_interrupted(
          [&] { return ::pwritev(fd_, parts.data(), static_cast<int>(count), position); });
      if (written < 0) return last_failure("write", path_);
      position += written;
      share_->note_written(written);
      auto left = static_cast<size_t>(written);
      while (!chunks.empty() && left >= chunks.front().size() - skip) {
        left -= chunks.front().size() - skip;
        skip = 0;
        chunks = chunks.subspan(1);
      }
      skip += left;
    }
    written_to_.store(position, std::memory_order_relaxed);
    return {};
  }

  wire::Result<bool> write_uncached(int64_t position, std::span<const wire::Bytes> pages) override {
    auto is_written = write_uncached_pages(fd_, path_, position, pages);
    if (!is_written || !*is_written) return is_written;
    int64_t end = position;
    for (const wire::Bytes& chunk : pages) end += static_cast<int64_t>(chunk.size());
    share_->note_written(end - position);
    // There is nothing to write back.
    written_to_.store(end, std::memory_order_relaxed);
    synced_to_.store(end, std::memory_order_relaxed);
    return true;
  }

  wire::Result<size_t> read(int64_t position, std::span<uint8_t> into) const override {
    size_t done = 0;
    while (done < into.size()) {
      const ssize_t got = retry_interrupted([&] {
        return ::pread(fd_, into.data() + done, into.size() - done,
                       position + static_cast<int64_t>(done));
      });
      if (got < 0) return last_failure("read", path_);
      if (got == 0) break;
      done += static_cast<size_t>(got);
    }
    return done;
  }

  wire::Result<size_t> read_cached(int64_t position, std::span<uint8_t> into) const override {
    // The kernel would begin to read all that is missing.
    if (const auto size = static_cast<int64_t>(into.size());
        size > kPrefetchChunk && share_->has_synced_lately() &&
        is_surely_not_cached(fd_, position, size)) {
      return size_t{0};
    }
    const ssize_t got =
        retry_interrupted([&] { return read_without_waiting(fd_, position, into); });
    if (got >= 0) return static_cast<size_t>(got);
    if (errno == EAGAIN) return size_t{0};
    // Not every file system can tell.
    if (errno == EOPNOTSUPP) return read(position, into);
    return last_failure("read", path_);
  }

  wire::Bytes sendable(int64_t position, int64_t size) const override {
    if (!is_surely_cached(fd_, position, size)) return {};
    return wire::Bytes::of_file(shared_from_this(), fd_, position, static_cast<size_t>(size));
  }

  std::optional<FileVersion> version() const override { return version_without_waiting(fd_); }

  int descriptor() const override { return fd_; }

  std::unique_ptr<WriteWatch> watch_writes() override {
    if (!kMappingsReportFailures) return nullptr;
    void* const page = ::mmap(nullptr, 1, PROT_NONE, MAP_SHARED, fd_, 0);
    return page == MAP_FAILED ? nullptr : std::make_unique<MappingWatch>(page, path_);
  }

  wire::Status prefetch(int64_t position, int64_t size) const override {
    const DiskShare::Pace pace = share_->begin_read(size);
    if (pace != DiskShare::Pace::kInSteps) {
      begin_reading(fd_, position, pace == DiskShare::Pace::kReadAhead ? size + kReadAhead : size);
      return read_chunks(position, size, pace);
    }
    std::this_thread::sleep_until(share_->pause_end());
    const DiskShare::Time began = std::chrono::steady_clock::now();
    wire::Status status = read_chunks(position, size, pace);
    share_->end_steps(size, began, std::chrono::steady_clock::now());
    return status;
  }

  wire::Status sync() override {
    share_->note_sync(std::chrono::steady_clock::now());
    wire::Status status = write_back_in_steps();
    // Not retried on EINTR either: a second call may report success for pages that the first one
    // lost.
    if (status && !sync_file_data(fd_)) status = last_failure("fdatasync", path_);
    // The kernel keeps such pages as if they were written.  The next start must see what the disk
    // has, or it would not take them from the journal.
    if (!status) drop_clean_pages(fd_);
    return status;
  }

  void forget_failed_writes() override {
    // Its failure is the report.
    (void)await_write_back(fd_, 0, 0);
    drop_clean_pages(fd_);
  }

  wire::Status truncate(int64_t size) override {
    if (retry_interrupted([&] { return ::ftruncate(fd_, size); }) != 0) {
      return last_failure("truncate", path_);
    }
    return {};
  }

  wire::Result<int64_t> size() const override {
    struct stat info;
    if (::fstat(fd_, &info) != 0) return last_failure("stat", path_);
    return int64_t{info.st_size};
  }

  void allocate(int64_t position, int64_t size) override {
    struct statvfs volume;
    if (::fstatvfs(fd_, &volume) != 0) return;
    const auto free = static_cast<int64_t>(volume.f_bavail * volume.f_frsize);
    if (size > free / kAllocatedShareOfFree) return;
    // A hint: not every file system can.
    allocate_behind_end(fd_, position, size);
  }

  void release_allocated() override {
    struct stat info;
    if (::fstat(fd_, &info) != 0 || allocated_behind_end(info) == 0) return;
    // To the size that it has: that frees the blocks behind it.
    if (retry_interrupted([&] { return ::ftruncate(fd_, info.st_size); }) != 0) return;
    set_modified(modification_time(info));
  }
  void set_modified(wire::TimestampMs modified_ms) override {
    set_modified(timespec{.tv_sec = modified_ms / 1000, .tv_nsec = modified_ms % 1000 * 1'000'000});
  }

 private:
  wire::Status read_chunks(int64_t position, int64_t size, DiskShare::Pace pace) const {
    const auto scratch = std::make_unique_for_overwrite<uint8_t[]>(kPrefetchChunk);
    for (const int64_t end = position + size; position < end;) {
      const int64_t count = std::min(kPrefetchChunk, end - position);
      if (pace == DiskShare::Pace::kInSteps) begin_reading(fd_, position, count);
      const auto got = read(position, {scratch.get(), static_cast<size_t>(count)});
      if (!got) return got.error();
      if (*got == 0) break;
      position += static_cast<int64_t>(*got);
    }
    return {};
  }

  void set_modified(timespec time) {
    const std::array<timespec, 2> times = {timespec{.tv_sec = 0, .tv_nsec = UTIME_OMIT}, time};
    (void)::futimens(fd_, times.data());
  }

  // Leaves an fdatasync little to do of what was appended since the last one.  Of a whole segment it
  // would prepare every page before it waits for any, and a kernel that does not preempt holds the
  // processor for milliseconds meanwhile, which a shard may be waiting for.
  wire::Status write_back_in_steps() {
    // Not size(): after a stat Linux gives the next write a new time, and the sync an inode to write.
    const int64_t end = written_to_.load(std::memory_order_relaxed);
    const int64_t begin = synced_to_.exchange(end, std::memory_order_relaxed);
    for (int64_t step = begin; end - step > kWrittenBackPerStep; step += kWrittenBackPerStep) {
      // The disk has one step to write while the next is prepared.
      if (!begin_write_back(fd_, step, kWrittenBackPerStep) ||
          (step > begin &&
           !await_write_back(fd_, step - kWrittenBackPerStep, kWrittenBackPerStep))) {
        // Some systems lack the call.  Any other failure is that of the sync: the kernel tells of
        // a page that it could not write only once, so the fdatasync would succeed.
        if (errno == ENOSYS) return {};
        return last_failure("sync_file_range", path_);
      }
    }
    return {};
  }

  const int fd_;
  const std::string path_;
  const std::shared_ptr<DiskShare> share_;
  std::atomic<int64_t> written_to_ = 0;  // the end of the last write
  std::atomic<int64_t> synced_to_ = 0;   // the same at the last sync
};

class PosixLock final : public FileLock {
 public:
  PosixLock(int fd, std::string path) : fd_(fd), path_(std::move(path)) {}
  ~PosixLock() override { ::close(fd_); }
  PosixLock(const PosixLock&) = delete;
  PosixLock& operator=(const PosixLock&) = delete;

  wire::Status check_in_place() const override {
    struct stat locked;
    struct stat found;
    if (::fstat(fd_, &locked) != 0 || ::stat(path_.c_str(), &found) != 0) {
      return last_failure("stat", path_);
    }
    if (locked.st_dev == found.st_dev && locked.st_ino == found.st_ino) return {};
    return file_failure("stat", path_, "it is another file than the one that was locked");
  }

 private:
  const int fd_;
  const std::string path_;
};

}  // namespace

PosixFileSystem::PosixFileSystem() : shares_(std::make_shared<DiskShares>()) {}

wire::Result<std::shared_ptr<File>> PosixFileSystem::open(const std::string& path, OpenMode mode) {
  int flags = O_CLOEXEC;
  flags |= mode == OpenMode::kRead ? O_RDONLY : O_RDWR;
  if (mode == OpenMode::kCreate) flags |= O_CREAT;
  // A new time of access would wait for the file system's journal.  Only the owner may spare it.
  int fd = retry_interrupted(
      [&] { return ::open(path.c_str(), flags | kOpenWithoutAccessTime, kFileMode); });
  if (fd < 0 && errno == EPERM)
    fd = retry_interrupted([&] { return ::open(path.c_str(), flags, kFileMode); });
  if (fd < 0) return last_failure("open", path);
  struct stat info;
  // If this fails, so will the first use of the file.
  const uint64_t device = ::fstat(fd, &info) == 0 ? static_cast<uint64_t>(info.st_dev) : 0;
  return std::shared_ptr<File>(std::make_shared<PosixFile>(fd, path, shares_->of(device)));
}

wire::Result<std::shared_ptr<ReadableFile>> PosixFileSystem::open_uncached(
    const std::string& path) {
  auto file = open(path, OpenMode::kRead);
  if (!file) return file.error();
  return uncached_file(std::move(*file), path);
}

void PosixFileSystem::drop_cached_pages(const std::string& path) {
  if (const auto file = open(path, OpenMode::kRead)) drop_clean_pages((*file)->descriptor());
}

bool PosixFileSystem::exists(const std::string& path) {
  return ::access(path.c_str(), F_OK) == 0;
}

wire::Result<FileInfo> PosixFileSystem::info(const std::string& path) {
  struct stat info;
  if (::stat(path.c_str(), &info) != 0) return last_failure("stat", path);
  const timespec modified = modification_time(info);
  return FileInfo{.size = info.st_size,
                  .modified_ms = int64_t{modified.tv_sec} * 1000 + modified.tv_nsec / 1'000'000,
                  .inode = info.st_ino,
                  .allocated_behind_end = allocated_behind_end(info)};
}

std::optional<DiskSpace> PosixFileSystem::space(const std::string& path) {
  struct statvfs volume;
  if (::statvfs(path.c_str(), &volume) != 0) return std::nullopt;
  return DiskSpace{.total_bytes = static_cast<int64_t>(volume.f_blocks * volume.f_frsize),
                   .free_bytes = static_cast<int64_t>(volume.f_bavail * volume.f_frsize)};
}

wire::Status PosixFileSystem::rename(const std::string& from, const std::string& to) {
  if (::rename(from.c_str(), to.c_str()) != 0) return last_failure("rename", from + " to " + to);
  return {};
}

wire::Status PosixFileSystem::remove(const std::string& path) {
  if (::unlink(path.c_str()) != 0) return last_failure("remove", path);
  return {};
}

wire::Status PosixFileSystem::remove_in_steps(const std::string& path) {
  struct stat info {};
  const bool is_large = ::lstat(path.c_str(), &info) == 0 && S_ISREG(info.st_mode) &&
                        info.st_size > freeing_step_bytes();
  if (!is_large) return remove(path);
  std::shared_ptr<File> file;
  if (auto opened = open(path, OpenMode::kUpdate)) file = std::move(*opened);
  // NFS and FUSE only rename a file that is unlinked while it is open.
  if (file != nullptr && !is_only_descriptor(file->descriptor())) file = nullptr;
  if (auto status = remove(path); !status || file == nullptr) return status;
  free_in_steps(file->descriptor(), *shares_->of(static_cast<uint64_t>(info.st_dev)));
  return {};
}

wire::Result<std::vector<DirectoryEntry>> PosixFileSystem::list(const std::string& path) {
  DIR* directory = ::opendir(path.c_str());
  if (directory == nullptr) return last_failure("list", path);
  std::vector<DirectoryEntry> entries;
  errno = 0;
  while (const dirent* entry = ::readdir(directory)) {
    const std::string_view name = entry->d_name;
    if (name == "." || name == "..") continue;
    bool is_directory = entry->d_type == DT_DIR;
    if (entry->d_type == DT_UNKNOWN || entry->d_type == DT_LNK) {
      struct stat info;
      is_directory = ::stat(join_path(path, name).c_str(), &info) == 0 && S_ISDIR(info.st_mode);
    }
    entries.push_back({.name = std::string(name),
                       .is_directory = is_directory,
                       .is_link = is_symbolic_link(*entry, path)});
    errno = 0;
  }
  const int code = errno;
  ::closedir(directory);
  errno = code;
  if (code != 0) return last_failure("list", path);
  std::sort(entries.begin(), entries.end());
  return entries;
}

wire::Status PosixFileSystem::make_directory(const std::string& path) {
  if (::mkdir(path.c_str(), kDirectoryMode) == 0) return {};
  if (errno == EEXIST) {
    struct stat info;
    if (::stat(path.c_str(), &info) == 0 && S_ISDIR(info.st_mode)) return {};
    errno = ENOTDIR;
    return last_failure("mkdir", path);
  }
  return last_failure("mkdir", path);
}

wire::Status PosixFileSystem::remove_directory(const std::string& path) {
  if (::rmdir(path.c_str()) != 0) return last_failure("rmdir", path);
  return {};
}

wire::Status PosixFileSystem::sync_directory(const std::string& path) {
  const int fd =
      retry_interrupted([&] { return ::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC); });
  if (fd < 0) return last_failure("open", path);
  const bool synced = sync_directory_entries(fd);
  const int code = errno;
  ::close(fd);
  errno = code;
  if (!synced) return last_failure("fsync", path);
  return {};
}

wire::Result<std::unique_ptr<FileLock>> PosixFileSystem::lock(const std::string& path) {
  const int fd = retry_interrupted(
      [&] { return ::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, kFileMode); });
  if (fd < 0) return last_failure("open", path);
  struct flock record = {};
  record.l_type = F_WRLCK;
  record.l_whence = SEEK_SET;
  if (::fcntl(fd, F_SETLK, &record) != 0) {
    const int code = errno;
    ::close(fd);
    errno = code;
    if (code != EACCES && code != EAGAIN) return last_failure("lock", path);
    return locked_by_another(path);
  }
  return std::unique_ptr<FileLock>(std::make_unique<PosixLock>(fd, path));
}

std::string PosixFileSystem::boot_id() {
  return read_boot_id();
}

}  // namespace storage

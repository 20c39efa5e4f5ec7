#include "storage/fs/queued_files.h"

#include <algorithm>
#include <cstring>
#include <mutex>
#include <utility>
#include <vector>

#include <fmt/core.h>

namespace storage {

struct QueuedWrite {
  int64_t position = 0;
  int64_t size = 0;
  std::vector<wire::Bytes> chunks = {};
};

// What a QueuedFile shares with its changes in the queue.
struct OpenFile {
  // Null until it is open.
  wire::Result<std::shared_ptr<File>> get() {
    const std::lock_guard lock(mutex);
    return file;
  }
  // Needs no mutex.  REQUIRES: the queue has made the open.
  bool is_open() const { return file && (*file)->is_open(); }

  std::mutex mutex;  // never held during a call that may wait
  wire::Result<std::shared_ptr<File>> file = std::shared_ptr<File>();
  std::deque<QueuedWrite> writes;  // of a file that is read, each follows the one before
};

namespace {

// A smaller chunk is a slice of a buffer that many requests share, and would keep all of it.
constexpr size_t kCopiedChunkMax = 32 << 10;
// A larger range is only brought into the page cache.
constexpr size_t kKeptRangeMax = 256 << 10;
constexpr size_t kKeptRangesBytesMax = 64 << 20;
constexpr wire::DurationMs kKeptRangeMs = 1'000;

QueuedWrite own_write(int64_t position, std::span<const wire::Bytes> chunks) {
  QueuedWrite write{.position = position};
  size_t copied_bytes = 0;
  for (const wire::Bytes& chunk : chunks) {
    write.size += static_cast<int64_t>(chunk.size());
    if (chunk.size() <= kCopiedChunkMax) copied_bytes += chunk.size();
  }
  const auto buffer =
      copied_bytes == 0 ? nullptr : std::make_shared_for_overwrite<uint8_t[]>(copied_bytes);
  uint8_t* run = buffer.get();  // of small chunks, up to `next`
  uint8_t* next = run;
  const auto end_run = [&] {
    if (next != run) write.chunks.emplace_back(buffer, run, static_cast<size_t>(next - run));
    run = next;
  };
  for (const wire::Bytes& chunk : chunks) {
    if (chunk.size() <= kCopiedChunkMax) {
      next = std::copy(chunk.begin(), chunk.end(), next);
      continue;
    }
    end_run();
    write.chunks.push_back(chunk);
  }
  end_run();
  return write;
}

// Returns how many bytes it has copied.
size_t copy_queued(const std::deque<QueuedWrite>& writes, int64_t position,
                   std::span<uint8_t> into) {
  size_t count = 0;
  auto write = std::partition_point(writes.begin(), writes.end(), [&](const QueuedWrite& each) {
    return each.position + each.size <= position;
  });
  for (; write != writes.end() && write->position <= position && count < into.size(); ++write) {
    auto skipped = static_cast<size_t>(position - write->position);
    for (const wire::Bytes& chunk : write->chunks) {
      const size_t from = std::min(skipped, chunk.size());
      const size_t size = std::min(chunk.size() - from, into.size() - count);
      std::memcpy(into.data() + count, chunk.data() + from, size);
      skipped -= from;
      count += size;
    }
    position = write->position + write->size;
  }
  return count;
}

// The response lets go of the descriptor before the QueuedFile, so that the queue closes it.
class QueuedLoan final : public wire::Bytes::FilePlace {
 public:
  QueuedLoan(std::shared_ptr<const File> queued, wire::Bytes part)
      : FilePlace(std::move(queued), part.file_place()->descriptor, part.file_place()->position),
        part_(std::move(part)) {}

  bool is_ready(int64_t from, int64_t size) const override {
    return part_.file_place()->is_ready(from, size);
  }
  std::string reload(int64_t from, int64_t size) const override {
    return part_.file_place()->reload(from, size);
  }

 private:
  const wire::Bytes part_;
};

}  // namespace

wire::Error being_read(std::string_view path) {
  return {wire::ErrorCode::kOffsetNotAvailable,
          fmt::format("{} is being read from its disk", path)};
}

// A part of a file that a thread reads for the shard.
struct QueuedFiles::Range {
  // On the thread.
  void read(const File& file);
  size_t kept_bytes() const { return content && *content ? size : 0; }

  int64_t position = 0;
  size_t size = 0;
  // Shorter at the end of the file.  Nothing: it is in the page cache.
  wire::Result<std::optional<wire::Bytes>> content = std::optional<wire::Bytes>();
  std::optional<wire::TimestampMs> read_ms = {};  // monotonic; set on the shard
};

class QueuedFiles::QueuedFile final : public File {
 public:
  QueuedFile(std::shared_ptr<QueuedFiles> owner, std::string path)
      : owner_(std::move(owner)), path_(std::move(path)) {}
  // A close may write, or free the blocks of a deleted file.
  ~QueuedFile() override {
    if (!owner_->is_queuing()) return;
    owner_->queue_.add([open = std::move(open_), &frees = owner_->frees_](FileSystem&) mutable {
      if (const auto file = open->get(); file && (*file)->is_removed())
        frees.add([held = std::move(open)](FileSystem&) { return wire::Status(); });
      return wire::Status();
    });
  }
  QueuedFile(const QueuedFile&) = delete;
  QueuedFile& operator=(const QueuedFile&) = delete;

  const std::shared_ptr<OpenFile>& open() const { return open_; }
  // From the shard or a job.
  void note_change() {
    const WriteQueue::Ticket ticket = owner_->queue_.last();
    WriteQueue::Ticket known = last_change_;
    while (known < ticket && !last_change_.compare_exchange_weak(known, ticket)) continue;
  }

  wire::Status write(int64_t position, std::span<const wire::Bytes> chunks) override {
    if (!owner_->is_queuing())
      return with_file<wire::Status>([&](File& file) { return file.write(position, chunks); });
    wire::Callback<bool()> is_quick;
    if (owner_->writes_ == Writes::kOnShard) {
      if (owner_->queue_.size() == 0 && open_->is_open())
        return (*open_->file)->write(position, chunks);
      is_quick = [open = open_.get()] { return open->is_open(); };
    }
    QueuedWrite write = own_write(position, chunks);
    const auto bytes = static_cast<size_t>(write.size);
    {
      const std::lock_guard lock(open_->mutex);
      open_->writes.push_back(std::move(write));
    }
    owner_->queue_.add([open = open_](FileSystem&) { return write_first(*open); }, bytes,
                       std::move(is_quick));
    note_change();
    return {};
  }
  wire::Status truncate(int64_t size) override {
    return change([size](File& file) { return file.truncate(size); });
  }
  void allocate(int64_t position, int64_t size) override {
    hint([=](File& file) { file.allocate(position, size); });
  }
  void release_allocated() override {
    hint([](File& file) { file.release_allocated(); });
  }
  void set_modified(wire::TimestampMs modified_ms) override {
    hint([=](File& file) { file.set_modified(modified_ms); });
  }
  wire::Status keep_open() override {
    return change([](File& file) { return file.keep_open(); });
  }

  wire::Result<size_t> read(int64_t position, std::span<uint8_t> into) const override;
  wire::Result<size_t> read_cached(int64_t position, std::span<uint8_t> into) const override;
  wire::Bytes sendable(int64_t position, int64_t size) const override;
  std::optional<FileVersion> version() const override {
    const File* const file = written_up_to(0);
    return file != nullptr ? file->version() : std::nullopt;
  }
  bool needs_reopening() const override { return has_reported_failed_open_; }

  wire::Result<std::shared_ptr<File>> direct() override { return opened(); }
  wire::Status sync() override {
    return with_file<wire::Status>([](File& file) { return file.sync(); });
  }
  wire::Status prefetch(int64_t position, int64_t size) const override {
    return with_file<wire::Status>([=](File& file) { return file.prefetch(position, size); });
  }
  wire::Result<int64_t> size() const override {
    return with_file<wire::Result<int64_t>>([](File& file) { return file.size(); });
  }
  void forget_failed_writes() override {
    if (const auto file = opened()) (*file)->forget_failed_writes();
  }

 private:
  static wire::Status write_first(OpenFile& open) {
    std::unique_lock lock(open.mutex);
    if (!open.file) return open.file.error();
    // Both stay where they are: only the queue's worker changes them.
    File& file = **open.file;
    const QueuedWrite& write = open.writes.front();
    lock.unlock();
    wire::Status status = file.write(write.position, write.chunks);
    lock.lock();
    if (status) open.writes.pop_front();
    return status;
  }

  // Null while a change of it is queued, or if its open has failed.  Takes no lock.
  File* settled() const {
    return owner_->queue_.is_done(last_change_) && open_->file ? open_->file->get() : nullptr;
  }
  // Null unless the file has these bytes.
  const File* written_up_to(int64_t end) const {
    if (const File* const file = settled()) return file;
    const std::lock_guard lock(open_->mutex);
    const bool is_written = open_->writes.empty() || open_->writes.front().position >= end;
    return open_->file && is_written ? open_->file->get() : nullptr;
  }

  // A job has begun behind the changes that it needs, and may have added some of this file.  To wait for
  // later ones of other files would hold up each sync.
  wire::Result<std::shared_ptr<File>> opened() const {
    WriteQueue& queue = owner_->queue_;
    if (auto status = queue.finish(last_change_); !status) return status.error();
    if (auto status = queue.status(); !status) return status.error();
    return open_->get();
  }
  template <typename Result, typename Call>
  Result with_file(Call call) const {
    const auto file = opened();
    return file ? call(**file) : Result(file.error());
  }
  template <typename Call>
  wire::Status change(Call call) {
    wire::Status status = owner_->change([open = open_, call](FileSystem&) {
      const auto file = open->get();
      return file ? call(**file) : wire::Status(file.error());
    });
    note_change();
    return status;
  }
  template <typename Call>
  void hint(Call call) {
    (void)owner_->change([open = open_, call](FileSystem&) {
      if (const auto file = open->get()) call(**file);
      return wire::Status();
    });
    note_change();
  }

  // Nothing if no thread has read these bytes.
  std::optional<wire::Result<size_t>> read_kept(int64_t position, std::span<uint8_t> into) const;
  void begin_reading(int64_t position, size_t size) const;

  const std::shared_ptr<QueuedFiles> owner_;
  const std::string path_;  // for messages
  std::shared_ptr<OpenFile> open_ = std::make_shared<OpenFile>();
  std::atomic<WriteQueue::Ticket> last_change_ = 0;
  mutable std::vector<std::weak_ptr<Range>> ranges_;  // on the shard
  mutable std::atomic<bool> has_reported_failed_open_ = false;
};

wire::Result<size_t> QueuedFiles::QueuedFile::read_cached(int64_t position,
                                                          std::span<uint8_t> into) const {
  if (const File* const file = settled()) return file->read_cached(position, into);
  std::unique_lock lock(open_->mutex);
  if (!open_->file) {
    has_reported_failed_open_ = true;
    return open_->file.error();
  }
  const int64_t written_end = open_->writes.empty() ? INT64_MAX : open_->writes.front().position;
  const auto in_file = static_cast<size_t>(
      std::clamp<int64_t>(written_end - position, 0, static_cast<int64_t>(into.size())));
  if (in_file > 0) {
    if (*open_->file == nullptr) return size_t{0};
    const File& file = **open_->file;
    // The shard must not wait for the copy of another thread.
    if (in_file == into.size()) lock.unlock();
    auto count = file.read_cached(position, into.first(in_file));
    if (!count || *count < in_file || !lock) return count;
  }
  return in_file + copy_queued(open_->writes, position + static_cast<int64_t>(in_file),
                               into.subspan(in_file));
}

wire::Result<size_t> QueuedFiles::QueuedFile::read(int64_t position,
                                                   std::span<uint8_t> into) const {
  if (!owner_->is_queuing())
    return with_file<wire::Result<size_t>>([&](File& file) { return file.read(position, into); });
  if (auto count = read_cached(position, into); !count || *count == into.size()) return count;
  if (auto count = read_kept(position, into)) return *std::move(count);
  begin_reading(position, into.size());
  return being_read(path_);
}

std::optional<wire::Result<size_t>> QueuedFiles::QueuedFile::read_kept(
    int64_t position, std::span<uint8_t> into) const {
  for (const std::weak_ptr<Range>& each : ranges_) {
    const std::shared_ptr<const Range> range = each.lock();
    if (range == nullptr || !range->read_ms || range->position > position) continue;
    if (!range->content) {
      if (range->position == position) return wire::Result<size_t>(range->content.error());
      continue;
    }
    const auto skipped = static_cast<size_t>(position - range->position);
    if (!*range->content || skipped + into.size() > range->size) continue;
    const std::span<const uint8_t> bytes = (*range->content)->span();
    const size_t from = std::min(skipped, bytes.size());
    const size_t count = std::min(into.size(), bytes.size() - from);
    std::copy_n(bytes.data() + from, count, into.data());
    return wire::Result<size_t>(count);
  }
  return std::nullopt;
}

void QueuedFiles::Range::read(const File& file) {
  const auto end = position + static_cast<int64_t>(size);
  if (auto status = file.prefetch(position, end - position); !status) {
    content = status.error();
    return;
  }
  if (size > kKeptRangeMax) {
    // Its reader would ask for ever for bytes that the file lacks.
    const auto file_size = file.size();
    if (file_size && *file_size >= end) return;
  }
  const auto buffer = std::make_shared_for_overwrite<uint8_t[]>(size);
  const auto count = file.read(position, {buffer.get(), size});
  if (count) {
    content = std::optional(wire::Bytes(buffer, buffer.get(), *count));
  } else {
    content = count.error();
  }
}

void QueuedFiles::QueuedFile::begin_reading(int64_t position, size_t size) const {
  std::erase_if(ranges_, [](const std::weak_ptr<Range>& each) { return each.expired(); });
  // Readers ask again and again while the disk hangs.
  const bool has_begun = std::ranges::any_of(ranges_, [&](const std::weak_ptr<Range>& each) {
    const auto range = each.lock();
    return range != nullptr && !range->read_ms && range->position == position;
  });
  if (has_begun) return;
  const auto range = std::make_shared<Range>(Range{.position = position, .size = size});
  ranges_.push_back(range);
  owner_->reads_.run(
      [range, open = open_] {
        const auto file = open->get();
        if (!file) {
          range->content = file.error();
        } else if (*file != nullptr) {  // else the queue has failed
          range->read(**file);
        }
      },
      [range, owner = owner_]() mutable {
        if (owner->is_queuing()) owner->keep(range);
      });
}

wire::Bytes QueuedFiles::QueuedFile::sendable(int64_t position, int64_t size) const {
  const File* const file = written_up_to(position + size);
  if (file == nullptr) return {};
  wire::Bytes part = file->sendable(position, size);
  if (part.empty()) return {};
  return wire::Bytes::of_file(std::make_shared<QueuedLoan>(shared_from_this(), std::move(part)),
                              static_cast<size_t>(size));
}

wire::Status QueuedFiles::stop() {
  wire::Status status = queue_.finish(queue_.last());
  (void)frees_.finish(frees_.last());  // a close does not fail
  is_queuing_ = false;
  ranges_.clear();
  range_bytes_ = 0;
  return status;
}

void QueuedFiles::close() {
  is_queuing_ = false;
  queue_.clear();
  frees_.clear();
}

wire::Status QueuedFiles::change(WriteQueue::Change change) {
  if (!is_queuing_) return change(files_);
  queue_.add(std::move(change));
  return {};
}

wire::Result<std::shared_ptr<File>> QueuedFiles::open(const std::string& path, OpenMode mode) {
  return open_with(
      path, [path, mode](FileSystem& files) { return files.open(path, mode); },
      mode == OpenMode::kCreate);
}

wire::Result<std::shared_ptr<File>> QueuedFiles::create(const std::string& path, Opener create) {
  return open_with(path, std::move(create), true);
}

wire::Result<std::shared_ptr<File>> QueuedFiles::open_with(const std::string& path, Opener opener,
                                                           bool must_succeed) {
  auto file = std::make_shared<QueuedFile>(shared_from_this(), path);
  const auto status = change([open = file->open(), opener = std::move(opener),
                              reports = must_succeed || !is_queuing_](FileSystem& files) mutable {
    auto opened = opener(files);
    wire::Status result = opened || !reports ? wire::Status() : opened.error();
    const std::lock_guard lock(open->mutex);
    open->file = std::move(opened);
    return result;
  });
  if (!status) return status.error();
  file->note_change();
  return std::shared_ptr<File>(std::move(file));
}

std::shared_ptr<const FileRead> QueuedFiles::read_whole(std::string path) {
  const auto open = std::make_shared<OpenFile>();
  // In the queue, because a later change may rename it.
  queue_.add([open, path = std::move(path)](FileSystem& files) {
    if (files.exists(path)) open->file = files.open(path, OpenMode::kRead);
    return wire::Status();
  });
  auto read = std::make_shared<FileRead>();
  reads_.run(
      [read, open, self = shared_from_this(), ticket = queue_.last()] {
        if (auto status = self->queue_.finish(ticket); !status) {
          read->content = status.error();
        } else if (!open->file) {
          read->content = open->file.error();
        } else if (*open->file != nullptr) {
          const auto bytes = read_file(**open->file);
          read->content = bytes ? decltype(read->content)(std::optional(*bytes)) : bytes.error();
        }
      },
      [read] { read->is_done = true; });
  return read;
}

void QueuedFiles::keep(std::shared_ptr<Range> range) {
  range->read_ms = clock_.monotonic_ms();
  range_bytes_ += range->kept_bytes();
  ranges_.push_back(std::move(range));
  expire_ranges();
}

void QueuedFiles::expire_ranges() {
  const wire::TimestampMs now_ms = clock_.monotonic_ms();
  while (!ranges_.empty() && ((range_bytes_ > kKeptRangesBytesMax && ranges_.size() > 1) ||
                              now_ms - *ranges_.front()->read_ms > kKeptRangeMs)) {
    range_bytes_ -= ranges_.front()->kept_bytes();
    ranges_.pop_front();
  }
}

}  // namespace storage

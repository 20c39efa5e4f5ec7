#include "storage/fs/queued_files.h"

#include <algorithm>
#include <utility>
#include <vector>

#include <fmt/core.h>

#include "storage/fs/open_file.h"

namespace storage {

namespace {

// A smaller chunk is a slice of a buffer that many requests share, and would keep all of it.
constexpr size_t kCopiedChunkMax = 32 << 10;
// A deferred write keeps that buffer only while its request waits for the sync anyway.
constexpr size_t kCopiedDeferredChunkMax = 2 << 10;
// A larger range is only brought into the page cache.
constexpr size_t kKeptRangeMax = 256 << 10;
constexpr wire::DurationMs kKeptRangeMs = 1'000;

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
      : owner_(std::move(owner)),
        path_(std::move(path)),
        open_(std::make_shared<OpenFile>(owner_->files_.uncached_bytes_min())) {}
  // A close may write, or free the blocks of a deleted file.
  ~QueuedFile() override {
    if (!owner_->is_queuing()) return;
    queue_deferred_writes();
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
      if (owner_->queue_.size() == 0 && !open_->has_pending_writes() && is_open_now(*open_))
        return open_->opened()->write(position, chunks);
      is_quick = [open = open_.get()] { return is_open_now(*open); };
    }
    OpenFile::Write write = own_write(position, chunks, kCopiedChunkMax);
    const auto bytes = static_cast<size_t>(write.size);
    write.follows = owner_->queue_.last();
    open_->add(std::move(write));
    queue_writes(bytes, std::move(is_quick));
    return {};
  }
  wire::Status truncate(int64_t size) override {
    return change([size, open = open_.get()](File& file) {
      open->note_truncated();
      return file.truncate(size);
    });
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

  wire::Status defer_write(int64_t position, std::span<const wire::Bytes> chunks,
                           Caching caching) override {
    if (!owner_->is_queuing()) return write(position, chunks);
    OpenFile::Write write = own_write(position, chunks, kCopiedDeferredChunkMax);
    write.follows = owner_->queue_.last();
    write.deferred = caching;
    owner_->queue_.note_deferred(write.size);
    open_->add(std::move(write));
    return {};
  }
  WriteMark last_write() const override { return open_->last_write(); }
  wire::Status make_writes(WriteMark last, Caching caching) override {
    return open_->make_writes(last, caching, owner_->queue_);
  }
  void queue_deferred_writes() final {
    if (!open_->has_pending_writes() || queued_ == open_->last_write()) return;
    if (owner_->is_queuing()) return queue_writes();
    (void)make_writes(last_write(), Caching::kKeep);  // The next sync reports a failure.
  }
  std::optional<std::vector<wire::Bytes>> share_pending(int64_t position,
                                                        int64_t size) const override {
    return open_->share_pending(position, size);
  }
  bool may_be_padded() const override { return open_->may_be_padded(); }

  wire::Result<size_t> read(int64_t position, std::span<uint8_t> into) const override;
  wire::Result<size_t> read_cached(int64_t position, std::span<uint8_t> into) const override;
  wire::Bytes sendable(int64_t position, int64_t size) const override;
  std::optional<FileVersion> version() const override {
    const File* const file = written_up_to(0);
    return file != nullptr ? file->version() : std::nullopt;
  }
  bool needs_reopening() const override { return has_reported_failed_open_; }

  wire::Result<std::shared_ptr<File>> direct() override { return catch_up(); }
  wire::Status sync() override {
    return with_file<wire::Status>([](File& file) { return file.sync(); }, Caching::kBypass);
  }
  wire::Status prefetch(int64_t position, int64_t size) const override {
    return with_file<wire::Status>([=](File& file) { return file.prefetch(position, size); });
  }
  wire::Result<int64_t> size() const override {
    return with_file<wire::Result<int64_t>>([](File& file) { return file.size(); });
  }
  void forget_failed_writes() override {
    if (const auto file = catch_up()) (*file)->forget_failed_writes();
  }

 private:
  // REQUIRES: the queue has made the open.
  static bool is_open_now(const OpenFile& open) {
    return open.opened() != nullptr && open.opened()->is_open();
  }

  void queue_writes(size_t bytes = 0, wire::Callback<bool()> is_quick = nullptr) {
    const WriteMark last = open_->last_write();
    queued_ = last;
    owner_->queue_.add([open = open_, last, &queue = owner_->queue_](
                           FileSystem&) { return open->make_writes(last, Caching::kKeep, queue); },
                       bytes, std::move(is_quick));
    note_change();
  }

  // Null while a change or a write of it waits, or if its open has failed.  Takes no lock.
  File* settled() const {
    const bool is_settled = owner_->queue_.is_done(last_change_) && !open_->has_pending_writes();
    return is_settled ? open_->opened() : nullptr;
  }
  // Null unless the file has these bytes.
  const File* written_up_to(int64_t end) const {
    const File* const file = settled();
    return file != nullptr ? file : open_->written_up_to(end);
  }

  // Makes what waits of this file, and returns the file below it.
  // A job has begun behind the changes that it needs, and may have added some of this file.  To wait for
  // later ones of other files would hold up each sync.
  wire::Result<std::shared_ptr<File>> catch_up(Caching caching = Caching::kKeep) const {
    WriteQueue& queue = owner_->queue_;
    wire::Status status = queue.finish(last_change_);
    if (status) status = queue.status();
    if (status) status = open_->make_writes(open_->last_write(), caching, queue);
    return status ? open_->get() : status.error();
  }
  template <typename Result, typename Call>
  Result with_file(Call call, Caching caching = Caching::kKeep) const {
    const auto file = catch_up(caching);
    return file ? call(**file) : Result(file.error());
  }
  template <typename Call>
  wire::Status change(Call call) {
    queue_deferred_writes();
    wire::Status status = owner_->change([open = open_, call](FileSystem&) {
      const auto file = open->get();
      return file ? call(**file) : wire::Status(file.error());
    });
    note_change();
    return status;
  }
  template <typename Call>
  void hint(Call call) {
    queue_deferred_writes();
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
  std::shared_ptr<OpenFile> open_;
  std::atomic<WriteMark> queued_ = 0;  // The queue makes the writes up to here.
  std::atomic<WriteQueue::Ticket> last_change_ = 0;
  mutable std::vector<std::weak_ptr<Range>> ranges_;  // on the shard
  mutable std::atomic<bool> has_reported_failed_open_ = false;
};

wire::Result<size_t> QueuedFiles::QueuedFile::read_cached(int64_t position,
                                                          std::span<uint8_t> into) const {
  if (const File* const file = settled()) return file->read_cached(position, into);
  auto count = open_->read_cached(position, into);
  if (!count && !open_->get()) has_reported_failed_open_ = true;
  return count;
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
  const auto bytes = read_part(file, position, size);
  content = bytes ? decltype(content)(std::optional(*bytes)) : bytes.error();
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
      [range, open = open_, last = open_->last_write(), owner = owner_] {
        // Until its writes are made, the file may have padding in their place.
        const wire::Status written = open->make_writes(last, Caching::kKeep, owner->queue_);
        const auto file = written ? open->get() : written.error();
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
    open->set(std::move(opened));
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
    if (files.exists(path)) open->set(files.open(path, OpenMode::kRead));
    return wire::Status();
  });
  auto read = std::make_shared<FileRead>();
  reads_.run(
      [read, open, self = shared_from_this(), ticket = queue_.last()] {
        if (auto status = self->queue_.finish(ticket); !status) {
          read->content = status.error();
        } else if (const auto file = open->get(); !file) {
          read->content = file.error();
        } else if (*file != nullptr) {
          const auto bytes = read_file(**file);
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
  while (!ranges_.empty() && ((range_bytes_ > range_bytes_max_ && ranges_.size() > 1) ||
                              now_ms - *ranges_.front()->read_ms > kKeptRangeMs)) {
    range_bytes_ -= ranges_.front()->kept_bytes();
    ranges_.pop_front();
  }
}

}  // namespace storage

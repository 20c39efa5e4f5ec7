#include "storage/fs/descriptor_cache.h"

#include <algorithm>
#include <atomic>
#include <map>
#include <mutex>
#include <tuple>
#include <utility>

namespace storage {

// All files that somebody holds, open or not.  Its mutex is never held during a call of the file system,
// so a disk that hangs holds up no other.  It is locked after the mutex of a file.
class DescriptorCache::Table {
 public:
  using ByPath = std::multimap<std::string, std::weak_ptr<CachedFile>>;
  using Files = std::vector<std::shared_ptr<CachedFile>>;

  Table(std::shared_ptr<FileSystem> files, Limits limits)
      : files_(std::move(files)), limits_(limits) {}

  size_t open_files() const { return open_files_; }
  // Rises with each file that is opened.
  uint64_t now() const { return opens_.load(std::memory_order_relaxed); }
  bool is_scarce(const File& file) const { return file.descriptor() >= limits_.scarce_descriptor; }
  void note_opened() {
    ++open_files_;
    ++opens_;
  }
  void note_closed() { --open_files_; }
  // Responses hold their files for as long as their clients like, so they get only half of all.
  bool may_lend() const { return lent_files_ < limits_.open_files_max / 2; }
  void note_lent() { ++lent_files_; }
  void note_returned() { --lent_files_; }
  bool may_watch() const { return watches_ < limits_.watches_max; }
  void note_watched() { ++watches_; }
  void note_unwatched() { --watches_; }

  ByPath::iterator add(std::string path, std::weak_ptr<CachedFile> file) {
    const std::lock_guard lock(mutex_);
    return by_path_.emplace(std::move(path), std::move(file));
  }
  void erase(ByPath::iterator place) {
    const std::lock_guard lock(mutex_);
    by_path_.erase(place);
  }
  Files find(const std::string& path) const {
    Files found;
    const std::lock_guard lock(mutex_);
    collect(by_path_.lower_bound(path), by_path_.upper_bound(path), found);
    return found;
  }
  // Also the files below it, if it is a directory.
  Files find_tree(const std::string& path) const {
    Files found = find(path);
    const std::lock_guard lock(mutex_);
    collect(by_path_.lower_bound(path + '/'), by_path_.lower_bound(path + char{'/' + 1}), found);
    return found;
  }

  // Closes other files if `opened` is one too many.  May block.  REQUIRES: no mutex is held.
  void make_room(const File& opened) {
    if (open_files_ > limits_.open_files_max || is_scarce(opened)) close_some();
  }
  // Closes files and repeats the call for as long as it lacks a descriptor.  May block.
  template <typename Call>
  auto with_descriptor(Call call) {
    for (;;) {
      auto result = call(*files_);
      if (result.ok() || !result.error().detail.ends_with(kNoDescriptorAdvice) || !close_some())
        return result;
    }
  }

 private:
  // False if all are in use.
  bool close_some();
  static void collect(ByPath::const_iterator from, ByPath::const_iterator to, Files& found) {
    for (; from != to; ++from) {
      if (auto file = from->second.lock()) found.push_back(std::move(file));
    }
  }
  Files all() const {
    Files found;
    const std::lock_guard lock(mutex_);
    collect(by_path_.begin(), by_path_.end(), found);
    return found;
  }

  const std::shared_ptr<FileSystem> files_;
  const Limits limits_;
  mutable std::mutex mutex_;
  ByPath by_path_;
  std::atomic<size_t> open_files_ = 0;
  std::atomic<size_t> lent_files_ = 0;
  std::atomic<size_t> watches_ = 0;
  std::atomic<uint64_t> opens_ = 0;
};

class DescriptorCache::CachedFile final : public File {
 public:
  // REQUIRES: enter() comes next.
  CachedFile(std::shared_ptr<Table> table, std::shared_ptr<File> file, OpenMode mode)
      : table_(std::move(table)),
        mode_(mode == OpenMode::kRead ? OpenMode::kRead : OpenMode::kUpdate) {
    adopt(std::move(file));
  }
  ~CachedFile() override {
    if (file_) table_->note_closed();
    if (watch_) table_->note_unwatched();
    table_->erase(place_);
  }
  CachedFile(const CachedFile&) = delete;
  CachedFile& operator=(const CachedFile&) = delete;

  void enter(const std::string& path) {
    ++users_;
    {
      const std::lock_guard lock(mutex_);
      place_ = table_->add(path, std::static_pointer_cast<CachedFile>(shared_from_this()));
    }
    table_->make_room(*file_);
    --users_;
  }

  wire::Status write(int64_t position, std::span<const wire::Bytes> chunks) override {
    return change([&](File& file) { return file.write(position, chunks); });
  }
  wire::Result<bool> write_uncached(int64_t position, std::span<const wire::Bytes> pages) override {
    wire::Result<bool> is_written = false;
    const wire::Status status = change([&](File& file) {
      is_written = file.write_uncached(position, pages);
      return wire::Status();
    });
    return status ? is_written : status.error();
  }
  wire::Status truncate(int64_t size) override {
    return change([&](File& file) { return file.truncate(size); });
  }
  wire::Status sync() override {
    // The disk would get its pages only to discard them.
    if (is_removed_) return {};
    return unless_removed([this](File& file) { return sync_open(file, take_watch()); });
  }
  wire::Result<size_t> read(int64_t position, std::span<uint8_t> into) const override {
    return use<wire::Result<size_t>>([&](File& file) { return file.read(position, into); });
  }
  wire::Result<size_t> read_cached(int64_t position, std::span<uint8_t> into) const override {
    return if_open<wire::Result<size_t>>(
        [&](File& file) { return file.read_cached(position, into); }, size_t{0});
  }
  wire::Status prefetch(int64_t position, int64_t size) const override {
    return unless_removed([&](File& file) { return file.prefetch(position, size); });
  }
  wire::Result<int64_t> size() const override {
    return use<wire::Result<int64_t>>([](File& file) { return file.size(); });
  }
  wire::Bytes sendable(int64_t position, int64_t size) const override {
    return if_open<wire::Bytes>([&](File& file) {
      if (has_scarce_descriptor_ || (loans_ == 0 && !table_->may_lend())) return wire::Bytes();
      const wire::Bytes part = file.sendable(position, size);
      if (part.empty()) return wire::Bytes();
      return wire::Bytes::of_file(
          std::make_shared<Loan>(*this, part.file_place()->descriptor, position), part.size());
    });
  }
  std::optional<FileVersion> version() const override {
    return if_open<std::optional<FileVersion>>([](File& file) { return file.version(); });
  }
  void allocate(int64_t position, int64_t size) override {
    hint([&](File& file) { file.allocate(position, size); });
  }
  void release_allocated() override {
    hint([](File& file) { file.release_allocated(); });
  }
  void set_modified(wire::TimestampMs modified_ms) override {
    hint([&](File& file) { file.set_modified(modified_ms); });
  }
  void forget_failed_writes() override {
    hint([](File& file) { file.forget_failed_writes(); });
  }
  wire::Status keep_open() override {
    return use<wire::Status>([this](File&) {
      ++users_;
      return wire::Status();
    });
  }
  bool is_open() const override { return is_open_; }
  bool is_removed() const override { return is_removed_; }

  // --- For the table.

  bool has_scarce_descriptor() const { return has_scarce_descriptor_; }
  bool may_close() const { return is_open_ && users_ == 0; }
  // The lowest is closed first.
  std::pair<bool, uint64_t> rank() const { return {is_dirty_, used_at_}; }

  // False if it is in use.
  bool close(size_t& syncs) {
    std::shared_ptr<File> closed;  // after the mutex is released
    std::unique_lock lock(mutex_, std::try_to_lock);
    if (!lock || !may_close()) return false;
    if (is_removed_) is_dirty_ = false;
    if (is_dirty_ && !watch_ && table_->may_watch()) {
      watch_ = file_->watch_writes();
      if (watch_) table_->note_watched();
    }
    if (is_dirty_ && !watch_) {
      ++users_;
      lock.unlock();
      (void)sync_open(*file_, nullptr);  // the next sync() returns a failure
      ++syncs;
      --users_;
      if (!lock.try_lock() || !is_open_) return false;
    }
    is_open_ = false;
    if (users_ != 0 || (is_dirty_ && !watch_)) {
      is_open_ = true;
      return false;
    }
    closed = std::move(file_);
    table_->note_closed();
    return true;
  }

  // Until the locks are released, none of the files is opened again by its path.
  static std::vector<std::unique_lock<std::mutex>> hold_paths(Table::Files files) {
    std::sort(files.begin(), files.end());  // all threads lock them in one order
    files.erase(std::unique(files.begin(), files.end()), files.end());
    std::vector<std::unique_lock<std::mutex>> locks;
    locks.reserve(files.size());
    for (const auto& file : files) locks.emplace_back(file->mutex_);
    return locks;
  }
  // REQUIRES of these two: hold_paths().
  void follow_removal(const std::string& path) {
    if (place_->first == path) is_removed_ = true;
  }
  void follow_rename(const std::string& from, const std::string& to) {
    const std::string& path = place_->first;
    if (path != from && !path.starts_with(from + '/')) return;  // another rename came first
    const auto renamed = table_->add(to + path.substr(from.size()), place_->second);
    table_->erase(std::exchange(place_, renamed));
  }

 private:
  // Keeps the descriptor open.  It is the place itself, which spares each fetch an allocation.
  // REQUIRES: the file is in use when this is made.
  class Loan : public wire::Bytes::FilePlace {
   public:
    Loan(const CachedFile& lent, int lent_descriptor, int64_t from)
        : FilePlace{lent.shared_from_this(), lent_descriptor, from}, file_(&lent) {
      ++file_->users_;
      if (file_->loans_++ == 0) file_->table_->note_lent();
    }
    ~Loan() override {
      if (--file_->loans_ == 0) file_->table_->note_returned();
      --file_->users_;
    }
    Loan(const Loan&) = delete;
    Loan& operator=(const Loan&) = delete;

    bool is_ready(int64_t from, int64_t size) const override {
      return !file_->file_->sendable(from, size).empty();
    }
    std::string reload(int64_t from, int64_t size) const override {
      const wire::Status status = file_->file_->prefetch(from, size);
      return status ? std::string() : status.error().detail;
    }

   private:
    const CachedFile* const file_;  // FilePlace owns it
  };

  void adopt(std::shared_ptr<File> file) const {
    file_ = std::move(file);
    has_scarce_descriptor_ = table_->is_scarce(*file_);
    is_open_ = true;
    table_->note_opened();
    used_at_ = table_->now();
  }

  template <typename Result, typename Call>
  Result use(Call call) const {
    if (auto status = begin_use(); !status) return status.error();
    Result result = call(*file_);
    --users_;
    return result;
  }

  // Nothing is left to do for a file that is removed and closed.
  template <typename Call>
  wire::Status unless_removed(Call call) const {
    if (auto status = begin_use(); !status) return is_removed_ ? wire::Status() : status;
    wire::Status status = call(*file_);
    --users_;
    return status;
  }

  // An open file takes no lock.  close() writes and reads these two in the opposite order, so at least
  // one of both sees the other.
  wire::Status begin_use() const {
    ++users_;
    used_at_.store(table_->now(), std::memory_order_relaxed);
    if (is_open_) [[likely]]
      return {};
    wire::Status status = reopen();
    if (!status) --users_;
    return status;
  }

  [[gnu::noinline]] wire::Status reopen() const {
    std::unique_lock lock(mutex_);
    if (file_) return {};
    if (is_removed_) return file_failure("open", place_->first, "it has been removed");
    auto file = table_->with_descriptor(
        [this](FileSystem& files) { return files.open(place_->first, mode_); });
    if (!file) return file.error();
    adopt(std::move(*file));
    lock.unlock();
    table_->make_room(*file_);
    return {};
  }

  // If the file cannot be opened, its next read or write says so.
  template <typename Call>
  void hint(Call call) const {
    if (!begin_use()) return;
    call(*file_);
    --users_;
  }

  // An open may wait for the disk.
  template <typename Result, typename Call, typename... Otherwise>
  Result if_open(Call call, Otherwise... otherwise) const {
    ++users_;
    used_at_.store(table_->now(), std::memory_order_relaxed);
    Result result = is_open_ ? call(*file_) : Result(otherwise...);
    --users_;
    return result;
  }

  // Marks it afterwards, because a sync that runs meanwhile may miss the change.
  template <typename Call>
  wire::Status change(Call call) {
    return unless_removed([&](File& file) {
      wire::Status status = call(file);
      is_dirty_ = true;
      return status;
    });
  }

  std::unique_ptr<WriteWatch> take_watch() {
    const std::lock_guard lock(mutex_);
    if (watch_) table_->note_unwatched();
    return std::move(watch_);
  }

  // One at a time: Linux reports a failure to only one of two syncs of a descriptor.
  wire::Status sync_open(File& file, std::unique_ptr<WriteWatch> watch) {
    const std::lock_guard lock(sync_mutex_);
    is_dirty_ = false;
    if (sync_result_.ok()) sync_result_ = file.sync();
    if (sync_result_.ok() && watch) sync_result_ = watch->check();
    return sync_result_;
  }

  const std::shared_ptr<Table> table_;
  const OpenMode mode_;

  mutable std::mutex mutex_;
  Table::ByPath::iterator place_;       // guarded by mutex_
  std::unique_ptr<WriteWatch> watch_;   // guarded by mutex_
  mutable std::shared_ptr<File> file_;  // changes only under mutex_, while it is not open
  mutable std::atomic<int> users_ = 0;
  mutable std::atomic<int> loans_ = 0;
  mutable std::atomic<bool> is_open_ = false;
  mutable std::atomic<bool> has_scarce_descriptor_ = false;
  mutable std::atomic<uint64_t> used_at_ = 0;
  std::atomic<bool> is_dirty_ = false;
  std::atomic<bool> is_removed_ = false;

  std::mutex sync_mutex_;
  wire::Status sync_result_;  // guarded by sync_mutex_
};

// It closes several at once, because it looks at all files.
bool DescriptorCache::Table::close_some() {
  constexpr size_t kClosedShare = 16;
  constexpr size_t kSyncedMax = 16;
  size_t syncs = 0;
  bool has_closed_scarce = false;
  const Files files = all();
  std::vector<std::tuple<bool, uint64_t, size_t>> candidates;
  for (size_t i = 0; i < files.size(); ++i) {
    if (!files[i]->may_close()) continue;
    if (files[i]->has_scarce_descriptor() && files[i]->close(syncs)) {
      has_closed_scarce = true;
      continue;
    }
    const auto [is_dirty, used_at] = files[i]->rank();
    candidates.emplace_back(is_dirty, used_at, i);
  }
  std::sort(candidates.begin(), candidates.end());
  const size_t wanted = candidates.size() / kClosedShare + 1;
  size_t closed = 0;
  for (const auto& [is_dirty, used_at, index] : candidates) {
    if (closed >= wanted || (closed > 0 && syncs >= kSyncedMax)) break;
    if (files[index]->close(syncs)) ++closed;
  }
  return closed > 0 || has_closed_scarce;
}

DescriptorCache::DescriptorCache(std::shared_ptr<FileSystem> files, Limits limits)
    : files_(std::move(files)), table_(std::make_shared<Table>(files_, limits)) {}

size_t DescriptorCache::open_files() const {
  return table_->open_files();
}

wire::Result<std::shared_ptr<File>> DescriptorCache::open(const std::string& path, OpenMode mode) {
  const auto file =
      table_->with_descriptor([&](FileSystem& files) { return files.open(path, mode); });
  if (!file) return file.error();
  auto cached = std::make_shared<CachedFile>(table_, *file, mode);
  cached->enter(path);
  return std::shared_ptr<File>(std::move(cached));
}

wire::Result<std::shared_ptr<ReadableFile>> DescriptorCache::open_uncached(
    const std::string& path) {
  return table_->with_descriptor([&](FileSystem& files) { return files.open_uncached(path); });
}

wire::Status DescriptorCache::rename(const std::string& from, const std::string& to) {
  const Table::Files moved = table_->find_tree(from);
  const Table::Files replaced = table_->find(to);
  Table::Files all = moved;
  all.insert(all.end(), replaced.begin(), replaced.end());
  const auto locks = CachedFile::hold_paths(std::move(all));
  if (auto status = files_->rename(from, to); !status) return status;
  for (const auto& file : replaced) file->follow_removal(to);
  for (const auto& file : moved) file->follow_rename(from, to);
  return {};
}

wire::Status DescriptorCache::remove(const std::string& path) {
  const Table::Files removed = table_->find(path);
  const auto locks = CachedFile::hold_paths(removed);
  if (auto status = files_->remove(path); !status) return status;
  for (const auto& file : removed) file->follow_removal(path);
  return {};
}

wire::Status DescriptorCache::remove_in_steps(const std::string& path) {
  // Whoever holds the file would wait for all the steps.
  return table_->find(path).empty() ? files_->remove_in_steps(path) : remove(path);
}

wire::Result<std::vector<DirectoryEntry>> DescriptorCache::list(const std::string& path) {
  return table_->with_descriptor([&](FileSystem& files) { return files.list(path); });
}

wire::Status DescriptorCache::sync_directory(const std::string& path) {
  return table_->with_descriptor([&](FileSystem& files) { return files.sync_directory(path); });
}

}  // namespace storage

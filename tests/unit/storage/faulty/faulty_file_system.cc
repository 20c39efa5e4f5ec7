#include "tests/unit/storage/faulty/faulty_file_system.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "wire/base/check.h"
#include "wire/base/random.h"

namespace storage {
namespace {

constexpr size_t kSector = 512;

}  // namespace

// A file or a directory, as seen and as on the disk.
struct FaultyFileSystem::Node {
  bool is_directory = false;
  bool is_removed = false;
  std::string seen;
  std::string durable;
  // Bytes of `seen` that `durable` may lack.
  size_t dirty_from = 0;
  std::map<std::string, NodePtr> seen_names;
  std::map<std::string, NodePtr> durable_names;
  wire::TimestampMs modified_ms = 0;
  int brought_in = 0;             // behind so many evictions
  bool has_failed_pages = false;  // `seen` has bytes below dirty_from that `durable` lacks
  bool has_failure_to_report = false;
  int failed_write_backs = 0;
  int64_t writes = 0;
  // Uncached writes have taken these bytes out of memory, until the next read from the disk.
  struct {
    size_t from = SIZE_MAX;
    size_t to = 0;
  } uncached;

  // How many of these bytes at the front no uncached write has touched.
  size_t count_cached(int64_t position, size_t size) const {
    const auto at = static_cast<size_t>(position);
    return at >= uncached.to ? size : std::min(size, uncached.from - std::min(uncached.from, at));
  }

  void fail_write_back() {
    dirty_from = std::min({dirty_from, durable.size(), seen.size()});
    if (dirty_from < seen.size()) {
      durable.resize(seen.size());
      dirty_from = seen.size();
      has_failed_pages = has_failure_to_report = true;
      ++failed_write_backs;
    }
    for (auto& [name, node] : seen_names) node->fail_write_back();
  }
  void forget_failed_writes() {
    has_failure_to_report = false;
    if (!std::exchange(has_failed_pages, false)) return;
    const size_t clean = std::min({dirty_from, durable.size(), seen.size()});
    seen.replace(0, clean, durable, 0, clean);
  }
  void sync() {
    dirty_from = std::min({dirty_from, durable.size(), seen.size()});
    durable.resize(dirty_from);
    durable.append(seen, dirty_from);
    dirty_from = seen.size();
  }
  // `keep` says of each file and each directory how many percent of what was not synced are there.
  template <typename Keep>
  void settle(Keep& keep) {
    is_removed = false;
    const uint64_t percent = keep();
    if (percent < 100) {
      forget_failed_writes();
      dirty_from = std::min({dirty_from, durable.size(), seen.size()});
      // A disk writes whole sectors.
      const size_t kept = (dirty_from + (seen.size() - dirty_from) * percent / 100) / kSector;
      seen.resize(std::max(dirty_from, kept * kSector));
      if (durable.size() > seen.size()) seen.append(durable, seen.size());
      seen_names = durable_names;
    }
    durable = seen;
    durable_names = seen_names;
    dirty_from = seen.size();
    for (auto& [name, node] : seen_names) node->settle(keep);
  }
};

class FaultyFileSystem::Handle final : public File {
 public:
  Handle(FaultyFileSystem& files, NodePtr node, std::string path)
      : files_(files), node_(std::move(node)), path_(std::move(path)) {}
  ~Handle() override {
    if (node_->is_removed && *observer_) (*observer_)(path_);
  }
  Handle(const Handle&) = delete;
  Handle& operator=(const Handle&) = delete;

  wire::Status write(int64_t position, std::span<const wire::Bytes> chunks) override {
    std::string all;
    for (const wire::Bytes& chunk : chunks) all.append(chunk.view());
    bool torn = false;
    wire::Status status = files_.count("write", path_, &torn);
    if (torn) {
      // Bytes that the file has already cannot be lost by writing them again.
      const auto before = std::string_view(node_->seen)
                              .substr(std::min(static_cast<size_t>(position), node_->seen.size()));
      const auto same = static_cast<size_t>(std::ranges::mismatch(all, before).in1 - all.begin());
      const size_t written = std::max(all.size() / 2, same);
      if (files_.calls_ % 2 == 0) {
        std::fill(all.begin() + static_cast<ptrdiff_t>(written), all.end(), '\0');
      } else {
        all.resize(written);
      }
    }
    if (status || torn) store(position, all);
    return status;
  }

  wire::Result<bool> write_uncached(int64_t position, std::span<const wire::Bytes> pages) override {
    if (files_.refuses_uncached_writes_) return false;
    std::string all;
    for (const wire::Bytes& chunk : pages) all.append(chunk.view());
    CHECK(position % kUncachedPageBytes == 0 && std::ssize(all) % kUncachedPageBytes == 0);
    bool torn = false;
    const wire::Status status = files_.count("write", path_, &torn);
    if (!status && !torn) return status.error();
    const auto at = static_cast<size_t>(position);
    if (torn) {
      std::string before = node_->seen.substr(std::min(at, node_->seen.size()), all.size());
      before.resize(all.size());
      wire::SeededRandom random(static_cast<uint64_t>(files_.calls_));
      for (size_t sector = 0; sector < all.size(); sector += kSector) {
        if (random.below(2) == 0) all.replace(sector, kSector, before, sector, kSector);
      }
    }
    store(position, all);
    ++files_.uncached_writes_;
    node_->uncached.from = std::min(node_->uncached.from, at);
    node_->uncached.to = std::max(node_->uncached.to, at + all.size());
    return status ? wire::Result<bool>(true) : status.error();
  }

  wire::Result<size_t> read(int64_t position, std::span<uint8_t> into) const override {
    if (auto status = files_.ask_interceptor("read", path_); !status) return status.error();
    if (!files_.is_reading_cached_) node_->uncached = {};
    const auto at = static_cast<size_t>(position);
    if (at >= node_->seen.size()) return size_t{0};
    const size_t size = std::min(into.size(), node_->seen.size() - at);
    std::copy_n(node_->seen.data() + at, size, into.data());
    return size;
  }

  wire::Result<size_t> read_cached(int64_t position, std::span<uint8_t> into) const override {
    if (node_->brought_in != files_.evictions_) return size_t{0};
    files_.is_reading_cached_ = true;
    auto count = read(position, into.first(node_->count_cached(position, into.size())));
    files_.is_reading_cached_ = false;
    return count;
  }

  wire::Bytes sendable(int64_t position, int64_t size) const override {
    if (!files_.lends_descriptors_ || node_->brought_in != files_.evictions_) return {};
    if (std::cmp_less(node_->count_cached(position, static_cast<size_t>(size)), size)) return {};
    return wire::Bytes::of_file(shared_from_this(), kLentDescriptor, position,
                                static_cast<size_t>(size));
  }

  std::optional<FileVersion> version() const override {
    return FileVersion{static_cast<int64_t>(node_->seen.size()), node_->writes};
  }

  wire::Status prefetch(int64_t /*position*/, int64_t /*size*/) const override {
    node_->brought_in = files_.evictions_;
    node_->uncached = {};
    return {};
  }

  wire::Status sync() override {
    if (auto status = files_.count("fdatasync", path_); !status) return status;
    if (std::exchange(node_->has_failure_to_report, false))
      return file_failure("fdatasync", path_, "Input/output error");
    if (!files_.ignores_syncs_) node_->sync();
    return {};
  }

  void forget_failed_writes() override { node_->forget_failed_writes(); }

  std::unique_ptr<WriteWatch> watch_writes() override { return std::make_unique<Watch>(node_); }

  wire::Status truncate(int64_t size) override {
    if (auto status = files_.count("truncate", path_); !status) return status;
    node_->seen.resize(static_cast<size_t>(size));
    node_->dirty_from = std::min(node_->dirty_from, static_cast<size_t>(size));
    return {};
  }

  wire::Result<int64_t> size() const override { return static_cast<int64_t>(node_->seen.size()); }
  void allocate(int64_t /*position*/, int64_t /*size*/) override {}
  void release_allocated() override {}
  void set_modified(wire::TimestampMs modified_ms) override { node_->modified_ms = modified_ms; }

 private:
  class Watch final : public WriteWatch {
   public:
    explicit Watch(NodePtr node) : node_(std::move(node)), known_(node_->failed_write_backs) {}
    wire::Status check() override {
      if (node_->failed_write_backs == known_) return {};
      return file_failure("msync", "a file", "Input/output error");
    }

   private:
    const NodePtr node_;
    const int known_;
  };

  void store(int64_t position, const std::string& bytes) {
    if (files_.write_observer_) files_.write_observer_(path_, position, bytes);
    const auto at = static_cast<size_t>(position);
    if (node_->seen.size() < at + bytes.size()) node_->seen.resize(at + bytes.size());
    node_->seen.replace(at, bytes.size(), bytes);
    ++node_->writes;
    node_->dirty_from = std::min(node_->dirty_from, at);
    node_->modified_ms = files_.clock_.wall_ms();
  }

  FaultyFileSystem& files_;
  const NodePtr node_;
  const std::string path_;
  const std::shared_ptr<CloseObserver> observer_ = files_.handles_;
};

FaultyFileSystem::FaultyFileSystem(const wire::Clock& clock)
    : clock_(clock),
      root_(std::make_shared<Node>()),
      locks_(std::make_shared<std::set<std::string>>()) {
  root_->is_directory = true;
}
FaultyFileSystem::~FaultyFileSystem() = default;

void FaultyFileSystem::plan(Fault fault, int64_t call) {
  fault_ = fault;
  fault_call_ = call;
  calls_ = 0;
  stopped_ = false;
}

void FaultyFileSystem::fail_write_back() {
  root_->fail_write_back();
}

void FaultyFileSystem::lose_unsynced() {
  ++boots_;
  restart([] { return uint64_t{0}; });
}

void FaultyFileSystem::lose_some_unsynced(uint64_t seed) {
  ++boots_;
  wire::SeededRandom random(seed);
  restart([&random] { return random.below(2) * 100; });
}

void FaultyFileSystem::tear_unsynced(uint64_t seed) {
  ++boots_;
  wire::SeededRandom random(seed);
  restart([&random] { return std::min<uint64_t>(random.below(200), 100); });
}

void FaultyFileSystem::keep_all() {
  restart([] { return uint64_t{100}; });
}

template <typename Keep>
void FaultyFileSystem::restart(Keep keep) {
  root_->settle(keep);
  locks_ = std::make_shared<std::set<std::string>>();
  plan(Fault::kNone, 0);
}

void FaultyFileSystem::resume() {
  stopped_ = false;
  locks_ = std::make_shared<std::set<std::string>>();
}

wire::Status FaultyFileSystem::count(const char* operation, const std::string& path, bool* torn) {
  CHECK(std::this_thread::get_id() == thread_);
  if (stopped_) return file_failure(operation, path, "the power is off");
  if (auto status = ask_interceptor(operation, path); !status) return status;
  ++calls_;
  if (fault_ == Fault::kNone || calls_ != fault_call_) return {};
  if (fault_ == Fault::kFail) return file_failure(operation, path, "Input/output error");
  stopped_ = true;
  if (torn != nullptr) *torn = fault_ == Fault::kTear;
  return file_failure(operation, path, "the power is off");
}

FaultyFileSystem::NodePtr FaultyFileSystem::find(const std::string& path) const {
  NodePtr node = root_;
  std::string_view rest = path;
  while (node && !rest.empty()) {
    const size_t slash = rest.find('/');
    const std::string_view name = rest.substr(0, slash);
    rest = slash == std::string_view::npos ? std::string_view() : rest.substr(slash + 1);
    if (name.empty() || name == ".") continue;
    const auto found = node->seen_names.find(std::string(name));
    node = found == node->seen_names.end() ? nullptr : found->second;
  }
  return node;
}

std::pair<FaultyFileSystem::NodePtr, std::string> FaultyFileSystem::split(
    const std::string& path) const {
  const size_t slash = path.rfind('/');
  const std::string name = slash == std::string::npos ? path : path.substr(slash + 1);
  return {find(slash == std::string::npos ? "" : path.substr(0, slash)), name};
}

wire::Result<std::shared_ptr<File>> FaultyFileSystem::open(const std::string& path, OpenMode mode) {
  if (auto status = ask_interceptor("open", path); !status) return status.error();
  NodePtr node = find(path);
  if (node && node->is_directory) return file_failure("open", path, "Is a directory");
  if (!node) {
    const auto [parent, name] = split(path);
    if (mode != OpenMode::kCreate || !parent) {
      return file_failure("open", path, "No such file or directory");
    }
    if (auto status = count("create", path); !status) return status.error();
    node = std::make_shared<Node>();
    node->modified_ms = clock_.wall_ms();
    parent->seen_names[name] = node;
  }
  return std::shared_ptr<File>(std::make_shared<Handle>(*this, std::move(node), path));
}

bool FaultyFileSystem::exists(const std::string& path) {
  return find(path) != nullptr;
}

wire::Result<FileInfo> FaultyFileSystem::info(const std::string& path) {
  if (auto status = ask_interceptor("stat", path); !status) return status.error();
  const NodePtr node = find(path);
  if (!node) return file_failure("stat", path, "No such file or directory");
  return FileInfo{.size = static_cast<int64_t>(node->seen.size()),
                  .modified_ms = node->modified_ms};
}

wire::Status FaultyFileSystem::rename(const std::string& from, const std::string& to) {
  if (auto status = count("rename", from); !status) return status;
  const auto [from_parent, from_name] = split(from);
  const auto [to_parent, to_name] = split(to);
  if (!from_parent || !to_parent || !from_parent->seen_names.contains(from_name)) {
    return file_failure("rename", from, "No such file or directory");
  }
  NodePtr node = from_parent->seen_names[from_name];
  from_parent->seen_names.erase(from_name);
  if (const NodePtr replaced = std::exchange(to_parent->seen_names[to_name], std::move(node)))
    replaced->is_removed = true;
  return {};
}

wire::Status FaultyFileSystem::remove(const std::string& path) {
  if (auto status = count("remove", path); !status) return status;
  if (const NodePtr node = find(path)) {
    if (node->is_directory) return file_failure("remove", path, "Is a directory");
    node->is_removed = true;
  }
  const auto [parent, name] = split(path);
  if (!parent || parent->seen_names.erase(name) == 0) {
    return file_failure("remove", path, "No such file or directory");
  }
  return {};
}

wire::Result<std::vector<DirectoryEntry>> FaultyFileSystem::list(const std::string& path) {
  if (auto status = ask_interceptor("list", path); !status) return status.error();
  const NodePtr node = find(path);
  if (!node) return file_failure("list", path, "No such file or directory");
  std::vector<DirectoryEntry> entries;
  for (const auto& [name, child] : node->seen_names) entries.push_back({name, child->is_directory});
  return entries;
}

wire::Status FaultyFileSystem::make_directory(const std::string& path) {
  if (const NodePtr node = find(path)) {
    return node->is_directory ? wire::Status() : file_failure("mkdir", path, "Not a directory");
  }
  const auto [parent, name] = split(path);
  if (!parent) return file_failure("mkdir", path, "No such file or directory");
  if (auto status = count("mkdir", path); !status) return status;
  auto node = std::make_shared<Node>();
  node->is_directory = true;
  parent->seen_names[name] = std::move(node);
  return {};
}

wire::Status FaultyFileSystem::remove_directory(const std::string& path) {
  if (auto status = count("rmdir", path); !status) return status;
  const NodePtr node = find(path);
  if (!node || !node->is_directory) return file_failure("rmdir", path, "No such directory");
  if (!node->seen_names.empty()) return file_failure("rmdir", path, "Directory not empty");
  const auto [parent, name] = split(path);
  parent->seen_names.erase(name);
  return {};
}

wire::Status FaultyFileSystem::sync_directory(const std::string& path) {
  if (auto status = count("fsync", path); !status) return status;
  const NodePtr node = find(path);
  if (!node) return file_failure("fsync", path, "No such file or directory");
  if (!ignores_directory_syncs_) node->durable_names = node->seen_names;
  return {};
}

wire::Result<std::unique_ptr<FileLock>> FaultyFileSystem::lock(const std::string& path) {
  class Lock final : public FileLock {
   public:
    Lock(FaultyFileSystem& files, std::string path)
        : files_(files), held_(files.locks_), path_(std::move(path)), node_(files.find(path_)) {}
    ~Lock() override { held_->erase(path_); }
    Lock(const Lock&) = delete;
    Lock& operator=(const Lock&) = delete;

    wire::Status check_in_place() const override {
      if (auto status = files_.ask_interceptor("stat", path_); !status) return status;
      if (files_.find(path_) == node_) return {};
      return file_failure("stat", path_, "No such file or directory");
    }

   private:
    const FaultyFileSystem& files_;
    std::shared_ptr<std::set<std::string>> held_;
    std::string path_;
    NodePtr node_;
  };
  auto file = open(path, OpenMode::kCreate);
  if (!file) return file.error();
  if (!locks_->insert(path).second) return locked_by_another(path);
  return std::unique_ptr<FileLock>(std::make_unique<Lock>(*this, path));
}

}  // namespace storage

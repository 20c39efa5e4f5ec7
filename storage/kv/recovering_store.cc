#include "storage/kv/recovering_store.h"

#include <algorithm>
#include <utility>

#include "storage/kv/failed_cursor.h"
#include "storage/kv/file_checksums.h"
#include "storage/kv/memory_store.h"
#include "wire/base/log.h"

namespace storage {
namespace {

// Reports the failure of a cursor to the store.
class WatchedCursor final : public Cursor {
 public:
  WatchedCursor(std::unique_ptr<Cursor> cursor, std::function<void(const wire::Error&)> on_failure)
      : cursor_(std::move(cursor)), on_failure_(std::move(on_failure)) {}

  void seek(std::string_view key) override { cursor_->seek(key); }
  bool valid() const override { return cursor_->valid(); }
  wire::Status status() const override {
    wire::Status status = cursor_->status();
    if (!status.ok()) on_failure_(status.error());
    return status;
  }
  void next() override { cursor_->next(); }
  std::string_view key() const override { return cursor_->key(); }
  std::string_view value() const override { return cursor_->value(); }

 private:
  std::unique_ptr<Cursor> cursor_;
  std::function<void(const wire::Error&)> on_failure_;
};

}  // namespace

class RecoveringStore::Database : public std::enable_shared_from_this<Database> {
 public:
  Database(Ports ports, std::string directory)
      : ports_(std::move(ports)), directory_(std::move(directory)) {
    serve(ports_.open());
  }

  // Null while the database is replaced.
  KeyValueStore* use() {
    if (is_replacing_) return nullptr;
    if (rocks_ == nullptr) return &memory_;
    if (!is_scanning_ && ports_.monotonic_ms() >= scan_due_ms_) start_scan();
    return rocks_.get();
  }
  wire::Error unavailable() const {
    return {wire::ErrorCode::kKafkaStorageError,
            fmt::format("the damaged database in {} is being replaced", directory_)};
  }
  uint64_t generation() const { return generation_; }
  size_t memory_bytes() const { return rocks_ == nullptr ? 0 : rocks_->memory_bytes(); }
  void on_failure(const wire::Error& error);

 private:
  using Opened = wire::Result<std::unique_ptr<RocksStore>>;

  void serve(Opened opened);
  void replace();
  void start_scan();
  void scan_next(std::shared_ptr<FileChecksums::Scan> scan, wire::DurationMs started_ms);

  const Ports ports_;
  const std::string directory_;
  std::unique_ptr<RocksStore> rocks_;
  MemoryStore memory_;  // without rocks_
  uint64_t generation_ = 0;
  bool is_replacing_ = false;
  int failures_ = 0;
  wire::DurationMs failed_at_ms_ = 0;
  bool is_scanning_ = false;
  wire::DurationMs scan_due_ms_ = 0;
};

void RecoveringStore::Database::serve(Opened opened) {
  is_replacing_ = false;
  if (opened.ok()) {
    rocks_ = std::move(*opened);
    return;
  }
  wire::log::error(
      "{} (odradek.state.dir) cannot be used: {}. Coordinator state is read from the log and kept "
      "in memory until the next start",
      directory_, opened.error().detail);
}

void RecoveringStore::Database::on_failure(const wire::Error& error) {
  if (is_replacing_) return;
  is_replacing_ = true;
  ++generation_;
  const wire::DurationMs now = ports_.monotonic_ms();
  failures_ = now - failed_at_ms_ < kFailureWindowMs ? failures_ + 1 : 1;
  failed_at_ms_ = now;
  wire::log::warn("the coordinator state in {} is damaged and is rebuilt from the log: {}",
                  directory_, error.detail);
  // The empty job leads to a later turn, when no cursor refers to the database.
  ports_.disk.run([] {},
                  [weak = weak_from_this()] {
                    if (const auto self = weak.lock()) self->replace();
                  });
}

void RecoveringStore::Database::replace() {
  auto opened = std::make_shared<Opened>(wire::Error{
      wire::ErrorCode::kKafkaStorageError, fmt::format("it was damaged {} times", failures_)});
  ports_.disk.run(
      [opened, damaged = std::move(rocks_), open = ports_.open,
       may_open = failures_ <= kFailuresMax]() mutable {
        damaged.reset();
        if (may_open) *opened = open();
      },
      [opened, weak = weak_from_this()] {
        if (const auto self = weak.lock()) self->serve(std::move(*opened));
      });
}

void RecoveringStore::Database::start_scan() {
  is_scanning_ = true;
  scan_next(std::make_shared<FileChecksums::Scan>(), ports_.monotonic_ms());
}

// One short job at a time, because the executor also syncs logs.
void RecoveringStore::Database::scan_next(std::shared_ptr<FileChecksums::Scan> scan,
                                          wire::DurationMs started_ms) {
  ports_.disk.run([scan, checksums = rocks_->checksums()] { checksums->advance(*scan); },
                  [scan, started_ms, generation = generation_, weak = weak_from_this()] {
                    const auto self = weak.lock();
                    if (self == nullptr) return;
                    if (self->generation_ == generation) {
                      const wire::Status damage = self->rocks_->checksums()->damage();
                      if (damage.ok() && !scan->is_done) return self->scan_next(scan, started_ms);
                      if (!damage.ok()) self->on_failure(damage.error());
                    }
                    const wire::DurationMs now = self->ports_.monotonic_ms();
                    self->is_scanning_ = false;
                    self->scan_due_ms_ = now + std::clamp((now - started_ms) * 1000,
                                                          kScanIntervalMinMs, kScanIntervalMaxMs);
                  });
}

RecoveringStore::RecoveringStore(Ports ports, std::string directory)
    : database_(std::make_shared<Database>(std::move(ports), std::move(directory))) {}

RecoveringStore::~RecoveringStore() = default;

wire::Result<std::optional<std::string>> RecoveringStore::get(std::string_view key) const {
  const KeyValueStore* const store = database_->use();
  if (store == nullptr) return database_->unavailable();
  auto row = store->get(key);
  if (!row.ok()) database_->on_failure(row.error());
  return row;
}

wire::Status RecoveringStore::write(WriteBatch batch) {
  KeyValueStore* const store = database_->use();
  if (store == nullptr) return database_->unavailable();
  wire::Status status = store->write(std::move(batch));
  if (!status.ok()) database_->on_failure(status.error());
  return status;
}

std::unique_ptr<Cursor> RecoveringStore::cursor(std::string end) {
  KeyValueStore* const store = database_->use();
  if (store == nullptr) return std::make_unique<FailedCursor>(database_->unavailable());
  return std::make_unique<WatchedCursor>(
      store->cursor(std::move(end)),
      [this](const wire::Error& error) { database_->on_failure(error); });
}

size_t RecoveringStore::memory_bytes() const {
  return database_->memory_bytes();
}

uint64_t RecoveringStore::generation() const {
  return database_->generation();
}

}  // namespace storage
